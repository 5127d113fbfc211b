import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { findBuilder } from "./find-builder.js";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-test-"));
  mkdirSync(join(folder, "hosts"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const SYSTEMS = "{ outputs = _: { nixosConfigurations = { }; colmena = { }; }; }";
const HIVE = "{ outputs = _: { colmenaHive = { }; }; }";

describe("The builder of a directory's systems", () => {
  it.each([
    { name: "a flake", files: { "flake.nix": SYSTEMS }, program: "nix" },
    { name: "a flake beside a hive", files: { "flake.nix": SYSTEMS, "hive.nix": "{ }" }, program: "nix" },
    { name: "a flake with a hive alone", files: { "flake.nix": HIVE }, program: "colmena" },
    { name: "a hive", files: { "hive.nix": "{ }" }, program: "colmena" },
  ])("is found above the config directory: $name", ({ files, program }) => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const builder = findBuilder(join(folder, "hosts"), null);
    expect(builder?.folder).toBe(folder);
    const words = builder?.wordsFor(hostId("a-1")) ?? [];
    expect(words[0]).toBe(program);
    expect(words.at(-1)).toContain('"a-1".config.system.build.toplevel');
  });

  it("is not looked for beyond the top of a repository", () => {
    writeFileSync(join(folder, "flake.nix"), SYSTEMS);
    mkdirSync(join(folder, "hosts", ".git"));
    expect(findBuilder(join(folder, "hosts"), null)).toBeNull();
  });
});

it("nix writes nothing to the flake, and colmena builds a hive beside a flake without systems", () => {
  const line = () => findBuilder(folder, null)?.wordsFor(hostId("a")).slice(0, -1).join(" ");
  expect(line()).toBeUndefined();
  writeFileSync(join(folder, "flake.nix"), "{ }");
  expect(line()).toBe(
    "nix --extra-experimental-features nix-command flakes build --no-update-lock-file --no-link --json",
  );
  writeFileSync(join(folder, "hive.nix"), "{ }");
  expect(line()).toBe("colmena eval -E");
});
