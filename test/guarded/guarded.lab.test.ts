import type { ChildProcess } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { buildPointsman } from "../repository/built.js";
import { HOSTS } from "../small-home/small-home.js";
import { GuardedSite } from "./site.js";
import { STORAGE, useStorage } from "./storage.js";
import { findChanges } from "./trials.js";

const site = new GuardedSite("guarded");
const options = ["--yes", "--ssh-config", site.sshConfig, "--state", site.stateFolder];
let nfs: ChildProcess | undefined;
let database: ChildProcess | undefined;
const later: ChildProcess[] = [];

beforeAll(async () => {
  buildPointsman();
  await site.open(async () => {
    nfs = await useStorage(site, 2049);
    database = await useStorage(site, 5432);
  });
});
afterAll(() => {
  nfs?.kill();
  database?.kill();
  for (const server of later) server.kill();
  return site.remove();
});

it("A prefix that swallows a machine in use is refused by name, although no file names that machine", async () => {
  writeFiles(site.desk, { "change.yaml": "version: 1\nchanges: [{ hosts: role=node, prefix: 23 }]\n" });
  const { code, stdout, stderr } = await site.run("plan", "--change", "change.yaml");
  expect(code, stdout + stderr).toBe(3);
  expect(stdout).toMatch(/^Refused/);
  expect(stdout.replaceAll(/\s+/g, " ")).toContain(`in use now: n2 to ${STORAGE}, port 2049`);
});

it("A host does not take an address for which another machine answers ARP", async () => {
  await site.on("gw", "ip addr replace 10.7.0.60/32 dev lo");
  writeFiles(site.desk, {
    "change.yaml": "version: 1\nchanges: [{ hosts: [n3], addresses: { add: [10.7.0.60/24] } }]\n",
  });
  const planned = await site.run("plan", "--change", "change.yaml", "-o", "plan.json");
  expect(planned.code, planned.stdout + planned.stderr).toBe(0);
  const { code, stdout, stderr } = await site.run("apply", "plan.json", ...options);
  expect(code, stdout + stderr).toBe(3);
  expect(stderr.replaceAll(/\s+/g, " ")).toContain("--accept address-in-use:10.7.0.60");
  expect(await site.on("n3", "ip -br addr")).not.toContain("10.7.0.60");
});

describe("A guarded change on booted hosts", () => {
  it("stops at the first host if a rule that the model does not know closes a port in use", async () => {
    const before = await site.state();
    const text = await site.plan({
      source:
        "table inet site {\n chain out {\n  type filter hook output priority 0;\n  tcp dport 2049 meta cpu < 4096 drop\n }\n}\n",
      entry: { files: [{ from: "source", to: "/etc/nftables.conf" }] },
    });
    expect(text).toContain(`The gates connect to ${STORAGE} (ports 2049, 5432).`);
    const applied = await site.run(
      "apply",
      "plan.json",
      "--guarded",
      "--gate-timeout",
      "10",
      "--json",
      ...options,
    );
    expect(applied.code, applied.stdout + applied.stderr).toBe(4);
    expect(applied.stdout).toContain(`\`n2\` cannot reach \`${STORAGE}:2049\``);
    expect(site.armedIn(JSON.parse(applied.stdout).run)).toEqual(["n2"]);
    expect(await findChanges(site, before)).toEqual([]);
  });

  it("reaches the agents before the server although a peer fails meanwhile, and `rollback` restores all of them", async () => {
    const before = await site.state();
    await site.plan({
      source: "table inet site {\n}\n",
      entry: {
        files: [{ from: "source", to: "/etc/site.nft", mode: "0600" }],
        activate: "nft -f /etc/site.nft",
        undo: "nft delete table inet site",
        check: "nft list table inet site",
      },
    });
    const applying = site.run("apply", "plan.json", "--guarded", "--log-watch", "0", "--json", ...options);
    await expect
      .poll(() => site.on("n2", "nft list tables"), { timeout: 120_000, interval: 1000 })
      .toContain("site");
    database?.kill();
    const applied = await applying;
    expect(applied.code, applied.stdout + applied.stderr).toBe(0);
    expect(site.armedIn(JSON.parse(applied.stdout).run)).toEqual(["n2", "n3", "n1"]);
    expect(site.journalOf(JSON.parse(applied.stdout).run)).toContain(
      `\`n2\` could not test \`${STORAGE}:5432\``,
    );
    expect(await findChanges(site, before)).toEqual(
      expect.arrayContaining(
        HOSTS.flatMap((host) => [`+ ${host}: table inet site`, `+ ${host}: /etc/site.nft 600 root:root `]),
      ),
    );
    const users = await site.atDesk([
      "sh",
      "-c",
      `cd "$(ls -d snapshots/* | tail -n 1)" && grep -lF ${STORAGE} hosts/*/traffic.json`,
    ]);
    expect(users.stdout).toBe("hosts/n2/traffic.json\n");
    const again = await site.run("apply", "--change", "change.yaml", "--guarded", ...options);
    expect(again.stdout, again.stderr).toMatch(/^Nothing to do/);
    const back = await site.run("rollback", ...options);
    expect(back.code, back.stdout + back.stderr).toBe(0);
    expect(await findChanges(site, before)).toEqual([]);
  });
});

it("A connection that is opened after `plan` stops the run that would cut it, until it is accepted", async () => {
  writeFiles(site.desk, {
    "change.yaml": "version: 1\nchanges: [{ hosts: [n2], addresses: { add: [10.7.2.12/24] } }]\n",
  });
  const planned = await site.run("plan", "--change", "change.yaml", "-o", "plan.json");
  expect(planned.code, planned.stdout + planned.stderr).toBe(0);
  const [swallowed, spared] = ["10.7.2.5", "10.7.3.5"];
  for (const address of [swallowed, spared]) later.push(await useStorage(site, 2049, address));
  const before = await site.state();
  const apply = ["apply", "plan.json", "--persist", "never", "--log-watch", "0", ...options];

  const stopped = await site.run(...apply);
  expect(stopped.code, stopped.stdout + stopped.stderr).toBe(3);
  expect(stopped.stderr.replaceAll(/\s+/g, " ")).toContain(`pass \`--accept n2-to-${swallowed}\`;`);
  expect(await findChanges(site, before)).toEqual([]);

  const applied = await site.run(...apply, "--json", "--accept", `n2-to-${swallowed}`);
  expect(applied.code, applied.stdout + applied.stderr).toBe(0);
  const journal = site.journalOf(JSON.parse(applied.stdout).run);
  expect(journal).toContain(`${spared}:2049`);
  expect(journal).not.toContain(`${swallowed}:2049`);
});

it("`netplan apply` works in a lab, which has no udev", async () => {
  await site.on("n2", "netplan set ethernets.eth0.addresses=[10.8.0.12/24] && netplan apply");
  await expect.poll(() => site.on("n2", "ip -br addr show eth0")).toContain("10.8.0.12/24");
});
