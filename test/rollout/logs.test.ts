import { describe, expect, it } from "vitest";
import { type HealthReading, runProgram } from "#apply/engine/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

const WATCH_MS = 120_000;

/** A run whose services log this. Returns the journal's note about them, and whether it lasted the full watch period. */
async function watch(logs: HealthReading): Promise<readonly [string | undefined, boolean]> {
  const program = buildProgram({ phases: 1, policy: { logWatchSeconds: WATCH_MS / 1000 } });
  const fleet = new FakeFleet(program);
  const outcome = await new Controller(fleet).run((ports) =>
    runProgram(program, {
      ...ports,
      health: async (aspect) => (aspect === "logs" ? logs : ports.health(aspect)),
    }),
  );
  expect(outcome).toEqual({ kind: "done" });
  const noted = fleet.disk.flatMap((entry) =>
    entry.kind === "note" && entry.what.startsWith("logs-") ? [`${entry.what}: ${entry.detail}`] : [],
  );
  return [noted.join(), fleet.clock.monotonicMs() > WATCH_MS];
}

describe("Service log output at the end of a run", () => {
  it.each<[HealthReading, string]>([
    [{ kind: "healthy" }, "logs-healthy: nothing"],
    [{ kind: "unhealthy", what: ["a word", "another"] }, "logs-unhealthy: a word; another"],
    [{ kind: "not-measured", why: "one host is silent" }, "logs-not-measured: one host is silent"],
    [{ kind: "not-measured", why: "no journal", isHopeless: true }, "logs-not-measured: no journal"],
  ])("is watched for the policy's time and noted, and stops nothing: %j", async (logs, noted) => {
    expect(await watch(logs)).toEqual([noted, true]);
  });

  it("is watched no longer once the operator wants to stop, and the run is done", async () => {
    const program = buildProgram({ phases: 1, policy: { logWatchSeconds: WATCH_MS / 1000 } });
    const fleet = new FakeFleet(program);
    const waits = (): number => controller.events.filter(({ kind }) => kind === "waiting").length;
    const controller: Controller = new Controller(fleet, {
      control: { wish: () => (waits() < 3 ? "go-on" : "after-gate") },
    });
    expect(await controller.run((ports) => runProgram(program, ports))).toEqual({ kind: "done" });
    expect(fleet.disk.filter((entry) => entry.kind === "note").slice(-3)).toMatchObject([
      { what: "log-watch", detail: "stopped by the operator after 6 of 120 s" },
      { what: "logs-healthy" },
      { what: "final-matrix" },
    ]);
  });
});
