import { describe, expect, it } from "vitest";
import type { PlanFile } from "./schema.js";
import { findUntrueMark, type TemporaryMark } from "./temporary-setting-marks.js";

type Step = PlanFile["phases"][number]["steps"][number];

function step(host: string, ...does: readonly (TemporaryMark | null)[]): Step {
  const operation = { kind: "sysctl", key: "k", value: 1 } as const;
  return {
    host,
    revert: [],
    operations: does.map((temporarySetting, index) =>
      temporarySetting === null
        ? { command: `c${index}`, operation }
        : { command: `c${index}`, operation, helper: { ...temporarySetting } },
    ),
  };
}

function problem(kind: "host-route" | "flush", ...phases: readonly (readonly Step[])[]): string | null {
  const gate = { consecutive: 3, settleSeconds: 5, timeoutSeconds: 120 };
  const proof = { states: "1", flows: 0, classes: 0, walks: 0 };
  return findUntrueMark({
    helpers: [{ kind, host: "a", why: "" }],
    phases: phases.map((steps) => ({ steps: [...steps], gate, proof, expected: [] })),
  });
}

const MAKE: TemporaryMark = { place: 0, does: "make" };
const UNMAKE: TemporaryMark = { place: 0, does: "unmake" };

describe("findUntrueMark", () => {
  it("accepts temporary settings that are added first and removed last", () => {
    expect(problem("host-route", [step("a", MAKE, null)], [step("b", null)], [step("a", UNMAKE)])).toBeNull();
  });

  it("allows a flush anywhere", () => {
    expect(problem("flush", [step("a", null, MAKE)], [step("b", null)])).toBeNull();
  });

  it("accepts one that lasts for a part of the change", () => {
    const parts = [[step("a", null)], [step("a", MAKE, null)], [step("a", UNMAKE)], [step("b", null)]];
    expect(problem("host-route", ...parts)).toBeNull();
  });

  it("reports a temporary setting that is added too late", () => {
    expect(problem("host-route", [step("a", UNMAKE, null)], [step("a", MAKE)])).toBe(
      "Host `a`: `c0` adds a temporary setting after its removal.",
    );
  });

  it("reports a command that belongs to no temporary setting of its host", () => {
    expect(problem("host-route", [step("b", MAKE)])).toBe(
      "Host `b`: `c0` is marked as a temporary setting that the plan does not list for this host.",
    );
  });

  it("reports a temporary setting that is never removed", () => {
    expect(problem("host-route", [step("a", MAKE, null)])).toBe(
      "Host `a`: the temporary setting `host-route` is never added or never removed.",
    );
  });
});
