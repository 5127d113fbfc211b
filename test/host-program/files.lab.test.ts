import { execFileSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { type PersistItem, whyOf } from "#apply/engine/index.js";
import { readHostProgram } from "#apply/prepare/index.js";
import { openNixos } from "./nixos-host.js";
import {
  DASH,
  openHost,
  SHELLS_OF_LONG_TESTS,
  type ShellKind,
  sha256,
  type TestHost,
  until,
  WIDEN,
} from "./test-host.js";

/** Each record holds a copy of the host program, and some small files. */
const PROGRAM_BYTES = Buffer.byteLength(readHostProgram().text);
const ONE_RECORD_BYTES = PROGRAM_BYTES + 400_000;

const undo: (() => void)[] = [];

afterEach(() => {
  const failures: unknown[] = [];
  for (const step of undo.splice(0).reverse()) {
    try {
      step();
    } catch (failure) {
      failures.push(failure);
    }
  }
  expect(failures).toEqual([]);
});

async function open(
  shell: ShellKind = DASH,
  environment: Readonly<Record<string, string>> = {},
): Promise<TestHost> {
  const host = await openHost(shell, environment);
  undo.push(() => host.close());
  return host;
}

/** A small file system at `path`, gone with the test. */
function mountSmall(path: string, options: string): void {
  mkdirSync(path, { recursive: true });
  execFileSync("mount", ["-t", "tmpfs", "-o", options, "hp", path]);
  undo.push(() => execFileSync("umount", ["-l", path]));
}

function file(path: string, text: string, before: string | null): PersistItem {
  return { kind: "file", path, before: before === null ? null : sha256(before), text };
}

async function arm(host: TestHost, persist: readonly PersistItem[]): Promise<string> {
  await host.stage("run-p1", { ...WIDEN, persist });
  const answer = await host.run(["arm", "run-p1", "60"]);
  expect(answer.stderr).toBe("");
  return answer.code === 0 ? "" : whyOf(answer.stdout);
}

/** Expects no record, process or stray file, and an unchanged network. */
async function expectNothingLeft(host: TestHost, before: string, folder: string): Promise<void> {
  expect(await host.dump()).toBe(before);
  await until(() => host.processes().length === 0);
  expect(readdirSync(join(host.dir, "state")).filter((name) => name.startsWith("arming"))).toEqual([]);
  expect(readdirSync(join(host.dir, "state/records"))).toEqual([]);
  expect(readdirSync(folder).filter((name) => name.startsWith("."))).toEqual([]);
}

describe.each(SHELLS_OF_LONG_TESTS)("Files under $name", (shell) => {
  it("keep owner and mode, are created and deleted, and are rolled back", async () => {
    const host = await open(shell);
    const at = (name: string): string => join(host.dir, name);
    writeFileSync(at("a"), "old a\n");
    chmodSync(at("a"), 0o604);
    execFileSync("chown", ["1:2", at("a")]);
    writeFileSync(at("c"), "old c\n");
    const items: PersistItem[] = [
      file(at("a"), "new a\n", "old a\n"),
      file(at("b"), "new b\n", null),
      { kind: "file-delete", path: at("c"), before: sha256("old c\n") },
      { kind: "check", platform: "networkd" },
    ];
    expect(await arm(host, items)).toBe("");
    expect(readFileSync(at("a"), "utf8")).toBe("old a\n");
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({
      code: 0,
      stdout: "confirmed run-p1 persisted yes\nnote unchecked networkd\n",
    });
    expect(readFileSync(at("a"), "utf8")).toBe("new a\n");
    expect(statSync(at("a"))).toMatchObject({ uid: 1, gid: 2, mode: 0o100604 });
    expect(readFileSync(at("b"), "utf8")).toBe("new b\n");
    expect(statSync(at("b")).mode).toBe(0o100644);
    expect(readdirSync(host.dir)).not.toContain("c");
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect(readFileSync(at("a"), "utf8")).toBe("old a\n");
    expect(statSync(at("a"))).toMatchObject({ uid: 1, gid: 2, mode: 0o100604 });
    expect(readFileSync(at("c"), "utf8")).toBe("old c\n");
    expect(readdirSync(host.dir)).not.toContain("b");
    expect(readdirSync(host.dir).filter((name) => name.startsWith("."))).toEqual([]);
  });

  it("edited after they were persisted are left unchanged, and the operator is asked to step in", async () => {
    const host = await open(shell);
    const path = join(host.dir, "a");
    writeFileSync(path, "old\n");
    expect(await arm(host, [file(path, "new\n", "old\n")])).toBe("");
    await host.run(["switch", "run-p1"]);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    writeFileSync(path, "theirs\n");
    const asked = await host.run(["recall", "run-p1"]);
    const [, copy = ""] = /`cp -p (\S+) /.exec(asked.stdout) ?? [];
    const why = `\`${path}\` was edited after Pointsman wrote it, so it was not restored: save a copy elsewhere, then restore the old file with \`cp -p ${copy} ${path}\``;
    expect([asked.code, whyOf(asked.stdout)]).toEqual([3, why]);
    expect(asked.stdout).toMatch(/^reason edited\n/);
    const answer = await host.run(["revert", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toBe(
      `the live network is restored, but a reboot may reapply the change; ${why}; the host tries again in 10 s`,
    );
    expect(readFileSync(path, "utf8")).toBe("theirs\n");
    writeFileSync(path, readFileSync(copy));
    expect(await host.run(["recall", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect(readFileSync(path, "utf8")).toBe("old\n");
  });

  it("are still rolled back after one that was edited externally", async () => {
    const host = await open(shell);
    const paths = ["a", "b", "c"].map((name) => join(host.dir, name));
    for (const path of paths) writeFileSync(path, "old\n");
    expect(
      await arm(
        host,
        paths.map((path) => file(path, "new\n", "old\n")),
      ),
    ).toBe("");
    await host.run(["switch", "run-p1"]);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    writeFileSync(paths[1] ?? "", "theirs\n");
    const answer = await host.run(["revert", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toMatch(/^[^`]+; `\S+\/b` was edited after Pointsman wrote it/);
    expect(paths.map((path) => readFileSync(path, "utf8"))).toEqual(["old\n", "theirs\n", "old\n"]);
  });

  it("on a full disk are refused when armed, and nothing is left", async () => {
    const host = await open(shell);
    const folder = join(host.dir, "etc");
    mountSmall(folder, "size=64k");
    writeFileSync(join(folder, "interfaces"), "old\n");
    expect(() => writeFileSync(join(folder, "ballast"), "x".repeat(100_000))).toThrow(/ENOSPC/);
    const before = await host.dump();
    expect(await arm(host, [file(join(folder, "interfaces"), "new\n".repeat(5000), "old\n")])).toMatch(
      /No space left on device/,
    );
    await expectNothingLeft(host, before, folder);
  });

  it("on a read-only file system are refused when armed, and nothing is left", async () => {
    const host = await open(shell);
    const folder = join(host.dir, "etc");
    mountSmall(folder, "size=64k");
    writeFileSync(join(folder, "interfaces"), "old\n");
    execFileSync("mount", ["-o", "remount,ro", folder]);
    const before = await host.dump();
    expect(await arm(host, [file(join(folder, "interfaces"), "new\n", "old\n")])).toMatch(
      /Read-only file system/,
    );
    await expectNothingLeft(host, before, folder);
  });

  it("with the state directory full: arming is refused, and an armed change is still rolled back", async () => {
    const host = await open(shell);
    const state = join(host.dir, "state");
    mountSmall(state, `size=${ONE_RECORD_BYTES}`);
    const before = await host.dump();
    expect(await arm(host, [])).toBe("");
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    expect(() => writeFileSync(join(state, "ballast"), "x".repeat(ONE_RECORD_BYTES))).toThrow(/ENOSPC/);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({
      code: 0,
      stdout: "reverted run-p1 level 1\n",
    });
    expect(await host.dump()).toBe(before);
    expect(await host.run(["release", "run-p1"])).toMatchObject({ code: 0 });
    // Archiving a record frees its copy of the program. This is clearly more, and fits once the ballast is gone.
    const long = "x".repeat(PROGRAM_BYTES + 200_000);
    const staged = await host.run(["stage", "run-p2", "forward"], long);
    expect(staged.code).toBe(3);
    expect(whyOf(staged.stdout)).toMatch(/No space left/);
    rmSync(join(state, "ballast"));
    await until(() => host.processes().length === 0);
    expect(await host.run(["stage", "run-p2", "forward"], long)).toMatchObject({ code: 0 });
  });

  it("with the state directory read-only: the rollback timer still reverts, and reports that it could not record that", async () => {
    const host = await open(shell);
    const state = join(host.dir, "state");
    mountSmall(state, `size=${ONE_RECORD_BYTES}`);
    const before = await host.dump();
    expect(await arm(host, [])).toBe("");
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    execFileSync("mount", ["-o", "remount,ro", state]);
    const answer = await host.run(["revert", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toBe("the state directory cannot be written");
    expect(await host.dump()).toBe(before);
    execFileSync("mount", ["-o", "remount,rw", state]);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.dump()).toBe(before);
  });

  it("with a state directory of an older version that is read-only: a claim says so", async () => {
    const host = await open(shell);
    const state = join(host.dir, "state");
    mountSmall(state, "size=256k");
    mkdirSync(join(state, "records"));
    execFileSync("mount", ["-o", "remount,ro", state]);
    expect(whyOf((await host.run(["claim", "run"])).stdout)).toBe(
      `the state directory \`${state}\` cannot be written: no space, or read-only`,
    );
  });

  it.each([
    ["a symbolic link", (path: string): string => path, "is a symbolic link to"],
    ["a path with `..`", (path: string): string => `${path}/../x`, "is not the path of a file"],
    ["a relative path", (): string => "etc/x", "is not the path of a file"],
    ["a path with a line feed", (path: string): string => `${path}\nx`, "is not the path of a file"],
    ["a folder that is not there", (path: string): string => `${path}.d/x`, "cannot be prepared"],
  ])("of %s are refused", async (_, pathOf, words) => {
    const host = await open(shell);
    const path = join(host.dir, "link");
    await host.sh(`ln -s /etc/hostname '${path}'`);
    expect(await arm(host, [file(pathOf(path), "new\n", null)])).toContain(words);
  });

  it("that are not as they were planned are refused", async () => {
    const host = await open(shell);
    const path = join(host.dir, "a");
    writeFileSync(path, "other\n");
    for (const before of ["old\n", null]) {
      expect(await arm(host, [file(path, "new\n", before)])).toContain("has changed since the plan was made");
    }
  });

  it("of a path with every character but control ones and a backslash are written there and nowhere else", async () => {
    const host = await open(shell);
    const name = "-rf $(touch x) `touch y`;*?[a]'\"&|<>#~ üñ";
    const path = join(host.dir, name);
    writeFileSync(path, "old\n");
    const names = readdirSync(host.dir).toSorted();
    expect(await arm(host, [file(path, "new\n", "old\n")])).toBe("");
    await host.run(["switch", "run-p1"]);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    expect(readFileSync(path, "utf8")).toBe("new\n");
    await host.run(["revert", "run-p1"]);
    await host.run(["release", "run-p1"]);
    expect(readFileSync(path, "utf8")).toBe("old\n");
    expect(readdirSync(host.dir).toSorted()).toEqual(names);
  });

  it("that were refused are not written once the host has rebooted: its kernel came up without the change", async () => {
    const host = await open(shell);
    const path = join(host.dir, "network");
    writeFileSync(path, "old\n");
    writeFileSync(
      join(host.dir, "bin/uci"),
      `#!/bin/sh\n! grep -q '^new' ${path} || { [ $1 = changes ] || echo bad >&2; exit 1; }\n`,
      {
        mode: 0o755,
      },
    );
    expect(await arm(host, [file(path, "new\n", "old\n"), { kind: "check", platform: "uci" }])).toBe("");
    await host.run(["switch", "run-p1"]);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 4 });
    rmSync(join(host.dir, "bin/uci"));
    writeFileSync(join(host.dir, "state/records/run-p1/boot"), "another-boot\n");
    const answer = await host.run(["confirm", "run-p1"]);
    expect(answer.code).toBe(3);
    expect(whyOf(answer.stdout)).toBe(
      "record run-p1 is confirmed, but the host rebooted before all files were written",
    );
    expect(readFileSync(path, "utf8")).toBe("old\n");
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect((await host.run(["status"])).stdout).toMatch(/^record run-p1 reverted /m);
  });

  it("of the last phase carry the earlier ones through a reboot, so those are rolled back too", async () => {
    const host = await open(shell);
    const before = await host.dump();
    await host.stage("run-p1", WIDEN);
    await host.stage("run-p2", {
      forward: [],
      revert: [],
      persist: [file(join(host.dir, "network"), "new\n", null)],
    });
    for (const id of ["run-p1", "run-p2"]) {
      for (const words of [
        ["arm", id, "60"],
        ["switch", id],
        ["confirm", id],
      ])
        expect(await host.run(words)).toMatchObject({ code: 0 });
      writeFileSync(join(host.dir, "state/records", id, "boot"), "another-boot\n");
    }
    for (const id of ["run-p2", "run-p1"]) expect(await host.run(["revert", id])).toMatchObject({ code: 0 });
    expect(await host.dump()).toBe(before);
  });

  it("are not written either if power failed between the confirm and the first file", async () => {
    const host = await open(shell);
    const path = join(host.dir, "network");
    writeFileSync(path, "old\n");
    expect(await arm(host, [file(path, "new\n", "old\n")])).toBe("");
    await host.run(["switch", "run-p1"]);
    const record = join(host.dir, "state/records/run-p1");
    renameSync(join(record, "state.switched"), join(record, "state.confirmed"));
    writeFileSync(join(record, "boot"), "another-boot\n");
    const answer = await host.run(["confirm", "run-p1"]);
    expect(whyOf(answer.stdout)).toMatch(
      /^record run-p1 is confirmed, but the host rebooted before all files were written/,
    );
    expect(readFileSync(path, "utf8")).toBe("old\n");
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
  });

  it("that the platform's tool refuses are rolled back, the record says so, and a later confirm does the rest", async () => {
    const host = await open(shell);
    const path = join(host.dir, "network");
    writeFileSync(path, "old\n");
    const uci = `#!/bin/sh\ncase $* in changes) cat ${host.dir}/changes ;; *) grep -q '^new' ${path} && [ -e ${host.dir}/strict ] && { echo 'uci: Parse error' >&2; exit 1; }; exit 0 ;; esac\n`;
    writeFileSync(join(host.dir, "bin/uci"), uci, { mode: 0o755 });
    writeFileSync(join(host.dir, "changes"), "network.lan.ipaddr='1.2.3.4'\n");
    const items: PersistItem[] = [file(path, "new\n", "old\n"), { kind: "check", platform: "uci" }];
    expect(await arm(host, items)).toMatch(
      /^`uci changes` is not empty: commit or revert those changes first/,
    );
    writeFileSync(join(host.dir, "changes"), "");
    expect(await arm(host, items)).toBe("");
    await host.run(["switch", "run-p1"]);
    writeFileSync(join(host.dir, "strict"), "");
    const answer = await host.run(["confirm", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toBe(
      "confirmed, but not written to disk: uci cannot parse the new config: uci: Parse error",
    );
    expect(readFileSync(path, "utf8")).toBe("old\n");
    expect((await host.run(["status"])).stdout).toMatch(
      /record run-p1 confirmed rebooted no left - persisted failed note not written to disk: uci/,
    );
    expect(whyOf((await host.run(["release", "run-p1"])).stdout)).toMatch(/not fully written to disk/);
    await host.sh(`rm ${host.dir}/strict`);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({
      stdout: "confirmed run-p1 persisted yes\n",
    });
    expect(readFileSync(path, "utf8")).toBe("new\n");
  });

  it("are not a failure while being written, and no line that netplan refuses is quoted", async () => {
    const host = await open(shell);
    const path = join(host.dir, "99-test.yaml");
    writeFileSync(path, "old\n");
    const words = `${path}:3:5: Error in network definition: unknown key 'x'`;
    const netplan = `#!/bin/sh\ntouch ${host.dir}/asked\nuntil [ -e ${host.dir}/answer ]; do sleep 0.1; done\nprintf '%s\\n' "${words}" '  password: hunter2' '  ^' >&2\nexit 1\n`;
    writeFileSync(join(host.dir, "bin/netplan"), netplan, { mode: 0o755 });
    // The check copies the machine's own directory, which may be missing here.
    writeFileSync(
      join(host.dir, "bin/cp"),
      '#!/bin/sh\ncase $* in *"/etc/netplan "*) ;; *) exec /bin/cp "$@" ;; esac\n',
      {
        mode: 0o755,
      },
    );
    expect(await arm(host, [file(path, "new\n", "old\n"), { kind: "check", platform: "netplan" }])).toBe("");
    await host.run(["switch", "run-p1"]);
    const confirming = host.start(["confirm", "run-p1"]);
    await until(() => readdirSync(host.dir).includes("asked"));
    expect((await host.run(["status"])).stdout).toMatch(/record run-p1 confirmed .* persisted no note$/m);
    writeFileSync(join(host.dir, "answer"), "");
    const answer = await confirming.answer;
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toBe(`confirmed, but not written to disk: ${words}`);
    const status = (await host.run(["status"])).stdout;
    expect(status).toMatch(/record run-p1 confirmed .* persisted failed note not written to disk/);
    expect(status).not.toContain("hunter2");
    expect(readFileSync(path, "utf8")).toBe("old\n");
  });

  it("stay away from the words of links, whatever those are named", async () => {
    const host = await open(shell);
    const names = ["$(id>x)", "a;b", "-rf", "*", "x?[a]", "`id`", "é".repeat(7), "'\"&|<>"];
    for (const name of names) {
      const quoted = name.replaceAll("'", "'\\''");
      // iproute2 refuses some names that the kernel takes: rename through netlink as busybox does it.
      await host.sh(
        `ip link add q0 type bridge; ip link set q0 up; ip link set q0 down; busybox ip link set q0 name '${quoted}'`,
      );
    }
    const before = await host.dump();
    await host.stage("run-p1", {
      forward: names.flatMap((name, n) => [
        ["ip", "addr", "add", `10.5.${n}.1/24`, "dev", name],
        ["ip", "link", "set", "dev", name, "up"],
        ["ip", "route", "add", `10.6.${n}.0/24`, "via", `10.5.${n}.9`, "dev", name],
        ["sysctl", "-w", `net.ipv4.conf.${name}.rp_filter=1`],
      ]),
      revert: [],
    });
    const files = readdirSync(host.dir);
    expect(await host.run(["arm", "run-p1", "60"])).toMatchObject({ code: 0, stderr: "" });
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0, stderr: "" });
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
    expect(await host.dump()).toBe(before);
    expect(await host.run(["flush"])).toMatchObject({ code: 0 });
    expect(readdirSync(host.dir)).toEqual(files);
  });
});

describe("A NixOS system", () => {
  it("is pinned when armed, becomes profile and boot entry when confirmed, and is rolled back", async () => {
    const { host, inside, current, systems } = await openNixos(open);
    const [old, wanted, third] = systems;

    expect(
      await arm(host, [{ kind: "nixos-system", system: "/nix/store/00000000000000000000000000000000-no" }]),
    ).toMatch(/is not on this host: copy it there first/);
    expect(await arm(host, [{ kind: "nixos-system", system: wanted }])).toBe("");
    expect(current()).toBe(old);
    inside("nix-store --gc 2>/dev/null >&2");
    expect(inside(`ls -d ${wanted} ${old}`).split("\n")).toEqual([wanted, old].sort());
    expect(inside(`ls -d ${third} 2>/dev/null || echo gone`)).toBe("gone");

    await host.run(["switch", "run-p1"]);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({
      stdout: "confirmed run-p1 persisted yes\n",
    });
    expect(current()).toBe(wanted);
    expect(inside("cat /nix/boots")).toBe(`${wanted}/bin/switch-to-configuration boot`);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 1\n" });
    expect(current()).toBe(old);
    expect(inside("cat /nix/boots")).toBe(`${old}/bin/switch-to-configuration boot`);
    expect(await host.run(["release", "run-p1"])).toMatchObject({ code: 0 });
    expect(readdirSync(join(host.dir, "state/gc"))).toEqual([]);
  });

  it("is not armed if its boot entry could not be written, and the path is reported", async () => {
    const { host, systems } = await openNixos(open);
    writeFileSync(join(host.dir, "read-only"), "");
    expect(await arm(host, [{ kind: "nixos-system", system: systems[1] }])).toBe(
      "`/boot` holds the boot configuration, but cannot be written: no space, or read-only; nothing was changed",
    );
    expect(readdirSync(join(host.dir, "boot"))).toEqual([]);
    expect(readdirSync(join(host.dir, "state/records"))).toEqual([]);
  });

  it("is not rolled back until its boot entry is, however often that is tried", async () => {
    const { host, inside, current, systems } = await openNixos(open);
    const [old, wanted] = systems;
    expect(await arm(host, [{ kind: "nixos-system", system: wanted }])).toBe("");
    await host.run(["switch", "run-p1"]);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    const stuck = join(host.dir, "nix", "stuck");
    writeFileSync(stuck, "");
    for (const time of ["first", "second"]) {
      expect(await host.run(["revert", "run-p1"]), time).toMatchObject({ code: 4 });
      expect(inside("cat /nix/boots"), time).toBe(`${wanted}/bin/switch-to-configuration boot`);
    }
    rmSync(stuck);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect(current()).toBe(old);
    expect(inside("cat /nix/boots")).toBe(`${old}/bin/switch-to-configuration boot`);
  });
});
