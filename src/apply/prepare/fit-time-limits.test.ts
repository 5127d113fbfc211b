import { expect, it } from "vitest";
import { err } from "#model/index.js";
import { buildProgram } from "../../../test/rollout/fake-fleet.js";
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
