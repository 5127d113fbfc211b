import { isOfCutover } from "#model/index.js";
import { oneLine } from "#model/text/index.js";
import { type MarkedAction, orderSteps, type RunStep } from "#plan/file/index.js";
import { type Action, forBusybox, inRunOrder, renderAction, shellAction } from "#plan/steps/index.js";
import { placedInstruction } from "../manual-steps.js";
import { escapeMarkdown } from "../markdown.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import { commentTemporarySetting } from "../temporary-setting-text.js";
import { renderLines } from "./cutover.js";
import type { LoginPart, RunbookPage } from "./logins.js";
import { hostOf, unitOf } from "./members.js";
import { renumberedServers } from "./renumbering.js";
import { stoppedIn } from "./services.js";
import { block, checkbox, hereDocument } from "./words.js";

/** How long a host waits for the next phase before it rolls back the whole change. */
export const MINUTES_A_PHASE = 15;

/** The steps of a phase: each host's script, with its rollback set up first, and the manual steps as a checklist. */
export function renderSteps(page: RunbookPage, phase: PhaseView, index: number): readonly string[] {
  const steps = orderSteps(phase.steps, "forward");
  const stopped = new Set(stoppedIn(page.plan, phase).map(({ name }) => name));
  // A change at the switch may cut off the logins that the other steps need.
  const atSwitch = ({ place }: RunStep): boolean => place === "switch";
  return [...steps.filter((step) => !atSwitch(step)), ...steps.filter(atSwitch)].map((step) =>
    step.place === "host"
      ? renderStep(page, { step, phase, index, isStopped: stopped.has(step.host) })
      : step.forward.map((action) => toTick(step, action)).join("\n"),
  );
}

function toTick(step: RunStep, action: Action): string {
  return checkbox(placedInstruction(step, action));
}

/** The rollback of one phase on one host, split into the sessions it needs. */
export function renderRollback({ plan, logins }: RunbookPage, step: RunStep): string {
  if (step.place !== "host") return step.rollback.map((action) => toTick(step, action)).join("\n");
  if (step.lacksRollback)
    return escapeMarkdown(
      `\`${step.host}\` has no rollback commands. Before Step 8, reboot it. After Step 8, restore the old config with the host's own tools.`,
    );
  const parts = logins.carryOut(hostOf(plan, step.host), inRunOrder(step.rollback, plan.strategy), null);
  return renderScripts(plan, step, parts, [DISARM]);
}

/** On the host's in-memory file system, so a reboot discards it along with the change. */
const ROLLBACK = "/var/run/way-back";
/** Cancels a host's pending rollback. */
export const DISARM = `rm -f ${ROLLBACK}-*`;

interface Placed {
  readonly step: RunStep;
  readonly phase: PhaseView;
  readonly index: number;
  /** The services of the host are stopped for this phase. */
  readonly isStopped: boolean;
}

function renderStep({ plan, logins }: RunbookPage, { step, phase, index, isStopped }: Placed): string {
  const host = hostOf(plan, step.host);
  const isRolling = plan.strategy === "rolling-stop" && isStopped;
  const service = (command: string): Action => shellAction(["systemctl", command, unitOf(plan, host)]);
  const around = (actions: readonly Action[]): readonly Action[] =>
    isRolling ? [service("stop"), ...actions, service("start")] : actions;
  const parts = logins.carryOut(host, inRunOrder(step.forward, plan.strategy), phase);
  const timer = (actions: readonly Action[], phases: number): readonly string[] => {
    const lines = renderLines(host, around(actions), (action) => renderOn(host, action), true);
    return planRollback(lines, index + 1, phases * MINUTES_A_PHASE * 60);
  };
  if (step.forward.every(isOfSettings)) return renderScripts(plan, step, parts, []);
  if (renumberedServers(plan).length > 0)
    return renderScripts(plan, step, parts, isGuarded(step) ? timer(step.rollback, 1) : []);
  const back = rollbackFrom(plan, step.host, index);
  return renderScripts(plan, step, parts, [DISARM, ...timer(back, plan.phases.length - index)]);
}

/** Whether an action changes the settings of a node. */
export function isOfSettings({ operation }: Action): boolean {
  return operation?.kind === "owner-acts" && operation.settings !== undefined;
}

/** Whether a host can roll back a step automatically while etcd is renumbered. It cannot undo the operator's changes to k3s or etcd. */
export function isGuarded({ rollback }: RunStep): boolean {
  return rollback.length > 0 && rollback.every(isScripted);
}

/** What `apply` would do to a service is the reader's job here. */
function isScripted({ kind }: Action): boolean {
  return kind === "shell" || kind === "automatic";
}

/**
 * All commands that return a host from this phase to its old state. If no commands can, a reboot does, since nothing has been written
 * yet.
 */
function rollbackFrom({ phases }: PlanView, host: string, index: number): readonly Action[] {
  const steps = phases
    .slice(0, index + 1)
    .reverse()
    .flatMap((phase) => phase.steps.filter((step) => step.host === host));
  return steps.some(({ lacksRollback }) => lacksRollback)
    ? [shellAction(["reboot"])]
    : steps.flatMap(({ rollback }) => rollback.filter(isScripted));
}

/** The timer outlives the session that started it, and does nothing once its file is gone. */
function planRollback(commands: readonly string[], number: number, seconds: number): readonly string[] {
  const file = `${ROLLBACK}-${number}`;
  return [
    ...hereDocument(`cat > ${file}`, commands, "BACK"),
    `(trap '' HUP; sleep ${seconds}; [ ! -e ${file} ] || sh ${file}) </dev/null >/dev/null 2>&1 &`,
  ];
}

/** One host's actions in order: shell commands as scripts, and manual steps as checklist items. */
function renderScripts(
  plan: PlanView,
  step: RunStep,
  logins: readonly LoginPart[],
  first: readonly string[],
): string {
  const host = hostOf(plan, step.host);
  const parts: string[] = [];
  const render = (action: MarkedAction): string =>
    `${renderOn(host, action)}${commentTemporarySetting(action, plan.helpers)}`;
  let head = first;
  for (const { shell, commands, endsItself } of logins) {
    let actions: MarkedAction[] = [];
    const endScript = (): void => {
      const script = [...head, ...renderLines(host, actions, render)];
      if (script.length > 0)
        parts.push(block(hereDocument(shell, endsItself ? goOnAlone(script, actions) : script)));
      [head, actions] = [[], []];
    };
    for (const command of commands) {
      if (isScripted(command)) {
        actions.push(command);
        continue;
      }
      endScript();
      parts.push(toTick(step, command));
    }
    endScript();
  }
  return parts.join("\n\n");
}

function renderOn({ os }: HostView, action: Action): string {
  // Any other action is a comment, which a line break would end.
  if (action.kind !== "shell") return oneLine(renderAction(action));
  const line = renderAction(os === "openwrt" ? forBusybox(action) : action);
  const { operation } = action;
  return operation?.kind === "ipv6" && operation.operation.kind === "route-cache-flush"
    ? bounded(line)
    : line;
}

/** `ip` tries for 30 s to delete a redirect that a more specific route hides. See `flush_ipv6_routes` in the host program. */
function bounded(flush: string): string {
  return `for _ in 1 2; do echo 1 >/proc/sys/net/ipv6/route/flush || :; done; timeout 2 ${flush} || [ $? != 127 ] || ${flush}`;
}

/** The commands would cut off their own session, so they start detached, after a short delay. */
function goOnAlone(script: readonly string[], actions: readonly Action[]): readonly string[] {
  const file = "/var/run/change";
  // Half a cutover leaves the host unreachable, so it does not wait for its timer.
  const orElse = actions.some(({ operation }) => isOfCutover(operation)) ? ` || sh ${ROLLBACK}-*` : "";
  return [
    ...hereDocument(`cat > ${file}`, script, "CHANGE"),
    `(trap '' HUP; sleep 1; sh -e ${file}${orElse}) </dev/null >${file}.log 2>&1 &`,
  ];
}
