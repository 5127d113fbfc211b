import { cutoverOf, deleteRoute } from "#model/difference/index.js";
import {
  type Address,
  applyAll,
  type Host,
  networkOf,
  type Operation,
  operation,
  rowOf,
  viewOf,
} from "#model/index.js";
import { IPV6, overlaps } from "#model/ip/index.js";
import type { HostChange } from "../phases/plan.js";

/** Behind every connected route, so that no packet takes these. */
const UNUSED_METRIC = 65_000;

/**
 * Under `host-gw`, flannel adds all routes on its one interface (pkg/backend/route_network.go, routeAdd), and the kernel refuses a gateway
 * that is not on that link. So a node that moves to another interface and subnet has each subnet on-link on both for as long as it has both
 * addresses. Its peers answer ARP for either address on either interface.
 *
 * @returns null if no node moves like that.
 */
export function crossSubnets(changes: readonly HostChange[]): readonly HostChange[] | null {
  const crossed = changes.map(crossOwn);
  return crossed.some((change, index) => change !== changes[index]) ? crossed : null;
}

/** The old and the new address of a `host-gw` node, if they differ in both interface and subnet. */
export function findCrossing({ stages }: Pick<HostChange, "stages">): readonly [Address, Address] | null {
  const [start, target] = [stages[0], stages.at(-1)];
  if (start?.overlay?.table.backend !== "host-gw" || start.overlay.link === target?.overlay?.link)
    return null;
  const [old, next] = [announcedBy(start), target && announcedBy(target)];
  return old && next && !overlaps(networkOf(old), networkOf(next)) ? [old, next] : null;
}

/** Whether a node moves like that in IPv6, where it answers for each address on one interface only. No route helps then. */
export function crossesInIpv6({ stages }: HostChange): boolean {
  return (
    stages[0]?.ipv6?.overlay !== undefined &&
    findCrossing({ stages: stages.map((stage) => viewOf(stage, IPV6)) }) !== null
  );
}

function announcedBy({ id, overlay, addresses }: Host): Address | undefined {
  const row = overlay && rowOf(overlay.table, id);
  return addresses.find(({ ip, link }) => ip === row?.address && link === overlay?.link);
}

function crossOwn(change: HostChange): HostChange {
  const ends = findCrossing(change);
  if (ends === null || cutoverOf(change) !== null) return change;
  const hasBoth = ({ addresses }: Host): boolean =>
    ends.every(({ ip, link }) => addresses.some((own) => own.ip === ip && own.link === link));
  const [from, to] = [change.stages.findIndex(hasBoth), change.stages.findLastIndex(hasBoth)];
  const [old, next] = ends;
  const routes = [
    { destination: networkOf(next), link: old.link },
    { destination: networkOf(old), link: next.link },
  ].map((way) => operation.route({ ...way, scope: "link", metric: UNUSED_METRIC }));
  const operations = change.operations
    .toSpliced(to, 0, ...routes.toReversed().map(deleteRoute))
    .toSpliced(from, 0, ...routes.map((route): Operation => ({ kind: "route-add", route })));
  const state = change.stages[from];
  const later = state && applyAll(state, operations.slice(from));
  return later ? { ...change, operations, stages: [...change.stages.slice(0, from + 1), ...later] } : change;
}
