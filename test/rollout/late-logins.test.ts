import { describe, expect, it } from "vitest";
import { type RunPorts, resumeRun, rollbackRun, runProgram } from "#apply/engine/index.js";
import { err } from "#model/index.js";
import { buildProgram, Controller, type ControllerOptions, FakeFleet } from "./fake-fleet.js";

/** A finished run of two phases. `victim` accepts no login while h1 lacks the first one, if `trap.isSet`. */
async function finishRun(victim: string) {
  const program = buildProgram({ phases: 2 });
  const fleet = new FakeFleet(program);
  await new Controller(fleet).run((ports) => runProgram(program, ports));
  const trap = { isSet: true };
  const isShut = (): boolean => trap.isSet && fleet.host("h1").kernel.get("net.test.p1") === "old";
  const trapped = (ports: RunPorts): RunPorts => ({
    ...ports,
    keepsLogins: true,
    reach: {
      open: async (host, purpose, use) =>
        host === victim && isShut()
          ? err({ kind: "timed-out", why: "refused", hint: "" })
          : ports.reach.open(host, purpose, use),
    },
  });
  const goOn = (work: typeof resumeRun, options?: ControllerOptions) =>
    new Controller(fleet, options).run((ports) => work(fleet.disk, trapped(ports)));
  const phasesOn = (host: string) => [1, 2].map((phase) => fleet.host(host).kernel.get(`net.test.p${phase}`));
  return { fleet, trap, goOn, phasesOn, isShut };
}

describe("The rollback of a finished run", () => {
  it.each(["h1", "h3"])(
    "returns to the last state in which %s accepted a login, and can be finished later",
    async (victim) => {
      const { trap, goOn, phasesOn } = await finishRun(victim);
      for (const work of [rollbackRun, resumeRun]) {
        expect(await goOn(work)).toMatchObject({
          kind: "rollback-incomplete",
          why: expect.stringContaining(`\`${victim}\` accepted no new login`),
        });
        expect(["h1", "h2", "h3"].map(phasesOn)).toEqual(Array(3).fill(["new", "old"]));
      }
      trap.isSet = false;
      expect(await goOn(rollbackRun)).toMatchObject({ kind: "rolled-back" });
      expect(phasesOn("h1")).toEqual(["old", "old"]);
    },
  );

  it("is not undone by any other fault", async () => {
    const { fleet, goOn, phasesOn } = await finishRun("nobody");
    fleet.health = { kind: "unhealthy", what: ["a node is not ready"] };
    expect(await goOn(rollbackRun)).toMatchObject({ kind: "rollback-incomplete" });
    await new Controller(fleet).run(({ clock }) => clock.sleep(3_600_000));
    expect(phasesOn("h1")).toEqual(["old", "old"]);
  });

  it("locks nobody out and can be finished, wherever its controller is killed", async () => {
    const whole = await finishRun("h1");
    const first = whole.fleet.disk.length;
    await whole.goOn(rollbackRun);
    for (let seq = first; seq < whole.fleet.disk.length; seq += 1) {
      const { fleet, trap, goOn, phasesOn, isShut } = await finishRun("h1");
      await goOn(rollbackRun, { kill: { seq, when: "before" } });
      await new Controller(fleet).run(({ clock }) => clock.sleep(3_600_000));
      expect(isShut()).toBe(false);
      trap.isSet = false;
      expect(await goOn(rollbackRun)).toMatchObject({ kind: "rolled-back" });
      expect(phasesOn("h2")).toEqual(["old", "old"]);
    }
  });
});
