import { type HostId, memoized, type Route } from "#model/index.js";
import { contains, IPV6, type Ip, isOnEveryLink, parseIp } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { quoted } from "#model/text/index.js";
import {
  compileHost,
  type FlowResult,
  HOP_RULE,
  type Hop,
  lookupOwnRoute,
  topologyOf,
} from "#simulate/dataplane/index.js";
import type { CheckInput, FindingSeverity } from "../findings/rule.js";
import { clustersOf } from "./cluster-view.js";
import { addressesOutside, isFix } from "./fixes.js";
import { privateAddresses } from "./private-links.js";
import { ownersFrom } from "./topology.js";

/** A flow that is meant to work and may fail, with the hop that ends it. */
export interface FailedFlow {
  readonly flow: FlowResult;
  readonly to: Ip;
  /** The sender's route for the destination. */
  readonly route: Route;
  readonly drop: Hop;
}

/** Hop rules that the operator configures on purpose: a drop there is intended. */
const DELIBERATE: ReadonlySet<string> = new Set([
  "blackhole",
  "unreachable",
  "prohibit",
  "icmp_echo_ignore_all",
  HOP_RULE.isolated,
]);

/**
 * Flows to fleet addresses that the kernel may drop although the sender has a unicast route. Excludes loops, deliberate drops, flows
 * from outside the cluster to pod or service addresses, and addresses in tunnels and on private bridges for which the sender has only a
 * default route.
 */
export const failedFlows = memoized((input: CheckInput): readonly FailedFlow[] => {
  const isForeign = foreignToClusters(input);
  const hidden = privateAddresses(input.snapshot);
  const named = new Set(
    input.fleet?.hosts.flatMap(({ id, device }) => (device?.isStatedByChange ? [id] : [])),
  );
  const found = input.flows().flatMap((flow) => {
    if (flow.verdict !== "lost" && flow.verdict !== "lost-reply") return [];
    const to = parseIp(flow.to);
    const drop = flow.hops.findLast((hop) => hop.decision === "drop");
    if (to === null || drop === undefined || DELIBERATE.has(drop.rule) || isForeign(flow.from, to)) return [];
    // If a router appears only in a change file, the destinations that it needs are unknown; and a device outside the fleet may route a
    // packet back.
    if (named.has(flow.from)) return [];
    if (drop.link !== null && isFix(input.fleet, drop.host, drop.link)) return [];
    const route = unicastRoute(input, flow.from, to);
    if (route === null || (route.destination.length === 0 && hidden.has(to))) return [];
    return [{ flow, to, route, drop }];
  });
  return input.family === IPV6 ? found.filter((failed) => isMeantForIpv6(input, failed, hidden)) : found;
});

/** A host may learn a route without having an address, and the link-local address of its router is often not listed. */
function isMeantForIpv6(
  { snapshot }: CheckInput,
  { flow, drop }: FailedFlow,
  hidden: ReadonlySet<Ip>,
): boolean {
  const [sender, last, asked] = [
    snapshot.hosts.get(flow.from),
    snapshot.hosts.get(drop.host),
    parseIp(drop.unanswered ?? ""),
  ];
  if (!sender?.addresses.some(({ scope, ip }) => scope === "global" && !hidden.has(ip))) return false;
  if (last === undefined || drop.link === null || asked === null || !isOnEveryLink(asked)) return true;
  return ownersFrom(snapshot, last, drop.link, asked).length > 0;
}

/** A specific route means that the destination should be reachable; a default route only that it may be tried. */
export function severityOfLoss(flows: readonly FailedFlow[]): FindingSeverity {
  return flows.some(({ route }) => route.destination.length > 0) ? "error" : "warning";
}

/** A host's unicast route to an address, or null if it has none or keeps the packet. */
export function unicastRoute(input: CheckInput, from: HostId, to: Ip): Route | null {
  const host = input.snapshot.hosts.get(from);
  if (host === undefined) return null;
  const found = lookupOwnRoute(compileHost(host), to);
  return found.kind === "found" && found.route.type === "unicast" ? found.route : null;
}

/** `a -> 10.0.0.2 (b)`: the flow with the owner of its destination. */
export function flowLine(input: CheckInput, flow: FlowResult): string {
  const to = parseIp(flow.to);
  const owners = to === null ? [] : topologyOf(input.snapshot).ownersOf(to);
  const owner = owners.length === 0 ? "" : ` (${quoted(owners.map((host) => host.id))})`;
  return `\`${flow.from}\` to \`${flow.to}\`${owner}`;
}

/**
 * Pod and service addresses, and addresses on links that a cluster creates, are only for its members. A router's external addresses are
 * for the outside world.
 */
function foreignToClusters(input: CheckInput): (from: HostId, to: Ip) => boolean {
  const clusters = clustersOf(input).map(({ members, podCidr, serviceCidr }) => ({
    members: new Set(members.map((member) => member.host.id)),
    networks: serviceCidr === null ? [podCidr] : [podCidr, serviceCidr],
  }));
  const inside = new Set(
    [...input.snapshot.hosts.values()].flatMap((host) => {
      const own = new Set(host.links.filter(isClusterLink).map((link) => link.name));
      return host.addresses.filter((address) => own.has(address.link)).map((address) => address.ip);
    }),
  );
  for (const ip of addressesOutside(input.fleet)) inside.add(ip);
  return (from, to) => {
    const cluster = clusters.find(({ networks }) => networks.some((network) => contains(network, to)));
    return cluster === undefined ? inside.has(to) : !cluster.members.has(from);
  };
}
