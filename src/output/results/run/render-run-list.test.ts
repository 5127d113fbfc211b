import { expect, it } from "vitest";
import type { RunListing } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { renderRunList, renderRunListJson } from "./render-run-list.js";

const DONE: RunListing = {
  runId: "r2",
  fleet: "home",
  folder: "/s/r2",
  state: "rolled-back",
  started: "2026-01-02T00:00:00.000Z",
  by: "ann@desk",
  hosts: ["a", "b", "c", "d"].map(hostId),
  change: "mtu.yaml",
};
const LOST: RunListing = { ...DONE, runId: "r1", state: "unreadable", by: null, hosts: [], change: null };

it("Runs are listed one to a line, with their fleet only if there are several", () => {
  expect(renderRunList([DONE, LOST]).split("\n")).toEqual([
    "RUN  STATE        BY        HOSTS    CHANGE",
    "r2   Rolled back  ann@desk  4 hosts  mtu.yaml",
    "r1   Unreadable   -         -        -",
    "",
  ]);
  expect(renderRunList([DONE, { ...LOST, fleet: "lab" }])).toMatch(/^r1 +lab +Unreadable/m);
  expect(renderRunList([{ ...DONE, summary: "MTU 1500 -> 9000" }])).toMatch(/4 hosts {2}MTU 1500 -> 9000\n$/);
  expect(renderRunList([{ ...DONE, commit: `${"5d4c6299".repeat(5)}-dirty` }, LOST]).split("\n")).toEqual([
    "RUN  STATE        BY        COMMIT          HOSTS    CHANGE",
    "r2   Rolled back  ann@desk  5d4c6299-dirty  4 hosts  mtu.yaml",
    "r1   Unreadable   -         -               -        -",
    "",
  ]);
  expect(renderRunList([])).toBe("No runs found.\n");
});

it("The JSON of a listed run names all its hosts", () => {
  const { runId: run, ...rest } = DONE;
  expect(JSON.parse(renderRunListJson([DONE]))).toEqual({ schemaVersion: 1, runs: [{ run, ...rest }] });
});
