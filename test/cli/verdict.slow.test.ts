import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ROOT } from "../repository/root.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-verdict-"));
  cpSync(join(ROOT, "examples", "inc-0004"), folder, { recursive: true });
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = (line: string) => runHere(folder, line.split(" "));

describe("The verdict of a plan", () => {
  it("keeps the errors that it leaves in its file, for `show` to name", async () => {
    await run(
      "plan --fleet pointsman.yaml --snapshot snapshots/stale-loop --from wide --to fixed -o plan.json",
    );
    expect((await run("show plan.json")).stdout).toContain("\nNot fixed by this plan: 6 existing errors");
  });

  it("is the only one that a change file gets, and names the cause of a refusal before what follows from it", async () => {
    writeFiles(folder, {
      "taken.yaml":
        "version: 1\nchanges:\n  - hosts: nl-k8s-02\n    renumber: { from: 10.10.0.4, to: 10.10.0.5 }\n",
    });
    const { stdout } = await run("plan --from before --change taken.yaml");
    expect(stdout).not.toContain("Proved");
    expect(stdout).toMatch(/^Cause:.*duplicate-address.*^Not shown:.*black-hole/ms);
  });

  it("is replaced by a list of the directories that contain the files, if none is named", async () => {
    expect((await run("plan --change changes/fixed.yaml")).stderr).toMatch(/`--from`.*: `before`/);
  });
});
