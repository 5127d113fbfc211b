import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Misfit } from "./live-fit.js";
import { say } from "./messages.js";
import { ownIdentity } from "./store/process-identity.js";

const misfit = (host: string, length: number, value?: number): Misfit => ({
  host: hostId(host),
  lines: Array(length).fill("ip"),
  settings: new Map(value === undefined ? [] : [["key", value]]),
});

it("A stale plan shows twelve lines for a host, and how to state a sysctl for the hosts that share its value", () => {
  expect([12, 14].map((length) => say.stale([misfit("a", length)]).more.slice(11))).toEqual([
    ["a: ip"],
    ["a: ip", "a: and 2 more"],
  ]);
  expect(say.stale([misfit("a", 1)]).hint).toMatch(/^Plan again .* a mistake\.$/);
  expect(say.stale([misfit("a", 1, 2), misfit("b", 1, 1)]).hint).toContain("`sysctls: { key: 2 }` to `a` in");
});

it.each([true, false])(
  "A lock may be removed only if its holder cannot be seen (seen: %s)",
  (isSeenRunning) => {
    const { message, hint } = say.locked("home", {
      kind: "taken",
      file: "f",
      holder: { ...ownIdentity(), run: "r" },
      isSeenRunning,
    });
    expect([message.includes("cannot be checked"), hint.includes("remove the lock")]).toEqual([
      !isSeenRunning,
      !isSeenRunning,
    ]);
  },
);

it.each([
  [
    { waivers: ["b:h1"] },
    "Fix it. To apply anyway, pass `--accept a:h1 --accept b:h1`; the journal records this.",
  ],
  [{}, "Fix it."],
])("Names are offered only if they would let the run begin: %j", (waivers, hint) => {
  expect(
    say.checksFailed([
      { name: "a", outcome: "failed", detail: "One.", hint: "", waivers: ["a:h1"] },
      { name: "b", outcome: "failed", detail: "Two.", hint: "Fix it.", ...waivers },
    ]),
  ).toMatchObject({ more: ["Two."], hint });
});

it("A rollback is offered only for a run that has left changes", () => {
  expect(
    (["done", "kept", "rolled-back"] as const).filter((kind) =>
      say.ended("r", kind).hint.includes("rollback"),
    ),
  ).toEqual(["done", "kept"]);
});

it("Recent runs are listed newest first, with their fleet if they have one", () => {
  const runs = ["", "home"].map((fleet, at) => ({ fleet, runId: `r${at}`, path: "" }));
  expect([[], runs].map((own) => say.unreadFleet(say.noRuns(""), own).hint.split("run ID.")[1])).toEqual([
    "",
    " Recent runs: `r1` (home), `r0`.",
  ]);
});
