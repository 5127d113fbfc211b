import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ConfigurationTree, InputError } from "#model/index.js";
import { openFolderTree } from "./folder-tree.js";
import { openGitTree } from "./git-tree.js";

let top: string;
let folder: string;

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), "pointsman-tree-"));
  folder = join(top, "fleet");
  mkdirSync(join(folder, "a", "b"), { recursive: true });
  writeFileSync(join(top, "outside"), "outside\n");
  writeFileSync(join(folder, "a", "one"), "one\n");
  writeFileSync(join(folder, "a", "b", "two ü\t.conf"), "zwei\u00fc\r\n");
  writeFileSync(join(folder, "bytes"), Uint8Array.from([65, 0xff, 66]));
  symlinkSync("one", join(folder, "a", "link"));
  symlinkSync("../outside", join(folder, "up"));
  symlinkSync("a", join(folder, "alias"));
  symlinkSync("/dev/null", join(folder, "masked"));
  symlinkSync("loop", join(folder, "loop"));
  symlinkSync("nowhere", join(folder, "dangling"));
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

function git(...args: readonly string[]): void {
  const identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org"];
  const done = spawnSync("git", [...identity, ...args], { cwd: top, encoding: "utf8" });
  if (done.status !== 0) throw new Error(done.stderr);
}

function open(kind: "folder" | "git"): ConfigurationTree {
  if (kind === "git") {
    git("init", "--quiet");
    git("add", "--all");
    git("commit", "--quiet", "--message", "state");
    rmSync(folder, { recursive: true });
    mkdirSync(folder);
  }
  const opened = kind === "git" ? openGitTree(folder, "HEAD") : openFolderTree(folder);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

describe.each(["folder", "git"] as const)("A file tree from a %s", (kind) => {
  it("reads files by path, with invalid bytes as U+FFFD", () => {
    const tree = open(kind);
    expect(tree.read("a/one")).toBe("one\n");
    expect(tree.read("./a/one")).toBe("one\n");
    expect(tree.read("a/b/two ü\t.conf")).toBe("zweiü\r\n");
    expect(tree.read("bytes")).toBe("A\ufffdB");
  });

  it("returns null for a missing file, a directory, or a path under a file", () => {
    const tree = open(kind);
    for (const path of ["nothing", "a", "a/one/x", ""]) expect(tree.read(path)).toBeNull();
  });

  it("follows links, and treats one to /dev/null as an empty file", () => {
    const tree = open(kind);
    expect(tree.read("a/link")).toBe("one\n");
    expect(tree.read("up")).toBe("outside\n");
    expect(tree.read("alias/one")).toBe("one\n");
    expect(tree.read("masked")).toBe("");
  });

  it("reports a dangling link, including one in a file's path", () => {
    const tree = open(kind);
    for (const path of ["dangling", "dangling/etc/netplan"])
      expect(() => tree.read(path)).toThrow("Broken symbolic link: `nowhere`");
    expect([tree.read("alias"), tree.read("alias/nothing")]).toEqual([null, null]);
  });

  it("does not list the dead links that editors and builds leave behind", () => {
    for (const name of [".#one", "result"]) symlinkSync("nowhere", join(folder, "a", name));
    expect(open(kind).list("a")).toEqual(["a/b/two ü\t.conf", "a/link", "a/one"]);
  });

  it("refuses a link that leads back to itself", () => {
    const tree = open(kind);
    expect(() => tree.read("loop")).toThrow(InputError);
  });

  it("lists the files under a directory, sorted, and nothing for a non-directory", () => {
    const tree = open(kind);
    expect(tree.list("a")).toEqual(["a/b/two ü\t.conf", "a/link", "a/one"]);
    expect(tree.list("a/")).toEqual(tree.list("a"));
    expect(tree.list("alias")).toEqual(["alias/b/two ü\t.conf", "alias/link", "alias/one"]);
    expect(tree.list("nothing")).toEqual([]);
    expect(tree.list("a/one")).toEqual([]);
    expect(tree.list(".")).toContain("a/b/two ü\t.conf");
  });

  it("refuses a file that is too large for a configuration, when it is read and not before", () => {
    writeFileSync(join(folder, "large"), "x");
    truncateSync(join(folder, "large"), 17 * 1024 * 1024);
    const tree = open(kind);
    expect(tree.read("a/one")).toBe("one\n");
    expect(() => tree.read("large")).toThrow("The file is too large: 17 MiB (the limit is 16 MiB).");
  });
});

describe("A directory", () => {
  it("lists no snapshots of the checkout, unless it is asked for one", () => {
    const own = ["snapshots/20270109T133558Z", "snapshots/20270109T133558Z-lab"];
    const others = ["backup/20270109T133558Z", "snapshots/before"];
    for (const path of [...own, ...others]) {
      mkdirSync(join(folder, path), { recursive: true });
      writeFileSync(join(folder, path, "wiring.json"), "{}");
    }
    const tree = open("folder");
    const listed = tree.list(".").filter((path) => path.endsWith("/wiring.json"));
    expect(listed).toEqual(others.map((path) => `${path}/wiring.json`));
    expect(tree.list("snapshots/20270109T133558Z")).toEqual(["snapshots/20270109T133558Z/wiring.json"]);
  });

  it("that links to a parent directory is listed once", () => {
    symlinkSync("..", join(folder, "a", "b", "back"));
    expect(open("folder").list("a")).toEqual(["a/b/two ü\t.conf", "a/link", "a/one"]);
  });
});
