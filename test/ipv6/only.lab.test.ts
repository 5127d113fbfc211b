import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import type { Diagnosis } from "#monitor/diagnose/index.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-only-"));
const work = join(folder, "work");
const TIMEOUT_MS = 240_000;
const PROGRAM = [process.execPath, join(ROOT, "bin", "pointsman")];
let site: ChildProcessWithoutNullStreams;

function on(host: string, ...words: readonly string[]): Promise<Run> {
  const spaces = [`--mount=/proc/${site.pid}/ns/mnt`, `--pid=/proc/${site.pid}/ns/pid_for_children`];
  const env = { PATH: process.env["PATH"], HOME: work };
  return runProgram(["nsenter", ...spaces, "ip", "netns", "exec", host, "env", "-C", work, ...words], {
    cwd: work,
    env,
  });
}

async function pointsman(code: number, ...args: readonly string[]): Promise<string> {
  const run = await on("a", ...PROGRAM, ...args);
  expect(run.code, run.stdout + run.stderr).toBe(code);
  return run.stdout;
}

beforeAll(async () => {
  buildPointsman();
  mkdirSync(work);
  const script = join(import.meta.dirname, "only-site.sh");
  site = spawn("unshare", ["--net", "--pid", "--mount-proc", "--kill-child", "sh", script], { cwd: folder });
  site.stderr.pipe(process.stderr);
  await new Promise((resolve, reject) => {
    site.stdout.once("data", resolve);
    site.once("exit", (code) => reject(new Error(`The site ended with ${code}.`)));
  });
}, TIMEOUT_MS);

afterAll(() => {
  site.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
});

it(
  "finds the hosts, segments and gateways of an IPv6-only site, also through a jump host",
  async () => {
    writeFileSync(
      join(work, "jump"),
      "Include /etc/ssh/ssh_config\nHost fd00:2::c\n  ProxyJump root@[fd00:1::1]:2222\n",
    );
    await pointsman(
      0,
      "init",
      "root@[fd00:1::b]:2222",
      "ssh://root@[fd00:2::c]:2222",
      "--ssh-config",
      "jump",
    );
    const { hosts, segments, operator } = parse(readFileSync(join(work, "pointsman.yaml"), "utf8"));
    const wired = Object.values<{ ports: { host: string }[] }>(segments).map(({ ports }) =>
      ports
        .map(({ host }) => host)
        .sort()
        .join(),
    );
    expect([operator, wired.sort()]).toEqual([undefined, ["b,r", "c,r", "gateway,r"]]);
    expect(hosts).toMatchObject({
      r: { role: "router", sysctls: { "net.ipv6.conf.all.forwarding": 1 } },
      gateway: {
        device: { links: { lan: ["fe80::1/64"] }, routes: { "::/0": "wan", "fd00:3::/64": "lan" } },
      },
    });
    expect(JSON.parse(await pointsman(0, "check", "--json")).findings).toEqual([]);
  },
  TIMEOUT_MS,
);

it(
  "reports and explains a lost route on a host that only its router still reaches, and its fix restores every predicted flow",
  async () => {
    writeFileSync(join(work, "events"), "");
    const events = expect.poll(() => readFileSync(join(work, "events"), "utf8"), { timeout: TIMEOUT_MS });
    await on("a", "sh", "-c", '"$@" watch --interval 1s >events 2>&1 & echo $! >pid', "sh", ...PROGRAM);
    await events.toContain("first baseline");
    await on("c", "ip", "-6", "route", "del", "default");
    await events.toContain("route ::/0 is missing");
    await on("a", "sh", "-c", "kill $(cat pid)");

    const { causes, symptoms, ipv6Symptoms }: Diagnosis = JSON.parse(
      await pointsman(0, "diagnose", "--json", "--out", "outage", "--ssh-config", "/etc/ssh/ssh_config"),
    );
    expect(causes).toMatchObject([{ class: "no-default-route", hosts: ["c"], sure: "certain" }]);
    expect([symptoms, causes[0]?.explains?.symptoms]).toEqual([[], ipv6Symptoms?.length]);
    for (const { host, command } of causes[0]?.wayOut?.commands ?? [])
      expect((await on(host, "sh", "-c", command)).code).toBe(0);

    expect(await pointsman(0, "report", "--diagnosis", "outage/diagnosis.json")).toContain(
      "The cause is on `c`",
    );

    const { ipv6 } = JSON.parse(await pointsman(0, "verify", "--fleet", "pointsman.yaml", "--json"));
    expect(ipv6.counts).toEqual({ asExpected: 15, differs: 0, nothingExpected: 0, notMeasured: 0 });
  },
  TIMEOUT_MS,
);
