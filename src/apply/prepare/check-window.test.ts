import { describe, expect, it } from "vitest";
import type { RunPhase, RunProgram } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { programWith, TEST_POLICY } from "../../../test/builders/run-examples.js";
import { BEGIN } from "../../../test/contract/journal-contract.js";
import { runPhases } from "../../../test/run/run-parts.js";
import { checkWindow, longestSeconds } from "./check-window.js";
import { newRunId } from "./run-id.js";

const PHASE: RunPhase = {
  number: 1,
  steps: [],
  gate: { consecutive: 3, settleSeconds: 5, timeoutSeconds: 120 },
  expected: [],
};

/** Two phases of 300 s, two matrices of 120 s around them, health for 600 s and logs for 120 s: 26 minutes. */
function program(): RunProgram {
  if (BEGIN.kind !== "begin") throw new Error("no beginning");
  const policy = {
    ...BEGIN.program.policy,
    deadlineSeconds: 300,
    logWatchSeconds: 120,
    healthTimeoutSeconds: 600,
  };
  return { ...BEGIN.program, phases: [PHASE, { ...PHASE, number: 2 }], policy };
}

describe("A maintenance window", () => {
  it("must be open for the longest that the run may take", () => {
    expect(longestSeconds(program())).toBe(1560);
    const window = "22:00-23:30 UTC";
    expect(checkWindow(window, program(), "2026-11-23T23:04:00.000Z").ok).toBe(true);
    const late = checkWindow(window, program(), "2026-11-23T23:04:01.000Z");
    expect(late.ok ? "" : late.error.message).toBe(
      "This run may take up to 26 minutes from now, which does not fit in the maintenance window `22:00-23:30 UTC`. Nothing was changed.",
    );
    expect(checkWindow(null, program(), "2026-11-23T12:00:00.000Z").ok).toBe(true);
  });

  it("includes the time to stop and start services, for each phase if they are stopped repeatedly", () => {
    const [host] = program().hosts;
    if (host === undefined) throw new Error("no host");
    const services = [{ host, units: ["k3s.service"] }];
    expect(longestSeconds({ ...program(), strategy: "full-stop", services })).toBe(1800);
    expect(longestSeconds({ ...program(), strategy: "rolling-stop", services })).toBe(3240);
  });

  it.each([
    [0, 1560],
    [300, 1740],
  ])(
    "has time for the heartbeats, or for a log watch of %d s if that is longer",
    (logWatchSeconds, seconds) => {
      expect(longestSeconds({ ...program(), policy: { ...program().policy, logWatchSeconds } })).toBe(
        seconds,
      );
    },
  );

  it("must have valid syntax", () => {
    const wrong = checkWindow("tonight", program(), "2026-11-23T12:00:00.000Z");
    expect(wrong.ok ? null : wrong.error.kind).toBe("usage");
  });
});

describe("The name of a run", () => {
  it("sorts by time and can be part of names on hosts", () => {
    expect(newRunId("2026-11-23T03:15:00.123Z")).toMatch(/^20261123T031500Z-[0-9a-f]{4}$/);
    expect(newRunId("2026-11-23T03:15:00Z")).toMatch(/^20261123T031500Z-[0-9a-f]{4}$/);
  });
});

it("The window has time for the cluster to recover after each phase that moves a node", () => {
  const at = (address: string) => ({ address, announced: null });
  const batch = (...addresses: string[]) => ({
    servers: [],
    members: [],
    restarts: addresses.map((next) => ({
      host: hostId("a"),
      unit: "k3s",
      before: at("old"),
      after: at(next),
    })),
  });
  const phases = runPhases({ turns: [batch("old"), batch("old", "new")] }, { turns: [batch("old")] }, {});
  expect(longestSeconds(programWith({ phases, policy: { ...TEST_POLICY, logWatchSeconds: 7 } }))).toBe(
    2 * 120 + 3 * 60 + 2 * 20 + 120,
  );
});
