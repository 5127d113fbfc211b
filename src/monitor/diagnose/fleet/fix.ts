import { distinctBy } from "#model/index.js";
import type { PlanFix } from "#plan/file/index.js";
import { actionsOf, forBusybox, manualLine } from "#plan/steps/index.js";
import type { Network } from "#simulate/boot/index.js";
import { hasBusybox } from "../busybox.js";
import type { Cause } from "../diagnosis.js";
import { type Hypothesis, some } from "../hypotheses/hypothesis.js";
import { stopCommand } from "./guarded-fix.js";
import { findRepair, type TestedRepair } from "./repair.js";

/** Whether `plan` proves this change file, starting from the hosts as they are. */
export type TryChange = (text: string) => boolean;

/** Each try is a check and a plan of the whole fleet. */
const MAX_HOSTS = 64;
const MAX_PARTS = 3;

/** A fix, or why there is none. */
export interface TriedFix extends Pick<Cause, "wayOut" | "whyNoWayOut"> {
  /** The fault that the fix removes, which may be a part of the one asked for. */
  readonly covered?: Hypothesis;
}

/**
 * Returns a change file if the fault is in the configuration, otherwise commands. If the fix fails check or plan, returns the reason
 * instead. A fault on several hosts may get a fix for only one of them.
 */
export function findFix(network: Network, hypothesis: Hypothesis, tryChange: TryChange): TriedFix {
  const { manual, parts = [hypothesis] } = hypothesis;
  if (manual !== undefined) {
    const all = parts.flatMap((part) => part.manual?.commands ?? []);
    const commands = distinctBy(all, ({ host, command }) => `${host} ${command}`);
    return { wayOut: { summary: manual.summary, change: null, commands, isManual: true } };
  }
  if (network.snapshot.hosts.size > MAX_HOSTS)
    return none(`Fixes are not computed for fleets of more than ${MAX_HOSTS} hosts.`);
  const complete = tryFix(network, hypothesis, tryChange);
  if (complete.wayOut !== null) return complete;
  for (const part of hypothesis.parts?.slice(0, MAX_PARTS) ?? []) {
    const { wayOut = null } = tryFix(network, part, tryChange);
    if (wayOut === null) continue;
    const summary = `${wayOut.summary} This fixes only ${some(part.hosts)}. Run \`pointsman diagnose\` again afterwards.`;
    return { wayOut: { ...wayOut, summary }, covered: part };
  }
  return complete;
}

function tryFix(network: Network, hypothesis: Hypothesis, tryChange: TryChange): TriedFix {
  if (hypothesis.changes === undefined) return tryCommands(network, hypothesis);
  const change = `version: 1\nchanges:\n${hypothesis.changes.map((each) => `  - ${flowStyle(each)}\n`).join("")}`;
  if (!tryChange(change))
    return none(
      "The fault is in the config files, but `pointsman plan` could not prove the correction safe.",
    );
  const summary = "The fault is in the config files. `pointsman plan` proves this change file safe.";
  return { wayOut: { summary, change, commands: [] }, covered: hypothesis };
}

function none(whyNoWayOut: string): TriedFix {
  return { wayOut: null, whyNoWayOut };
}

/** YAML on one line; texts are quoted as in JSON. */
function flowStyle(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowStyle).join(", ")}]`;
  if (typeof value === "object" && value !== null)
    return `{ ${Object.entries(value)
      .map(([key, each]) => `${key}: ${flowStyle(each)}`)
      .join(", ")} }`;
  return JSON.stringify(value);
}

function tryCommands(network: Network, hypothesis: Hypothesis): TriedFix {
  const {
    mend,
    stop,
    advice = "Pointsman has no reliable command for this fault. Fix it manually.",
  } = hypothesis;
  if (mend === undefined) return none(advice);
  const repair = findRepair(network, [hypothesis]);
  if (!repair.ok) return none(repair.error);
  const commands = [
    ...(stop === undefined ? [] : [{ host: stop.host, command: stopCommand(stop) }]),
    ...repair.value.steps.flatMap(({ host, start, operations }) =>
      actionsOf(start, operations).map((action) => ({
        host,
        command: manualLine(hasBusybox(network, host) ? forBusybox(action) : action),
      })),
    ),
  ];
  const summary = stop === undefined ? describeRepair(repair.value) : describeStop(stop);
  return { wayOut: { summary, change: null, commands }, covered: hypothesis };
}

function describeRepair({ outcome, gap }: TestedRepair): string {
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do")
    return "These commands change no files. They could not be proved safe, so let `pointsman apply` run them under its rollback timer.";
  return `Run these commands in order. They change no files and break nothing that works now${gap === null ? "" : `, but ${gap}`}.`;
}

/** What stopping a unit means, now and at the next boot. */
export function describeStop({ host, unit, startsAtBoot }: PlanFix["stops"][number]): string {
  const boot = startsAtBoot
    ? "The unit starts again at boot, so correct its settings or disable it."
    : "The unit does not start at boot.";
  return `This stops \`${unit}\` on \`${host}\`, and whatever else it serves. ${boot}`;
}
