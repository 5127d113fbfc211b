import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { beginFile, removeFile, writeFile } from "./write-file.js";

let top: string;
let tree: string;
const at = (path: string): string => join(tree, path);
const read = (path: string): string => readFileSync(at(path), "utf8");
const modeOf = (path: string): number => statSync(at(path)).mode & 0o777;

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), "disk-"));
  tree = join(top, "tree");
  mkdirSync(at(".git"), { recursive: true });
  for (const path of ["../notes", ".git/config", "old"]) writeFileSync(at(path), "old");
});
afterEach(() => rmSync(top, { recursive: true }));

it.each([
  ["../notes", "link"],
  ["..", "link/notes"],
  ["..", "link/new/file"],
  [".git/config", "link"],
])("A link to %s does not let %s be written", (target, path) => {
  symlinkSync(target, at("link"));
  expect(() => writeFile(at(path), "new", { tree })).toThrow("not among the files");
  expect([read("../notes"), read(".git/config"), readdirSync(top)]).toEqual([
    "old",
    "old",
    ["notes", "tree"],
  ]);
});

it("A link inside the tree is followed, and a link to nothing is replaced", () => {
  symlinkSync("old", at("inside"));
  symlinkSync("../missing", at("dangling"));
  for (const path of ["inside", "dangling"]) writeFile(at(path), "new", { tree });
  expect([read("old"), lstatSync(at("dangling")).isFile(), readdirSync(top)]).toEqual([
    "new",
    true,
    ["notes", "tree"],
  ]);
});

it("Nothing is removed through a link", () => {
  symlinkSync("..", at("up"));
  expect(() => removeFile(at("up/notes"), tree)).toThrow("not among the files");
  removeFile(at("up"), tree);
  expect([read("../notes"), readdirSync(tree)]).toEqual(["old", [".git", "old"]]);
});

it("A replaced file keeps its mode and owner, whatever the umask is", () => {
  chmodSync(at("old"), 0o662);
  if (process.getuid?.() === 0) chownSync(at("old"), 7, 8);
  const { mode, uid, gid } = statSync(at("old"));
  writeFile(at("old"), "new");
  expect(statSync(at("old"))).toMatchObject({ mode, uid, gid });
});

it("An unfinished file leaves the old one, and nothing else", () => {
  const file = beginFile(at("old"));
  file.add("half");
  file.close();
  expect([read("old"), readdirSync(tree)]).toEqual(["old", [".git", "old"]]);
});

it.each([
  [0o600, 0o755, 0o600],
  [0o755, 0o755, 0o755],
  [0o644, 0o750, 0o640],
  [0o644, 0o700, 0o600],
])("A copy is no more readable than its source (%#)", (ofFile, ofFolder, ofCopy) => {
  writeFile(at("from/a"), "a", { tree });
  chmodSync(at("from/a"), ofFile);
  chmodSync(at("from"), ofFolder);
  writeFile(at("to/a"), "a", { tree, copyOf: at("from/a") });
  expect(modeOf("to/a")).toBe(ofCopy);
});
