import { describe, expect, it } from "vitest";
import {
  type JournalEntry,
  type RunOutcome,
  type RunProgram,
  resumeRun,
  rollbackRun,
  runProgram,
} from "#apply/engine/index.js";
import type { HostId } from "#model/index.js";
import { buildProgram, Controller, FakeFleet, type Kill, type ProgramShape } from "./fake-fleet.js";

/** Ways in which a run may go; the controller is killed at each entry of each. */
const SHAPES: readonly (ProgramShape & { readonly name: string })[] = [
  { name: "live, in lock-step", strategy: "live" },
  { name: "live, one by one", strategy: "live", policy: { order: "one-by-one" } },
  { name: "rolling-stop", strategy: "rolling-stop" },
  { name: "full-stop", strategy: "full-stop" },
  {
    name: "full-stop that keeps what is confirmed",
    strategy: "full-stop",
    policy: { onFailure: "keep-confirmed" },
  },
];

async function killed(program: RunProgram, kill: Kill): Promise<FakeFleet> {
  const fleet = new FakeFleet(program);
  await new Controller(fleet, { kill }).run((ports) => runProgram(program, ports));
  return fleet;
}

async function resumed(fleet: FakeFleet): Promise<RunOutcome | null> {
  return new Controller(fleet).run((ports) => resumeRun(fleet.disk, ports));
}

interface SecondKills {
  /** The first controller dies after the first matching entry. */
  readonly behind: (entry: JournalEntry) => boolean;
  readonly goOn: typeof resumeRun;
  /** The second dies after its entry with this number, and in turn after each later one. */
  readonly from: number;
}

/** The fleets left by two controllers, each with the entry after which the second was killed. */
async function killedTwice(
  program: RunProgram,
  { behind, goOn, from }: SecondKills,
): Promise<readonly (readonly [number, FakeFleet])[]> {
  const whole = new FakeFleet(program);
  await new Controller(whole).run((ports) => runProgram(program, ports));
  const first = whole.disk.find(behind)?.seq ?? Number.NaN;
  const fleets: (readonly [number, FakeFleet])[] = [];
  for (let seq = first + from; ; seq++) {
    const fleet = await killed(program, { seq: first, when: "after" });
    const second = new Controller(fleet, { kill: { seq, when: "after" } });
    await second.run((ports) => goOn(fleet.disk, ports));
    if (!second.isKilled) break;
    fleets.push([seq, fleet]);
  }
  expect(fleets.length, "kills of the second controller").toBeGreaterThan(0);
  return fleets;
}

async function killsOf(program: RunProgram): Promise<readonly Kill[]> {
  const fleet = new FakeFleet(program);
  await new Controller(fleet).run((ports) => runProgram(program, ports));
  return fleet.disk.flatMap(({ seq }) => [
    { seq, when: "before" as const },
    { seq, when: "after" as const },
  ]);
}

function everywhere(program: RunProgram, holds: (host: HostId, phase: number) => boolean): boolean {
  return program.phases.every(({ number, steps }) => steps.every(({ host }) => holds(host, number)));
}

function expectRunning(fleet: FakeFleet): void {
  const states = [...fleet.hosts.values()].flatMap(({ services }) => [...services.values()]);
  expect(states.filter((state) => state !== "active")).toEqual([]);
}

function decided(fleet: FakeFleet, phase: number): boolean {
  return fleet.disk.some(
    (entry) => entry.kind === "decision" && entry.phase === phase && entry.decision === "confirm",
  );
}

describe.each(SHAPES)("A controller that is killed in a run that is $name", (shape) => {
  const program = buildProgram(shape);

  it("leaves undecided phases old, and services running, once their rollback timers expire", async () => {
    for (const kill of await killsOf(program)) {
      const fleet = await killed(program, kill);
      await fleet.clock.run(() => false);
      for (const { number, steps } of program.phases) {
        for (const { host } of steps) {
          const isWhole = decided(fleet, number)
            ? fleet.isNew(host, number) || fleet.isOld(host, number)
            : fleet.isOld(host, number);
          expect(isWhole, `${host} in phase ${number} after a kill ${kill.when} ${kill.seq}`).toBe(true);
        }
      }
      expectRunning(fleet);
    }
  });

  it("is followed by one that has the journal from the hosts, and confirms no host without a gate of its own", async () => {
    const whole = await killed(program, { seq: Number.NaN, when: "after" });
    const decisions = whole.disk.filter(({ kind }) => kind === "decision");
    for (const { seq } of decisions.flatMap(({ seq }) => [{ seq }, { seq: seq + 1 }])) {
      const fleet = await killed(program, { seq, when: "after" });
      const outcome = await new Controller(fleet).run((ports) =>
        resumeRun(fleet.disk, { ...ports, isFetched: true }),
      );
      const first = fleet.disk
        .slice(seq)
        .find((entry) => entry.kind === "gate" || (entry.kind === "intent" && entry.verb === "confirm"));
      expect([outcome, first?.kind], `after a kill after ${seq}`).toEqual([{ kind: "done" }, "gate"]);
      expect(everywhere(program, (host, phase) => fleet.isNew(host, phase))).toBe(true);
      expectRunning(fleet);
    }
  });

  it.each([
    ["at once", async () => undefined],
    ["also when all dead-men have fired", (fleet: FakeFleet) => fleet.clock.run(() => false)],
  ])("is followed by one that completes the run, %s", async (_, passTime) => {
    for (const kill of await killsOf(program)) {
      const fleet = await killed(program, kill);
      if (fleet.disk.length === 0) continue;
      await passTime(fleet);
      const where = `after a kill ${kill.when} ${kill.seq}`;
      expect(await resumed(fleet), where).toEqual({ kind: "done" });
      expect(
        everywhere(program, (host, phase) => fleet.isNew(host, phase)),
        where,
      ).toBe(true);
      expectRunning(fleet);
    }
  });

  it("is followed by one that finds the gate closed, and all is old or what policy keeps", async () => {
    for (const kill of await killsOf(program)) {
      const fleet = await killed(program, kill);
      if (fleet.disk.length === 0) continue;
      await fleet.clock.run(() => false);
      const where = `after a kill ${kill.when} ${kill.seq}`;
      fleet.brokenPhases.add(2);
      const outcome = await resumed(fleet);
      if (outcome?.kind === "done") continue;
      const kept = outcome?.kind === "kept" ? outcome.phases : 0;
      if (kept === 2) continue;
      expect(["kept", "rolled-back"], `${where}: ${JSON.stringify(outcome)}`).toContain(outcome?.kind);
      expect(
        everywhere(program, (host, phase) =>
          phase <= kept ? fleet.isNew(host, phase) : fleet.isOld(host, phase),
        ),
        where,
      ).toBe(true);
      expectRunning(fleet);
    }
  });
});

describe("A controller that is killed while it begins a phase again", () => {
  it("is followed by one that begins it again, too", async () => {
    const fleets = await killedTwice(buildProgram(), {
      behind: (entry) => entry.kind === "result" && entry.verb === "arm" && entry.record.endsWith("-p2"),
      goOn: resumeRun,
      from: 1,
    });
    for (const [seq, fleet] of fleets)
      expect(await resumed(fleet), `after a second kill behind ${seq}`).toEqual({ kind: "done" });
  });
});

describe("A controller that is killed while it rolls a run back", () => {
  it.each(SHAPES)("is followed by one that finishes that ($name)", async (shape) => {
    const program = buildProgram(shape);
    const whole = new FakeFleet(program);
    whole.brokenPhases.add(2);
    const expected = await new Controller(whole).run((ports) => runProgram(program, ports));
    const decision = whole.disk.findIndex(
      (entry) => entry.kind === "decision" && entry.decision === "take-back",
    );
    expect(decision).toBeGreaterThan(0);
    for (let seq = decision + 1; seq <= whole.disk.length; seq++) {
      for (const when of ["before", "after"] as const) {
        const fleet = new FakeFleet(program);
        fleet.brokenPhases.add(2);
        await new Controller(fleet, { kill: { seq, when } }).run((ports) => runProgram(program, ports));
        const outcome = await resumed(fleet);
        expect(outcome?.kind, `after a kill ${when} ${seq}`).toBe(expected?.kind);
        const kept = outcome?.kind === "kept" ? outcome.phases : 0;
        expect(
          everywhere(program, (host, phase) =>
            phase <= kept ? fleet.isNew(host, phase) : fleet.isOld(host, phase),
          ),
        ).toBe(true);
        expectRunning(fleet);
      }
    }
  });
});

describe("A rollback that is killed", () => {
  it("is finished by a resume, even if only services were stopped", async () => {
    const program = buildProgram({ strategy: "full-stop" });
    const fleets = await killedTwice(program, {
      behind: (entry) => entry.kind === "result" && entry.verb === "switch",
      goOn: rollbackRun,
      // The first entry names the new controller and the second requests a full rollback. From then on, there is a rollback to finish.
      from: 2,
    });
    for (const [seq, fleet] of fleets) {
      const where = `after a kill behind ${seq}`;
      const why = "The operator requested the rollback";
      expect(await resumed(fleet), where).toEqual({ kind: "rolled-back", why });
      expect(
        everywhere(program, (host, phase) => fleet.isOld(host, phase)),
        where,
      ).toBe(true);
      expectRunning(fleet);
    }
  });
});
