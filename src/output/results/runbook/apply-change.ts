import { describeHelper, HELPERS_ARE } from "../helper-stage-text.js";
import { listHolderFiles } from "../holder-files.js";
import type { PhaseView, PlanView } from "../plan-view.js";
import { expectations } from "../render-plan-text.js";
import { type FileWriting, writeFiles } from "./files.js";
import { measureMatrix } from "./matrix.js";
import { hostOf } from "./members.js";
import { DISARM, isGuarded, MINUTES_A_PHASE, renderSteps } from "./phase.js";
import { checkConnections, introduceRenumbering, renumberedServers } from "./renumbering.js";
import { changesSettings, describeReach, restarted } from "./restarts.js";
import { block } from "./words.js";

/** Step 4 of the runbook: the phases, each with its gate. */
export function applyChange(page: FileWriting): string {
  const { plan } = page;
  const minutes = plan.phases.length * MINUTES_A_PHASE;
  const again = changesSettings(plan) ? [] : restarted(plan);
  const isRenumbering = renumberedServers(plan).length > 0;
  return [
    "## Step 4: Apply network configuration changes",
    "",
    ...(isRenumbering
      ? introduceRenumbering(plan, page.logins, MINUTES_A_PHASE)
      : changesSettings(plan)
        ? [BY_RESTARTS]
        : [
            describeReach(again),
            `Each host takes the change back by itself ${minutes} minutes after its first block, unless you reach Step 8 first.`,
          ]),
    "Inside a phase the hosts may run in any order or at the same time (option A: parallel; option B: one by one, looking at each).",
    "The order of the commands of one host must stay as it is.",
    "",
    ...(isRenumbering ? [] : writeAll(page, again)),
    ...listHolderFiles(plan).flatMap(({ title, text }) => [title, "", "```text", text, "```", ""]),
    ...helperStages(plan),
    plan.phases.map((_, index) => renderPhase(page, index, isRenumbering)).join("\n\n"),
  ].join("\n");
}

const BY_RESTARTS =
  "Each member gets its new files in the phase of the restart that needs them. No host takes a restart back by itself; it does so with other commands, unless you reach Step 8 first.";

function helperStages({ helpers }: PlanView): readonly string[] {
  if (helpers.length === 0) return [];
  return [
    `Helper stages are ${HELPERS_ARE}; without them no order of the rest is safe:`,
    "",
    ...helpers.map((helper) => `- ${describeHelper(helper)}`),
    "",
  ];
}

function renderPhase(page: FileWriting, index: number, isRenumbering: boolean): string {
  const { plan } = page;
  const phase = plan.phases[index];
  if (phase === undefined) return "";
  // The restart for the certificates has to find the files of before.
  const files = isRenumbering || changesSettings(plan) ? writeAll(page, restarted({ phases: [phase] })) : [];
  const steps = renderSteps(page, index);
  const isLast = index === plan.phases.length - 1;
  const end = isLast
    ? [`Go on when the matrix of Step 6 shows ${expectations(phase, plan)}.`]
    : [`Go on when this shows ${expectations(phase, plan)}:`, "", measureMatrix(page, phase)];
  const kept = isRenumbering && !isLast ? keepSteps(page, phase) : [];
  const head = [`### Phase ${index + 1} of ${plan.phases.length}`, "", ...checkConnections(plan, phase)];
  return [...head, ...files, steps, "", ...end, ...kept].join("\n");
}

function writeAll(page: FileWriting, hosts: readonly string[]): readonly string[] {
  return hosts.flatMap((name) => writeFiles(page, hostOf(page.plan, name)).flatMap((part) => [part, ""]));
}

function keepSteps({ plan, logins }: FileWriting, { steps }: PhaseView): readonly string[] {
  const commands = steps.filter(isGuarded).map(({ host }) => logins.runAsRoot(hostOf(plan, host), DISARM));
  return commands.length === 0 ? [] : ["", "Then tell the hosts to keep this step:", "", block(commands)];
}
