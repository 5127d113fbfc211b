import { listHolderFiles } from "../holder-files.js";
import { codeBlock, escapeMarkdown, markdownItem } from "../markdown.js";
import type { PlanView } from "../plan-view.js";
import { describeTemporarySetting, TEMPORARY_SETTINGS_ARE } from "../temporary-setting-text.js";
import type { RunbookPage } from "./logins.js";
import { listProvedPhases, renderPhase } from "./phase.js";

/** Step 4 of the runbook: the phases, each with its gate. */
export function applyChange(page: RunbookPage): string {
  const { plan } = page;
  // The host program gets the files of the other holders with their steps.
  const manual = plan.phases.map((phase) => ({
    ...phase,
    steps: phase.steps.filter(({ isManual }) => isManual),
  }));
  return [
    "## Step 4: Apply network configuration changes",
    "A host runs the commands under `[forward]` in the order shown, and those under `[revert]` to roll back. It writes the files under `[persist]` when you confirm. Within a phase, you can change the hosts in any order or in parallel.",
    "A timer rolls back only its own phase. It undoes no manual step, and starts no service that you have stopped. Do not reboot a host between two phases.",
    ...listHolderFiles({ phases: manual }).flatMap(({ title, text }) => [
      escapeMarkdown(title),
      codeBlock([text], "text"),
    ]),
    ...temporarySettings(plan),
    ...listProvedPhases(page).flatMap((phase) => renderPhase(page, phase)),
  ].join("\n\n");
}

function temporarySettings(plan: PlanView): readonly string[] {
  const settings = plan.helpers.filter(({ kind }) => kind !== "trial");
  if (settings.length === 0) return [];
  return [
    `No order is safe without these temporary settings, which are ${TEMPORARY_SETTINGS_ARE}:`,
    settings.map((setting) => markdownItem(describeTemporarySetting(setting))).join("\n"),
  ];
}
