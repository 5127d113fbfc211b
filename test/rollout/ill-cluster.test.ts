import { describe, expect, it } from "vitest";
import { type HealthReading, type RunOutcome, resumeRun, runProgram } from "#apply/engine/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

const ILL: HealthReading = { kind: "unhealthy", what: ["`h1` is not ready"] };
const WHY = "The cluster is not healthy: `h1` is not ready";

describe("A cluster that stays unhealthy after the last phase", () => {
  it.each<[string, "revert-all" | "keep-confirmed", string, RunOutcome]>([
    ["when all is taken back", "revert-all", "The network is restored", { kind: "rolled-back", why: WHY }],
    [
      "where the policy keeps all",
      "keep-confirmed",
      "2 confirmed phases were kept (`apply --on-failure keep-confirmed`)",
      { kind: "done" },
    ],
  ])("needs the operator, who is told the network's state, and then the run ends, %s", async (...given) => {
    const [, onFailure, network, end] = given;
    const program = buildProgram({ policy: { onFailure } });
    const fleet = new FakeFleet(program);
    const isConfirmed = (): boolean =>
      fleet.disk.some((entry) => entry.kind === "result" && entry.verb === "confirm");
    const outcome = await new Controller(fleet).run((ports) =>
      runProgram(program, {
        ...ports,
        health: async (aspect) => (aspect === "all" && isConfirmed() ? ILL : ports.health(aspect)),
      }),
    );
    expect(outcome).toEqual({ kind: "rollback-incomplete", why: `${WHY}. ${network}. ${WHY}`, hosts: [] });
    expect(await new Controller(fleet).run((ports) => resumeRun(fleet.disk, ports))).toEqual(end);
  });
});
