import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { parseArmed, parseStatus, renderUpload, whyOf } from "#apply/engine/index.js";
import { fillTable, SKIPS_FULL_TABLE } from "./process-table.js";
import { DASH, openHost, SHELLS, sha256, type TestHost, until, WIDEN } from "./test-host.js";

const opened: TestHost[] = [];

afterEach(() => {
  for (const host of opened.splice(0)) host.close();
});

describe.each(SHELLS)("The host program under $name", (shell) => {
  async function open(): Promise<TestHost> {
    const host = await openHost(shell);
    opened.push(host);
    return host;
  }

  async function stateOf(host: TestHost, id: string): Promise<unknown> {
    const status = parseStatus((await host.run(["status"])).stdout);
    if (!status.ok) throw new Error(status.error);
    return status.value.records.find((record) => record.id === id);
  }

  /** A host with `WIDEN` and one file armed as run-p1. */
  async function armed(seconds = 60): Promise<TestHost> {
    const host = await open();
    const path = join(host.dir, "interfaces");
    writeFileSync(path, "old\n", { mode: 0o640 });
    await host.stage("run-p1", {
      ...WIDEN,
      persist: [{ kind: "file", path, before: sha256("old\n"), text: "new\n" }],
    });
    expect(await host.run(["arm", "run-p1", `${seconds}`])).toMatchObject({ code: 0, stderr: "" });
    return host;
  }

  const words = (...line: string[]): readonly string[] => line;
  const claimedBy = (run: string): object => ({
    code: 3,
    stdout: `reason claimed ${run}\nwhy claimed by ${run}\n`,
    stderr: "",
  });
  const refusal = (why: string): object => ({ code: 3, stdout: `why ${why}\n`, stderr: "" });

  it("says its version, and what it expects of a call", async () => {
    const host = await open();
    const digest = sha256(readFileSync(join(host.dir, "pointsman-host"), "utf8")).slice(0, 12);
    expect(await host.run(["version"])).toEqual({
      code: 0,
      stdout: expect.stringMatching(`^pointsman-host 2 ${digest}\nscripts activation/.*\n$`),
      stderr: "",
    });
    for (const bad of [[], ["jump"], ["arm", "x"], ["switch", "../x"], ["switch", "-x"], ["arm", "x", "0"]]) {
      expect((await host.run(bad)).code, bad.join(" ")).toBe(64);
    }
    expect((await host.run(["stage", "x", "file-"])).code).toBe(64);
  });

  it("is claimed by one run at a time, and again by the same one", async () => {
    const host = await open();
    expect((await host.run(["claim", "a"])).code).toBe(0);
    expect((await host.run(["claim", "a"])).code).toBe(0);
    expect(await host.run(["claim", "b"])).toEqual(claimedBy("a"));
    expect(await host.run(["unclaim", "b"])).toEqual(claimedBy("a"));
    await host.stage("b-p1", WIDEN);
    expect(await host.run(["arm", "b-p1", "60"])).toEqual(claimedBy("a"));
    expect((await host.run(["unclaim", "a"])).code).toBe(0);
    expect((await host.run(["unclaim", "a"])).code).toBe(0);
    expect((await host.run(["claim", "b"])).code).toBe(0);
  });

  it("goes from armed to applied to confirmed and back, and leaves nothing behind", async () => {
    const host = await open();
    const before = await host.dump();
    const path = join(host.dir, "interfaces");
    writeFileSync(path, "old\n", { mode: 0o640 });
    await host.stage("run-p1", {
      ...WIDEN,
      persist: [{ kind: "file", path, before: sha256("old\n"), text: "new\n" }],
    });
    const answer = parseArmed((await host.run(["arm", "run-p1", "60"])).stdout);
    expect(answer.ok && answer.value.bootId).toBe(
      readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim(),
    );
    expect(await host.dump()).toBe(before);
    expect(await stateOf(host, "run-p1")).toMatchObject({ state: "armed", persisted: "no", note: "" });

    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0, stdout: "switched run-p1\n" });
    const after = await host.dump();
    expect(after).toContain("10.10.0.2/8");
    expect(after).not.toContain("10.10.0.2/16");
    expect(readFileSync(path, "utf8")).toBe("old\n");
    expect(await host.run(["switch", "run-p1"])).toMatchObject({
      code: 0,
      stdout: "switched run-p1\nnote already\n",
    });
    expect(await host.dump()).toBe(after);

    for (let again = 0; again < 2; again += 1) {
      expect(await host.run(["confirm", "run-p1"])).toMatchObject({
        code: 0,
        stdout: "confirmed run-p1 persisted yes\n",
      });
    }
    expect(readFileSync(path, "utf8")).toBe("new\n");
    await until(() => host.processes().length === 0);
    expect(await stateOf(host, "run-p1")).toMatchObject({ state: "confirmed", secondsLeft: null });

    for (let again = 0; again < 2; again += 1) {
      expect(await host.run(["revert", "run-p1"])).toMatchObject({
        code: 0,
        stdout: "reverted run-p1 level 1\n",
      });
    }
    expect(await host.dump()).toBe(before);
    expect(readFileSync(path, "utf8")).toBe("old\n");
    expect((await host.run(["release", "run-p1"])).code).toBe(0);
    expect(await stateOf(host, "run-p1")).toBeUndefined();
    expect(readdirSync(host.dir).filter((name) => name.startsWith("."))).toEqual([]);
  });

  it("rolls back by itself at the deadline, whether armed or applied", async () => {
    const host = await armed(600);
    const before = await host.dump();
    expect((await host.run(["switch", "run-p1"])).code).toBe(0);
    // On a busy machine the timer fires before `extend` answers, so its exit code may be either.
    await host.run(["extend", "run-p1", "3"]);
    await until(async () => /reverted/.test(JSON.stringify(await stateOf(host, "run-p1"))));
    expect(await host.dump()).toBe(before);
    expect(readFileSync(join(host.dir, "interfaces"), "utf8")).toBe("old\n");
    expect(await host.run(["confirm", "run-p1"])).toEqual(refusal("record run-p1 is reverted"));
    await host.run(["release", "run-p1"]);
    await host.stage("run-p2", WIDEN);
    expect((await host.run(["arm", "run-p2", "600"])).code).toBe(0);
    await host.run(["extend", "run-p2", "3"]);
    await until(async () => /reverted/.test(JSON.stringify(await stateOf(host, "run-p2"))));
    expect(await host.dump()).toBe(before);
    await until(() => host.processes().length === 0);
  });

  it("counts an extended deadline from now", async () => {
    const host = await armed(600);
    expect((await host.run(["switch", "run-p1"])).code).toBe(0);
    expect((await host.run(["extend", "run-p1", "5"])).code).toBe(0);
    expect(await stateOf(host, "run-p1")).toMatchObject({ state: "switched" });
    await until(async () => /reverted/.test(JSON.stringify(await stateOf(host, "run-p1"))));
    expect(await host.run(["extend", "run-p1", "5"])).toEqual(refusal("record run-p1 is reverted"));
  });

  it("refuses what does not fit the record's state", async () => {
    const host = await open();
    for (const subcommand of ["switch", "confirm", "revert", "release"]) {
      expect(await host.run([subcommand, "run-p1"]), subcommand).toEqual(
        refusal("no record `run-p1` on this host"),
      );
    }
    expect(await host.run(["arm", "run-p1", "60"])).toEqual(
      refusal("nothing was uploaded for run-p1: expected at least `forward` and `revert`"),
    );
    const other = await armed();
    expect(await other.run(["arm", "run-p1", "60"])).toEqual(refusal("already armed"));
    expect(await other.run(["stage", "run-p1", "forward"])).toEqual(refusal("record run-p1 is armed"));
    expect(await other.run(["confirm", "run-p1"])).toEqual(refusal("record run-p1 is armed"));
    expect(await other.run(["release", "run-p1"])).toEqual(
      refusal("record run-p1 is armed, and not finished: confirm or revert it"),
    );
    await other.stage("run-p2", WIDEN);
    expect(await other.run(["arm", "run-p2", "60"])).toEqual(
      refusal("record run-p1 is armed: revert or confirm it first; nothing was changed"),
    );
    expect((await other.run(["revert", "run-p1"])).stdout).toBe("reverted run-p1 level 1\n");
    expect(await other.run(["switch", "run-p1"])).toEqual(refusal("record run-p1 is reverted"));
  });

  it("discards staged data that is permanently refused, or still unarmed when the run ends", async () => {
    const host = await armed();
    const staged = (): readonly string[] => readdirSync(join(host.dir, "state/staged")).toSorted();
    // Arming outlasted the wait for its answer, so everything is resent while it is becoming a record.
    await host.sh(`mkdir ${host.dir}/state/staged/run-p1; touch ${host.dir}/state/staged/run-p1/forward`);
    expect(await host.run(["arm", "run-p1", "60"])).toEqual(refusal("already armed"));
    expect(staged()).toEqual([]);
    await host.run(["claim", "run"]);
    await host.stage("other-p1", WIDEN);
    expect(await host.run(["arm", "other-p1", "60"])).toEqual(claimedBy("run"));
    expect(staged()).toEqual([]);
    for (const id of ["run-p2", "run-p2-r1", "runner-p1"]) await host.stage(id, WIDEN);
    await host.run(["unclaim", "run"]);
    expect(staged()).toEqual(["runner-p1"]);
    // The refused change is resent, and armed once nothing blocks it.
    await host.run(["revert", "run-p1"]);
    await host.run(["release", "run-p1"]);
    await host.stage("other-p1", WIDEN);
    expect(await host.run(["arm", "other-p1", "60"])).toMatchObject({ code: 0 });
    expect(readdirSync(join(host.dir, "state/history/run-p1"))).not.toContain("program");
  });

  it("keeps the last twenty finished records", async () => {
    const host = await armed();
    const history = join(host.dir, "state/history");
    for (let number = 1; number <= 21; number += 1) {
      mkdirSync(join(history, `old-p${number}`));
      writeFileSync(join(history, `old-p${number}`, "serial"), `${number - 21}\n`);
    }
    await host.run(["revert", "run-p1"]);
    expect((await host.run(["release", "run-p1"])).code).toBe(0);
    const left = Array.from({ length: 19 }, (_, index) => `old-p${index + 3}`);
    expect(readdirSync(history).toSorted()).toEqual([...left, "run-p1"].toSorted());
  });

  it.each([
    words("reboot"),
    words("ip", "netns", "exec", "x", "id"),
    words("ip", "-batch", "file"),
    words("ip", "addr"),
    words("sysctl", "-w", "kernel.panic=1"),
    words("sysctl", "-w", "net.ipv4.no_such_key=1"),
    words("sysctl", "-p", "net.ipv4.ip_forward=1"),
    words("service-stop", "--now"),
    words("service-stop", "a b"),
    words("eval", "x"),
  ])("arms no line that begins with %s %s", async (...line) => {
    const host = await open();
    await host.run(["stage", "r-p1", "forward"], `${line.join("\t")}\n`);
    await host.run(["stage", "r-p1", "revert"], "");
    const answer = await host.run(["arm", "r-p1", "60"]);
    expect(answer.code).toBe(3);
    expect(whyOf(answer.stdout)).toMatch(/^line 1: .*; nothing was changed$/);
    expect(readdirSync(join(host.dir, "state/records"))).toEqual([]);
    expect(host.processes()).toEqual([]);
  });

  it("flushes what is learnt, but no permanent entry and none that packets wait for", async () => {
    const host = await open();
    await host.sh("ip neigh add 10.10.0.6 dev e0 nud incomplete");
    await host.sh("ip neigh add 10.10.0.7 lladdr 02:00:00:00:00:07 dev e0 nud stale");
    await host.sh("ip neigh add 10.10.0.8 lladdr 02:00:00:00:00:08 dev e0 nud reachable");
    await host.sh("ip neigh add 10.42.1.8 lladdr 02:00:00:00:00:08 dev cni0 nud reachable");
    const before = await host.dump();
    expect(await host.run(["flush"])).toMatchObject({ code: 0 });
    const neighbours = await host.sh("ip neigh show");
    expect(neighbours).not.toMatch(/10\.10\.0\.[78] /);
    expect(neighbours).toMatch(/10\.10\.0\.6 .*INCOMPLETE/);
    expect(neighbours).toContain("10.42.1.8");
    expect(await host.dump()).toBe(before);
  });

  it("counts a flush as done even if entries are relearnt at once, as on a host that sends constantly", async () => {
    const host = await open();
    const tool = shell.isBusybox ? "busybox ip" : "/sbin/ip";
    const ip = `#!/bin/sh\ncase $* in *"neigh flush dev e0 "*) echo "*** Flush not complete bailing out after 10 rounds"; exit 255 ;; *"neigh flush dev p0 "*) [ ! -e ${host.dir}/broken ] || exit 1 ;; esac\nexec ${tool} "$@"\n`;
    writeFileSync(join(host.dir, "bin/ip"), ip, { mode: 0o755 });
    expect(await host.run(["flush"])).toMatchObject({ code: 0, stdout: "flushed\n" });
    writeFileSync(join(host.dir, "broken"), "");
    expect(await host.run(["flush"])).toMatchObject({ code: 4 });
  });

  it("stages several texts byte for byte, or none if their end is missing", async () => {
    const host = await open();
    const texts = Object.entries({
      forward: "\t a\\c\\n\\0101 %s $(id) *\n\n",
      keep: "",
      "file-1": " -n \\",
    });
    const upload = renderUpload(texts) ?? "";
    const staged = join(host.dir, "state/staged");
    expect((await host.run(["stage", "r-p1", "all"], upload.slice(0, -2))).code).toBe(3);
    expect(readdirSync(staged)).toEqual([]);
    expect((await host.run(["stage", "r-p1", "all"], "../claim\tx\nend\n")).code).toBe(64);
    for (const input of ["keep\told\nend\n", upload]) await host.run(["stage", "r-p1", "all"], input);
    expect(texts.map(([name]) => [name, readFileSync(join(staged, "r-p1", name), "utf8")])).toEqual(texts);
  });

  it("refuses a text that arrived incomplete", async () => {
    const host = await open();
    const answer = await host.run(["stage", "r-p1", "forward", sha256("whole")], "who");
    expect(answer.code).toBe(3);
    expect(whyOf(answer.stdout)).toMatch(/^the upload is corrupt: /);
    expect(await host.run(["stage", "r-p1", "forward", sha256("whole")], "whole")).toMatchObject({ code: 0 });
  });
});

describe("A host whose sort does not support keys, as on OpenWrt", () => {
  it("keeps the last twenty finished records, whatever they are named", async () => {
    const host = await openHost(SHELLS[0] ?? { name: "sh", words: ["sh"], isBusybox: false });
    opened.push(host);
    // busybox without FEATURE_SORT_BIG accepts `-k` but ignores it.
    const sort =
      '#!/bin/sh\nskip=\nfor word; do shift; case $word in -k) skip=1 ;; *) [ "$skip" ] || set -- "$@" "$word"; skip= ;; esac; done\nexec /usr/bin/sort "$@"\n';
    writeFileSync(join(host.dir, "bin/sort"), sort, { mode: 0o755 });
    const history = join(host.dir, "state/history");
    for (let number = 1; number <= 20; number += 1) {
      mkdirSync(join(history, `a-p${number}`), { recursive: true });
      writeFileSync(join(history, `a-p${number}`, "serial"), `${number}\n`);
    }
    await host.stage("run-p1", WIDEN);
    for (const words of [
      ["arm", "run-p1", "60"],
      ["revert", "run-p1"],
      ["release", "run-p1"],
    ]) {
      expect(await host.run(words)).toMatchObject({ code: 0 });
    }
    expect(readdirSync(history)).toContain("run-p1");
    expect(readdirSync(history)).not.toContain("a-p1");
  });
});

describe("A host without setsid, such as OpenWrt", () => {
  it("has a rollback timer whatever else its shell runs", async () => {
    const script = 'mount --bind /dev/null /usr/bin/setsid && exec busybox ash "$@"';
    const words = ["unshare", "-m", "sh", "-c", script, "-"] as const;
    const host = await openHost({ name: "OpenWrt", words, isBusybox: true });
    opened.push(host);
    rmSync(join(host.dir, "busybox/setsid"));
    await host.sh("/bin/sh -c 'sleep 600; true' >/dev/null 2>&1 &");
    const before = await host.dump();
    await host.stage("run-p1", WIDEN);
    expect(await host.run(["arm", "run-p1", "5"])).toMatchObject({ code: 0, stderr: "" });
    await host.run(["switch", "run-p1"]);
    await until(async () => (await host.run(["status"])).stdout.includes("record run-p1 reverted"));
    expect(await host.dump()).toBe(before);
  });
});

describe("A rollback timer without systemd", () => {
  // Only cgroup v1 gives one host its own process table; otherwise this would fill the machine's.
  it.skipIf(SKIPS_FULL_TABLE)(
    "survives while no process can be started, and fires when one can",
    async () => {
      const host = await openHost(DASH);
      opened.push(host);
      const before = await host.dump();
      await host.stage("run-p1", WIDEN);
      await host.run(["arm", "run-p1", "5"]);
      await host.run(["switch", "run-p1"]);
      await fillTable(host.namespace, -1, 20);
      await until(async () => (await host.run(["status"])).stdout.includes("record run-p1 reverted"));
      expect(await host.dump()).toBe(before);
    },
  );
});

describe("Services stopped by a separate record", () => {
  it("stop, are verified, and start again, while another record changes the network", async () => {
    const host = await openHost(SHELLS[0] ?? { name: "sh", words: ["sh"], isBusybox: false });
    opened.push(host);
    const before = await host.dump();
    // A stand-in that keeps the state of units in files: real systemd is in systemd.lab.test.ts.
    writeFileSync(
      join(host.dir, "bin/systemctl"),
      `#!/bin/sh
for unit; do :; done
case $1 in
  start) touch ${host.dir}/$unit ;;
  stop) [ -e ${host.dir}/stubborn ] || rm -f ${host.dir}/$unit ;;
  is-active) [ -e ${host.dir}/$unit ] && { [ $2 = -q ] || echo active; exit 0; }; [ $2 = -q ] || echo inactive; exit 3 ;;
esac
`,
      { mode: 0o755 },
    );
    await host.sh(`touch ${host.dir}/k3s.service`);
    await host.stage("r-services", {
      forward: [
        ["service-stop", "k3s.service"],
        ["service-stop", "idle.service"],
      ],
      revert: [
        ["service-start", "idle.service"],
        ["service-start", "k3s.service"],
      ],
    });
    expect((await host.run(["arm", "r-services", "60"])).stdout).toMatch(/^armed r-services /);
    expect(await host.run(["switch", "r-services"])).toMatchObject({ stdout: "switched r-services\n" });
    expect(readdirSync(host.dir)).not.toContain("k3s.service");
    await host.stage("r-p1", WIDEN);
    for (const words of [
      ["arm", "r-p1", "60"],
      ["switch", "r-p1"],
      ["confirm", "r-p1"],
      ["release", "r-p1"],
    ]) {
      expect(await host.run(words), words.join(" ")).toMatchObject({ code: 0 });
    }
    const after = await host.dump();
    expect(await host.run(["revert", "r-services"])).toMatchObject({
      stdout: "reverted r-services level 1\n",
    });
    expect(readdirSync(host.dir)).toContain("k3s.service");
    expect(readdirSync(host.dir)).not.toContain("idle.service");
    expect(await host.dump()).toBe(after);
    expect(await host.run(["revert", "r-p1"])).toMatchObject({ code: 0 });
    expect(await host.dump()).toBe(before);

    await host.run(["release", "r-services"]);
    await host.sh(`touch ${host.dir}/stubborn`);
    await host.stage("r-services", {
      forward: [["service-stop", "k3s.service"]],
      revert: [["service-start", "k3s.service"]],
    });
    expect(await host.run(["arm", "r-services", "60"])).toMatchObject({ code: 0 });
    expect(await host.run(["switch", "r-services"])).toMatchObject({
      code: 4,
      stdout: "why line 1: service-stop k3s.service: k3s.service is active; rolled back\n",
    });
  });

  it("count as stopped even if systemd warns about them", async () => {
    const host = await openHost(SHELLS[0] ?? { name: "sh", words: ["sh"], isBusybox: false });
    opened.push(host);
    writeFileSync(
      join(host.dir, "bin/systemctl"),
      `#!/bin/sh
case $1 in
  stop) echo "Warning: The unit file of $2 changed on disk. Run 'systemctl daemon-reload' to reload units." >&2 ;;
  is-active) [ $2 = -q ] || echo inactive; exit 3 ;;
esac
`,
      { mode: 0o755 },
    );
    await host.stage("r-services", { forward: [["service-stop", "k3s.service"]], revert: [] });
    expect(await host.run(["arm", "r-services", "60"])).toMatchObject({ code: 0 });
    expect(await host.run(["switch", "r-services"])).toMatchObject({ stdout: "switched r-services\n" });
  });
});
