import {
  findNewNextHops,
  type Host,
  type HostId,
  hostId,
  networkOf,
  operationIn,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { contains, FAMILIES, familyOf, formatIp, isIPv6, isLinkLocalIp, parseIp } from "#model/ip/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { GatewaySwap, PreflightRule } from "./check.js";
import { failed, fine, nameOf, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * The model cannot know whether a next hop outside the fleet exists: if the old one answers a ping, the new one must too.
 *
 * @preflight `new-gateway`: A new gateway outside the fleet answers pings, if the old one does
 * (`silent-gateway:ADDRESS`).
 */
export const newGateway: PreflightRule = {
  name: "new-gateway",
  isSkippable: true,
  appliesTo: ["proved", "guarded", "rollback"],
  needsWorkingNetwork: true,
  sendsProbes: true,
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
      if (cutOff.length > 0)
        return failed(
          say.gatewaySilent(gateway, hostsOf(cutOff)),
          say.gatewayHint,
          nameOf("silent-gateway", gateway),
        );
      return silent.length > 0
        ? warning(say.gatewayUnchecked(gateway, hostsOf(silent)), "")
        : fine(say.gatewayAnswers(gateway));
    });
  },
};

/** The routes whose next hop a run replaces by an address that no host or device has in any of its `states`, or after a guarded step. */
export function findGatewaySwaps(
  changes: Iterable<HostChange>,
  states: readonly Snapshot[],
  guarded: readonly GuardedStep[] = [],
): readonly GatewaySwap[] {
  const swaps = [
    ...[...changes].flatMap(swapsOf),
    ...guarded.flatMap(({ host: name, gateways = [] }) => {
      const host = states[0]?.hosts.get(hostId(name));
      return host === undefined ? [] : gateways.map((each) => swapOn(host, each));
    }),
  ];
  if (swaps.length === 0) return [];
  const all = states.flatMap(({ hosts }) => [...hosts.values()]);
  const owned = new Set([
    ...all
      .flatMap(({ addresses, ipv6 }) => [...addresses, ...(ipv6?.addresses ?? [])])
      .map(({ ip }) => formatIp(ip)),
    ...guarded.flatMap(({ addresses }) => addresses?.added ?? []).map((cidr) => cidr.replace(/\/.*/, "")),
  ]);
  const outside = swaps.filter(({ next }) => !owned.has(next));
  return [...new Map(outside.map((swap) => [`${swap.host} ${swap.old} ${swap.next}`, swap])).values()];
}

function swapsOf({ stages: [first], operations }: HostChange): readonly GatewaySwap[] {
  if (first === undefined) return [];
  return FAMILIES.flatMap((family) => {
    const added = operations
      .flatMap((each) => operationIn(each, family) ?? [])
      .flatMap((each) =>
        each.kind === "route-add" || each.kind === "route-append" || each.kind === "route-replace"
          ? each.route
          : [],
      );
    return findNewNextHops(viewOf(first, family).routes, added).map((each) => swapOn(first, each));
  });
}

function swapOn(host: Host, { old, next }: Pick<GatewaySwap, "old" | "next">): GatewaySwap {
  const ip = parseIp(next);
  // A link-local IPv6 address needs its interface to be pinged, so the gate tests it.
  const isOnLink =
    ip !== null &&
    !(isIPv6(ip) && isLinkLocalIp(ip)) &&
    viewOf(host, familyOf(ip)).addresses.some((address) => contains(networkOf(address), ip));
  return { host: host.id, old, next, isOnLink };
}

function hostsOf(swaps: readonly { readonly host: HostId }[]): string {
  return say.named([...new Set(swaps.map(({ host }) => host))]);
}
