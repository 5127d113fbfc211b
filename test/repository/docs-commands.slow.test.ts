import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, it } from "vitest";
import { runHere } from "../cli/in-process.js";
import { buildPointsman } from "./built.js";
import { BLOCKS, expectAsShown, runBlock } from "./console-blocks.js";
import { ROOT } from "./root.js";

const scratch = mkdtempSync(join(tmpdir(), "pointsman-docs-"));

beforeAll(buildPointsman);
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

// Add no other test here. CI leaves this file out, because test/reworded runs the same commands and makes the same check.
it.each(BLOCKS)("The commands in the documentation run as $page:$line shows them", async (block) => {
  expectAsShown(block, await runBlock(block, { home: ROOT, run: runHere }, scratch));
});
