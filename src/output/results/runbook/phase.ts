import { commentHelper } from "../helper-stage-text.js";
import type { PhaseView, PlanView, StepView } from "../plan-view.js";
import { instruction, isByHand, isInstruction, movedHost, placedInstruction } from "../wiring-text.js";
import type { LoginPart, Logins } from "./logins.js";
import { hostOf, membersOf, unitOf } from "./members.js";
import { renumberedServers } from "./renumbering.js";
import { block, hereDocument } from "./words.js";

/** How long a host waits for the next phase before it takes all of the change back. */
export const MINUTES_A_PHASE = 15;

/** What the phases of a plan are told with. */
export interface Telling {
  readonly plan: PlanView;
  readonly logins: Logins;
}

/** The steps of a phase: the scripts of its hosts, each with its way back laid beforehand, and what a person does, as lines to tick off. */
export function renderSteps(telling: Telling, index: number): string {
  const { plan, logins } = telling;
  const phase = plan.phases[index];
  if (phase === undefined) return "";
  const byHand = phase.steps.filter(isByHand);
  const isRolling = plan.strategy === "rolling-stop" && byHand.length > 0;
  const still = isRolling
    ? membersOf(plan).filter(({ name }) => phase.steps.some((step) => movedHost(step) === name))
    : [];
  const services = (verb: string): readonly string[] =>
    still.length === 0
      ? []
      : [block(still.map((host) => logins.runAsRoot(host, `systemctl ${verb} ${unitOf(plan, host)}`)))];
  const own = phase.steps
    .filter((step) => !isByHand(step))
    .map((step) => renderStep(telling, { step, phase, index, isStopped: isRolling }));
  const atSwitch = byHand.flatMap((step) => step.operations.map(({ command }) => command));
  return [...services("stop"), ...own, ...renderByHand(atSwitch), ...services("start")].join("\n\n");
}

/** What nobody can do with a command, as a list to tick off. */
export function renderByHand(commands: readonly string[]): readonly string[] {
  return commands.length === 0
    ? []
    : [commands.map((command) => `- [ ] ${placedInstruction(command)}`).join("\n")];
}

/** The way back of one phase on one host, over the logins that it needs. */
export function renderWayBack({ plan, logins }: Telling, { host: name, revert }: StepView): string {
  const host = hostOf(plan, name);
  return renderScripts(host, logins.carryOut(host, revert, null), [DISARM]);
}

/** On its own disk in memory: a reboot forgets it, as it does the change. */
const WAY_BACK = "/var/run/way-back";
/** What stops the way back that waits on a host. */
export const DISARM = `rm -f ${WAY_BACK}-*`;

interface Placed {
  readonly step: StepView;
  readonly phase: PhaseView;
  readonly index: number;
  /** The services of the phase stand still already. */
  readonly isStopped: boolean;
}

function renderStep({ plan, logins }: Telling, { step, phase, index, isStopped }: Placed): string {
  const host = hostOf(plan, step.host);
  const isMember = membersOf(plan).some(({ name }) => name === step.host);
  const isRolling = plan.strategy === "rolling-stop" && isMember && !isStopped && !tellsNode(step);
  const around = (commands: readonly string[]): readonly string[] => {
    const unit = unitOf(plan, host);
    return isRolling ? [`systemctl stop ${unit}`, ...commands, `systemctl start ${unit}`] : commands;
  };
  const comments = new Map(step.operations.map((each) => [each.command, commentHelper(each, plan.helpers)]));
  const commands = around(step.operations.map(({ command }) => command));
  const parts = logins.carryOut(host, commands, phase).map((part) => ({
    ...part,
    commands: part.commands.map((command) => `${command}${comments.get(command) ?? ""}`),
  }));
  if (step.operations.every(({ operation }) => operation?.settings !== undefined))
    return renderScripts(host, parts, []);
  if (renumberedServers(plan).length > 0) {
    const guard = isGuarded(step) ? layWayBack(around(step.revert), index + 1, MINUTES_A_PHASE * 60) : [];
    return renderScripts(host, parts, guard);
  }
  const back = around(wayBackFrom(plan, step.host, index));
  const seconds = (plan.phases.length - index) * MINUTES_A_PHASE * 60;
  return renderScripts(host, parts, [DISARM, ...layWayBack(back, index + 1, seconds)]);
}

/** A step that restarts its node, or tells etcd something, needs the unit running. */
function tellsNode({ operations }: StepView): boolean {
  return operations.some(
    ({ operation }) => operation?.isRestart === true || operation?.kind.startsWith("etcd-"),
  );
}

/** While etcd is renumbered, whether a host can take a step back by itself: not what a person has told k3s or etcd. */
export function isGuarded({ revert }: StepView): boolean {
  return revert.length > 0 && !revert.some(isInstruction);
}

/** All that leads a host from this phase to its old state. Where no commands do, a reboot does: nothing is written yet. */
function wayBackFrom({ phases }: PlanView, host: string, index: number): readonly string[] {
  const steps = phases
    .slice(0, index + 1)
    .reverse()
    .flatMap((phase) => phase.steps.filter((step) => step.host === host));
  return steps.some(({ revert }) => revert.length === 0)
    ? ["reboot"]
    : steps.flatMap(({ revert }) => revert.filter((command) => !isInstruction(command)));
}

/** It waits without the login that laid it, and finds nothing to do once its file is gone. */
function layWayBack(commands: readonly string[], number: number, seconds: number): readonly string[] {
  const file = `${WAY_BACK}-${number}`;
  return [
    ...hereDocument(`cat > ${file}`, commands, "BACK"),
    `(trap '' HUP; sleep ${seconds}; [ ! -e ${file} ] || sh ${file}) </dev/null >/dev/null 2>&1 &`,
  ];
}

/** Commands of one host in their order: what a shell does as a script, what only a person can do as a line to tick off. */
function renderScripts(
  host: PlanView["hosts"][number],
  logins: readonly LoginPart[],
  first: readonly string[],
): string {
  const parts: string[] = [];
  let head = first;
  for (const { shell, commands, endsItself } of logins) {
    let script = head;
    const endScript = (): void => {
      const lines = host.os === "openwrt" ? script.map(forBusybox) : script;
      if (lines.length > 0) parts.push(block(hereDocument(shell, endsItself ? goOnAlone(lines) : lines)));
      script = [];
    };
    head = [];
    for (const command of commands) {
      if (!isInstruction(command)) {
        script = [...script, command];
        continue;
      }
      endScript();
      parts.push(`- [ ] For \`${host.name}\`: ${instruction(command)}`);
    }
    endScript();
  }
  return parts.join("\n\n");
}

/** busybox sends the prefix length only with a peer. Without it the kernel deletes the first address with that number, of any length. */
function forBusybox(command: string): string {
  return command.replace(/^ip addr del ([\d.]+)(\/\d+) dev /, "ip addr del $1 peer $1$2 dev ");
}

/** The commands end the login that brings them: they begin a moment later, without it. */
function goOnAlone(script: readonly string[]): readonly string[] {
  const file = "/var/run/change";
  return [
    ...hereDocument(`cat > ${file}`, script, "CHANGE"),
    `(trap '' HUP; sleep 1; sh -e ${file}) </dev/null >${file}.log 2>&1 &`,
  ];
}
