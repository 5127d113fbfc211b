import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { since, type Trial } from "../rollout-lab/faults.js";
import { NODES } from "./incident-lab.js";
import type { ReadyLab } from "./incident-labs.js";
import { lastRun } from "./last-run.js";
import { differencesFrom, fleetFacts, liveRecords, problemsAt, wholeOf } from "./standing.js";
import { type Ended, PROGRESS, type Started } from "./start.js";

export type Work = (ready: ReadyLab) => Promise<Trial>;

/** When something happens to a host: both are inside its window. */
export type Moment = "armed" | "switched";

/** A fault injected at one moment of a run's window, and how to undo it. */
export interface Strike {
  readonly moment: Moment;
  /** Options for `apply`. */
  readonly options: readonly string[];
  readonly strike: (applying: Started) => Promise<void>;
  readonly undo?: () => Promise<void>;
}

/** How often a fault may be injected too late on a busy machine. */
const MOST_TRIES = 3;

/** Injects the fault before the controller has decided anything. If the run was faster, it is undone and a new one started. */
export async function struckInWindow(
  { lab, plan, systems, ends }: ReadyLab,
  given: Strike,
): Promise<Started> {
  for (let tries = 0; tries < MOST_TRIES; tries += 1) {
    const applying = lab.apply(plan, systems, ...given.options);
    await applying.says(PROGRESS[given.moment]);
    await given.strike(applying);
    if (lastRun(lab.stateFolder)?.some(({ decision }) => decision === "confirm") !== true) return applying;
    const { code } = await applying.ended;
    process.stdout.write(
      `A fault came after the decision to confirm (exit code ${code}), and is repeated.\n`,
    );
    await given.undo?.();
    await lab.waitForEtcd();
    const atNew = code === 0 ? await problemsAt(lab, ends.new) : [];
    await lab.rollback().ended;
    const problems = [...atNew, ...differencesFrom(ends.old, await fleetFacts(lab))];
    if (problems.length > 0) throw new Error(`after a late fault: ${problems.join("; ")}`);
  }
  throw new Error(`${MOST_TRIES} runs had decided before they were struck`);
}

/** The command given after the fault: continue, or roll everything back. */
export type Fix = "resume" | "rollback";

/** How a node reboots in its window, and what then controls the run. */
export interface Reboot {
  readonly node: string;
  readonly moment: Moment;
  /** Through systemd, or by a power cycle. */
  readonly how: "told to" | "without power";
  /** The controller keeps running, or is killed and another process finishes the run later. */
  readonly after: "controller alive" | Fix;
}

/** A node reboots in its window. It comes up in the old state, and the run ends consistent. */
export function rebooted({ node, moment, how, after }: Reboot): Work {
  return async (ready) => {
    const { lab, ends } = ready;
    let struck = 0;
    const strike = async (run: Started): Promise<void> => {
      struck = performance.now();
      if (after !== "controller alive") run.kill();
      if (how === "told to") return lab.reboot(node);
      await lab.cutPower(node);
      await lab.givePower(node);
    };
    const applying = await struckInWindow(ready, { moment, options: [], strike });
    const up = differencesFrom(ends.old, await fleetFacts(lab, [node]));
    const isInWindow = after === "controller alive" || (await bootedWithRecord(ready, node));
    const ended = await applying.ended;
    const first =
      after === "controller alive"
        ? expectCode(ended, 4)
        : after === "rollback"
          ? expectCode(await lab.rollback().ended, 0)
          : await resumedNew(ready);
    return {
      what: `${node} boots ${how} when ${moment}, ${after}`,
      problems: [
        ...up.map((problem) => `came up otherwise: ${problem}`),
        ...(isInWindow ? [] : ["it had no record of its window when it came up"]),
        ...first,
        ...(await problemsAt(lab, ends.old)),
      ],
      whole: wholeOf(await fleetFacts(lab), ends),
      seconds: since(struck),
    };
  };
}

/** Whether the host knows that it has booted since it was armed: then it was inside its window. */
async function bootedWithRecord({ lab }: ReadyLab, node: string): Promise<boolean> {
  const { records } = await lab.saysOf(node);
  return records.some(({ state, hasRebooted }) => hasRebooted && state === "reverted");
}

/** Resuming an undecided run restarts the phase: the fleet ends new, and `rollback` makes it old. */
async function resumedNew(ready: ReadyLab): Promise<readonly string[]> {
  const resumed = await ready.lab.resume().ended;
  const atNew = await problemsAt(ready.lab, ready.ends.new);
  return [
    ...expectCode(resumed, 0),
    ...atNew.map((problem) => `resumed: ${problem}`),
    ...expectCode(await ready.lab.rollback().ended, 0),
  ];
}

export function expectCode(ended: Ended, ...wanted: readonly number[]): readonly string[] {
  if (ended.code !== null && wanted.includes(ended.code)) return [];
  return [`expected exit code ${wanted.join(" or ")}, found ${ended.code}: ${ended.stdout}${ended.stderr}`];
}

const LONGEST_WAIT_MS = 120_000;

/** Sends kill -9 to the controller some time after its journal reaches this many entries, then resumes or rolls back. */
export function killedAtEntry(entry: number, afterMs: number, out: Fix): Work {
  return async (ready) => {
    const { lab, ends } = ready;
    const applying = lab.apply(ready.plan, ready.systems);
    // Before this, the last journal is that of the run before.
    await applying.says("Started run");
    const begun = performance.now();
    while ((lastRun(lab.stateFolder)?.length ?? 0) < entry && performance.now() - begun < LONGEST_WAIT_MS)
      await sleep(20);
    await sleep(afterMs);
    applying.kill();
    await applying.ended;
    const struck = performance.now();
    const reached = lastRun(lab.stateFolder) ?? [];
    const isOver = reached.at(-1)?.kind === "end";
    const isResumed = out === "resume";
    const said = isResumed ? await lab.resume().ended : await lab.rollback().ended;
    const whole = wholeOf(await fleetFacts(lab), ends);
    const wanted = isResumed ? "new" : "old";
    const own = [
      // A finished run is not resumed; one that changed nothing has nothing to roll back.
      ...(isResumed ? expectCode(said, isOver ? 3 : 0) : expectCode(said, 0, 3)),
      ...(whole === wanted ? [] : [`expected all ${wanted}, found ${whole}`]),
      ...(await problemsAt(lab, ends[wanted])),
    ];
    const seconds = since(struck);
    const back = isResumed ? expectCode(await lab.rollback().ended, 0) : [];
    const left = isResumed ? await problemsAt(lab, ends.old) : [];
    return {
      what: `killed ${afterMs} ms after entry ${entry}, at entry ${reached.length}, ${out}`,
      problems: [...own, ...back, ...left],
      whole,
      seconds,
    };
  };
}

/**
 * When a rollback timer started and finished its rollback, relative to its deadline, measured on the host. Compares its unit's first
 * journal line and the ctime of the file named after the state with the deadline in seconds since boot. journalctl(1), inode(7),
 * proc_uptime(5).
 */
const LATENESS = `
for folder in /var/lib/pointsman/records/*-p1; do
  [ -e "$folder/state.reverted" ] || continue
  began=$(journalctl -q -o short-monotonic -u "pointsman-\${folder##*/}.service" | sed -n '1s/^\\[ *\\([0-9.]*\\)\\].*/\\1/p')
  read -r up _ </proc/uptime
  echo "$(date +%s.%N) $up $(cat "$folder/deadline") $(stat -c %.9Z "$folder/state.reverted") $began"
done`;

interface Lateness {
  readonly began: number;
  readonly done: number;
}

async function latenessOf({ lab }: ReadyLab, node: string): Promise<Lateness> {
  const text = await lab.must(node, "sh", "-c", LATENESS);
  const [now = 0, up = 0, deadline = 0, taken = Number.NaN, began = Number.NaN] = text.split(" ").map(Number);
  return { began: began - deadline, done: taken - (now - up + deadline) };
}

/** The wall-clock time of boot. It shifts when the clock is set, which makes file times unreliable. */
function bootTime(): number {
  return Date.now() / 1000 - Number(readFileSync("/proc/uptime", "utf8").split(" ")[0]);
}

async function killed(applying: Started): Promise<void> {
  applying.kill();
  await applying.ended;
}

/** The shortest deadline that the phase's budget allows, because the test waits for the rollback timers. */
export const DEADLINE_SECONDS = 80;

/** What DESIGN section 9 promises, B8. */
const GRACE_SECONDS = 2;

/** The controller is killed and not replaced: each node rolls back by itself, in time. `seconds`: the longest delay after a deadline. */
export function leftAlone(moment: Moment): Work {
  return async (ready) => {
    const { lab, ends } = ready;
    const booted = bootTime();
    await struckInWindow(ready, {
      moment,
      options: ["--deadline", String(DEADLINE_SECONDS)],
      strike: killed,
      undo: async () => undefined,
    });
    const begun = performance.now();
    const nodes = NODES.map(([node]) => node);
    while ((await liveRecords(lab, nodes)).length > 0 && since(begun) < DEADLINE_SECONDS + 30)
      await sleep(1000);
    const late = await Promise.all(nodes.map((node) => latenessOf(ready, node)));
    const alone = await fleetFacts(lab);
    const live = await liveRecords(lab);
    const worst = Math.max(...late.map(({ done }) => done));
    const isClockSet = Math.abs(bootTime() - booted) > 0.1;
    const told = late.map(({ began, done }) => `${began.toFixed(2)} to ${done.toFixed(2)}`);
    return {
      what: `left alone when ${moment}: ${told.join(", ")} s behind the deadline`,
      problems: [
        ...(isClockSet ? ["the clock of this machine was set meanwhile"] : []),
        ...live,
        ...differencesFrom(ends.old, alone),
        ...(worst <= GRACE_SECONDS ? [] : [`expected at most ${GRACE_SECONDS} s behind the deadline`]),
        ...expectCode(await lab.rollback().ended, 0),
        ...(await problemsAt(lab, ends.old)),
      ],
      whole: wholeOf(alone, ends),
      seconds: worst,
    };
  };
}
