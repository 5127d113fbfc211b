import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ROOT } from "./root.js";
import { shippedFiles } from "./sources.js";

/** A source tree in which each file breaks one rule, and the rule that must name it. */
const VIOLATIONS: readonly { readonly file: string; readonly text: string; readonly rule: string }[] = [
  ...[
    ["model/ip", "model"],
    ["model", "simulate/dataplane"],
    ["formats", "simulate/dataplane"],
    ["simulate", "checks"],
    ["simulate/dataplane", "formats"],
    ["checks", "simulate/boot"],
    ["plan", "edit/pins"],
    ["plan/search", "plan/proof"],
    ["plan/proof", "plan/search"],
    ["edit", "workspace"],
    ["monitor", "hosts/probe"],
    ["hosts", "plan/search"],
    ["hosts/discover", "hosts/probe"],
    ["hosts/process", "formats"],
    ["hosts/transport", "hosts/lab"],
    ["workspace", "hosts/transport"],
    ["apply", "output/results"],
    ["apply/engine", "hosts/transport"],
    ["output", "commands"],
    ["output/results", "workspace"],
    ["output/report-page", "workspace"],
    ["commands/cli", "model"],
  ].map(([from, to]) => ({
    file: `src/${from}/up.ts`,
    text: `import type { X } from "#${to}/index.js";`,
    rule: `arrows-of-${from}`,
  })),
  {
    file: "src/hosts/transport/spawn.ts",
    text: 'import "node:child_process";',
    rule: "one-way-to-run-a-process",
  },
  {
    file: "src/commands/index.ts",
    text: 'import "#output/terminal/index.js";',
    rule: "library-without-terminal",
  },
  { file: "src/commands/cli/deep.ts", text: 'import "../package.js";', rule: "cli-only-lists-commands" },
  { file: "src/simulate/boot/io.ts", text: 'import "node:fs";', rule: "pure-folders-have-no-io" },
  { file: "src/hosts/discover/io.ts", text: 'import "node:fs";', rule: "pure-folders-have-no-io" },
  { file: "src/plan/proof/io.ts", text: 'import "child_process";', rule: "pure-folders-have-no-io" },
  { file: "src/model/deep.ts", text: 'import "./ip/inside.js";', rule: "through-the-index-of-model/ip" },
  {
    file: "src/plan/planner/deep.ts",
    text: 'import "../proof/up.js";',
    rule: "through-the-index-of-plan/proof",
  },
  {
    file: "src/formats/registry.ts",
    text: 'import "./uci/cousin.js";',
    rule: "through-the-index-of-formats/uci",
  },
  {
    file: "test/deep.ts",
    text: 'import "../src/model/ip/inside.js";',
    rule: "through-the-index-of-model/ip",
  },
  {
    file: "src/formats/uci/cousin.ts",
    text: 'import "#formats/k3s/index.js";',
    rule: "dialects-stand-alone",
  },
  { file: "src/formats/yaml/up.ts", text: 'import "#formats/uci/index.js";', rule: "dialects-stand-alone" },
  { file: "src/model/tested.ts", text: 'import "../../test/fixture.js";', rule: "src-without-tests" },
  { file: "src/model/package.ts", text: 'import "yaml";', rule: "place-of-yaml" },
  { file: "src/commands/package.ts", text: 'import "fast-check";', rule: "only-known-packages" },
  { file: "src/utils/index.ts", text: 'import "#model/index.js";', rule: "unknown-folders-import-nothing" },
  { file: "src/model/uses-unknown.ts", text: 'import "#utils/index.js";', rule: "only-known-folders" },
  { file: "src/model/circle-back.ts", text: 'import "./circle.js";', rule: "no-cycles" },
  { file: "src/model/alone.ts", text: "export const x = 1;", rule: "no-orphans" },
  { file: "src/model/lost.ts", text: 'import "./nowhere.js";', rule: "everything-resolves" },
];

const INDEXES = shippedFiles().filter((path) => path.endsWith("/index.ts"));

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-arrows-"));
  for (const name of ["package.json", ".dependency-cruiser.cjs", ".arrows.cjs"])
    cpSync(join(ROOT, name), join(folder, name));
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), `${text}\n`);
}

describe("The import arrows", () => {
  let done: SpawnSyncReturns<string>;
  const rulesBrokenBy = (file: string) =>
    [...done.stdout.matchAll(/^(\S+): (\S+)/gm)]
      .filter(([, , from]) => from === file)
      .map(([, rule]) => rule);

  beforeAll(() => {
    for (const index of INDEXES) write(index, "export const x = 1;\nexport type X = 1;");
    write("src/model/ip/inside.ts", 'export { x } from "./index.js";');
    write("src/model/allowed.ts", 'import type { X } from "#model/ip/index.js";\nexport const y: X = 1;');
    write("src/model/allowed.test.ts", 'import "node:fs";\nimport "vitest";\nimport "./allowed.js";');
    write("src/formats/k3s/allowed.ts", 'import "#formats/yaml/index.js";\nimport "yaml";');
    write("src/formats/index.ts", 'export { x } from "./uci/index.js";');
    write(
      "src/hosts/transport/allowed.ts",
      'import type { X } from "#model/index.js";\nexport const y: X = 1;',
    );
    write(
      "src/commands/cli/allowed.ts",
      'import "commander";\nimport "#commands/index.js";\nimport "node:fs";',
    );
    write("src/model/circle.ts", 'import type { X } from "./circle-back.js";');
    write("test/fixture.ts", 'import "#model/ip/index.js";');
    for (const { file, text } of VIOLATIONS) write(file, text);
    done = spawnSync(process.execPath, [join(ROOT, "tools", "arrows.js")], { cwd: folder, encoding: "utf8" });
  });

  it("fail the check if one is broken", () => {
    expect([done.stderr, done.status]).toEqual(["", 1]);
  });

  it.each(VIOLATIONS)("$rule is broken by $file", ({ file, rule }) => {
    expect(rulesBrokenBy(file)).toContain(rule);
  });

  it.each([
    "src/model/allowed.ts",
    "src/model/allowed.test.ts",
    "src/formats/index.ts",
    "src/formats/k3s/allowed.ts",
    "src/hosts/transport/allowed.ts",
    "src/commands/cli/allowed.ts",
    "test/fixture.ts",
  ])("nothing is broken by %s", (file) => {
    expect(rulesBrokenBy(file)).toEqual([]);
  });
});
