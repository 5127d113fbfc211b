import { linkOf } from "#model/index.js";
import { crossesInIpv6, findCrossing, type HostChange } from "#plan/search/index.js";
import type { PlanOutcome } from "./plan-outcome.js";

/** If no order was found for a move whose obstacle is well known, adds how to avoid it. */
export function adviseOnMoves(outcome: PlanOutcome, changes: readonly HostChange[]): PlanOutcome {
  if (outcome.kind !== "impossible" && outcome.kind !== "gave-up") return outcome;
  const advice = changes.flatMap(describeNewIds)[0] ?? describeCrossing(changes);
  return advice === null ? outcome : { ...outcome, advice };
}

function describeCrossing(changes: readonly HostChange[]): string | null {
  const isIpv6 = changes.some(crossesInIpv6);
  if (!isIpv6 && !changes.some(findCrossing)) return null;
  const obstacle = isIpv6 ? "IPv6 does not do" : "`arp_ignore`, a strict `rp_filter` or a firewall prevents";
  return `With \`host-gw\`, flannel reaches all nodes through one interface. While they move to another interface and subnet, each must accept traffic for either address on both, which ${obstacle}. Change to \`flannelBackend: vxlan\` first, and back afterwards.`;
}

function describeNewIds({ host, stages }: HostChange): readonly string[] {
  const target = stages.at(-1);
  return (stages[0]?.links ?? []).flatMap(({ name, type }) => {
    const next = target && linkOf(target, name)?.type;
    return type.kind === "vlan" && next?.kind === "vlan" && next.id !== type.id
      ? `\`${name}\` on \`${host}\` cannot be in VLANs ${type.id} and ${next.id} at once, so it loses the neighbours that have not changed yet. Give the new VLAN another name, or exempt its traffic with an \`expect: free\` invariant.`
      : [];
  });
}
