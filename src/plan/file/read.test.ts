import { describe, expect, it } from "vitest";
import { need } from "#model/index.js";
import { findPlan } from "#plan/planner/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { parsePlanFile } from "./read.js";
import { renderPlanFile } from "./render.js";
import { digestOf } from "./seal.js";
import { requireCurrent } from "./upgrade.js";
import { buildPlanFile } from "./write.js";

/** A no-op plan file for one host, edited as JSON text and given a matching digest. */
function planText(host: string, change: (text: string) => string = (text) => text): string {
  const network = buildSnapshot({ [host]: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] } } } });
  const found = findPlan({
    before: network,
    after: network,
    clusters: [],
    invariants: [],
    strategies: ["live"],
  });
  if (found.kind !== "nothing-to-do") throw new Error(found.kind);
  const context = { version: "0", fleet: null, from: "", to: "", before: network, after: network };
  const json = JSON.parse(change(renderPlanFile(buildPlanFile(found, { ...context, assumptions: [] }))));
  return JSON.stringify({ ...json, digest: digestOf(json) });
}

function problemOf(text: string): string {
  const read = parsePlanFile(text, "plan.json");
  return read.ok ? "" : read.error.message;
}

describe("A plan file", () => {
  it("keeps a segment that is called `source`", () => {
    const read = parsePlanFile(
      planText("a", (plan) => plan.replaceAll('"main": [', '"source": [')),
      "plan.json",
    );
    expect(read.ok && renderPlanFile(read.value.plan)).toContain('"source": [');
  });

  it("is indented as `JSON.stringify` would, although it is written in pieces", () => {
    const read = parsePlanFile(planText("a"), "plan.json");
    const text = read.ok ? renderPlanFile(read.value.plan) : "";
    expect(text).toBe(`${JSON.stringify(JSON.parse(text), null, 1)}\n`);
  });

  it("is damaged if it has a number that is too large", () => {
    const text = planText("a").replace('"wiring.json":', '"other.json":1e999,"wiring.json":');
    expect(problemOf(text)).toContain("a value is too large");
  });
});

describe("A plan file with names that JavaScript reserves", () => {
  it("is read if a host is called `constructor`", () => {
    const read = parsePlanFile(planText("constructor"), "plan.json");
    expect(read.ok && [...read.value.before.hosts.keys()]).toEqual(["constructor"]);
  });

  it.each(["constructor", "toString", "__proto__"])(
    "is damaged if a key `%s` is added at the top level",
    (key) => {
      const text = planText("a", (plan) => plan.replace("{", `{"${key}": null,`));
      expect(problemOf(text)).toBe(`The plan file is damaged: at the top level, Unrecognized key: "${key}".`);
    },
  );

  it("is damaged if a value of another type has a key `constructor`", () => {
    const text = planText("a", (plan) =>
      plan.replace('"assumptions": []', '"assumptions": {"constructor": null}'),
    );
    expect(problemOf(text)).toBe(
      "The plan file is damaged: at `assumptions`, expected array, received object.",
    );
  });

  it("is damaged if a segment is called `__proto__`, which would be left out", () => {
    const text = planText("a", (plan) => plan.replaceAll('"main": [', '"__proto__": ['));
    expect(problemOf(text)).toBe(
      "The plan file is damaged: in the current state, `__proto__` is reserved and cannot be used as a key.",
    );
  });
});

describe("A plan file of another release", () => {
  const writtenBy = (version: string, more: object) =>
    parsePlanFile(
      planText("a", (text) =>
        JSON.stringify({ ...JSON.parse(text), tool: { name: "pointsman", version }, ...more }),
      ),
      "plan.json",
      "0.2.0",
    );

  it.each([{ later: true }, { schemaVersion: 2 }])(
    "asks for an upgrade if it is newer and has %j",
    (more) => {
      expect(writtenBy("0.10.0", more)).toMatchObject({
        error: {
          kind: "altered",
          message: "This plan was written by Pointsman 0.10.0, and version 0.2.0 cannot read it.",
        },
      });
    },
  );

  it.each(["0.1.0", "0.2.0"])("is damaged if it is from %s and has an unknown key", (version) => {
    expect(writtenBy(version, { later: true })).toMatchObject({
      error: { message: expect.stringContaining("damaged") },
    });
  });

  it.each([
    ["0.1.0", "This plan was made by Pointsman 0.1.0."],
    ["0.2.0", "current"],
    ["0.10.0", "current"],
  ])("is refused for a proof only if it is older: %s", (version, said) => {
    const checked = requireCurrent(need(writtenBy(version, {})), "plan.json");
    expect(checked.ok ? "current" : checked.error.message).toContain(said);
  });

  it("opens if it uses nothing new", () => {
    expect(writtenBy("0.10.0", {})).toMatchObject({ value: { isIntact: true } });
  });
});
