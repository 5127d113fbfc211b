import { needsFiles } from "#model/index.js";
import { quoted } from "#model/text/index.js";
import type { RunStep } from "#plan/file/index.js";
import type { PlanView } from "../plan-view.js";

/** The hosts whose service starts again on the way, with the configuration files of the target. */
export function restarted({ phases }: Pick<PlanView, "phases">): readonly string[] {
  const steps = phases.flatMap((phase) => phase.steps).filter((step) => !isBeforeFiles(step));
  const again = steps.filter(({ forward }) =>
    forward.some(
      ({ operation }) =>
        (operation?.kind === "owner-acts" && operation.isRestart) || operation?.kind === "etcd-restart",
    ),
  );
  return [...new Set(again.map(({ host }) => host))];
}

/** How far the commands of Step 4 reach, and what has to be written before them. */
export function describeReach(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "The commands change the kernel only: until Step 8 a reboot brings the old network back."
    : `The commands change the kernel only. A service that starts again reads files: before Step 4 write the configuration of the target to its place on ${quoted(hosts)}, but do not apply it yet. From then on a reboot brings the new network there.`;
}

/** What a reboot does while the change can still be taken back. */
export function describeReboot(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "Before Step 8 a reboot of a host is a way back too: nothing was written yet."
    : `First restore the old configuration files on ${quoted(hosts)}: their services read them when they start again.`;
}

/** Where no service stands still for the change: which of them has started again on the way. */
export function describeStarted(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "Nothing to start: the services run."
    : `Nothing more to start, if the services of ${quoted(hosts)} were started again in Step 4: their part of the pod network changes only with that restart.`;
}

/** Whether members restart for their settings: then each finds its new files only in its own phase. */
export function changesSettings({ phases }: Pick<PlanView, "phases">): boolean {
  return phases.some(({ steps }) =>
    steps.some(({ forward }) =>
      forward.some(({ operation }) => operation?.kind === "owner-acts" && operation.settings !== undefined),
    ),
  );
}

function isBeforeFiles({ forward }: RunStep): boolean {
  return forward.every(
    ({ operation }) =>
      operation?.kind === "owner-acts" && operation.settings !== undefined && !needsFiles(operation.settings),
  );
}
