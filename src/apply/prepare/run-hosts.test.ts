import { join } from "node:path";
import { expect, it } from "vitest";
import { renderEntry } from "#apply/engine/index.js";
import { hostId, need } from "#model/index.js";
import { begun, journal, RUN } from "../../../test/builders/run-examples.js";
import { PLAN_FIX } from "../../../test/run/run-parts.js";
import { amendPlan, SMALL_PLAN, scratchRun, scratchWith } from "../../../test/run/scratch-run.js";
import { clusterOf } from "../../../test/run/sketched-run.js";
import { say } from "./messages.js";
import { JOURNAL } from "./open-journal.js";
import { hostsOfRun, readPlanOfRun } from "./run-hosts.js";
import { readRun } from "./select-run.js";
import { renderStartNote, START_NOTE, type StartNote } from "./start-note.js";

const fleetAt = (ssh: string, name = "f") =>
  join(
    scratchWith({
      f: `version: 1\nname: ${name}\nhosts:\n  a: { ssh: ${ssh} }\n  b: {}\nclusters: { ${ssh.replace(/@.*/, "")}: { servers: [a] } }\n`,
    }),
    "f",
  );
const NOTE: StartNote = {
  schemaVersion: 1,
  fleetPath: null,
  reach: { kind: "lab", name: "l" },
  destinations: { a: "noted" },
  thisMachine: "b",
};
const PLAN = amendPlan(SMALL_PLAN, {
  clusters: [clusterOf(["a"], [])],
  fix: { ...PLAN_FIX, causes: [{ class: "c", title: "t", hosts: [] }] },
});

function reach(
  note: Partial<StartNote>,
  fleetPath: string | null = null,
  files: Record<string, string> = { "plan.json": PLAN },
) {
  const folder = scratchRun({
    ...files,
    [START_NOTE]: renderStartNote({ ...NOTE, ...note }),
    [JOURNAL]: journal(begun()).map(renderEntry).join(""),
  });
  const found = hostsOfRun(need(readRun(folder)), { reach: null, fleetPath });
  if (!found.ok) return found.error.message;
  const { request, clusters } = found.value;
  return { ...request, cluster: clusters[0]?.name, addresses: request.addressesOf(hostId("a")) };
}

const NOTED = new Map([["a", "noted"]]);

it("A continued run reaches its hosts as it began, even if its fleet file is gone", () => {
  for (const fleetPath of [null, "gone.yaml"])
    expect(reach({ fleetPath })).toMatchObject({
      reach: NOTE.reach,
      destinations: NOTED,
      thisMachine: "b",
      cluster: "home",
      addresses: ["10.0.0.1", "10.0.0.9"],
      detours: { mayPin: false },
    });
});

it("A host is reached where the fleet file now has it, unless the run itself has moved it there", () => {
  expect(reach({ fleetPath: fleetAt("root@10.0.0.77", "home") })).toMatchObject({
    destinations: new Map([["a", "root@10.0.0.77"]]),
    formerDestinations: NOTED,
  });
  expect(reach({ fleetPath: fleetAt("root@10.0.0.9", "home") })).toMatchObject({ destinations: NOTED });
});

it("Its own fleet file gives the clusters, and one that is named now also the destinations", () => {
  const fleetPath = fleetAt("old");
  expect(reach({ fleetPath })).toMatchObject({ destinations: NOTED, cluster: "old" });
  expect(reach({ fleetPath }, fleetAt("new"))).toMatchObject({
    destinations: new Map([["a", "new"]]),
    formerDestinations: NOTED,
    cluster: "new",
  });
  expect([reach({}, "gone.yaml"), reach({ reach: null })]).toEqual([
    expect.stringContaining("fleet file"),
    say.noStart(RUN).message,
  ]);
});

it.each([{}, { "plan.json": "{" }])("It goes on without its plan: %j", (files) => {
  expect(reach({ thisMachine: null }, null, files)).toMatchObject({
    thisMachine: null,
    cluster: undefined,
    addresses: [],
    detours: undefined,
  });
});

it("Its plan is parsed once", () => {
  const folder = scratchRun({ "plan.json": SMALL_PLAN });
  expect(readPlanOfRun(folder) ?? "none").toBe(readPlanOfRun(folder));
});
