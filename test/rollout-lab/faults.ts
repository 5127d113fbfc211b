import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { labKill, labReboot, labStart } from "#hosts/lab/index.js";
import { oneLine } from "#model/text/index.js";
import { type Bench, QUICK, type WrittenEntry } from "./bench.js";
import { afterDeadline, afterEnd, wholeOf } from "./evaluate.js";
import type { KnownFleet, Work } from "./floor.js";
import type { ControllerEnd, ControllerOrder } from "./kill-controller.js";

/** The outcome of one fault. */
export interface Trial {
  readonly what: string;
  /** The violated guarantees; empty if all hold. */
  readonly problems: readonly string[];
  /** The fleet's final state. */
  readonly whole: "old" | "new" | "mixed";
  /** From the fault until all work had finished. */
  readonly seconds: number;
}

/** How often a resume is retried if a host did not answer in time, as an operator would do. */
const MOST_RESUMES = 3;

/** Resumes until the run has ended, and checks the entire fleet against its journal. */
export async function resumeAndEvaluate(
  bench: Bench,
  { ends }: KnownFleet,
): Promise<{ readonly problems: readonly string[]; readonly whole: Trial["whole"] }> {
  let end: ControllerEnd | null = null;
  for (let tries = 0; tries < MOST_RESUMES; tries += 1) {
    end = await bench.resume();
    if (end.kind !== "ended" || end.outcome.kind !== "unknown") break;
  }
  const standing = await bench.standing(ends);
  return { problems: afterEnd(end, { standing, entries: bench.entries() }), whole: wholeOf(standing) };
}

/** The controller kills itself just before or after writing an entry, and the run is resumed. */
export function killedAndResumed(kill: NonNullable<ControllerOrder["kill"]>): Work<Trial> {
  return async (bench, known) => {
    const what = `${known.fleet.name}: killed ${kill.when} entry ${kill.entry}, resumed`;
    const end = await bench.apply({ kill });
    const struck = performance.now();
    const { problems, whole } = await resumeAndEvaluate(bench, known);
    return { what, whole, problems: [...diedOf(end), ...problems], seconds: since(struck) };
  };
}

/** The same, but the run is unattended until two seconds after the deadline. It must still be possible to finish it then. */
export function killedAndLeft(kill: NonNullable<ControllerOrder["kill"]>): Work<Trial> {
  return async (bench, known) => {
    const what = `${known.fleet.name}: killed ${kill.when} entry ${kill.entry}, left alone`;
    const end = await bench.apply({ kill });
    const left = await leaveAlone(bench, known);
    const { problems } = await resumeAndEvaluate(bench, known);
    const late = problems.map((problem) => `resumed late: ${problem}`);
    return { what, ...left, problems: [...diedOf(end), ...left.problems, ...late] };
  };
}

async function leaveAlone(bench: Bench, { ends }: KnownFleet): Promise<Omit<Trial, "what">> {
  const struck = performance.now();
  await sleep((QUICK.deadlineSeconds + 2) * 1000);
  const standing = await bench.standing(ends);
  return {
    problems: afterDeadline(standing, bench.entries()),
    whole: wholeOf(standing),
    seconds: since(struck),
  };
}

/** The controller is killed externally this long after its start. The run is resumed, or unattended for a while. */
export function killedAt(afterMs: number, isResumedAtOnce: boolean): Work<Trial> {
  return async (bench, known) => {
    const controller = bench.startApply();
    await Promise.race([sleep(afterMs), controller.end]);
    controller.kill();
    await controller.end;
    const struck = performance.now();
    const left = isResumedAtOnce ? null : await leaveAlone(bench, known);
    const { problems, whole } = await resumeAndEvaluate(bench, known);
    const what = `${known.fleet.name}: killed after ${afterMs} ms, entry ${bench.entries().length}`;
    return { what, whole, problems: [...(left?.problems ?? []), ...problems], seconds: since(struck) };
  };
}

/** Two operators begin at the same moment, on one machine or on two. */
export function race(isOneMachine: boolean): Work<Trial> {
  return async (bench, { fleet, ends }) => {
    const begun = performance.now();
    const other = isOneMachine ? bench.stateFolder : `${bench.stateFolder}-other`;
    const both = await Promise.all([bench.sayApply(), bench.sayApply([], other)]);
    const standing = await bench.standing(ends);
    const codes = both.map(({ code }) => code).sort();
    const runs = new Set([...standing.values()].flatMap(({ records }) => records.map(({ id }) => id)));
    const problems = [
      ...(codes.join(" ") === "0 6"
        ? []
        : [`exit codes ${codes.join(" ")}: ${both.map(({ text }) => text)}`]),
      ...(runs.size === fleet.phases ? [] : [`records of ${[...runs].join(" ")}`]),
      ...(wholeOf(standing) === "new" ? [] : ["not all new"]),
    ];
    const what = `${fleet.name}: a race on ${isOneMachine ? "one machine" : "two machines"}`;
    return { what, problems, whole: wholeOf(standing), seconds: since(begun) };
  };
}

/** Journal entries after which a fault is injected on a host. */
export type Moment = "armed" | "switched" | "decided";

/** Whether an entry is that moment of the first phase. */
export function isMoment(moment: Moment): (entry: WrittenEntry) => boolean {
  switch (moment) {
    case "armed":
      return ({ kind, verb }) => kind === "result" && verb === "arm";
    case "switched":
      return ({ kind, verb }) => kind === "result" && verb === "switch";
    case "decided":
      return ({ kind, decision }) => kind === "decision" && decision === "confirm";
  }
}

/** The number of the first entry that is that moment, as in the clean run. */
export function numberOf({ entries }: KnownFleet, moment: Moment): number {
  const found = entries.find(isMoment(moment));
  if (found === undefined) throw new Error(`expected an entry for ${moment} in the journal of the clean run`);
  return found.seq;
}

/** A host reboots in its window while the controller is dead. It comes up in the old state, and the run is resumed. */
export function rebooted(host: string, moment: Moment): Work<Trial> {
  return async (bench, known) => {
    const { fleet, ends } = known;
    const end = await bench.apply({ kill: { entry: numberOf(known, moment), when: "after" } });
    const struck = performance.now();
    await labReboot(bench.lab, host);
    const up = await bench.standingOf(host, ends);
    const wrong = up.state === "old" ? [] : [`came up ${up.state}: ${up.facts}`];
    const { problems, whole } = await resumeAndEvaluate(bench, known);
    const what = `${fleet.name}: ${host} rebooted when ${moment}`;
    return { what, whole, problems: [...diedOf(end), ...wrong, ...problems], seconds: since(struck) };
  };
}

/**
 * The same with a host that keeps the host program's state in memory, as a router may: it comes up in the old state with no records.
 * Resuming is refused with a pointer to `rollback`, which leaves the fleet consistent.
 */
export function rebootedForgetful(host: string, moment: Moment): Work<Trial> {
  return async (bench, known) => {
    const { fleet, ends } = known;
    const end = await bench.apply({ kill: { entry: numberOf(known, moment), when: "after" } });
    const struck = performance.now();
    await labKill(bench.lab, host);
    for (const name of readdirSync(bench.stateOnHost(host)))
      rmSync(join(bench.stateOnHost(host), name), { recursive: true });
    await labStart(bench.lab, host);
    await bench.reinstall(host);
    const resumed = await bench.say("resume");
    const rolled = await bench.startAgain("rollback").end;
    const standing = await bench.standing(ends);
    const isTold = resumed.code === 3 && oneLine(resumed.text).includes("`pointsman rollback` to undo");
    return {
      what: `${fleet.name}: ${host} rebooted and forgot everything when ${moment}`,
      problems: [
        ...diedOf(end),
        ...(isTold ? [] : [`resume ended with ${resumed.code}: ${resumed.text}`]),
        ...afterEnd(rolled, { standing, entries: bench.entries() }),
      ],
      whole: wholeOf(standing),
      seconds: since(struck),
    };
  };
}

/** A host reboots in its window while the controller is running. It comes up in the old state, and everything is rolled back. */
export function rebootedUnderWay(host: string, moment: Moment): Work<Trial> {
  return async (bench, known) => {
    const { fleet, ends } = known;
    const controller = bench.startApply();
    const seen = await bench.awaitEntry(isMoment(moment));
    const struck = performance.now();
    await labReboot(bench.lab, host);
    const up = await bench.standingOf(host, ends);
    const end = await controller.end;
    const standing = await bench.standing(ends);
    const problems = [
      ...(seen === null ? ["the moment never came"] : []),
      ...(up.state === "old" ? [] : [`came up ${up.state}: ${up.facts}`]),
      ...afterEnd(end, { standing, entries: bench.entries() }),
    ];
    const what = `${fleet.name}: ${host} rebooted when ${moment}, controller alive`;
    return { what, problems, whole: wholeOf(standing), seconds: since(struck) };
  };
}

function diedOf(end: ControllerEnd): readonly string[] {
  return end.kind === "killed" ? [] : [`expected a killed controller, found ${JSON.stringify(end)}`];
}

/** Seconds since then. */
export function since(begun: number): number {
  return (performance.now() - begun) / 1000;
}
