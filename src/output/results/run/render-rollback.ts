import { filesOf, type RunProgram } from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import { few, hostList } from "#model/text/index.js";
import { wrap } from "../layout.js";
import { listPlanChanges, renderPlanChanges } from "../plan-changes.js";
import type { PlanView } from "../plan-view.js";
import type { TextStyle } from "../style-text.js";
import type { ValueChange } from "../value-change.js";
import { describeBlastRadius } from "./blast-radius.js";

/** A run that is to be rolled back. */
export interface RunToUndo {
  readonly program: RunProgram;
  /** The number of the last phase that has begun. */
  readonly phase: number;
  /** null if the run has lost its copy. */
  readonly plan: PlanView | null;
}

const MAX_HOSTS = 12;

/** What a rollback changes: the plan's values from new to old, and the files and guarded steps of the phases that have begun. */
export function renderRollback({ program, phase, plan }: RunToUndo, style: TextStyle): string {
  const { runId, phases, hosts } = program;
  const extent = phase < phases.length ? `, as far as the run got (phase ${phase} of ${phases.length})` : "";
  const values = (plan === null ? [] : listPlanChanges(plan)).map(({ hosts: own, changes }) => ({
    hosts: own,
    changes: changes.map(reverse),
  }));
  const steps = phases.filter(({ number }) => number <= phase).flatMap((each) => each.steps);
  const undone = grouped(steps, ({ host }) => host).flatMap((own) =>
    describeUndone(own).map((what) => ({ host: own[0].host, what })),
  );
  const rest = grouped(undone, ({ what }) => what).map((same) => {
    const names = same.map(({ host }) => host);
    return `On ${hostList(names, MAX_HOSTS)}, it ${same[0].what}.`;
  });
  const impact = plan === null ? [] : [`Impact of the run: ${describeBlastRadius(plan, hosts.length)}.`];
  return [
    wrap(`The rollback of run ${runId} changes this${extent}:`, style),
    ...renderPlanChanges(values, style),
    ...[...rest, ...impact].map((line) => wrap(line, style)),
  ].join("\n");
}

/** A changed sysctl has its key only before the first of its values. */
function reverse(change: ValueChange): ValueChange {
  const { subject, before, after } = change;
  if (subject !== "sysctl" || before === null || after === null)
    return { ...change, before: after, after: before };
  const [key, ...value] = before.split(" ");
  return { ...change, before: `${key} ${after}`, after: value.join(" ") };
}

function describeUndone(steps: RunProgram["phases"][number]["steps"]): readonly string[] {
  const paths = [...new Set(steps.flatMap(filesOf).map(({ path }) => path))];
  const hasSystem = steps.some(({ persist }) => persist.some(({ kind }) => kind === "nixos-system"));
  return [
    ...(paths.length > 0 ? [`restores ${few(paths)}`] : []),
    ...(hasSystem ? ["returns to the previous NixOS system"] : []),
    ...(steps.some(({ guarded }) => guarded !== undefined) ? ["undoes the guarded step, as root"] : []),
  ];
}
