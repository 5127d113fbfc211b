import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeFiles } from "../../test/cli/snapshot-files.js";
import { findWorkingState } from "./find-working-state.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-live-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("findWorkingState", () => {
  it("picks the newest timestamped directory that has hosts", () => {
    writeFileSync(join(folder, "pointsman.yaml"), "");
    for (const name of ["20261218T235959Z/hosts", "20261219T080000Z/hosts", "20261219T090000Z", "old/hosts"])
      mkdirSync(join(folder, "snapshots", name), { recursive: true });
    expect(findWorkingState(folder)).toEqual({
      fleet: join(folder, "pointsman.yaml"),
      snapshot: {
        directory: join(folder, "snapshots", "20261219T080000Z"),
        timeMs: Date.UTC(2026, 11, 19, 8),
      },
    });
  });

  it.each([
    ["skips a snapshot that reached no host", "not-reached.txt", "20261219T080000Z"],
    ["takes one that reached some", "addr.json", "20261219T090000Z"],
  ])("%s", (_, file, newest) => {
    writeFiles(join(folder, "snapshots"), {
      "20261219T080000Z/hosts/a/addr.json": "",
      "20261219T090000Z/hosts/a/not-reached.txt": "",
      [`20261219T090000Z/hosts/b/${file}`]: "",
    });
    expect(findWorkingState(folder).snapshot?.directory).toBe(join(folder, "snapshots", newest));
  });

  it("finds nothing in an empty or missing directory", () => {
    expect(findWorkingState(folder)).toEqual({ fleet: null, snapshot: null });
    expect(findWorkingState(join(folder, "nowhere"))).toEqual({ fleet: null, snapshot: null });
  });
});
