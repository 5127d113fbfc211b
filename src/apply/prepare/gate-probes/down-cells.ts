import type { RunProgram } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { invariantsOf } from "#plan/file/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import type { GateProbe } from "../program/gates.js";
import { SMALL_FLEET } from "../program/peers.js";
import type { ReadyPlan } from "../program/ready-plan.js";

/**
 * A host that the run does without may be running all the same: it has come back, or only its SSH server is down. If it answers pings
 * before the run, it must go on answering, unless the plan says that it will not.
 */
export function probeDownHosts(
  { plan, states }: Pick<ReadyPlan, "plan" | "states">,
  { hosts, phases }: RunProgram,
): GateProbe | null {
  const watched = (plan.down ?? []).filter(({ onReturn }) => onReturn.result !== "broken");
  const changed = phases.flatMap(({ steps }) => steps.map(({ host }) => host));
  const senders = [...new Set([...changed, ...hosts])]
    .filter((host) => hosts.includes(host))
    .slice(0, SMALL_FLEET);
  const findStated = readInvariants(invariantsOf(plan), states[0]);
  const baseline = watched.flatMap(({ host, addresses }) =>
    senders
      .flatMap((from) => addresses.map((to): Cell => ({ from, to, expected: "any" })))
      .filter(({ from, to }) => !mayStop(findStated(from, to, hostId(host)))),
  );
  if (baseline.length === 0) return null;
  return {
    baseline,
    gates: ["start", "phase"],
    expect: ({ cells }, worked) => [
      ...cells,
      ...baseline.filter(worked).map((cell): Cell => ({ ...cell, expected: "delivered" })),
    ],
  };
}
