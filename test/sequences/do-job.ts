import { type Remedy, readAdvice } from "./advice.js";
import {
  missingEffects,
  type SequenceViolation,
  sideEffects,
  tentativeAddresses,
  toolTraces,
  unwrittenEffects,
  violated,
} from "./conditions.js";
import type { Answer } from "./desk.js";
import type { HostName } from "./hosts.js";
import { FLUSHED, type JobEdit } from "./job-parts.js";
import { buildTask, isHarmful, type JobTask } from "./jobs.js";
import { OPTION_VALUES } from "./options.js";
import { buildToolAction, type ToolAction } from "./other-tool.js";
import { type Ending, type Session, SKIPPED, type StepResult } from "./session.js";
import { differences, type SiteState, select } from "./state.js";
import type { JobStep } from "./steps.js";

/** The exit codes that promise untouched hosts. */
export const UNTOUCHED: readonly (number | null)[] = [3, 6, 7, 9];

/** The exit code with which `apply` says that every host is in its previous state. */
const RESTORED = 4;

const MOST_REMEDIES = 4;

/** A stock NixOS has no `nft`, so its stand-in hides Debian's. */
const INSTALL_NFT = "ln -sf /usr/local/lib/nixos-standin/bin/nft /usr/local/sbin/nft";

/** One try of a job, from `plan` to the end of its run. */
interface Attempt {
  readonly before: SiteState;
  readonly plan: string;
  readonly answer: Answer;
  readonly result: "done" | "stopped" | "undone" | "failed";
  readonly reverts: readonly JobEdit[];
  /** Null unless another tool has acted. */
  readonly tool: ToolAction | null;
}

/** Does a job as an operator would, follows the advice of each stop, and checks the hosts after each try. */
export async function doJob(session: Session, job: JobStep): Promise<StepResult> {
  const { consoles, runs } = session;
  // The last known state of a host that missed a change no longer says what its files in git hold.
  const hosts = job.hosts.filter(
    (host) => consoles.known.has(host) && !runs.some(({ missed }) => missed?.host === host),
  );
  const task = buildTask({ ...job, hosts }, consoles.known);
  if (task === null || task.hosts.every((host) => consoles.off.has(host))) return SKIPPED;
  return doTask(session, isTidy(session, hosts) ? job : { ...job, hasTrialBoot: undefined }, task);
}

/** Whether these hosts would come back from a boot as they are, to a cluster that is whole. */
function isTidy({ consoles, untidiness }: Session, hosts: readonly HostName[]): boolean {
  const planted = [...untidiness.unloaded.values(), ...untidiness.byHand];
  return consoles.off.size === 0 && !planted.some(({ host }) => hosts.includes(host));
}

/** Brings a host that was left out up to date, as the run advised: `collect`, then the same change file or the edits in git. */
export async function catchUp(session: Session, host: HostName): Promise<StepResult> {
  const run = session.runs.find(({ missed }) => missed?.host === host);
  if (run === undefined || run.missed === null) return SKIPPED;
  const { kill: _, otherTool: __, ...job } = run.missed.job;
  const { task } = run.missed;
  run.missed = null;
  const effects = task.effects.filter((effect) => effect.host === host);
  const result = await doTask(session, { ...job, first: "collect" }, { ...task, edits: [], effects });
  const newest = session.runs.at(-1);
  if (newest !== undefined && (result.ending === "hands-off" || result.ending === "advised")) {
    const own = run.reverts.filter(({ path }) => path.startsWith(`hosts/${host}/`));
    run.reverts = run.reverts.filter((revert) => !own.includes(revert));
    newest.reverts = [...newest.reverts, ...own];
  }
  return result;
}

async function doTask(session: Session, job: JobStep, task: JobTask): Promise<StepResult> {
  const { consoles, untidiness } = session;
  if (job.first !== "nothing") await session.refresh(`pointsman ${job.first}`);
  const isInTheWay = (host: HostName): boolean =>
    consoles.off.has(host) ||
    untidiness.unloaded.has(host) ||
    untidiness.edited.has(host) ||
    untidiness.modified.has(host);
  // Edits in git make the whole checkout the target, so a hand edit on any host is in their way.
  const undoesDrift = task.entries.length === 0 && untidiness.edited.size > 0;
  const isSafe = !isHarmful(job) && !session.hasDrifted && !undoesDrift && !task.hosts.some(isInTheWay);
  const remedies: Remedy[] = [];
  const end = (ending: Ending, violations: readonly SequenceViolation[]): StepResult => ({
    ending,
    isSafe,
    remedies: remedies.map((remedy) => Object.values(remedy).join(" ")),
    violations,
  });
  for (;;) {
    const attempt = await tryJob(session, job, task, remedies);
    if (attempt.tool?.isOpposed && !(await isRepaired(session, task, attempt)))
      return judgeOpposed(session, attempt, attempt.tool);
    const reached = remedies.length === 0 ? "hands-off" : "advised";
    if (attempt.result === "done") return end(reached, await checkDone(session, job, task, attempt));
    // Such a run does not claim the previous state.
    if (attempt.result === "failed" && attempt.answer.code !== RESTORED)
      return {
        ...end("failed", [failedRun(attempt.answer), ...(await session.checkAccess())]),
        leavesSiteMixed: true,
      };
    const violations = await checkUnchanged(session, attempt);
    if (attempt.result === "undone") return end(reached, violations);
    if (attempt.result === "failed" && isHarmful(job)) return end("averted", violations);
    // Nothing harmful happens to the hosts during such a run, so whatever made it fail was there before.
    if (attempt.result === "failed") return end("failed", [...violations, failedRun(attempt.answer)]);
    const remedy = readAdvice(attempt.answer.text, [...untidiness.unloaded.values()], [...consoles.off]).find(
      (found) => !remedies.some((tried) => JSON.stringify(tried) === JSON.stringify(found)),
    );
    if (remedy === undefined || violations.length > 0 || remedies.length === MOST_REMEDIES) {
      // Such settings would stop every later job of their host too.
      for (const host of [...untidiness.modified]) await follow(session, { kind: "reapply", host });
      return end(isHarmful(job) ? "averted" : "stuck", violations);
    }
    remedies.push(remedy);
    await follow(session, remedy);
  }
}

/** The violation for a run that changed hosts and did not reach its goal. */
export function failedRun({ code, text }: Answer): SequenceViolation {
  const report = text.split("\n").filter((line) => !/^(?:\d\d:|Using |$)/.test(line));
  return { condition: "failed-run", details: [`exit code ${code}`, ...report.slice(-20)] };
}

async function tryJob(
  session: Session,
  job: JobStep,
  task: JobTask,
  remedies: readonly Remedy[],
): Promise<Attempt> {
  const { desk, consoles } = session;
  // The checks after a try that stopped have opened the connections again.
  if (job.what === "renumber") await session.clients.pause(task.hosts);
  const before = await consoles.observe();
  await desk.fetch(task.edits);
  const reverts = desk.rewrite(task.edits);
  const options = remedies.flatMap((remedy) => (remedy.kind === "plan-option" ? [remedy.option] : []));
  if (task.isGuarded) options.push("--guarded");
  const plan = await desk.plan(task, options);
  const tool = toolOf(session, job, task);
  const applied = plan.code === 0 ? await desk.apply(job, task, tool) : null;
  const acted = applied !== null && tool !== null && desk.hasToolActed ? tool : null;
  if (acted?.marker != null) session.untidiness.byHand.push({ host: acted.host, marker: acted.marker });
  let result: Attempt["result"] = "failed";
  if (applied === null || UNTOUCHED.includes(applied.code)) result = "stopped";
  else if (applied.wasKilled && job.kill?.recovery === "rollback")
    result = applied.code === 0 ? "undone" : "failed";
  else if (applied.code === 0) result = "done";
  if (result !== "done") desk.rewrite(reverts);
  else if (!job.syncsAtOnce) await desk.type("pointsman sync");
  for (const [line] of applied?.text.matchAll(/^ {2}echo .*known_hosts$/gm) ?? [])
    await desk.type(`{ ${line}; }`);
  await desk.commit();
  return { before, plan: plan.text, answer: applied ?? plan, result, reverts, tool: acted };
}

/** A tool that loads a file would also load its unloaded lines, and the harm would be the generator's own. */
function toolOf({ consoles, untidiness }: Session, job: JobStep, task: JobTask): ToolAction | null {
  const host = job.otherTool?.host;
  if (host === undefined || consoles.off.has(host) || untidiness.unloaded.has(host)) return null;
  return buildToolAction(job, task, consoles.known.get(host) ?? [], untidiness.byHand.length + 1);
}

/** Whether a run is done and has brought back what the other tool took away, as a later reload of the files does. */
async function isRepaired(
  { consoles }: Session,
  { effects }: JobTask,
  { result, tool }: Attempt,
): Promise<boolean> {
  if (result !== "done" || tool?.file !== null) return false;
  const state = await consoles.observe();
  return missingEffects(effects, state).length + unwrittenEffects(effects, state).length === 0;
}

/** Judges a run whose change another tool has undone or overridden. Any ending but `Done` is right, if it is honest. */
async function judgeOpposed(
  session: Session,
  attempt: Attempt,
  { host, file }: ToolAction,
): Promise<StepResult> {
  const ended = { ending: "averted", isSafe: false, remedies: [] } as const;
  // The rollback may have made a daemon load the tool's file.
  if (attempt.answer.code === RESTORED)
    return { ...ended, violations: await checkUnchanged(session, attempt), leavesSiteMixed: file !== null };
  const logins = (await session.checkAccess()).filter(({ condition }) => condition === "login");
  if (attempt.result !== "done") return { ...ended, violations: logins, leavesSiteMixed: true };
  const details = [`${host}: the run is done, although another tool has undone or overridden its change`];
  return {
    ...ended,
    ending: "failed",
    violations: [...logins, ...violated("other-tool", details)],
    leavesSiteMixed: true,
  };
}

/** Checks that the other tool's work is kept and named. Its file is then removed, because `init` has no copy of it. */
async function checkTool(
  { consoles }: Session,
  { tool, answer }: Attempt,
  mayGo = false,
): Promise<readonly SequenceViolation[]> {
  if (tool === null || tool.marker === null) return [];
  const { host, marker, file } = tool;
  const traces = mayGo ? [] : toolTraces({ host, marker }, consoles.last, answer.text);
  if (file !== null) {
    await consoles.site.on(host, `rm -f ${file}`);
    await consoles.observe([host]);
  }
  return violated("other-tool", traces);
}

/** Whether a fact is the work of the run's other tool. */
function isOfTool({ tool }: Attempt, fact: string, host: HostName): boolean {
  return tool?.host === host && tool.marker !== null && fact.includes(tool.marker);
}

async function follow(session: Session, remedy: Remedy): Promise<void> {
  if (remedy.kind === "command") await session.refresh(remedy.command);
  if (remedy.kind === "reapply") {
    await session.untidiness.reapply(remedy.host);
    await session.refresh("pointsman collect");
  }
  if (remedy.kind === "install-nft") {
    await session.consoles.site.on(remedy.host, INSTALL_NFT);
    await session.refresh("pointsman collect");
  }
  if (remedy.kind !== "remove-line") return;
  await session.untidiness.removeUnloaded(remedy.host);
  await session.refresh("pointsman init");
}

async function checkUnchanged(session: Session, attempt: Attempt): Promise<readonly SequenceViolation[]> {
  const { before, tool } = attempt;
  const access = await session.checkAccess();
  // A tool that loads the old file may itself drop what was made by hand.
  const isIgnored = (fact: string, host: HostName): boolean =>
    isOfTool(attempt, fact, host) ||
    (tool?.host === host && tool.isOpposed && session.untidiness.isByHand(fact, host));
  const changes = await session.consoles.settle((state) => differences(before, state, isIgnored));
  return [...access, ...violated("restored", changes), ...(await checkTool(session, attempt))];
}

async function checkDone(
  session: Session,
  job: JobStep,
  task: JobTask,
  attempt: Attempt,
): Promise<readonly SequenceViolation[]> {
  const { consoles, untidiness, runs } = session;
  const { before, plan, answer, reverts, tool } = attempt;
  const access = await session.checkAccess();
  const missing = await consoles.settle((state) => [
    ...missingEffects(task.effects, state),
    ...tentativeAddresses(state),
    ...unwrittenEffects(task.effects, state),
  ]);
  const unloaded = [...untidiness.unloaded.values()].flatMap(({ host, marker, isOption }) =>
    (isOption ? OPTION_VALUES : [marker]).map((value) => ({ host, marker: value })),
  );
  const booted = job.hasTrialBoot
    ? task.hosts.map((host) => ({ host, about: [/^detail /], writes: [] }))
    : [];
  const allowances = [...task.allowances, ...booted];
  const scope = { before, allowances, planted: [...unloaded, ...untidiness.byHand], plan };
  const withoutTool = (state: SiteState): SiteState =>
    select(state, consoles.running, (fact, host) => !isOfTool(attempt, fact, host));
  const unstated = await consoles.settle((state) => sideEffects(scope, withoutTool(state)));
  const after = withoutTool(consoles.last);
  const isFlushed =
    job.otherTool?.what === "adds-table" &&
    task.allowances.some(({ host, about }) => host === tool?.host && about.includes(FLUSHED));
  const traces = await checkTool(session, attempt, isFlushed);
  session.noteSnapshot();
  const hosts = consoles.running.filter((host) => task.hosts.includes(host));
  const [id] = /\b\d{8}T\d{6}Z-\w+/.exec(answer.text) ?? [];
  const host = task.hosts.find((each) => consoles.off.has(each));
  const missed = host === undefined ? null : { host, job, task };
  if (id !== undefined) runs.push({ id, what: job.what, hosts, before, after, reverts, missed });
  const violations = [
    ...access,
    ...violated("effect", missing),
    ...violated("side-effect", unstated),
    ...traces,
  ];
  const rebooted = hosts[job.reboot % hosts.length];
  if (access.length > 0 || rebooted === undefined) return violations;
  return [
    ...violations,
    ...violated("reboot", await untidiness.reboot(rebooted)),
    ...(await session.checkAccess()),
  ];
}
