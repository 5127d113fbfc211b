import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { z } from "zod";
import { ROOT } from "../repository/root.js";
import { runHere } from "./in-process.js";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "collect-"));
  // Nothing listens on port 1 of this machine.
  writeFileSync(
    join(folder, "pointsman.yaml"),
    "version: 1\nname: f\nhosts:\n  h1: { ssh: 'ssh://root@127.0.0.1:1' }\nsegments:\n  main: { ports: [{ host: h1, link: e0 }] }\n",
  );
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe("pointsman collect", () => {
  it("records only the reason for an unreachable host", async () => {
    const run = await runHere(folder, ["collect", "--fleet", "pointsman.yaml", "--out", "state"]);
    expect(run.code).toBe(9);
    expect(run.stdout).toMatch(/^h1 {2}not reached: no session: \S/m);
    expect(run.stdout).toMatch(/^Collected 0 of \d+ hosts? into state\./);
    expect(readFileSync(join(folder, "state/hosts/h1/not-reached.txt"), "utf8")).toMatch(/^no session: /);
    expect((await runHere(folder, ["matrix", "--snapshot", "state"])).code).toBe(0);
  });

  it("leaves later commands as they were if it reaches no host", async () => {
    const before = await runHere(folder, ["matrix"]);
    expect((await runHere(folder, ["collect"])).stdout).toContain("No host was reached");
    expect(await runHere(folder, ["matrix"])).toEqual(before);
  });

  it("stores a measurement with the state, and reports the result", async () => {
    const run = await runHere(folder, [
      "collect",
      "--fleet",
      "pointsman.yaml",
      "--out",
      "state",
      "--measure",
    ]);
    expect(run.code).toBe(9);
    expect(run.stderr).toMatch(/`state\/measured\.json`\. Nothing to compare: /m);
    expect(readFileSync(join(folder, "state/measured.json"), "utf8")).toMatch(/^\{"version": 1, "at": /);
  });

  it("prints one document that its schema describes", async () => {
    const run = await runHere(folder, ["collect", "--fleet", "pointsman.yaml", "--out", "state", "--json"]);
    const printed: unknown = JSON.parse(run.stdout);
    const schema = readFileSync(join(ROOT, "schemas/collect.schema.json"), "utf8");
    z.fromJSONSchema(JSON.parse(schema)).parse(printed);
    expect(printed).toMatchObject({
      schemaVersion: 1,
      folder: "state",
      hosts: [{ host: "h1", outcome: "not-reached" }],
      isReadable: true,
      problem: null,
    });
  });

  it.each([
    [["--fleet", "nowhere.yaml", "--out", "state"], 64],
    [["--fleet", "pointsman.yaml", "--out", "full"], 64],
    [["--fleet", "pointsman.yaml", "--out", "state", "--lab", "l", "--ssh-config", "c"], 64],
    [["--fleet", "pointsman.yaml", "--out", "state", "--lab", "no-such-lab"], 64],
  ])("refuses an impossible request: %j", async (args, code) => {
    mkdirSync(join(folder, "full"));
    writeFileSync(join(folder, "full/file"), "kept\n");
    const run = await runHere(folder, ["collect", ...args]);
    expect([run.code, run.stdout]).toEqual([code, ""]);
    expect(run.stderr).toMatch(/^Error: /);
    expect(readFileSync(join(folder, "full/file"), "utf8")).toBe("kept\n");
  });
});
