import {
  configuredAddresses,
  DEFAULT_MTU,
  DEFAULT_RULES,
  type Fleet,
  type Host,
  type HostId,
  type Issue,
  type Link,
  type Port,
  type Segment,
  type Snapshot,
} from "#model/index.js";
import { say } from "./messages.js";

/** Live state joined with a fleet. */
export interface JoinedState {
  readonly snapshot: Snapshot;
  /** Names each host that only one of the two has. */
  readonly issues: readonly Issue[];
}

/**
 * Joins live state with its fleet. The fleet's wiring takes precedence, if given. A fleet host whose state was not collected is
 * included with no data, so flows that reach it are `unknown`.
 */
export function joinState(live: Snapshot, fleet: Fleet): JoinedState {
  const unread = fleet.hosts.filter(
    ({ id }) => configuredAddresses(live.hosts.get(id) ?? { addresses: [] }).length === 0,
  );
  const known = new Set(fleet.hosts.map(({ id }) => id));
  const strangers = [...live.hosts.keys()].filter((id) => !known.has(id));
  const missing = unread.map((host) => ({ host: host.id, issue: say.noState(host) }));
  const hosts = new Map<HostId, Host>([
    ...[...live.hosts].map(([id, host]) => [id, withWiredPorts(host, fleet)] as const),
    ...missing.map(({ host, issue }) => [host, unknownHost(fleet, host, issue)] as const),
  ]);
  const wired = wireAsFleet(live, fleet, hosts);
  return {
    snapshot: { ...live, hosts, segments: wired.segments },
    issues: [...missing.map(({ issue }) => issue), ...strangers.map(say.notOfFleet), ...wired.issues],
  };
}

/** Busybox does not print link kinds. A link that the fleet file wires counts as a port, as with `wiring.json`. */
function withWiredPorts(host: Host, { segments }: Fleet): Host {
  const isPort = ({ name, type, mac }: Link): boolean =>
    type.kind === "other" &&
    type.name === "unknown" &&
    mac !== null &&
    segments.some(({ ports }) => ports.some((port) => port.host === host.id && port.link === name));
  if (!host.links.some(isPort)) return host;
  return {
    ...host,
    links: host.links.map((link) => (isPort(link) ? { ...link, type: { kind: "ethernet" } } : link)),
  };
}

function unknownHost(fleet: Fleet, id: HostId, issue: Issue): Host {
  const ports = fleet.segments.flatMap((segment) => segment.ports).filter((port) => port.host === id);
  return {
    id,
    links: ports.map(({ link }) => unknownLink(link)),
    addresses: [],
    routes: [],
    rules: DEFAULT_RULES,
    neighbours: [],
    fdb: [],
    sysctls: new Map(),
    unmodelled: [issue],
  };
}

function unknownLink(name: Link["name"]): Link {
  return {
    name,
    type: { kind: "other", name: "unknown" },
    mac: null,
    mtu: DEFAULT_MTU,
    isUp: true,
    hasCarrier: true,
    master: null,
    isNoArp: false,
    source: null,
  };
}

/** Keeps the snapshot's wiring if the fleet has none, and for hosts outside the fleet. */
function wireAsFleet(
  live: Snapshot,
  fleet: Fleet,
  hosts: ReadonlyMap<HostId, Host>,
): { readonly segments: readonly Segment[]; readonly issues: readonly Issue[] } {
  if (fleet.segments.length === 0) return { segments: live.segments, issues: [] };
  const issues: Issue[] = [];
  const segments = fleet.segments.map(({ id, ports, source }) => ({
    id,
    ports: ports.filter(({ host, link }) => {
      const isThere = hosts.get(host)?.links.some(({ name }) => name === link) === true;
      if (!isThere) issues.push(say.noSuchLink({ host, link, segment: id, source }));
      return isThere;
    }),
  }));
  return { segments: withStrangers(segments, live, fleet), issues };
}

/**
 * A host that is only in the snapshot stays connected to the fleet hosts on its segment there. A cable within one host, such as Proxmox
 * VE's firewall has for each guest, is kept too, unless the fleet file wires its ends elsewhere.
 */
function withStrangers(segments: readonly Segment[], live: Snapshot, fleet: Fleet): readonly Segment[] {
  const known = new Set(fleet.hosts.map(({ id }) => id));
  const keyOf = ({ host, link }: Port): string => `${host} ${link}`;
  const joined = segments.map((segment) => ({ ...segment, ports: [...segment.ports] }));
  const wired = new Set(segments.flatMap(({ ports }) => ports.map(keyOf)));
  const isInside = ({ ports }: Segment): boolean =>
    ports.length > 1 && ports.every((port) => port.host === ports[0]?.host && !wired.has(keyOf(port)));
  const alone: Segment[] = [];
  for (const segment of live.segments) {
    const strangers = segment.ports.filter(({ host }) => isInside(segment) || !known.has(host));
    if (strangers.length === 0) continue;
    const beside = new Set(segment.ports.map(keyOf));
    const home = joined.find(({ ports }) => ports.some((port) => beside.has(keyOf(port))));
    if (home === undefined) alone.push({ id: segment.id, ports: strangers });
    else home.ports.push(...strangers);
  }
  return [...joined, ...alone];
}
