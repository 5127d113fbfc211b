import { cutoverOf, rebindingOf } from "#model/difference/index.js";
import { grouped, isRestart, networkOf, type Operation } from "#model/index.js";
import { formatPrefix, prefix } from "#model/ip/index.js";
import type { Precedence } from "../phases/constraints.js";
import type { HostChange } from "../phases/plan.js";

/**
 * Puts gates between the parts of an IPv6 renumbering (RFC 4192): a new address is tested before connections start from it, and an old
 * one stays for a phase after it is deprecated. No ping needs that, so the proof would not ask for it.
 */
export function orderLifetimes(changes: readonly HostChange[]): readonly Precedence[] {
  const removals = changes.flatMap((change) =>
    orderKinds(change, "address-change", "address-delete").map((order) => ({ order, change })),
  );
  const restarts = ({ change }: (typeof removals)[number]): boolean => change.operations.some(isRestart);
  const routers = removals.filter((each) => !restarts(each) && stopsRouting(each.change));
  // A node deprecates its old address late. In a rollback it sends from there again at once, so its router must have that subnet.
  const late = removals.filter(restarts);
  return [
    ...changes.flatMap((change) => orderKinds(change, "address-wait", "address-change")),
    ...removals.map(({ order }) => order),
    ...routers.flatMap(({ order: { second } }) => late.map(({ order: { first } }) => ({ first, second }))),
  ];
}

/** Whether a host forwards, and leaves one of its subnets. */
function stopsRouting({ stages }: HostChange): boolean {
  const [start, target] = [stages[0]?.ipv6, stages.at(-1)?.ipv6];
  if (!start?.sysctls.get("conf.all.forwarding")) return false;
  const kept = new Set(target?.addresses.map((address) => formatPrefix(networkOf(address))));
  return start.addresses.some((address) => !kept.has(formatPrefix(networkOf(address))));
}

function orderKinds(
  { host, operations, stages }: HostChange,
  earlier: Operation["kind"],
  later: Operation["kind"],
): readonly Precedence[] {
  const kinds: readonly unknown[] = operations.map((each) =>
    each.kind === "ipv6" ? each.operation.kind : null,
  );
  const [first, second] = [kinds.lastIndexOf(earlier), kinds.indexOf(later)];
  if (first < 0 || first >= second || (cutoverOf({ stages }) ?? rebindingOf(stages)) !== null) return [];
  return [{ first: { host, stage: first + 1 }, second: { host, stage: second + 1 } }];
}

/**
 * If an IPv6 subnet moves to other interfaces, hosts keep their addresses on the old ones until all have stopped sending there. They wait
 * for the last of the fleet, which also has the last turn. The search would learn that from one counterexample for each pair of turns.
 */
export function orderSubnetMoves(changes: readonly HostChange[]): readonly Precedence[] {
  return grouped(changes.flatMap(listLeftSubnets), ({ subnet }) => subnet).flatMap((moves) => {
    const first = moves.at(-1)?.first;
    return first === undefined || moves.length < 2 ? [] : moves.map(({ second }) => ({ first, second }));
  });
}

/** The removal of a connected route, and the later one of its address. */
function listLeftSubnets({
  host,
  operations,
  stages,
}: HostChange): readonly (Precedence & { readonly subnet: string })[] {
  const routes = new Map<string, number>();
  return operations.flatMap((each, index) => {
    const own = each.kind === "ipv6" && !stages[index]?.isInCutover ? each.operation : null;
    if (own?.kind === "route-delete")
      routes.set(`${own.route.link} ${formatPrefix(own.route.destination)}`, index + 1);
    if (own?.kind !== "address-delete") return [];
    const subnet = formatPrefix(prefix(own.ip, own.length));
    const stage = routes.get(`${own.link} ${subnet}`);
    return stage === undefined ? [] : { subnet, first: { host, stage }, second: { host, stage: index + 1 } };
  });
}
