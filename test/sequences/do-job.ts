import { type Remedy, readAdvice } from "./advice.js";
import { missingEffects, type SequenceViolation, sideEffects, violated } from "./conditions.js";
import type { Answer } from "./desk.js";
import type { HostName } from "./hosts.js";
import { buildTask, isHarmful, type JobEdit, type JobTask } from "./jobs.js";
import { OPTION_VALUES } from "./options.js";
import { type Ending, type Session, SKIPPED, type StepResult } from "./session.js";
import { differences, has, type SiteState } from "./state.js";
import type { JobStep } from "./steps.js";

/** The exit codes that promise untouched hosts. */
export const UNTOUCHED: readonly (number | null)[] = [3, 6, 7, 9];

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
}

/** Does a job as an operator would, follows the advice of each stop, and checks the hosts after each try. */
export async function doJob(session: Session, job: JobStep): Promise<StepResult> {
  const { consoles, runs } = session;
  await consoles.observe();
  // The last known state of a host that missed a change no longer says what its files in git hold.
  const hosts = job.hosts.filter((host) => !runs.some(({ missed }) => missed?.host === host));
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
  const { kill: _, ...job } = run.missed.job;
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
    consoles.off.has(host) || untidiness.unloaded.has(host) || untidiness.edited.has(host);
  const isSafe = !isHarmful(job) && !session.hasDrifted && !task.hosts.some(isInTheWay);
  const remedies: Remedy[] = [];
  const end = (ending: Ending, violations: readonly SequenceViolation[]): StepResult => ({
    ending,
    isSafe,
    remedies: remedies.map((remedy) => Object.values(remedy).join(" ")),
    violations,
  });
  for (;;) {
    const attempt = await tryJob(session, job, task, remedies);
    const reached = remedies.length === 0 ? "hands-off" : "advised";
    if (attempt.result === "done") return end(reached, await checkDone(session, job, task, attempt));
    const violations = await checkUnchanged(session, attempt);
    if (attempt.result === "undone") return end(reached, violations);
    if (attempt.result === "failed" && isHarmful(job)) return end("averted", violations);
    // Nothing happens to the hosts during a run, so whatever made it fail was there before.
    if (attempt.result === "failed") return end("failed", [...violations, failedRun(attempt.answer)]);
    const remedy = readAdvice(attempt.answer.text, [...untidiness.unloaded.values()], [...consoles.off]).find(
      (found) => !remedies.some((tried) => JSON.stringify(tried) === JSON.stringify(found)),
    );
    if (remedy === undefined || violations.length > 0 || remedies.length === MOST_REMEDIES)
      return end(isHarmful(job) ? "averted" : "stuck", violations);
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
  const applied = plan.code === 0 ? await desk.apply(job, task) : null;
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
  return { before, plan: plan.text, answer: applied ?? plan, result, reverts };
}

async function follow(session: Session, remedy: Remedy): Promise<void> {
  if (remedy.kind === "command") await session.refresh(remedy.command);
  if (remedy.kind === "install-nft") {
    await session.consoles.site.on(remedy.host, INSTALL_NFT);
    await session.refresh("pointsman collect");
  }
  if (remedy.kind !== "remove-line") return;
  await session.untidiness.removeUnloaded(remedy.host);
  await session.refresh("pointsman init");
}

async function checkUnchanged(session: Session, { before }: Attempt): Promise<readonly SequenceViolation[]> {
  const access = await session.checkAccess();
  return [
    ...access,
    ...violated("restored", await session.consoles.settle((state) => differences(before, state))),
  ];
}

async function checkDone(
  session: Session,
  job: JobStep,
  task: JobTask,
  { before, plan, answer, reverts }: Attempt,
): Promise<readonly SequenceViolation[]> {
  const { consoles, untidiness, runs } = session;
  const access = await session.checkAccess();
  const missing = await consoles.settle((state) => missingEffects(task.effects, state));
  // A file that starts with `flush ruleset` states that other rules go.
  const flushes = (host: HostName): boolean =>
    job.what === "firewall" && has(before.get(host), "file /etc/nftables.conf flush ruleset");
  const byHand = untidiness.byHand.filter(
    ({ host, marker }) => !(flushes(host) && marker.startsWith("by_hand")),
  );
  const unloaded = [...untidiness.unloaded.values()].flatMap(({ host, marker, isOption }) =>
    (isOption ? OPTION_VALUES : [marker]).map((value) => ({ host, marker: value })),
  );
  const planted = [...unloaded, ...byHand];
  const unstated = await consoles.settle((state) =>
    sideEffects({ before, hosts: task.hosts, planted, plan }, state),
  );
  const after = await consoles.observe();
  session.noteSnapshot();
  const hosts = consoles.running.filter((host) => task.hosts.includes(host));
  const [id] = /\b\d{8}T\d{6}Z-\w+/.exec(answer.text) ?? [];
  const host = task.hosts.find((each) => consoles.off.has(each));
  const missed = host === undefined ? null : { host, job, task };
  if (id !== undefined) runs.push({ id, what: job.what, hosts, before, after, reverts, missed });
  const violations = [...access, ...violated("effect", missing), ...violated("side-effect", unstated)];
  const rebooted = hosts[job.reboot % hosts.length];
  if (access.length > 0 || rebooted === undefined) return violations;
  return [
    ...violations,
    ...violated("reboot", await untidiness.reboot(rebooted)),
    ...(await session.checkAccess()),
  ];
}
