import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { labCut, labHeal, labKill, labReboot, labStart } from "#hosts/lab/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { heldAddresses, memberList, silentPods } from "./inspection.js";
import { RenumberLab } from "./renumber-lab.js";
import { controlUntil, expectAt, expectSuccess, quickPlan, readJournal } from "./trials.js";
import { startWriters, type Writers } from "./writers.js";

const { places, remove } = testPlaces("refau");
let lab: RenumberLab;
let writers: Writers;
let planPath: string;

beforeEach(async () => {
  lab = await RenumberLab.boot({ name: "faults", places, agents: 1 });
  writers = await startWriters(lab);
  planPath = await quickPlan(lab);
});
afterEach(() => lab.remove());
afterAll(remove);

/** The phase in which `s2` moves. */
const MOVE = 7;

type Kill = NonNullable<Parameters<typeof controlUntil>[2]>;

function behind(entry: "intent" | "result", verb: string, phase: number): Kill {
  return { entry, like: `"verb":"${verb}","record":"[^"]*-p${phase}(-r\\d+)?"`, when: "after" };
}

/** Every entry that a phase writes, in their order. */
function entriesOf(phase: number): readonly Kill[] {
  const round = (verb: string): readonly Kill[] => [
    behind("intent", verb, phase),
    behind("result", verb, phase),
  ];
  const own = (["gate", "decision"] as const).map((entry) => ({
    entry,
    like: `"phase":${phase},`,
    when: "after" as const,
  }));
  return [
    ...round("arm"),
    ...round("switch"),
    ...own,
    behind("intent", "confirm", phase),
    behind("result", "confirm", phase),
  ];
}

function phases(): readonly number[] {
  const plan: { phases: readonly unknown[] } = JSON.parse(readFileSync(planPath, "utf8"));
  return plan.phases.map((_, index) => index + 1);
}

describe("A renumbering", () => {
  it("is resumed after every entry of every phase, and so is its rollback", async () => {
    let work: Parameters<typeof controlUntil>[1] = { planPath };
    for (const kill of phases().flatMap(entriesOf)) {
      expect(await controlUntil(lab, work, kill), JSON.stringify(kill)).toEqual({ kind: "killed" });
      work = "resume";
    }
    expect(await controlUntil(lab, "resume", null)).toMatchObject({ outcome: { kind: "done" } });
    await expectAt(lab, "after");

    work = "rollback";
    for (const phase of phases().toReversed())
      for (const kill of [behind("intent", "revert", phase), behind("result", "revert", phase)]) {
        expect(await controlUntil(lab, work, kill), JSON.stringify(kill)).toEqual({ kind: "killed" });
        work = "resume";
      }
    expect(await controlUntil(lab, "resume", null)).toMatchObject({ outcome: { kind: "rolled-back" } });
    await expectAt(lab, "before");
    expect((await writers.verdict()).lost).toEqual([]);
  });

  it("is rolled back on a server by its rollback timer alone, and from there by `rollback`", async () => {
    await controlUntil(lab, { planPath, deadlineSeconds: 90 }, behind("result", "switch", MOVE));
    expect(await heldAddresses(lab, "s2")).toEqual(["10.20.0.2", "10.10.0.2"]);

    const status = (): Promise<string> => lab.sh("s2", "sh /var/lib/pointsman/pointsman-host status");
    await expect
      .poll(status, { timeout: 150_000, interval: 2000 })
      .toMatch(/-p7 reverted .* the rollback timer expired/);
    expect(await heldAddresses(lab, "s2")).toEqual(["10.10.0.2", "10.20.0.2"]);
    expect((await memberList(lab))[1]).toMatchObject({ addresses: ["10.10.0.2"] });
    await lab.waitForEtcd();

    expectSuccess(await lab.rollback().ended);
    await expectAt(lab, "before");
    expect((await writers.verdict()).lost).toEqual([]);
  });

  it("outlives a power cut of all nodes while one server has moved, one is in its window and one has not begun", async () => {
    await controlUntil(lab, { planPath }, behind("result", "switch", MOVE));
    await Promise.all(lab.nodes.map(({ name }) => labKill(lab.name, name, places)));
    await Promise.all(lab.nodes.map(({ name }) => labStart(lab.name, name, places)));

    const status = (): Promise<string> => lab.sh("s2", "sh /var/lib/pointsman/pointsman-host status");
    await expect.poll(status, { timeout: 150_000, interval: 2000 }).toMatch(/-p7 reverted rebooted yes/);
    await lab.waitForEtcd();
    expect(await heldAddresses(lab, "s1")).toEqual(["10.20.0.1", "10.10.0.1"]);
    expect(await heldAddresses(lab, "s3")).toEqual(["10.10.0.3", "10.20.0.3"]);
    await expect.poll(() => silentPods(lab)).toEqual([]);

    expectSuccess(await lab.resume().ended);
    await expectAt(lab, "after");
    await labReboot(lab.name, "s2", places);
    await lab.waitForEtcd();
    expectSuccess(await lab.rollback().ended);
    await expectAt(lab, "before");
  });

  it("does not restart a server during rollback while the quorum needs it", async () => {
    await controlUntil(lab, { planPath }, behind("result", "switch", MOVE));
    await labKill(lab.name, "s3", places);
    const start = (): Promise<string> => lab.sh("s2", "systemctl show -p InvocationID k3s");
    const started = await start();
    await expect.poll(async () => (await lab.memberState("s2")).activePeers).toBe(1);

    const revert =
      'H=/var/lib/pointsman/pointsman-host; sh $H revert "$(ls /var/lib/pointsman/records | grep -e -p7)" || :';
    expect(await lab.sh("s2", revert)).toContain("the others have no quorum");
    expect(await start()).toBe(started);

    await labStart(lab.name, "s3", places);
    await lab.waitForEtcd();
    expectSuccess(await lab.rollback().ended);
    await expectAt(lab, "before");
  });

  it("outlives a cable that comes back between two phases", async () => {
    await controlUntil(lab, { planPath }, behind("result", "confirm", MOVE));
    for (const host of ["s1", "s2"]) {
      const cable = { lab: lab.name, host, link: "eth0", places };
      await labCut(cable, "both");
      await sleep(4000);
      await labHeal(cable);
      await lab.waitForEtcd();
      expect(await heldAddresses(lab, host)).toEqual([lab.node(host).after, lab.node(host).before]);
    }
    expectSuccess(await lab.resume().ended);
    await expectAt(lab, "after");
  });

  it("is rolled back if a server does not start at its new address", async () => {
    const guard =
      "[Service]\nRestartSec=1s\nExecStartPre=/bin/sh -c '! grep -q 10.20.0.2 /etc/rancher/k3s/config.yaml'\n";
    const folder = "/etc/systemd/system/k3s.service.d";
    await lab.sh(
      "s2",
      `mkdir -p ${folder}; printf %s "$1" >${folder}/guard.conf; systemctl daemon-reload`,
      guard,
    );

    expect(await controlUntil(lab, { planPath }, null)).toMatchObject({
      outcome: { kind: "rolled-back", why: expect.stringContaining("k3s is not ready after its restart") },
    });
    await expectAt(lab, "before");
    expect((await writers.verdict()).lost).toEqual([]);
    expect(readJournal(lab)).not.toContain("of-this-lab");
  });
});
