import { comparePackets, describeLosses, refuseLosses } from "#plan/differential/index.js";
import type { Caveat } from "#plan/file/index.js";
import { planIntent, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { EvaluatedHosts } from "#plan/review/index.js";
import { alignRouters, type OtherHosts } from "#simulate/boot/index.js";

/** Adds what a replaced router does with all other packets than pings: its firewall, its NAT and its routes out of the fleet. */
export function compareRouters(change: OtherHosts, evaluated: EvaluatedHosts): EvaluatedHosts {
  if (change.replaced.size === 0 || evaluated.outcome.kind !== "nothing-to-do") return evaluated;
  const ends = alignRouters(change);
  const packets = comparePackets(ends, planIntent(ends.before, ends.after));
  const losses = describeLosses(packets);
  const refusal = refuseLosses(packets.losses) ?? refuseCutOff(losses);
  if (refusal !== null) return { ...evaluated, outcome: refusal, caveats: [] };
  return { ...evaluated, caveats: [...evaluated.caveats, ...losses] };
}

/** No gate follows a swap, so a host that loses a whole network, such as the internet, is more than a caveat. */
function refuseCutOff(losses: readonly Caveat[]): RefusedOutcome | null {
  const whole = losses.find(
    ({ kind, packets = [] }) =>
      kind === "loss" &&
      packets.some(
        ({ effect, sender, ports }) => effect === "lost" && sender === "host" && ports === undefined,
      ),
  );
  return whole === undefined
    ? null
    : refused(`${whole.message} If that is intended, add an invariant with \`expect: free\`.`);
}
