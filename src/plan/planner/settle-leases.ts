import {
  type Address,
  acceptsRouters,
  addressKey,
  fixedIpv6,
  type Host,
  type HostId,
  type Issue,
  isDefaultRoute,
  isLeasedDefault,
  type Lease,
  type LeasedRoute,
  type Link,
  type LinkName,
  leasesOf,
  linkOf,
  linkSysctl,
  linksBelow,
  MAIN_TABLE,
  networkOf,
  type Sysctls,
} from "#model/index.js";
import { contains, formatPrefix, IPV6 } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { HostChange } from "#plan/search/index.js";
import { type Pair, type SnapshotEnds, withPairs } from "./note-backends.js";

const LEASED_PODS = "overlay/leased-node-link";

const CHANGED: Issue = {
  code: "plan/lease-changes",
  severity: "unmodelled",
  source: null,
  message: "The DHCP lease of this host changes, and a plan cannot control when the client renews it.",
  hint: "Plan the change with `--guarded`.",
};

/**
 * Prepares the leases of both networks for planning. An unchanged uplink is an exit from the fleet, like any gateway outside it; one on
 * a shared wire is tried with samples. A host whose leases differ is unknown after the change, because Pointsman does not control
 * leases.
 */
export function settleLeases({ before, after }: SnapshotEnds): SnapshotEnds {
  const pairs: Pair[] = [];
  for (const [id, now] of before.hosts) {
    const then = after.hosts.get(id);
    if (then === undefined || !(hasLease(now) || hasLease(then))) continue;
    if (describe(now) === describe(then)) pairs.push([settle(now, then), settle(then, now)]);
    else pairs.push([now, { ...then, unmodelled: [CHANGED, ...then.unmodelled] }]);
  }
  return settleIpv6(withPairs({ before, after }, pairs));
}

/** IPv6 leases are not tried: flows that depend on one on a shared wire are left to the gates. */
function settleIpv6(ends: SnapshotEnds): SnapshotEnds {
  const leave = (host: Host): Host => {
    if (host.ipv6 === undefined) return host;
    const unmodelled = host.ipv6.unmodelled.map(
      (issue): Issue =>
        issue.lease?.kind === "uplink" ? { ...issue, lease: { ...issue.lease, kind: "way-out" } } : issue,
    );
    return { ...host, ipv6: { ...host.ipv6, unmodelled } };
  };
  const pairs = [...ends.before.hosts.values()].flatMap((now): readonly Pair[] => {
    const then = ends.after.hosts.get(now.id);
    return then && ipv6LeasesOf(now).some(({ kind }) => kind === "uplink") ? [[leave(now), leave(then)]] : [];
  });
  return withPairs(ends, pairs);
}

function ipv6LeasesOf({ ipv6 }: Host): readonly Lease[] {
  return ipv6 === undefined ? [] : leasesOf(ipv6);
}

/** The proof leaves out the flows of a host that depends on router advertisements, so it would not notice that they end. */
function findLostRouter({ before, after }: SnapshotEnds): string | null {
  const listens = (host: Host): boolean =>
    ipv6LeasesOf(host).some(({ routes }) => routes.some(isLeasedDefault));
  const hosts = [...before.hosts.values()].filter(listens).flatMap(({ id }) => {
    const then = after.hosts.get(id);
    return then?.ipv6?.routes.every(({ destination }) => destination.length > 0) && !listens(then) ? id : [];
  });
  return hosts.length === 0
    ? null
    : `After the change, router advertisements no longer give ${fewQuoted(hosts)} an IPv6 default route.`;
}

/** Lifetimes do not run out in the model, so the proof would rely on what the kernel no longer renews. */
function findExpiring({ before, after }: SnapshotEnds): string | null {
  const hosts = [...after.hosts.values()].filter((then) => letsExpire(before.hosts.get(then.id), then));
  return hosts.length === 0
    ? null
    : `After the change, router advertisements no longer renew the IPv6 addresses or default route of ${fewQuoted(hosts.map(({ id }) => id))}. Add a static address in each advertised subnet and a gateway, or keep accepting advertisements (with forwarding: \`accept_ra=2\`).`;
}

function letsExpire(now: Host | undefined, then: Host): boolean {
  const defaults = then.ipv6?.routes.filter(isDefaultRoute) ?? [];
  const isReplaced = ({ ip, link }: Address): boolean =>
    fixedIpv6(then).some((own) => own.link === link && contains(networkOf(own), ip));
  return (
    (defaults.length > 0 &&
      defaults.every(({ protocol, link }) => protocol === "ra" && stops(acceptsRouters, link, now, then))) ||
    !listExpiring(now, then).every(isReplaced)
  );
}

/** The autoconfigured addresses that a host still has after a change, but that the kernel no longer renews. DHCPv6 gives a /128. */
export function listExpiring(now: Host | undefined, then: Host | undefined): readonly Address[] {
  return (then?.ipv6?.addresses ?? []).filter(
    ({ origin, length, link }) =>
      origin === "dynamic" && length < IPV6.bits && stops(takesPrefixes, link, now, then),
  );
}

/** The interfaces with addresses that stop making more from router advertisements. */
export function listUnadvertised(now: Host, then: Host): readonly LinkName[] {
  const addressed = now.addresses.filter(({ scope }) => scope === "global").map(({ link }) => link);
  return [...new Set(addressed)].filter(
    (link) => then.addresses.some((own) => own.link === link) && stops(takesPrefixes, link, now, then),
  );
}

function stops(takes: typeof acceptsRouters, link: LinkName | null, now?: Host, then?: Host): boolean {
  if (link === null || now?.ipv6 === undefined || then?.ipv6 === undefined) return false;
  return takes(now.ipv6.sysctls, link) && !takes(then.ipv6.sysctls, link);
}

function takesPrefixes(sysctls: Sysctls, link: LinkName): boolean {
  return acceptsRouters(sysctls, link) && linkSysctl(sysctls, link, "autoconf") !== 0;
}

/**
 * Explains why a change between settled networks cannot be proved: it alters a lease or, in some stage, something that a lease depends
 * on. Otherwise null.
 */
export function findTouchedLease(ends: SnapshotEnds, changes: readonly HostChange[]): string | null {
  const restarting = changes.filter(restartsAutoconf).map(({ host }) => host);
  if (restarting.length > 0)
    return `The IPv6 addresses of ${fewQuoted(restarting)} change on an interface whose routes a daemon learns from router advertisements. NetworkManager then drops the advertised addresses and routes until the next advertisement.`;
  const hosts = findLeaseChanges(ends, changes);
  if (hosts.size === 0) return findLostRouter(ends) ?? findExpiring(ends);
  const rerouted = [...hosts].filter((id) =>
    altersRoutesOnLease(ends.before.hosts.get(id), ends.after.hosts.get(id)),
  );
  if (rerouted.length > 0)
    return `The change alters routes that depend on a DHCP lease on ${fewQuoted(rerouted)}. The config files do not show its subnet or its router, so the traffic that moves is not known. Pass \`--refresh\` to read the lease from the host.`;
  // The other nodes only have a route to the pods of such a client.
  const clients = [...hosts].filter((id) =>
    [ends.before, ends.after].some((end) => isClient(end.hosts.get(id))),
  );
  return `The change affects a DHCP lease or its interface on ${fewQuoted(clients.length > 0 ? clients : [...hosts])}. A plan cannot control when the client renews.`;
}

/** Whether a host keeps its leases, but has other routes that depend on them. */
function altersRoutesOnLease(now: Host | undefined, then: Host | undefined): boolean {
  if (now === undefined || then === undefined || leasesOf(now).length !== leasesOf(then).length) return false;
  const [old, next] = [now, then].map(({ unmodelled }) =>
    unmodelled.flatMap(({ routesOnLease = [] }) => routesOnLease),
  );
  return String(old) !== String(next);
}

/** The hosts to which that applies. */
export function findLeaseChanges(
  { after }: SnapshotEnds,
  changes: readonly HostChange[],
): ReadonlySet<HostId> {
  return new Set([
    ...[...after.hosts.values()]
      .filter(({ unmodelled }) => unmodelled[0]?.code === CHANGED.code)
      .map(({ id }) => id),
    ...changes
      .filter((change) => isDisturbed(change.stages) || restartsAutoconf(change))
      .map(({ host }) => host),
  ]);
}

/** NetworkManager sets `noprefixroute` on all its addresses. */
function restartsAutoconf({ stages }: HostChange): boolean {
  const advertised = stages[0]?.ipv6?.routes.filter(({ protocol }) => protocol === "ra") ?? [];
  const [old, next] = [stages[0], stages.at(-1)].map((end) =>
    (end && advertised.length > 0 ? fixedIpv6(end) : [])
      .filter(
        ({ link, hasNoPrefixRoute }) => hasNoPrefixRoute && advertised.some((route) => route.link === link),
      )
      .map(addressKey)
      .sort(),
  );
  return String(old) !== String(next);
}

function isClient(host: Host | undefined): boolean {
  const isOwn = ({ lease, code }: Issue): boolean => lease !== undefined && code !== LEASED_PODS;
  return host !== undefined && (host.reserved !== undefined || host.unmodelled.some(isOwn));
}

function hasLease(host: Host): boolean {
  return host.reserved !== undefined || leasesOf(host).length > 0;
}

/** Omits the networks of a shared wire, which belong to the neighbours. Routes that the files attach to a lease are in its message. */
function describe({ unmodelled, reserved }: Host): string {
  const own = ({ kind, routes }: Lease): readonly LeasedRoute[] =>
    routes.filter(
      ({ destination, metric, table }) =>
        kind !== "wired" || destination.length === 0 || metric > 0 || table !== MAIN_TABLE,
    );
  return JSON.stringify([
    reserved,
    unmodelled.flatMap(({ lease, message }) =>
      lease === undefined ? [] : [lease.kind, lease.link, lease.networkRule, own(lease), message],
    ),
  ]);
}

/** On a shared wire, the leased network may be one from before or after the change. */
function settle(host: Host, other: Host): Host {
  const settled = (lease: Lease): Lease => {
    if (lease.kind === "uplink") return { ...lease, kind: "way-out" };
    const routes = [host, other]
      .flatMap(leasesOf)
      .flatMap(({ link, routes }) => (link === lease.link ? routes : []));
    const byText = new Map(
      routes.map((route) => [`${route.table} ${formatPrefix(route.destination)} ${route.metric}`, route]),
    );
    const sorted = [...byText].sort(([one], [next]) => (one < next ? -1 : 1));
    if (lease.kind !== "wired") return lease;
    const isTried = lease.networkRule === undefined && !hasLeasedPods(host);
    return { ...lease, routes: sorted.map(([, route]) => route), ...(isTried && { isTried }) };
  };
  const unmodelled = host.unmodelled.map(
    (issue): Issue => (issue.lease === undefined ? issue : { ...issue, lease: settled(issue.lease) }),
  );
  return { ...host, unmodelled };
}

/** A placeholder address cannot predict what flannel does with the real one. */
function hasLeasedPods({ unmodelled }: Host): boolean {
  return unmodelled.some(({ code }) => code === LEASED_PODS);
}

/** Whether the links that leases depend on, their learnt routes, or their remaining addresses differ between stages. */
function isDisturbed(stages: readonly Host[]): boolean {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined || !hasLease(first)) return false;
  const reserved = new Set(first.reserved?.map(({ link }) => link));
  const names = [...new Set([...reserved, ...[first, last].flatMap(findBearers)])];
  const kept = new Set(last.addresses.filter(({ link }) => reserved.has(link)).map(({ ip }) => ip));
  const held = new Set(first.addresses.filter(({ ip }) => kept.has(ip)).map(({ ip }) => ip));
  const describeStage = (stage: Host): string =>
    JSON.stringify([
      names
        .map((name) => linkOf(stage, name))
        .map((link) => link && [link.type, link.isUp, link.mac, link.master]),
      stage.addresses.filter(({ ip, link }) => held.has(ip) && reserved.has(link)).length,
      stage.routes
        .filter(({ protocol }) => protocol === "dhcp")
        .map(({ table, destination, gateway, metric }) => [
          table,
          formatPrefix(destination),
          gateway,
          metric,
        ]),
    ]);
  return new Set(stages.map(describeStage)).size > 1;
}

/** The leased links, and every link below an uplink, because its frames are not traced. */
function findBearers(host: Host): readonly LinkName[] {
  const withLower = (link: Link): readonly LinkName[] =>
    [link, ...linksBelow(host.links, link)].map(({ name }) => name);
  return leasesOf(host).flatMap(({ link: name, kind }) => {
    const link = linkOf(host, name);
    if (kind !== "way-out") return [name];
    if (link && link.type.kind !== "other") return withLower(link);
    // No reader reports which link a dial-up line runs over, so assume one that has no other use.
    return [name, ...host.links.filter((each) => isSpare(host, each)).flatMap(withLower)];
  });
}

function isSpare({ addresses, links }: Host, link: Link): boolean {
  const isUsed =
    addresses.some((each) => each.link === link.name) ||
    links.some(({ type }) => type.kind === "vlan" && type.lower === link.name);
  return link.master === null && !isUsed && !isClusterLink(link);
}
