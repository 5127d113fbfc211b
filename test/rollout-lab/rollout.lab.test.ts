import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  killedAndLeft,
  killedAndResumed,
  numberOf,
  race,
  rebooted,
  rebootedForgetful,
  type Trial,
} from "./faults.js";
import { Floor, IS_NEW, type KnownFleet } from "./floor.js";
import { readOnlyEtc } from "./hardships.js";
import { DAMAGES, damagedJournal } from "./journals.js";
import { alteredOnOneHost, ENDINGS, lostAndTakenOver, sleptThrough } from "./takeovers.js";

/** A run mostly waits for things to settle, so many can run in parallel on few CPUs. */
const floor = new Floor("cpl", 10);
let one: KnownFleet;
let two: KnownFleet;

beforeAll(async () => {
  [one, two] = await Promise.all([
    floor.learn("one-phase", IS_NEW["one-phase"]),
    floor.learn("two-phases", IS_NEW["two-phases"]),
  ]);
});
afterAll(() => floor.close());

async function problemsOf(trials: readonly Promise<Trial>[]): Promise<readonly string[]> {
  const ended = await Promise.all(trials);
  expect(ended.length).toBeGreaterThan(0);
  return ended.flatMap(({ what, problems }) => problems.map((problem) => `${what}: ${problem}`));
}

describe.concurrent("A small fleet in namespaces", () => {
  it("is new after a run without faults, in one phase and in two", () => {
    expect([one.fleet.phases, two.fleet.phases]).toEqual([1, 2]);
    expect([one, two].map(({ entries }) => entries.at(-1)?.outcome)).toEqual([
      { kind: "done" },
      { kind: "done" },
    ]);
  });

  it("is consistent if the controller died after any eighth entry, and the run is ended here or on another machine", async () => {
    const trials = Array.from({ length: Math.floor((two.entries.length - 1) / 8) }, (_, index) => {
      const kill = { entry: 8 * (index + 1), when: "after" } as const;
      const verb = ENDINGS[index % (ENDINGS.length + 1)];
      return floor.on(two, verb === undefined ? killedAndResumed(kill) : lostAndTakenOver(kill, verb));
    });
    expect(await problemsOf(trials)).toEqual([]);
  });

  it("keeps the secret of a host there, and takes no command from a copy that was altered on one host", async () => {
    expect(await problemsOf([floor.on(two, alteredOnOneHost())])).toEqual([]);
  });

  it("if not resumed, is old after the deadline without a decision, and as confirmed with one", async () => {
    const trials = [
      floor.on(one, killedAndLeft({ entry: numberOf(one, "armed"), when: "after" })),
      floor.on(one, killedAndLeft({ entry: numberOf(one, "decided"), when: "before" })),
      floor.on(two, killedAndLeft({ entry: numberOf(two, "decided") + 4, when: "after" })),
    ];
    expect(await problemsOf(trials)).toEqual([]);
  });

  it("obeys one of two controllers that start at once; the other exits 6 and changes nothing", async () => {
    const trials = [true, false].map((isOneMachine) => floor.on(one, race(isOneMachine)));
    expect(await problemsOf(trials)).toEqual([]);
  });

  it("ignores a controller that slept while its run was resumed or rolled back on another machine", async () => {
    const trials = [
      floor.on(two, sleptThrough("resume", "switched")),
      floor.on(one, sleptThrough("rollback", "decided")),
    ];
    expect(await problemsOf(trials)).toEqual([]);
  });

  it("comes up in the old state if a host reboots in its window", async () => {
    const trials = [floor.on(one, rebooted("a", "switched")), floor.on(one, rebooted("b", "decided"))];
    expect(await problemsOf(trials)).toEqual([]);
  });

  it("is consistent after rollback if a host rebooted in its window and lost all its state", async () => {
    expect(await problemsOf([floor.on(one, rebootedForgetful("r", "switched"))])).toEqual([]);
  });

  it("is left alone if the journal is torn, edited or truncated, and the entry is named", async () => {
    const damages = DAMAGES.filter((_, index) => index % 4 === 0);
    expect(await problemsOf(damages.map((damage) => floor.on(one, damagedJournal(damage))))).toEqual([]);
  });

  it("is consistent if one host's /etc is read-only, before the run or after the apply", async () => {
    const trials = [floor.on(one, readOnlyEtc("a", "before")), floor.on(one, readOnlyEtc("b", "switched"))];
    expect(await problemsOf(trials)).toEqual([]);
  });
});
