import { describe, expect, it } from "vitest";
import { type RunOutcome, resumeRun, rollbackRun, runProgram } from "#apply/engine/index.js";
import type { HostId } from "#model/index.js";
import { buildProgram, Controller, FakeFleet, type ProgramShape } from "./fake-fleet.js";

const SHAPES: readonly (ProgramShape & { readonly name: string })[] = [
  { name: "live", strategy: "live" },
  { name: "rolling-stop", strategy: "rolling-stop" },
  { name: "full-stop", strategy: "full-stop" },
];

/** Shorter than a rollback timer; longer than the entire run of the controller that takes over. */
const NAPS_MS = [3000, 600_000];

/** Starts work on the run in a copy of the journal, while other code drives the clock. */
function begin(fleet: FakeFleet, work: typeof resumeRun): Promise<RunOutcome> {
  const disk = [...fleet.disk];
  const { ports } = new Controller(fleet, { disk });
  return work(disk, ports);
}

async function settled(fleet: FakeFleet, work: Promise<RunOutcome> | null): Promise<RunOutcome | null> {
  let outcome: RunOutcome | null = null;
  work?.then((value) => {
    outcome = value;
  });
  await fleet.clock.run(() => false);
  return outcome;
}

describe.each(SHAPES)(
  "A controller that sleeps in a run that is $name, and is resumed elsewhere",
  (shape) => {
    const program = buildProgram(shape);
    const all = (holds: (host: HostId, phase: number) => boolean): boolean =>
      program.phases.every(({ number, steps }) => steps.every(({ host }) => holds(host, number)));

    async function nap(
      seq: number,
      forMs: number,
      work: typeof resumeRun,
    ): Promise<{
      readonly fleet: FakeFleet;
      readonly early: RunOutcome | null;
      readonly late: RunOutcome | null;
    }> {
      const fleet = new FakeFleet(program);
      let second: Promise<RunOutcome> | null = null;
      const meanwhile = (): void => {
        second = begin(fleet, work);
      };
      const first = new Controller(fleet, { nap: { seq, forMs, meanwhile } });
      const early = await first.run((ports) => runProgram(program, ports));
      return { fleet, early, late: await settled(fleet, second) };
    }

    /** The entry after which a host is last contacted. A controller that sleeps later cannot notice a takeover. */
    async function lastWord(): Promise<number> {
      const fleet = new FakeFleet(program);
      await new Controller(fleet).run((ports) => runProgram(program, ports));
      return fleet.disk.findLast(({ kind }) => kind === "intent")?.seq ?? 0;
    }

    it.each(NAPS_MS)("changes nothing more when it wakes after %d ms", async (forMs) => {
      const last = await lastWord();
      for (let seq = 1; seq <= last; seq++) {
        const { fleet, early, late } = await nap(seq, forMs, resumeRun);
        const where = `asleep behind ${seq}: ${JSON.stringify([early, late])}`;
        expect(late, where).toEqual({ kind: "done" });
        expect(early?.kind, where).toBe("taken-over");
        expect(
          all((host, phase) => fleet.isNew(host, phase)),
          where,
        ).toBe(true);
      }
    });

    it("leaves everything old that was rolled back elsewhere", async () => {
      const last = await lastWord();
      for (let seq = 2; seq <= last; seq++) {
        const { fleet, early, late } = await nap(seq, 600_000, rollbackRun);
        const where = `asleep behind ${seq}: ${JSON.stringify([early, late])}`;
        expect(["rolled-back", "refused"], where).toContain(late?.kind);
        expect(early?.kind, where).toBe("taken-over");
        expect(
          all((host, phase) => fleet.isOld(host, phase)),
          where,
        ).toBe(true);
      }
    });
  },
);

describe("Two controllers that resume one run from copies of its journal", () => {
  it("end with one owning the run and the other changing nothing, wherever it was interrupted", async () => {
    const program = buildProgram();
    for (let seq = 2; ; seq++) {
      const fleet = new FakeFleet(program);
      await new Controller(fleet, { kill: { seq, when: "after" } }).run((ports) =>
        runProgram(program, ports),
      );
      if (fleet.disk.at(-1)?.kind === "end") return;
      const copy = [...fleet.disk];
      const competitor = begin(fleet, resumeRun);
      const outcome = await new Controller(fleet, { disk: copy }).run((ports) => resumeRun(copy, ports));
      const kinds = [outcome?.kind, (await settled(fleet, competitor))?.kind].toSorted();
      expect(kinds, `left behind ${seq}`).toEqual(["done", "taken-over"]);
      const isNew = program.hosts.every((host) => fleet.isNew(host, 1) && fleet.isNew(host, 2));
      expect(isNew, `left behind ${seq}`).toBe(true);
    }
  });
});
