import { FAMILIES, type Family, familyOf, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { type Address, DEFAULT_RULES, type Host, type HostOwners, type Ipv6Stack } from "./host.js";
import type { Issue } from "./issue.js";
import { memoized } from "./memoized.js";
import type { Operation, StackOperation } from "./operation.js";
import { mapHosts, type Snapshot } from "./snapshot.js";

/** The IPv6 of a new namespace, which has no table `default`. */
export const EMPTY_IPV6: Ipv6Stack = {
  addresses: [],
  routes: [],
  rules: DEFAULT_RULES.slice(0, 2),
  neighbours: [],
  sysctls: new Map(),
  unmodelled: [],
};

/** Marks a stack of which at most the addresses and routes are known, as in the snapshots of earlier versions. */
export const IPV6_NOT_READ: Issue = {
  code: "ipv6/not-read",
  severity: "unmodelled",
  message: "The IPv6 settings of this host were not read.",
  source: null,
  hint: "Take a new snapshot with `pointsman collect`.",
};

const UNREAD_IPV6: Ipv6Stack = { ...EMPTY_IPV6, unmodelled: [IPV6_NOT_READ] };

/** Whether enough of a host's IPv6 is known to simulate it. */
export function isIpv6Read(host: Host): boolean {
  const stack = host.isIpv6View ? host : host.ipv6;
  return stack?.unmodelled.every(({ code }) => code !== IPV6_NOT_READ.code) === true;
}

/** The family whose addresses and routes this value lists. */
export function familyOfHost(host: Pick<Host, "isIpv6View">): Family {
  return host.isIpv6View ? IPV6 : IPV4;
}

/**
 * The host as packets of one family see it, so that one kernel model, walk and proof serve both. For IPv4 that is the host itself. For
 * IPv6 it has the same links, and the lists of `ipv6` in place of its own. One host value always gives the same view.
 */
export function viewOf(host: Host, family: Family): Host {
  return family === IPV4 || host.isIpv6View ? host : buildView(host);
}

/** The view of each family. */
export function viewsOf(host: Host): readonly Host[] {
  return FAMILIES.map((family) => viewOf(host, family));
}

const buildView = memoized((host: Host): Host => {
  const {
    ipv6 = UNREAD_IPV6,
    overlay: _overlay,
    firewall: _firewall,
    filter: _filter,
    reserved: _reserved,
    ...shared
  } = host;
  const general = host.unmodelled.filter(({ concerns }) => concerns === undefined);
  const unmodelled = general.length === 0 ? ipv6.unmodelled : [...general, ...ipv6.unmodelled];
  const owners = host.owners && { owners: ownersInIpv6(host.owners) };
  return { ...shared, ...ipv6, ...owners, unmodelled, isIpv6View: true };
});

function ownersInIpv6({ ipv6, statedPodRoutes: _routes, nodeIp: _ip, ...shared }: HostOwners): HostOwners {
  return { ...shared, podNetworks: [], announced: null, ...ipv6 };
}

/** The inverse of `viewOf`: the host with the addresses, routes and so on of a changed view. For IPv6, its links stay as they are. */
export function withView(host: Host, view: Host): Host {
  if (!view.isIpv6View || host.isIpv6View) return view;
  if (view === buildView(host)) return host;
  const { addresses, routes, rules, neighbours, sysctls, overlay, firewall, filter } = view;
  const unmodelled = view.unmodelled.filter((issue) => !host.unmodelled.includes(issue));
  const optional = { ...(overlay && { overlay }), ...(firewall && { firewall }), ...(filter && { filter }) };
  return { ...host, ipv6: { addresses, routes, rules, neighbours, sysctls, unmodelled, ...optional } };
}

/** As `withView`, with the view's links, forwarding entries and owners too, which a pod network changes. */
export function withWholeView(host: Host, view: Host): Host {
  const changed = withView(host, view);
  if (changed === view || changed === host) return changed;
  const whole = { ...changed, links: view.links, fdb: view.fdb };
  if (host.owners === undefined || !view.owners?.podNetworks.length) return whole;
  const { podNetworks, statedPodRoutes, announced, nodeIp } = view.owners;
  const ipv6 = {
    podNetworks,
    ...(statedPodRoutes && { statedPodRoutes }),
    announced,
    ...(nodeIp && { nodeIp }),
  };
  return { ...whole, owners: { ...host.owners, ipv6 } };
}

/** Changes a host in IPv4, and then in IPv6 if it has a stack. */
export function changeViews(host: Host, change: (view: Host) => Host): Host {
  const changed = change(host);
  return changed.ipv6 === undefined ? changed : withWholeView(changed, change(viewOf(changed, IPV6)));
}

/** Whether a host has an address of either family, and can use it. */
export function holdsIp(host: Host, ip: Ip): boolean {
  return viewOf(host, familyOf(ip)).addresses.some(
    (address) => address.ip === ip && address.dad === undefined,
  );
}

/** A host's addresses of both families, IPv4 first, without those that the kernel gives every link and the temporary ones. */
export function configuredAddresses({
  addresses,
  ipv6,
}: Pick<Host, "addresses" | "ipv6">): readonly Address[] {
  const more = ipv6?.addresses.filter(({ origin }) => origin === undefined || origin === "dynamic") ?? [];
  return more.length === 0 ? addresses : [...addresses, ...more];
}

const snapshotInIpv6 = memoized((snapshot: Snapshot) => mapHosts(snapshot, (host) => viewOf(host, IPV6)));

/** `viewOf` each host. */
export function snapshotIn(snapshot: Snapshot, family: Family): Snapshot {
  return family === IPV4 ? snapshot : snapshotInIpv6(snapshot);
}

/** Whether an operation exists once for each family. */
function isOfStack(operation: Operation): operation is StackOperation {
  return /^(?:address-(?!last)|route-|rule-|neighbour-|sysctl)/.test(operation.kind);
}

/** An operation of a whole host as one of its view; null if it belongs to the other family. */
export function operationIn(operation: Operation, family: Family): Operation | null {
  if (operation.kind === "ipv6") return family === IPV6 ? operation.operation : null;
  if (operation.kind === "address-last") return familyOf(operation.address.ip) === family ? operation : null;
  return family === IPV6 && isOfStack(operation) ? null : operation;
}

/** The inverse of `operationIn`: an operation of a view as one of the whole host. */
export function inFamily(operation: Operation, family: Family): Operation {
  return family === IPV6 && isOfStack(operation) ? { kind: "ipv6", operation } : operation;
}

/** An operation without its mark of IPv6. */
export function bareOperation(operation: Operation): Exclude<Operation, { kind: "ipv6" }> {
  return operation.kind === "ipv6" ? operation.operation : operation;
}
