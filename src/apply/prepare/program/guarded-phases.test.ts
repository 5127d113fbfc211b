import { expect, it } from "vitest";
import type { HostStep } from "#apply/engine/index.js";
import { err, failure, hostId, need, ok, sha256Of } from "#model/index.js";
import type { GuardedStep, PlanFile } from "#plan/file/index.js";
import {
  activationBy,
  BUILD,
  cellNamed,
  guardedBy,
  guardedStep,
  lanOf,
  PLAN_FIX,
  readyWith,
  runStep,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import type { WriteRequest } from "./find-persist.js";
import { buildGuardedPhases, GUARDED_GATE } from "./guarded-phases.js";
import { say } from "./messages.js";

const LAN = lanOf({ a: "10.0.0.1/24" });
const FILE = { at: "/etc/f", source: { path: "f", sha256: sha256Of("new") }, diff: [], mode: "0600" };
const REMOVED = { at: "/etc/g", source: null, diff: [] };
const BROKEN = err(failure("unreadable", "gone", { hint: "" }));
const WORK = { files: [], activations: [], checks: [], timeoutSeconds: 60 };
const VIP = { from: "10.0.0.8", to: "10.0.0.9", start: activationBy("keepalived") };
const NEVER = { policy: { persist: "never" } } as const;

function build(
  step: Partial<GuardedStep>,
  request: Partial<WriteRequest> = {},
  plan: Partial<PlanFile> = {},
) {
  const ready = readyWith([LAN, LAN], { ...guardedBy(guardedStep("a", step), guardedStep("z")), ...plan });
  return buildGuardedPhases(ready, { ...BUILD, ...request }, [cellNamed("a b")]);
}

it("Guarded phases follow the proved ones, and expect what those leave", () => {
  expect(need(build({}))).toEqual(
    ["a", "z"].map((host, at) => ({
      number: at + 2,
      isGuarded: true,
      steps: [runStep(host, [], { guarded: WORK })],
      gate: GUARDED_GATE,
      expected: [cellNamed("a b")],
    })),
  );
  expect(buildGuardedPhases(readyWith([LAN]), { ...BUILD, ...NEVER }, [])).toEqual(ok([]));
});

it.each<[string, Partial<GuardedStep>, Partial<HostStep>]>([
  [
    "has the new texts",
    { files: [FILE, REMOVED] },
    {
      guarded: {
        ...WORK,
        files: [
          { path: "/etc/f", text: "new", mode: "0600" },
          { path: "/etc/g", text: null },
        ],
      },
    },
  ],
  ["has five minutes for a pool", { pass: "pools" }, { guarded: { ...WORK, timeoutSeconds: 300 } }],
  ["waits for the clients of an old virtual address", { movedVip: VIP }, { released: ["10.0.0.8"] }],
  ["does not wait for them in a renumbering", { movedVip: { ...VIP, beside: "10.1.0.1" } }, {}],
  [
    "names its system to NixOS alone",
    { activations: [activationBy("nixos"), activationBy("ufw")] },
    {
      persist: [{ kind: "nixos-system", system: "/s" }],
      guarded: {
        ...WORK,
        activations: [
          { tool: "nixos", activate: "SYSTEM=/s; do", undo: "SYSTEM=/s; undo" },
          activationBy("ufw"),
        ],
      },
    },
  ],
])("A guarded step %s", (_, step, expected) => {
  expect(need(build(step, { systems: new Map([["a", "/s"]]) }))[0]?.steps).toEqual([
    runStep("a", [], { guarded: WORK, ...expected }),
  ]);
});

it("The refusal of a temporary change names the answer that `--wait-confirm` takes", () => {
  expect(build({}, NEVER)).toMatchObject({ error: { hint: expect.stringContaining("answer `abort`") } });
});

it.each<[string, Parameters<typeof build>, unknown]>([
  ["in a temporary change", [{}, NEVER], say.noGuardedTrial()],
  [
    "in a temporary fix that writes files",
    [{ files: [FILE] }, NEVER, { fix: PLAN_FIX }],
    say.noGuardedTrial(),
  ],
  [
    "on one of two members",
    [{}, {}, { clusters: [clusterOf(["a", "b"], [])] }],
    say.pairOfMembers(["a", "b"].map(hostId)),
  ],
  ["without its system", [{ activations: [activationBy("nixos")] }], say.systemsMissing([hostId("a")])],
  [
    "without its directory",
    [{ files: [FILE] }, { openTree: () => BROKEN }],
    failure("unreadable", "gone", { hint: "" }),
  ],
  [
    "with another text",
    [{ files: [{ ...FILE, source: { path: "f", sha256: "0" } }] }],
    say.otherText({ host: "a", path: "f" }),
  ],
])("A guarded step is refused %s", (_, given, error) => {
  expect(build(...given)).toEqual(err(error));
});

it.each<[string, Parameters<typeof build>]>([
  ["in a temporary fix without files", [{}, NEVER, { fix: PLAN_FIX }]],
  ["on one of three members", [{}, {}, { clusters: [clusterOf(["a", "b", "c"], [])] }]],
  ["on an agent of two members", [{}, {}, { clusters: [clusterOf(["b", "c"], ["a"])] }]],
  ["without a directory if it only removes files", [{ files: [REMOVED] }, { openTree: () => BROKEN }]],
])("A guarded step is allowed %s", (_, given) => {
  expect(build(...given).ok).toBe(true);
});
