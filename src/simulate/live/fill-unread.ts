import {
  configuredAddresses,
  type Fleet,
  groupBy,
  type Host,
  type HostId,
  hasNoLogin,
  isPlaceholder,
  isUnread,
  type Link,
  type Neighbour,
  operation,
  type Snapshot,
  tryOperation,
  writeOut,
} from "#model/index.js";
import { type Ip, isLinkLocalIp, type Mac } from "#model/ip/index.js";
import type { JoinedState } from "./join-state.js";

/**
 * Fills in unread hosts from the fleet. A host that the fleet file describes directly, without files or through an export, is taken as
 * described. So is a colleague's workstation. For others the files are only a hint: a host exists and may answer for these addresses, and flows that reach it stay
 * `unknown`. A MAC address is taken from other hosts' neighbour caches only if nothing contradicts it, because a wrong entry may be why
 * the host was not reached.
 */
export function fillUnread({ snapshot, issues }: JoinedState, fleet: Fleet, booted: Snapshot): JoinedState {
  const unread = [...snapshot.hosts.values()].filter(isUnread);
  if (unread.length === 0) return { snapshot, issues };
  const learnt = learntMacs(
    snapshot,
    unread.flatMap(({ id }) => booted.hosts.get(id) ?? []),
  );
  const linkLocals = [...snapshot.hosts.values()].flatMap(
    ({ ipv6 }) => ipv6?.neighbours.filter(({ ip, mac }) => mac && isLinkLocalIp(ip)) ?? [],
  );
  const withoutFiles = new Set(
    fleet.hosts.flatMap(({ id, configuration }) => (configuration.length === 0 ? [id] : [])),
  );
  const withoutLogin = new Set(
    fleet.hosts.filter((host) => hasNoLogin(host) || host.isWorkstation).map(({ id }) => id),
  );
  const hosts = new Map(snapshot.hosts);
  const described = new Set<HostId>();
  for (const host of unread) {
    const expected = booted.hosts.get(host.id);
    const isExported = withoutLogin.has(host.id) && !withoutFiles.has(host.id);
    if (
      expected === undefined ||
      !(isExported || configuredAddresses(expected).some(({ scope }) => scope !== "host"))
    )
      continue;
    const isDescribed = isExported || (withoutFiles.has(host.id) && expected.unmodelled.length === 0);
    if (isDescribed) described.add(host.id);
    const unmodelled = [...(isDescribed ? [] : host.unmodelled), ...expected.unmodelled];
    const filled = withMacs(writeOut(expected), learnt, isDescribed);
    hosts.set(host.id, { ...withLinkLocals(filled, linkLocals), unmodelled });
  }
  const settled = new Set(unread.filter(({ id }) => described.has(id)).flatMap((host) => host.unmodelled));
  return { snapshot: { ...snapshot, hosts }, issues: issues.filter((issue) => !settled.has(issue)) };
}

/**
 * The MAC address that all caches agree on for each address of these hosts, unless it is another host's or is cached for several of
 * them.
 */
function learntMacs({ hosts }: Snapshot, unread: readonly Host[]): ReadonlyMap<Ip, Mac> {
  const entries = [...hosts.values()]
    .flatMap(({ neighbours, ipv6 }) => [...neighbours, ...(ipv6?.neighbours ?? [])])
    .filter(({ mac, isProxy }) => mac !== null && !isProxy);
  const byIp = groupBy(entries, ({ ip }) => ip);
  const learnt = unread.flatMap((host) =>
    configuredAddresses(host).flatMap(({ ip }) => {
      const [mac = null, other] = new Set(byIp.get(ip)?.map((entry) => entry.mac));
      return mac === null || other !== undefined ? [] : [{ id: host.id, ip, mac }];
    }),
  );
  const held = [...hosts.values(), ...unread].flatMap(({ id, links }) =>
    links.map(({ mac }) => ({ id, mac })),
  );
  const claims = groupBy([...held, ...learnt], ({ mac }) => mac);
  return new Map(
    learnt
      .filter(({ id, mac }) => claims.get(mac)?.every((claim) => claim.id === id))
      .map(({ ip, mac }) => [ip, mac]),
  );
}

/** A device may have been replaced since the fleet file was written. A host that is unexpectedly silent keeps its stated address. */
function withMacs(host: Host, learnt: ReadonlyMap<Ip, Mac>, isDescribed: boolean): Host {
  const isOpen = ({ mac, type }: Link): boolean =>
    isDescribed || mac === null || isPlaceholder(mac) || type.kind !== "ethernet";
  const macOf = ({ name, mac }: Link): Mac | null =>
    configuredAddresses(host)
      .filter(({ link }) => link === name)
      .flatMap(({ ip }) => learnt.get(ip) ?? [])[0] ?? mac;
  return { ...host, links: host.links.map((link) => (isOpen(link) ? { ...link, mac: macOf(link) } : link)) };
}

/** No file says which link-local address a router has chosen, but its neighbours route through it. */
function withLinkLocals(host: Host, cached: readonly Neighbour[]): Host {
  if (host.ipv6 === undefined) return host;
  const addresses = host.links.flatMap(({ name: link, mac, master }) => {
    const ips = new Set(cached.flatMap((entry) => (entry.mac === mac && master === null ? entry.ip : [])));
    return [...ips].map((ip) => operation.address({ link, ip, length: 64, origin: "kernel" }));
  });
  return addresses.reduce(
    (now, address) => tryOperation(now, { kind: "ipv6", operation: { kind: "address-add", address } }),
    host,
  );
}
