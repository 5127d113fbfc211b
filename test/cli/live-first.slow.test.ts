import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildPointsman } from "../repository/built.js";
import { pointsman } from "./command-line.js";
import { snapshotFiles, writeFiles } from "./snapshot-files.js";

const FLEET = `version: 1
name: small
hosts: { h1: { role: node, os: ubuntu }, h2: { role: node, os: ubuntu }, h9: { role: other, os: other } }
segments: { main: { ports: [{ host: h1, link: e0 }, { host: h2, link: e0 }] } }
`;

let folder: string;
beforeAll(() => {
  buildPointsman();
  folder = mkdtempSync(join(tmpdir(), "pointsman-live-first-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("A command that is not told where the network is described", () => {
  it("exits 64 in a directory without a fleet file", () => {
    const { code, stderr } = pointsman(folder, ["matrix"]);
    expect(code).toBe(64);
    expect(stderr).toContain("no `pointsman.yaml` in this directory");
  });

  it("takes the fleet file and the newest state, and names what only one of them has", () => {
    writeFiles(folder, { "pointsman.yaml": FLEET });
    writeFiles(join(folder, "snapshots/20200101T000000Z"), { "hosts/h1/addr.json": "damaged" });
    writeFiles(join(folder, "snapshots/20200102T000000Z"), snapshotFiles());
    const { code, stdout, stderr } = pointsman(folder, ["trace", "h1", "h2", "--json"]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: "delivered" });
    const [taken, ...named] = stderr.split("\n");
    expect(taken).toMatch(
      /^Using `pointsman\.yaml` and the snapshot `snapshots\/20200102T000000Z`, \d+ days old\.$/,
    );
    expect(named.join("\n")).toMatch(/`h9` is in the fleet file.*`r1` is in the snapshot/s);
  });
});
