import { expect, it } from "vitest";
import { err, hostId } from "#model/index.js";
import { programWith, TEST_POLICY } from "../../../test/builders/run-examples.js";
import { buildProgram } from "../../../test/rollout/fake-fleet.js";
import { runPhases, runStep } from "../../../test/run/run-parts.js";
import { sessionsAnswering, sessionsPrinting } from "../../../test/run/scripted-sessions.js";
import { fitTimeLimits } from "./fit-time-limits.js";
import { deadlineBudget } from "./program/deadline.js";

it.each([
  { hosts: 30, spare: 90, given: {}, ms: 15_000 },
  { hosts: 50, spare: 90, given: {}, ms: 25_000 },
  { hosts: 200, spare: 90, given: {}, ms: 37_000 },
  { hosts: 200, spare: 0, given: {}, ms: 15_000 },
  { hosts: 200, spare: 90, given: { requestTimeoutMs: 15_000 }, ms: 15_000 },
])("$hosts hosts get $ms ms for a request if the timer spares $spare s, given $given", async (row) => {
  const program = buildProgram({
    hosts: row.hosts,
    policy: { requestTimeoutMs: 15_000, confirmMarginSeconds: 15 },
  });
  const deadlineSeconds = deadlineBudget(program.phases, program.policy).least + row.spare;
  const policy = { ...program.policy, deadlineSeconds };
  const fitted = await fitTimeLimits({ ...program, services: [], policy }, row.given, async () =>
    err({ why: "" }),
  );
  expect(fitted.policy).toEqual({ ...policy, requestTimeoutMs: row.ms, confirmMarginSeconds: row.ms / 1000 });
});

it("The slowest start that a node reports sets the limit, and a silent node keeps the default", async () => {
  const services = ["slow", "new", "silent"].map((host) => ({ host: hostId(host), units: [] }));
  const sessionOf = sessionsAnswering(
    (host) => ({ slow: "took 5\ntook 100\n", new: "" })[String(host)] ?? null,
  );
  expect((await fitTimeLimits(programWith({ services }), {}, sessionOf)).policy.restartSeconds).toBe(300);
});

it.each([
  [4, 60, 3000, 10],
  [8, 42, 4000, 10],
  [8, 41, 3000, 10],
  [24, 99, 12_000, 12],
])(
  "%i hosts under a timer of %i s get %i ms and a margin of %i s",
  async (hosts, deadlineSeconds, requestTimeoutMs, confirmMarginSeconds) => {
    const policy = { ...TEST_POLICY, deadlineSeconds };
    const fitted = await fitTimeLimits(
      programWith({ policy, phases: runPhases({ steps: Array(hosts).fill(runStep("a")) }) }),
      {},
      sessionsPrinting({}),
    );
    expect(fitted.policy).toEqual({ ...policy, requestTimeoutMs, confirmMarginSeconds });
  },
);
