import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { runHere } from "../cli/in-process.js";
import { folderOf } from "../rule-files/fleets.js";
import { readPage } from "./markdown.js";
import { CHANGE_PAGE, FLEET_PAGE, listExamples } from "./reference-pages.js";
import { ROOT } from "./root.js";

const HAS_CHANGES = 2;
const FLEET: object = parse(readPage("examples/reference/pointsman.yaml"));
const CHANGE = { version: 1, changes: [{ hosts: "db", gateway: "10.0.0.254" }] };

// The example of `moveTo` removes a hypervisor's bridge, for which the page asks for `--guarded`.
it.each(listExamples(CHANGE_PAGE))(
  "The change file in line $line gets a plan: $entry",
  ({ document, entry }) => expectPlan(FLEET, document, entry === "moveTo" ? ["--guarded"] : []),
);

it.each(listExamples(FLEET_PAGE))("The fleet file with line $line gets a plan: $entry", ({ document }) =>
  expectPlan(merge(FLEET, document), CHANGE),
);

async function expectPlan(fleet: unknown, change: unknown, options: readonly string[] = []): Promise<void> {
  const folder = folderOf({ "change.yaml": stringify(change) });
  cpSync(join(ROOT, "examples", "reference"), folder, { recursive: true });
  writeFileSync(join(folder, "pointsman.yaml"), stringify(fleet));
  const words = ["plan", "--change", "change.yaml", "--no-nix", "--detailed-exitcode", ...options];
  const { code, stdout, stderr } = await runHere(folder, words);
  expect(code, `${stderr}${stdout}`).toBe(HAS_CHANGES);
}

/** Mappings are joined, and anything else is replaced. */
function merge(old: unknown, given: unknown): unknown {
  if (!isMapping(old) || !isMapping(given)) return given;
  const merged = Object.entries(given).map(([key, value]) => [key, merge(Reflect.get(old, key), value)]);
  return { ...old, ...Object.fromEntries(merged) };
}

function isMapping(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
