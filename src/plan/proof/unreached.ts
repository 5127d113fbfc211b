import { everyStage, type Requirement } from "#model/index.js";
import type { FleetClasses, FlowKind, Verdict } from "#simulate/dataplane/index.js";
import { gradeVerdict } from "./grade.js";
import type { PhaseProblem } from "./phase.js";
import { endsOf } from "./situation.js";

/**
 * Gives the verdicts of a flow that meets only hosts which are still as they were before the change, if those verdicts meet its
 * requirement. Otherwise null: the flow has to be walked.
 */
export function buildUnreached(
  { hosts, crowd, start }: PhaseProblem,
  classes: FleetClasses,
): (kind: FlowKind<Requirement>) => readonly Verdict[] | null {
  if (crowd === undefined || start === undefined) return () => null;
  const isStill = hosts.map((host, at) => everyStage(host).every((stage) => stage === start.hosts[at]));
  if (!isStill.every((still, host) => still || crowd.bystanders.has(host))) return () => null;
  return ({ flow, key, demand }) => {
    const known = endsOf(classes, key).every((host) => isStill[host]) ? start.resultOf(flow) : null;
    if (known === null) return null;
    const { verdicts, exits } = known;
    const isMet =
      typeof demand === "string"
        ? verdicts.every((verdict) => gradeVerdict(verdict, demand) === "good")
        : !verdicts.includes("loop") &&
          !verdicts.includes("unknown") &&
          exits?.every((exit) => demand.exits.includes(exit));
    return isMet ? verdicts : null;
  };
}
