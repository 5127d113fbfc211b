import { describe, expect, it } from "vitest";
import { type RunProgram, resumeRun, rollbackRun, runProgram, statusOf } from "#apply/engine/index.js";
import { continueWithout, type OpenedHosts } from "#apply/prepare/index.js";
import { err, hostId, ok } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

const H1 = hostId("h1");
const H3 = hostId("h3");
const TO_H3: Cell = { from: H1, to: "192.0.2.3", expected: "delivered" };
const FROM_H3: Cell = { from: H3, to: "10.0.9.1", expected: "lost" };
const TWO = buildProgram({ hosts: 2, phases: 1 });

/** `h3` does not change, but is pinged and sends pings. */
const PROGRAM: RunProgram = {
  ...TWO,
  hosts: [...TWO.hosts, H3],
  baseline: [...TWO.baseline, TO_H3, FROM_H3],
  phases: TWO.phases.map((phase) => ({ ...phase, expected: [...phase.expected, TO_H3, FROM_H3] })),
};

const NOTHING = { hosts: new Map(), segments: [] };
const READ = {
  plan: { hosts: [], clusters: [], invariants: [], down: [{ host: "h3", addresses: [TO_H3.to] }] },
  before: NOTHING,
  after: NOTHING,
} as unknown as ReadPlan;

function measureWith({ ports }: Controller, answers: () => boolean): OpenedHosts["measure"] {
  return async (cells) =>
    (await ports.measure(cells)).map(
      (reading): CellReading =>
        reading.cell.to === TO_H3.to ? { ...reading, observed: answers() ? "delivered" : "lost" } : reading,
    );
}

async function begin(killedAt?: number): Promise<FakeFleet> {
  const fleet = new FakeFleet(PROGRAM);
  const first = new Controller(
    fleet,
    killedAt === undefined ? {} : { kill: { seq: killedAt, when: "before" } },
  );
  await first.run((ports) => runProgram(PROGRAM, { ...ports, measure: measureWith(first, () => true) }));
  fleet.host("h3").isDead = true;
  return fleet;
}

async function beginUntilDecision(): Promise<FakeFleet> {
  const whole = await begin();
  return begin(whole.disk.find(({ kind }) => kind === "decision")?.seq);
}

async function goOn(fleet: FakeFleet, work: typeof resumeRun, answers = () => false) {
  const controller = new Controller(fleet);
  const opened = {
    measure: measureWith(controller, answers),
    sessionOf: async (host: string) => (fleet.host(host).isDead ? err({ why: "silent" }) : ok({})),
  } as unknown as OpenedHosts;
  const { program, hosts } = await continueWithout({ program: PROGRAM, read: READ, clusters: [] }, opened);
  return controller.run((ports) => work(fleet.disk, { ...ports, measure: hosts.measure }, program));
}

describe("A silent host that a run does not change", () => {
  it("does not stop the rollback of the finished run", async () => {
    const fleet = await begin();
    expect(await goOn(fleet, rollbackRun)).toMatchObject({ kind: "rolled-back" });
    expect(fleet.isOld(H1, 1)).toBe(true);
  });

  it("does not stop `resume`, which unlocks it once it is back", async () => {
    const fleet = await beginUntilDecision();
    expect(await goOn(fleet, resumeRun)).toEqual({ kind: "done" });
    expect(fleet.disk).toContainEqual(expect.objectContaining({ what: "still-claimed" }));
    fleet.host("h3").isDead = false;
    expect(await goOn(fleet, resumeRun, () => true)).toEqual({ kind: "done" });
    expect(statusOf(fleet.disk)?.canResume).toBe(false);
  });

  it("fails the resumed run if it is the change that cuts it off", async () => {
    const fleet = await beginUntilDecision();
    expect(await goOn(fleet, resumeRun, () => fleet.isOld(H1, 1))).toMatchObject({ kind: "rolled-back" });
  });
});
