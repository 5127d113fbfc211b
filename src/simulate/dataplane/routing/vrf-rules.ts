import type { Link, Rule } from "#model/index.js";
import type { CompiledHost } from "./compiled-host.js";

/** Why it is not known what a rule does with a packet of a VRF, whatever its addresses; else null. */
export function doubtInVrf(host: CompiledHost, rule: Rule, vrf: Link): string | null {
  if (rule.action.kind === "l3mdev" && vrf.type.kind !== "vrf")
    return `the table of the VRF \`${vrf.name}\` is not known`;
  const named = [rule.incoming, rule.outgoing].find(
    (name) => name !== null && host.linkByName.get(name)?.vrf === vrf,
  );
  return named === undefined
    ? null
    : `rule ${rule.priority} names \`${named}\`, and kernels differ in whether they show rules a VRF or its port`;
}
