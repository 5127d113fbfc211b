import { fstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { scratchWith } from "../../../../test/run/scratch-run.js";
import { createFile, isCode, makeFolder, replaceFile, unlessMissing, withFile } from "./durable-files.js";

it("creates a directory and its parents for the owner only, and is idempotent", () => {
  const base = mkdtempSync(join(tmpdir(), "durable-"));
  try {
    const folder = join(base, "a/b");
    makeFolder(folder);
    makeFolder(folder);
    expect([join(base, "a"), folder].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o700]);
  } finally {
    rmSync(base, { recursive: true });
  }
});

it("gives up at once where the kernel allows no directory to be created", () => {
  expect(() => makeFolder("/proc/pointsman/state")).toThrow(/^E[A-Z]+:/);
});

it("creates a file only once, replaces it, and leaves nothing beside it", () => {
  const path = join(scratchWith(), "f");
  expect([createFile(path, "one"), createFile(path, "two"), readFileSync(path, "utf8")]).toEqual([
    true,
    false,
    "one",
  ]);
  replaceFile(path, "three");
  expect(() => createFile(`${path}${"x".repeat(300)}`, "")).toThrow("ENAMETOOLONG");
  expect([readFileSync(path, "utf8"), readdirSync(dirname(path))]).toEqual(["three", ["f"]]);
});

it("takes neither a file for a directory, nor another error for a missing file", () => {
  const path = join(scratchWith({ f: "" }), "f");
  expect(() => makeFolder(path)).toThrow("EEXIST");
  expect(() => unlessMissing(() => readdirSync(path))).toThrow("ENOTDIR");
  expect(isCode({ code: "ENOENT" }, "ENOENT")).toBe(false);
  expect(() => fstatSync(withFile(path, "r", (file) => file))).toThrow("EBADF");
});
