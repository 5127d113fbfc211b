import { err, type HostId, ok, type Result } from "#model/index.js";
import { readHosts } from "../audit/read-hosts.js";
import { awaitHealth, findIllness } from "../gates/health.js";
import { agreeOnce, patienceOf } from "../gates/measure.js";
import { admitWaitingPods, drainNodes, hasCordoned, uncordonNodes } from "../kubernetes/drain-nodes.js";
import { isAborted, note, type RunContext } from "../rounds/context.js";
import { ABORTED, type Halt } from "../rounds/halt.js";
import { keepTrying, waitFor, waitForAll } from "../rounds/keep-trying.js";
import { RunLeft } from "../rounds/stopped.js";
import { rebootSecondsOf, type TrialBoot } from "../terms/trial-boot.js";
import { askBoot, stepOfBoot } from "./ask-boot.js";
import { BOOTS_TO_WAIT, noteGivenUp } from "./give-up-boots.js";
import { say } from "./messages.js";

/** Before any change, has each host save its initramfs if a guarded step could rebuild it. Returns null, or why one cannot. */
export async function prepareBoots(run: RunContext): Promise<string | null> {
  const { boots = [], phases } = run.program;
  const guarded = new Set(
    phases.flatMap(({ steps }) => steps.flatMap((step) => (step.guarded ? step.host : []))),
  );
  for (const { host } of boots.filter((boot) => guarded.has(boot.host))) {
    const saved = await askBoot(run, host, "save");
    if (!saved.ok) return say.notSaved(host, saved.error.why);
  }
  return null;
}

/** Whether the run is past its phases, so that a host may be down. */
export function hasBegunBoots(run: RunContext): boolean {
  return run.program.boots?.some(({ host }) => stepOfBoot(run, host) !== undefined) === true;
}

/**
 * Reboots the hosts one at a time, from where the journal has got to. Returns null when all have passed. After a failure, no phase can
 * stay, because that host gives up all its new files.
 *
 * @throws RunLeft if the cluster cannot spare the next host now, or the operator wants to stop.
 */
export async function tryBoots(run: RunContext): Promise<Halt | null> {
  const { boots = [] } = run.program;
  for (const [index, boot] of boots.entries()) {
    const { host, turn } = boot;
    if (stepOfBoot(run, host) === undefined) await begin(run, boot);
    if (isAborted(run)) return ABORTED;
    const fault = stepOfBoot(run, host) === "passed" ? null : await tryBoot(run, boot);
    if (fault !== null) return { why: fault, scope: "all" };
    await readHosts(run, [host], { next: () => "others" });
    // In a resumed run, the cordon may be that of a later host on trial.
    const isPast = boots.slice(index + 1).some((later) => stepOfBoot(run, later.host) !== undefined);
    const cordoned = turn === undefined || isPast ? null : await uncordonNodes(run, turn);
    if (cordoned !== null) throw new RunLeft(cordoned);
  }
  return null;
}

/** The change is complete and works, so an obstacle pauses the run and rolls nothing back. */
async function begin(run: RunContext, { host, turn }: TrialBoot): Promise<void> {
  const { quorums, control } = run.ports;
  if (control.wish() === "after-gate") throw new RunLeft(say.stopped(host));
  // An earlier controller may have drained the node, and the cluster is not healthy while pods wait for it.
  if (turn !== undefined) await admitWaitingPods(run, turn);
  const obstacle =
    (await awaitHealth(run, "forward")) ??
    (await waitForAll(run, "forward", async () => quorums?.findFaults(run.program.phases.length) ?? [])) ??
    (turn === undefined ? null : await drainNodes(run, turn));
  if (isAborted(run)) return;
  if (obstacle !== null) throw new RunLeft(say.notBegun(host, obstacle));
  await readHosts(run, [host], { next: () => "boot" });
  const begun = say.begun(host, rebootSecondsOf(run.program.policy));
  await note(run, "boot-begun", begun, { kind: "trial-boot", host, step: "begun" });
}

/** Returns null once the boot is confirmed, or else what is wrong. A request to stop waits for that. */
async function tryBoot(run: RunContext, boot: TrialBoot): Promise<string | null> {
  const { host } = boot;
  const { policy, phases, baseline } = run.program;
  const back = await keepTrying(
    run,
    "back",
    () => askForReturn(run, host),
    BOOTS_TO_WAIT * rebootSecondsOf(policy),
  );
  if (!back.ok) {
    await noteGivenUp(run, host);
    return back.error;
  }
  if (back.value !== null) return back.value;
  const last = phases.at(-1);
  // A node has its routes to pods only once the cluster's programs run again.
  const withinSeconds = boot.turn === undefined ? patienceOf(last) : policy.healthTimeoutSeconds;
  const fault = (await awaitSameState(run, host, withinSeconds)) ?? (await awaitOwnPods(run, boot));
  if (fault !== null) return fault;
  const cells = last?.expected ?? baseline;
  const ask = { phase: phases.length, cells, withinSeconds, withQuorum: true, endsOnAbort: false };
  const { passed, what } = await agreeOnce(run, ask);
  return passed ? confirm(run, host) : say.testsFail(host, what);
}

/** In what follows, an error is something to wait for. A value ends the wait: null, or a fault that no waiting would cure. */
type Outcome = Result<string | null, string>;

async function askForReturn(run: RunContext, host: HostId): Promise<Outcome> {
  const report = await askBoot(run, host, "start");
  if (!report.ok)
    return report.error.isRefused ? ok(say.notBegun(host, report.error.why)) : err(say.awaited(host));
  const { state, hasRebooted } = report.value;
  if (state !== "switched" && state !== "confirmed") return ok(say.expired(host));
  return hasRebooted ? ok(null) : err(say.awaited(host));
}

/** A short timer may expire meanwhile. The cause is still the difference. */
async function awaitSameState(run: RunContext, host: HostId, seconds: number): Promise<string | null> {
  let difference: string | undefined;
  const ask = async (): Promise<Outcome> => {
    const report = await askBoot(run, host, "start");
    if (!report.ok) return err(difference ?? say.awaited(host));
    const { state, lost, gained } = report.value;
    if (state !== "switched" && state !== "confirmed") return ok(difference ?? say.expired(host));
    difference = lost.length + gained.length === 0 ? undefined : say.differs(host, report.value);
    return difference === undefined ? ok(null) : err(difference);
  };
  const compared = await keepTrying(run, "back", ask, seconds);
  return compared.ok ? compared.value : compared.error;
}

/** Pods that can run nowhere else return while the timer still runs, so that the tests cover them and a failure boots the old files. */
async function awaitOwnPods(run: RunContext, { host, turn }: TrialBoot): Promise<string | null> {
  if (turn === undefined || !hasCordoned(run)) return null;
  const { policy } = run.program;
  const ask = async (): Promise<string | null> => {
    const isCordoned = await admitWaitingPods(run, turn);
    if (!isCordoned.ok) return isCordoned.error;
    return isCordoned.value ? null : findIllness(run);
  };
  const needed = Math.max(policy.healthTimeoutSeconds, run.cluster.podSeconds ?? 0);
  const ill = await waitFor(run, "back", ask, Math.min(needed, rebootSecondsOf(policy)));
  return ill === null ? null : say.testsFail(host, [ill]);
}

async function askToKeep(run: RunContext, host: HostId): Promise<Outcome> {
  const report = await askBoot(run, host, "confirm");
  if (!report.ok) return err(report.error.why);
  return ok(report.value.state === "confirmed" ? null : say.expired(host));
}

async function confirm(run: RunContext, host: HostId): Promise<string | null> {
  const kept = await keepTrying(run, "back", () => askToKeep(run, host));
  const fault = kept.ok ? kept.value : kept.error;
  if (fault === null)
    await note(run, "boot-passed", say.passed(host), { kind: "trial-boot", host, step: "passed" });
  return fault;
}
