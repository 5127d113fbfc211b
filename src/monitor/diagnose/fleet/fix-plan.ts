import { err, isDevice, ok, type Result, type Snapshot } from "#model/index.js";
import { formatIp, formatUrlHost } from "#model/ip/index.js";
import { sizedCell } from "#model/probes/index.js";
import {
  buildPlanFile,
  type PlanContext,
  type PlanFile,
  type PlanFix,
  parsePlanFile,
  renderPlanFile,
  withFix,
} from "#plan/file/index.js";
import { planIntent } from "#plan/planner/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { actionsOf } from "#plan/steps/index.js";
import { changeBetween, type Network } from "#simulate/boot/index.js";
import { faultOf, fixed } from "../hypotheses/hypothesis.js";
import { outcomeOf, type SceneFlow } from "../scene/flows.js";
import { buildGuardedFix } from "./guarded-fix.js";
import { findRepair, type TestedRepair } from "./repair.js";
import type { WeighedHypothesis } from "./weigh.js";

/** A cause that has a fix. */
export interface Fixable extends Pick<WeighedHypothesis, "hypothesis" | "explained"> {
  /** The change file, if the fault is in the config files. */
  readonly change: string | null;
}

/** How a plan file names the program and its inputs. */
export type FixOrigin = Pick<PlanContext, "version" | "from" | "to" | "snapshot" | "fleetFile" | "readWith">;

/**
 * The causes that one plan fixes. Harmless drift may be intended, so it is left alone while anything else is wrong. A change file has a
 * plan of its own.
 */
export function chooseFixes(all: readonly Fixable[], isBroken: boolean): readonly Fixable[] {
  const harmful = all.filter(
    ({ hypothesis, explained }) => explained.length > 0 || hypothesis.standing === "fault",
  );
  const chosen = isBroken ? harmful : all;
  return chosen[0]?.change === null ? chosen.filter(({ change }) => change === null) : chosen.slice(0, 1);
}

/** The plan for the commands of these causes, or of as many as are safe together: proved if the model can, otherwise guarded. */
export function buildFixPlan(
  network: Network,
  causes: readonly Fixable[],
  origin: FixOrigin,
): Result<PlanFile, string> {
  if (network.fleet === null) return err("A plan needs a fleet file. Pass `--fleet FILE`.");
  const faults = causes.map(({ hypothesis }) => hypothesis);
  const repair = findRepair(network, faults);
  if (!repair.ok) return causes.length > 1 ? buildFixPlan(network, causes.slice(0, -1), origin) : repair;
  const { before, after, invariants, steps, gap } = repair.value;
  const device = steps.find(({ start }) => isDevice(start));
  if (device !== undefined) return err(`\`${device.host}\` has no login, so its fix is manual.`);
  const context: PlanContext = {
    ...origin,
    fleet: { ...network.fleet, ...planIntent(changeBetween(before, after)), invariants },
    before: before.snapshot,
    after: after.snapshot,
    assumptions: [],
    caveats: gap === null ? [] : [{ kind: "freed", message: `During this fix, ${gap}.` }],
  };
  const fix = describeFix(network, causes);
  const stops = faults.flatMap(({ stop }) => stop ?? []);
  const proved = stops.length === 0 ? storeProved(repair.value, context) : null;
  if (proved !== null) return ok(withFix(proved, fix));
  const guarded = buildGuardedFix(steps, stops, network.fleet.operator);
  if (guarded.length === 0) return err("The fix has no command that `apply` can run.");
  const empty = buildPlanFile({ kind: "nothing-to-do" }, { ...context, after: before.snapshot });
  return ok(withFix(empty, fix, guarded));
}

/** null unless `apply` would accept the proof, and needs nothing of the cluster for the steps. */
function storeProved({ outcome, steps }: TestedRepair, context: PlanContext): PlanFile | null {
  const actions = steps.flatMap(({ start, operations }) => actionsOf(start, operations));
  if (outcome.kind !== "proved" || actions.some(({ kind }) => kind === "service" || kind === "manual"))
    return null;
  const plan = buildPlanFile(outcome, context);
  const read = parsePlanFile(renderPlanFile(plan), "fix.json");
  return read.ok && reprovePlan(read.value).kind === "proved" ? plan : null;
}

/** A fix promises the symptoms of its causes that a host can probe, unless something else also breaks them. */
export function describeFix({ snapshot }: Network, causes: readonly Fixable[]): PlanFix {
  const faults = causes.map(({ hypothesis }) => hypothesis);
  const after = faults.reduce(fixed, snapshot);
  const symptoms = [...new Set(causes.flatMap(({ explained }) => explained))];
  return {
    causes: faults.map((each) => ({ class: each.class, title: faultOf(each).title, hosts: [...each.hosts] })),
    restores: symptoms
      .filter((flow) => isRestored(after, flow))
      .map((flow) => ({ from: flow.from, to: targetOf(flow) })),
    stops: faults
      .flatMap(({ stop }) => stop ?? [])
      .map(({ host, unit, startsAtBoot }) => ({ host, unit, startsAtBoot })),
  };
}

function isRestored(after: Snapshot, flow: SceneFlow): boolean {
  const { probe, owners, pod } = flow;
  const isOpen =
    probe.kind !== "tcp" || owners.some((id) => after.hosts.get(id)?.listening?.includes(probe.port));
  return pod === undefined && isOpen && outcomeOf(after, flow) === "delivered";
}

function targetOf({ from, to, probe }: SceneFlow): string {
  const cell = { from, to: formatIp(to), expected: "delivered" } as const;
  if (probe.kind === "tcp") return `${formatUrlHost(to)}:${probe.port}`;
  return probe.kind === "echo" ? cell.to : sizedCell(cell, probe.bytes).to;
}
