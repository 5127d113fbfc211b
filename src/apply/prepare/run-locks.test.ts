import { join } from "node:path";
import { expect, it } from "vitest";
import { err, hostId, need, ok } from "#model/index.js";
import { scratchWith } from "../../../test/run/scratch-run.js";
import { say } from "./messages.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { findRunAtWork } from "./run-at-work.js";
import { controllerOf, withFleetLock } from "./run-locks.js";

const RUN = { fleet: "home", runId: "first", path: "" };
const OTHER = { ...RUN, runId: "second" };

it("A fleet has one controller, until its work ends", async () => {
  const state = scratchWith();
  const seen = await withFleetLock(state, RUN, async () =>
    ok([
      controllerOf(state, RUN)?.pid,
      controllerOf(state, OTHER),
      await withFleetLock(state, OTHER, async () => ok(null)),
    ]),
  );
  expect(need(seen)).toMatchObject([
    process.pid,
    null,
    { error: { message: expect.stringContaining("locked by run `first`") } },
  ]);
  expect(controllerOf(state, RUN)).toBeNull();
});

it("A lock that cannot be read stops the work", async () => {
  const state = scratchWith({ "home/lock/lock.1": "?" });
  expect(await withFleetLock(state, RUN, async () => ok(null))).toEqual(
    err(say.lockUnreadable(join(state, "home/lock/lock.1"))),
  );
});

it("A run that has claimed a host is at work only while it has a controller here", async () => {
  const state = scratchWith({ "home/runs/first/plan.json": "" });
  const statusOf: OpenedHosts["statusOf"] = async (host) =>
    host === "silent"
      ? err("")
      : ok({ bootId: "", uptimeSeconds: 1, records: [], claim: host === "a" ? "first" : null });
  const find = async () => ok(await findRunAtWork(["silent", "idle", "a"].map(hostId), { statusOf }, state));
  expect([await find(), await withFleetLock(state, RUN, find)]).toEqual([
    ok(null),
    ok({ run: "first", host: "a" }),
  ]);
});
