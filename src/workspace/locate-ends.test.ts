import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeFiles } from "../../test/cli/snapshot-files.js";
import { locateEnds } from "./locate-ends.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-locate-"));
writeFiles(folder, { "author/f.yaml": "", "author/next/n1": "", "own/f.yaml": "", "own/n1": "" });
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const [AUTHOR, OWN] = [join(folder, "author/f.yaml"), join(folder, "own/f.yaml")];
const PLAN = { from: ".", to: "next", fleetFile: AUTHOR, files: [] };

describe("locateEnds", () => {
  it("looks beside the author's fleet file where none is given", () => {
    expect(locateEnds(PLAN, null)).toMatchObject({ fleetFile: AUTHOR, to: join(folder, "author/next") });
  });

  it("looks beside the given fleet file before the working folder, and not in the author's checkout", () => {
    expect(locateEnds(PLAN, OWN)).toEqual({ fleetFile: OWN, from: join(folder, "own"), to: "next" });
  });

  it("takes from the author's checkout what the given one lacks, where any place will do", () => {
    const ends = { from: join(folder, "own"), to: join(folder, "author/next") };
    expect(locateEnds(PLAN, OWN, { isAnywhere: true })).toMatchObject(ends);
  });

  it("leaves a revision as an older plan has it", () => {
    const plan = { ...PLAN, from: "git:HEAD", commits: { from: "0".repeat(40) } };
    expect(locateEnds(plan, OWN).from).toBe("git:HEAD");
  });
});
