import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { textOfLines } from "../../../test/builders/text-of-lines.js";
import { renderDiff } from "./render-diff.js";

describe("A diff", () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "pointsman-diff-"));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it("is accepted by `git apply` and `patch -p1`, whatever the texts and names", async () => {
    const name = fc.constantFrom("f", "folder/f.nix", "with blank.conf", "ünicode");
    await fc.assert(
      fc.property(name, textOfLines, textOfLines, (path, before, after) => {
        fc.pre(before !== after && before !== "" && after !== "");
        const diff = renderDiff([{ path, before, after }]);
        for (const command of [
          ["git", "apply", "--whitespace=nowarn", "-"],
          ["patch", "--binary", "-s", "-p1"],
        ]) {
          const file = join(folder, path);
          mkdirSync(dirname(file), { recursive: true });
          writeFileSync(file, before);
          const [program = "", ...args] = command;
          const done = spawnSync(program, args, { cwd: folder, input: diff, encoding: "utf8" });
          expect(done.stderr).toBe("");
          expect(readFileSync(file, "utf8")).toBe(after);
        }
      }),
      { numRuns: runs(40) },
    );
  });
});
