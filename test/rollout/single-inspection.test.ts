import { describe, expect, it } from "vitest";
import { rollbackRun, runProgram } from "#apply/engine/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

describe("The single network check after a failed rollback", () => {
  it("notes that it agreed, though it had no time to wait", async () => {
    const program = buildProgram({ phases: 1 });
    const fleet = new FakeFleet(program);
    await new Controller(fleet).run((ports) => runProgram(program, ports));
    const host = fleet.host("h2");
    host.onVerb = (verb) => {
      if (verb === "revert") host.records.length = 0;
    };
    const outcome = await new Controller(fleet).run((ports) =>
      rollbackRun(fleet.disk, {
        ...ports,
        measure: async (cells) => {
          await ports.clock.sleep(500);
          return cells.map((cell) => ({ cell, observed: "lost", why: "" }));
        },
      }),
    );
    expect(outcome).toMatchObject({ kind: "rollback-incomplete", hosts: ["h2"] });
    expect(fleet.disk).toContainEqual(
      expect.objectContaining({
        what: "matrix-after-take-back",
        detail: "all probes gave the expected result",
      }),
    );
  });
});
