import { describe, expect, it } from "vitest";
import { type JournalEntry, type RunPorts, rollbackRun, runProgram } from "#apply/engine/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

const REVERTED = /^(?:revert .*-p\d|flush|matrix-on-way-back-\d)/;

/** The rollback's actions in order: each request by subcommand and record, each gate by its note. */
function steps(entries: readonly JournalEntry[]): readonly string[] {
  const from = entries.findIndex((entry) => entry.kind === "decision" && entry.decision === "take-back");
  return entries.slice(from).flatMap((entry) => {
    const said =
      entry.kind === "intent" ? `${entry.verb} ${entry.record}` : entry.kind === "note" ? entry.what : "";
    return REVERTED.test(said) ? [said.replace("20260101T000000Z-test", "run")] : [];
  });
}

const PACED = [
  "revert run-p3",
  "flush run",
  "matrix-on-way-back-3",
  "revert run-p2",
  "flush run",
  "matrix-on-way-back-2",
  "revert run-p1",
  "flush run",
];

describe("A rollback over several phases", () => {
  it.each(["live", "rolling-stop", "full-stop"] as const)(
    "flushes all hosts' caches after each phase, and measures before reverting the next (%s)",
    async (strategy) => {
      const program = buildProgram({ phases: 3, strategy });
      const fleet = new FakeFleet(program);
      fleet.brokenPhases.add(3);
      const outcome = await new Controller(fleet).run((ports) => runProgram(program, ports));
      expect(outcome).toMatchObject({ kind: "rolled-back" });
      expect(steps(fleet.disk)).toEqual(PACED);
    },
  );

  it("sends the run's time limits again to a host whose rollback failed", async () => {
    const program = buildProgram({ phases: 1 });
    const fleet = new FakeFleet(program);
    await new Controller(fleet).run((ports) => runProgram(program, ports));
    const { records } = fleet.host("h1");
    const hidden: typeof records = [];
    const allowed: string[] = [];
    fleet.fault = (host, verb) => {
      if (verb === "allow") allowed.push(host);
      if (verb === "revert" && hidden.length === 0) hidden.push(...records.splice(0));
      return "none";
    };
    const rollBack = () => new Controller(fleet).run((ports) => rollbackRun(fleet.disk, ports));
    expect(await rollBack()).not.toMatchObject({ kind: "rolled-back" });
    expect(allowed).toEqual([]);
    records.push(...hidden);
    expect(await rollBack()).toMatchObject({ kind: "rolled-back" });
    expect(allowed).toEqual(["h1"]);
  });

  it("waits once for a network that does not come back, then goes on without waiting, and says so", async () => {
    const program = buildProgram({ phases: 3 });
    const fleet = new FakeFleet(program);
    fleet.brokenPhases.add(3);
    const isGoing = (): boolean => fleet.disk.some((entry) => entry.kind === "decision" && entry.phase === 3);
    const measure =
      ({ measure: ask }: RunPorts): RunPorts["measure"] =>
      async (cells) => {
        const readings = await ask(cells);
        const isLast = fleet.disk.some(
          (entry) => entry.kind === "intent" && entry.record.endsWith("-p1") && entry.verb === "revert",
        );
        return isGoing() && !isLast
          ? readings.map((reading) => ({ ...reading, observed: "lost" }))
          : readings;
      };
    const outcome = await new Controller(fleet).run((ports) =>
      runProgram(program, { ...ports, measure: measure(ports) }),
    );
    expect(outcome).toMatchObject({ kind: "rolled-back" });
    const notes = fleet.disk.filter(
      (entry) => entry.kind === "note" && entry.what.startsWith("matrix-on-way-back"),
    );
    expect(notes).toMatchObject([
      {
        detail: expect.stringMatching(/phase 3 .* continued: `h1`/),
      },
      { detail: expect.stringMatching(/phase 2 .* continued/) },
    ]);
    const times = fleet.disk
      .filter((entry) => entry.kind === "decision" || entry.kind === "end")
      .map(({ time }) => Date.parse(time));
    expect((times.at(-1) ?? 0) - (times.at(-2) ?? 0)).toBeLessThan(12_000);
  });

  it("does not measure a state again that an interrupted rollback has left behind", async () => {
    const program = buildProgram({ phases: 3 });
    const failing = (): FakeFleet => {
      const fleet = new FakeFleet(program);
      fleet.brokenPhases.add(3);
      return fleet;
    };
    const [whole, fleet] = [failing(), failing()];
    await new Controller(whole).run((ports) => runProgram(program, ports));
    const last = whole.disk.findLast((entry) => entry.kind === "result" && entry.verb === "revert");
    const kill = { seq: last?.seq ?? 0, when: "before" } as const;
    await new Controller(fleet, { kill }).run((ports) => runProgram(program, ports));
    expect(await new Controller(fleet).run((ports) => rollbackRun(fleet.disk, ports))).toMatchObject({
      kind: "rolled-back",
    });
    expect(steps(fleet.disk).filter((step) => step.startsWith("matrix"))).toEqual([
      "matrix-on-way-back-3",
      "matrix-on-way-back-2",
    ]);
  });

  it("stops no second member before the first is back", async () => {
    const program = buildProgram({ phases: 3, strategy: "rolling-stop" });
    const fleet = new FakeFleet(program);
    fleet.brokenPhases.add(3);
    let startedMs = Number.POSITIVE_INFINITY;
    const early: string[] = [];
    fleet.host("h1").onVerb = (verb, record) => {
      const isBack = fleet.disk.some((entry) => entry.kind === "decision" && entry.decision === "take-back");
      if (!isBack || !record.includes("services")) return;
      if (verb === "revert") startedMs = fleet.clock.monotonicMs();
      if (verb === "switch" && fleet.clock.monotonicMs() < startedMs + 15_000) early.push(record);
    };
    const outcome = await new Controller(fleet).run((ports) =>
      runProgram(program, {
        ...ports,
        health: async (aspect) =>
          fleet.clock.monotonicMs() > startedMs && fleet.clock.monotonicMs() < startedMs + 15_000
            ? { kind: "unhealthy", what: ["`h1` starts"] }
            : ports.health(aspect),
      }),
    );
    expect(outcome).toMatchObject({ kind: "rolled-back" });
    expect(early).toEqual([]);
  });

  it("flushes no cache for a phase that no host has applied", async () => {
    const program = buildProgram();
    const fleet = new FakeFleet(program);
    fleet.host("h2").files.set("/etc/test/net.test.p2", "edited\n");
    const outcome = await new Controller(fleet).run((ports) => runProgram(program, ports));
    expect(outcome).toMatchObject({ kind: "rolled-back", why: expect.stringContaining("Cannot prepare") });
    expect(steps(fleet.disk).filter((step) => !step.startsWith("matrix"))).toEqual([
      "revert run-p2",
      "revert run-p1",
      "flush run",
    ]);
  });

  it("gives the network a gate's duration to recover", async () => {
    const program = buildProgram();
    const fleet = new FakeFleet(program);
    fleet.brokenPhases.add(2);
    let settledMs = 0;
    fleet.host("h1").onVerb = (verb) => {
      if (verb === "revert") settledMs = fleet.clock.monotonicMs() + 6000;
    };
    const outcome = await new Controller(fleet).run((ports) =>
      runProgram(program, {
        ...ports,
        measure: async (cells) =>
          (await ports.measure(cells)).map((reading) =>
            fleet.clock.monotonicMs() < settledMs ? { ...reading, observed: "delivered" } : reading,
          ),
      }),
    );
    expect(outcome).toMatchObject({ kind: "rolled-back" });
  });

  it("asks only once if a host fails to flush its caches", async () => {
    const program = buildProgram({ phases: 3 });
    const fleet = new FakeFleet(program);
    fleet.brokenPhases.add(3);
    const asked: string[] = [];
    fleet.fault = (host, verb) => {
      if (verb !== "flush" || host !== "h2") return "none";
      asked.push(host);
      return "lose-request";
    };
    await new Controller(fleet).run((ports) => runProgram(program, ports));
    expect(asked).toHaveLength(1);
  });
});
