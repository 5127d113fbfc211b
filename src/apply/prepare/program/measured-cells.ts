import type { RunProgram } from "#apply/engine/index.js";
import { formatIp, IPV4, isIPv6, parseIPv4 } from "#model/ip/index.js";
import { nameOfCell } from "#model/probes/index.js";
import { invariantsOf, measuredOf } from "#plan/file/index.js";
import {
  findInvariant,
  findOtherTreatment,
  findReach,
  indexOwners,
  stagedIn,
  stageHosts,
} from "#plan/planner/index.js";
import { mapGates } from "./gates.js";
import type { ReadyPlan } from "./ready-plan.js";

/** The model cannot predict flows that did not behave as modelled when the plan was made, so their cells are left open. */
export function openMeasured(program: RunProgram, { plan }: Pick<ReadyPlan, "plan">): RunProgram {
  const flows = measuredOf(plan).filter(({ size }) => size === undefined);
  if (flows.length === 0) return program;
  const names = new Set(flows.map(({ from, to }) => `${from} ${formatIp(to)}`));
  return mapGates(program, ({ cells }) =>
    cells.map((cell) => (names.has(nameOfCell(cell)) ? { ...cell, expected: "any" } : cell)),
  );
}

/**
 * The cells of those IPv4 flows that worked then and that no host treats differently during the change: if they still work, they must keep
 * working.
 */
export function findKeptFlows({ plan, states, changes }: ReadyPlan): ReadonlySet<string> {
  const working = measuredOf(plan).filter(
    ({ to, size, observed }) => size === undefined && observed === "delivered" && !isIPv6(to),
  );
  if (working.length === 0) return new Set();
  const findOther = findOtherTreatment(stageHosts(states[0], [...changes.values()]));
  const kept = working.filter((flow) => findOther(flow) === null);
  return new Set(kept.map(({ from, to }) => `${from} ${formatIp(to)}`));
}

/** The open cells through a tunnel whose outer packets the change affects. No proof covers them, so if they work, they must keep working. */
export function findTunnelledFlows(
  { plan, states: [now], changes }: ReadyPlan,
  { baseline }: RunProgram,
): ReadonlySet<string> {
  const open = baseline.filter(({ expected }) => expected === "any");
  if (open.length === 0) return new Set();
  const staged = stagedIn(stageHosts(now, [...changes.values()]), IPV4);
  const reachOf = findReach(staged, now.segments);
  const [invariants, owners] = [invariantsOf(plan), indexOwners(staged)];
  const tunnelled = open.filter(({ from, to: address }) => {
    const to = parseIPv4(address);
    if (to === null || findInvariant(invariants, { from, to }, owners) !== null) return false;
    return reachOf({ from, to }).kind === "tunnel";
  });
  return new Set(tunnelled.map(nameOfCell));
}
