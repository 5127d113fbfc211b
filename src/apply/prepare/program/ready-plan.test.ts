import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { amendPlan, SMALL_PLAN, scratchWith } from "../../../../test/run/scratch-run.js";
import { readReadyPlan } from "./ready-plan.js";

function read(text: string, digest?: string): string {
  const ready = readReadyPlan(join(scratchWith({ plan: text }), "plan"), digest);
  return ready.ok ? "ready" : ready.error.message;
}

const PLAN = JSON.parse(SMALL_PLAN);
const EDITED = JSON.stringify({ ...PLAN, to: "other" });
const released = (name: string) =>
  readFileSync(new URL(`../../../plan/file/fixtures/${name}.json`, import.meta.url), "utf8");

it.each<[string, Parameters<typeof read>, string]>([
  ["with its own digest", [SMALL_PLAN, PLAN.digest], "ready"],
  ["with a caveat", [amendPlan(SMALL_PLAN, { caveats: [{ kind: "dns", message: "x" }] })], "ready"],
  ["with another digest", [SMALL_PLAN, "sha256:0"], "Expected the plan digest `sha256:0`"],
  ["that was edited", [EDITED], "was modified"],
  ["that was edited, whatever digest is approved", [EDITED, "sha256:0"], "was modified"],
  ["that is no JSON", ["{", PLAN.digest], "JSON"],
  ["that does not reach its target", [amendPlan(SMALL_PLAN, { phases: [] })], "could not be proved again"],
  [
    "that adds hosts",
    [amendPlan(SMALL_PLAN, { caveats: [{ kind: "hosts", message: "x" }] })],
    "has no steps to apply",
  ],
  ["of an older release", [released("version-0.1.0-renumber")], "was made by Pointsman 0.1.0"],
])("A plan %s is accepted or refused for that reason", (_, given, expected) => {
  expect(read(...given)).toContain(expected);
});

it("A missing plan is a usage error", () => {
  expect(readReadyPlan(join(scratchWith(), "plan"))).toMatchObject({ error: { kind: "usage" } });
});
