import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Failure, type Result, sha256Of } from "#model/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { compareCopies } from "./compare-copies.js";
import { isSpoilt } from "./fleet-problems.js";
import { type InitResult, initFleet } from "./init.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "init-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

function init(hosts: readonly string[]): Promise<Result<InitResult, Failure>> {
  const reach = { kind: "ssh", configFile: "/dev/null", acceptsNewHostKeys: false } as const;
  return initFleet({ hosts, folder, reach, now: new Date(0), note: () => undefined });
}

describe("initFleet", () => {
  it("explains once per host why none could be queried, and that nothing is written", async () => {
    // Nothing listens on port 1 of this machine.
    const result = await init(["root@127.0.0.1:1", "127.0.0.1:1"]);
    expect(result).toMatchObject({ ok: false, error: { kind: "unreadable", more: [] } });
    expect(!result.ok && result.error.message).toMatch(
      /^Cannot log in to any host\. Nothing was written\. ssh:\/\/root@127\.0\.0\.1:1: .*refused/,
    );
    expect(readdirSync(folder)).toEqual([]);
  });

  it("asks for a host if neither the user nor a fleet file names one", async () => {
    expect(await init([])).toMatchObject({ ok: false, error: { kind: "usage" } });
  });

  it("rejects an invalid name, and a fleet file that cannot be kept", async () => {
    expect(await init(["a b"])).toMatchObject({
      error: { kind: "usage", message: expect.stringContaining("`a b`") },
    });
    writeFileSync(join(folder, "pointsman.yaml"), "hosts: [\n");
    expect(await init(["127.0.0.1:1"])).toMatchObject({
      error: { kind: "unreadable", where: expect.any(String) },
    });
  });
});

describe("In an Ansible repository, init", () => {
  it("takes no role for a host, and suggests the inventory", async () => {
    for (const name of ["tasks", "files"]) mkdirSync(join(folder, "roles/base", name), { recursive: true });
    writeFileSync(join(folder, "inventory.ini"), "n1\n");
    writeFileSync(join(folder, "roles/base/tasks/main.yml"), "[]\n");
    const netplan = "network:\n  version: 2\n  ethernets:\n    eth0: { dhcp4: true }\n";
    writeFileSync(join(folder, "roles/base/files/50-cloud-init.yaml"), netplan);
    const { code, stderr } = await runHere(folder, ["init", "--no-nix"]);
    expect([code, stderr.replace(/\s+/g, " ")]).toEqual([
      64,
      expect.stringContaining("init --inventory inventory.ini"),
    ]);
  });

  it("says that --inventory needs Ansible", async () => {
    const { code, stderr } = await runHere(folder, ["init", "--inventory", "inventory.ini"], {
      PATH: folder,
    });
    expect([code, stderr]).toEqual([64, expect.stringContaining("is not installed")]);
  });

  it("runs Ansible in a UTF-8 locale, without which it does not start", async () => {
    const listed = { all: { hosts: ["n1"] }, _meta: { hostvars: { n1: { ansible_connection: "local" } } } };
    const script = `#!/bin/sh\ncase $LC_ALL in *.UTF-8) echo '${JSON.stringify(listed)}' ;; *) exit 1 ;; esac\n`;
    writeFileSync(join(folder, "ansible-inventory"), script, { mode: 0o755 });
    const { stderr } = await runHere(folder, ["init", "--inventory", "inventory.ini"], {
      PATH: folder,
      LC_ALL: "C",
    });
    expect(stderr).toContain("Skipped n1: Ansible does not reach it by SSH.");
  });
});

describe("An update of the fleet file", () => {
  const GOOD = "version: 1\nname: home\nhosts:\n  a: { role: other }\n";
  const WRONG = GOOD.replace("other", "boss");

  it.each([
    ["that can be read", GOOD, GOOD, false],
    ["that makes a fleet none", GOOD, WRONG, true],
    ["that leaves a person's mistake", WRONG, WRONG, false],
    ["that is no YAML any more", WRONG, "hosts: [\n", true],
    ["that is the first", null, WRONG, false],
  ])("%s is refused or not", (_, before, after, expected) => {
    expect(isSpoilt(before, after)).toBe(expected);
  });
});

describe("Copies of hosts' files", () => {
  it("are added, changed or deleted as on their hosts, and kept if the operator edited them", () => {
    const paths = ["same", "changed", "edited", "gone"].map((name) => `f${name}`);
    for (const path of paths) writeFileSync(join(folder, path), path === "fedited" ? "mine" : "old");
    const digests = Object.fromEntries(paths.map((path) => [path, sha256Of("old")]));
    const copies = [
      { path: "fsame", text: "old" },
      { path: "fchanged", text: "new" },
      { path: "fedited", text: "new" },
      { path: "fadded", text: "new" },
    ];
    expect(compareCopies(folder, copies, digests)).toEqual({
      written: [copies[1], copies[3]],
      removed: ["fgone"],
      notes: [
        { kind: "changed", path: "fchanged" },
        { kind: "kept", path: "fedited" },
        { kind: "added", path: "fadded" },
        { kind: "removed", path: "fgone" },
      ],
    });
  });
});

describe("A copy whose placeholder was replaced with the secret", () => {
  it("is kept while the host's file is the same, and updated when that changes", () => {
    const copyAt = (ip: string) => ({
      path: "config.yaml",
      text: `token: secret-not-copied\nnode-ip: ${ip}\n`,
    });
    const [old, moved] = [copyAt("10.0.0.1"), copyAt("10.1.0.1")];
    writeFileSync(join(folder, old.path), old.text.replace("secret-not-copied", "hush"));
    const digests = { [old.path]: sha256Of(old.text) };
    expect(compareCopies(folder, [old], digests).notes).toEqual([]);
    expect(compareCopies(folder, [moved], digests).written).toEqual([moved]);
  });
});

describe("A copy with a secret that is masked now", () => {
  const old = "# ipmi admin:hush\nauto eth0\n";
  const copy = { path: "interfaces", text: "# ipmi admin:secret-not-copied\nauto eth0\n" };

  it("is replaced if an earlier release copied it, but not if the operator filled the secret in", () => {
    writeFileSync(join(folder, copy.path), old);
    expect(compareCopies(folder, [copy], { interfaces: sha256Of(old) }).written).toEqual([copy]);
    expect(compareCopies(folder, [copy], { interfaces: sha256Of(copy.text) }).written).toEqual([]);
  });
});
