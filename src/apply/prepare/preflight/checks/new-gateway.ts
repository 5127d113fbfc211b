import { type HostId, networkOf, operationIn, type Route, type Snapshot, viewOf } from "#model/index.js";
import {
  contains,
  FAMILIES,
  type Family,
  formatIp,
  type Ip,
  isIPv6,
  isLinkLocalIp,
} from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { GatewaySwap, PreflightRule } from "./check.js";
import { failed, fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/** The model cannot know whether a next hop outside the fleet exists: if the old one answers a ping, the new one must too. */
export const newGateway: PreflightRule = {
  name: "new-gateway",
  look: async ({ gatewaySwaps = [], measure }) => {
    if (gatewaySwaps.length === 0) return [notApplicable(say.noNewGateway)];
    const near = gatewaySwaps.filter(({ isOnLink }) => isOnLink);
    const readings = await measure(
      near.flatMap(({ host, old, next }) => [old, next].map((to) => ({ from: host, to, expected: "any" }))),
    );
    const seen = new Map(readings.map(({ cell, observed }) => [`${cell.from} ${cell.to}`, observed]));
    return [...new Set(gatewaySwaps.map(({ next }) => next))].map((gateway) => {
      const swaps = gatewaySwaps.filter(({ next }) => next === gateway);
      const silent = swaps.filter(({ host }) => seen.get(`${host} ${gateway}`) !== "delivered");
      const cutOff = silent.filter(
        ({ host, old }) =>
          seen.get(`${host} ${gateway}`) === "lost" && seen.get(`${host} ${old}`) === "delivered",
      );
      if (cutOff.length > 0) return failed(say.gatewaySilent(gateway, hostsOf(cutOff)), say.gatewayHint);
      return silent.length > 0
        ? warning(say.gatewayUnchecked(gateway, hostsOf(silent)), "")
        : fine(say.gatewayAnswers(gateway));
    });
  },
};

/** The routes whose next hop a plan replaces by an address that no host or device has in any of its `states`. */
export function findGatewaySwaps(
  changes: Iterable<HostChange>,
  states: readonly Snapshot[],
): readonly GatewaySwap[] {
  const swaps = [...changes].flatMap((change) => FAMILIES.flatMap((family) => swapsOf(change, family)));
  if (swaps.length === 0) return [];
  const all = states.flatMap(({ hosts }) => [...hosts.values()]);
  const owned = new Set(
    all
      .flatMap(({ addresses, ipv6 }) => [...addresses, ...(ipv6?.addresses ?? [])])
      .map(({ ip }) => formatIp(ip)),
  );
  const outside = swaps.filter(({ next }) => !owned.has(next));
  return [...new Map(outside.map((swap) => [`${swap.host} ${swap.old} ${swap.next}`, swap])).values()];
}

/** Only of the plan's own commands, and not of a DHCP lease, whose gateway may be a placeholder. */
function swapsOf({ host, stages: [first], operations }: HostChange, family: Family): readonly GatewaySwap[] {
  const { routes = [], addresses = [] } = first ? viewOf(first, family) : {};
  const keyOf = ({ table, destination }: Route): string =>
    `${table} ${destination.address}/${destination.length}`;
  const stated = routes.filter(({ protocol }) => protocol !== "dhcp");
  const gateways = new Map(stated.toReversed().map((route) => [keyOf(route), route.gateway]));
  const used = new Set(routes.map(({ gateway }) => gateway));
  // A link-local IPv6 address needs its interface to be pinged, so the gate tests it.
  const isOnLink = (ip: Ip): boolean =>
    !(isIPv6(ip) && isLinkLocalIp(ip)) && addresses.some((address) => contains(networkOf(address), ip));
  return operations
    .flatMap((each) => operationIn(each, family) ?? [])
    .flatMap((operation) => {
      const { kind } = operation;
      if (kind !== "route-add" && kind !== "route-append" && kind !== "route-replace") return [];
      const [old = null, next] = [gateways.get(keyOf(operation.route)), operation.route.gateway];
      if (old === null || next === null || used.has(next)) return [];
      return { host, old: formatIp(old), next: formatIp(next), isOnLink: isOnLink(next) };
    });
}

function hostsOf(swaps: readonly { readonly host: HostId }[]): string {
  return say.named([...new Set(swaps.map(({ host }) => host))]);
}
