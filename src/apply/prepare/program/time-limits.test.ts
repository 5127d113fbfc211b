import { describe, expect, it } from "vitest";
import type { RunPolicy } from "#apply/engine/index.js";
import { type Activation, err, hostId, need } from "#model/index.js";
import { programWith, TEST_POLICY } from "../../../../test/builders/run-examples.js";
import { activationBy, runPhases, runStep } from "../../../../test/run/run-parts.js";
import { say } from "./messages.js";
import { changeTimeLimits, findStarted, type TimeLimits, withTimeLimits } from "./time-limits.js";

const guardedRun = (...tools: Activation["tool"][]) =>
  programWith({
    phases: runPhases({
      steps: [
        runStep("a", [], {
          guarded: { files: [], checks: [], timeoutSeconds: 60, activations: tools.map(activationBy) },
        }),
      ],
    }),
  });

it.each<[Activation["tool"][], Partial<RunPolicy>, number[], string[]]>([
  [["ufw"], {}, [60, 120], []],
  [["ufw", "k3s"], {}, [310, 240], ["a"]],
  [["nixos"], { restartSeconds: 400 }, [640, 460], ["a"]],
  [["k3s"], { activationSeconds: 9, gateSeconds: 8 }, [9, 8], ["a"]],
])("Activating %j with %j has the limits %j for itself and its gate", (tools, given, limits, started) => {
  const [phase] = withTimeLimits(guardedRun(...tools), given).phases;
  expect([phase?.steps[0]?.guarded?.timeoutSeconds, phase?.gate.timeoutSeconds]).toEqual(limits);
  expect(phase?.steps[0]?.forward).toEqual([]);
  expect(findStarted(guardedRun(...tools))).toEqual(started);
});

it.each([
  [180, []],
  [400, ["start-timeout 400"]],
])("A start of %i s replaces the earlier limit of a step by %j", (restartSeconds, lines) => {
  const phases = runPhases({
    steps: [runStep("a", ["node-restart k3s", "start-timeout 9"]), runStep("b", ["ip"])],
  });
  expect(withTimeLimits(programWith({ phases }), { restartSeconds }).phases[0]?.steps).toEqual([
    runStep("a", ["node-restart k3s", ...lines]),
    runStep("b", ["ip"]),
  ]);
});

it.each([
  [60, {}],
  [61, { restartSeconds: 183, healthTimeoutSeconds: 303 }],
])("A stopped node that last took %i s raises %j", (took, raised) => {
  const program = programWith({ services: [{ host: hostId("a"), units: [] }] });
  expect(withTimeLimits(program, {}, new Map([[hostId("a"), took]])).policy).toEqual({
    ...TEST_POLICY,
    deadlineSeconds: 0,
    ...raised,
  });
});

describe("A run that has begun", () => {
  const program = programWith({ phases: runPhases({}) });

  it("stays as it is without new limits", () => {
    expect(need(changeTimeLimits(program, {}))).toBe(program);
  });

  it.each<[TimeLimits, TimeLimits]>([
    [{ gateSeconds: 10 }, {}],
    [{ gateSeconds: 130 }, { deadlineSeconds: 70 }],
    [{ gateSeconds: 99_000 }, { deadlineSeconds: 43_200 }],
    [{ restartSeconds: 10 }, { healthTimeoutSeconds: 130 }],
    [{ deadlineSeconds: 39 }, {}],
  ])("gets with %j also %j", (given, grown) => {
    expect(need(changeTimeLimits(program, given)).policy).toEqual({ ...TEST_POLICY, ...given, ...grown });
  });

  it("refuses a timer under which no gate can pass", () => {
    expect(changeTimeLimits(program, { deadlineSeconds: 38 })).toEqual(err(say.deadlineTooShort(38, 39)));
  });

  it("no longer reads the logs by itself once the operator sets a watch", () => {
    const usual = { ...program, policy: { ...program.policy, readsLogs: true } } as const;
    expect(need(changeTimeLimits(usual, { logWatchSeconds: 0 })).policy.readsLogs).toBeUndefined();
    expect(need(changeTimeLimits(usual, { hookSeconds: 9 })).policy.readsLogs).toBe(true);
  });
});
