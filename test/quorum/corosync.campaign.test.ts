import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readQuestion } from "#apply/engine/index.js";
import type { Run } from "../cli/command-line.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";
import { startController } from "../rollout-lab/kill-controller.js";
import { CorosyncSite, HA_CYCLE } from "./site.js";

const site = new CorosyncSite("quorum");
const JUMBO = { link: "eth1", mtu: 9000 };
const PATIENT = { timeout: 180_000, interval: 1000 };

beforeAll(async () => {
  buildPointsman();
  await site.open();
});
afterAll(() => site.remove());

async function expectExit(running: Promise<Run>, wanted: number): Promise<string> {
  const { code, stdout } = await running;
  expect(code, stdout).toBe(wanted);
  return stdout.replace(/\s+/g, " ");
}

/** The text of the nth request for manual steps in the newest run. */
async function awaitQuestion(number: number): Promise<string> {
  const runs = join(site.stateFolder, "small/runs");
  const read = (): string | undefined =>
    readFileSync(join(runs, readdirSync(runs).sort().at(-1) ?? "", "journal.ndjson"), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line))
      .filter((entry) => readQuestion({ kind: "entry", entry }) !== null)[number - 1]?.detail;
  await expect.poll(read, PATIENT).toBeDefined();
  return read() ?? "";
}

/** Does what the steps say, starting with link 0 in this subnet. */
async function follow(steps: string, subnet: number): Promise<void> {
  const links = new Map([["0", subnet]]);
  for (const [, removed, added = "", to] of steps.matchAll(
    /Remove corosync link (\d)|ring(\d)_addr` 10\.(\d+)/g,
  )) {
    if (removed === undefined) links.set(added, Number(to));
    else links.delete(removed);
    await site.reload(Object.fromEntries(links));
  }
  await expectExit(site.run("confirm", "--state", site.stateFolder), 0);
}

it("moves corosync's only link to a new subnet and back, and no member ever leaves", async () => {
  const ring = await site.ringId();
  await site.plan({ renumber: { from: "10.8.0.0/24", to: "10.9.0.0/24" } });
  const applied = expectExit(site.apply("--manual-timeout", "20"), 0);
  await Promise.race([applied, awaitQuestion(1)]);
  await follow("", 8);
  const again = await awaitQuestion(2);
  expect(again).toContain("corosync still uses 10.8.0.11");
  await follow(again, 8);
  await applied;
  expect(await site.on("n2", "corosync-cfgtool -s; ip -4 addr")).not.toContain("10.8.0.");
  expect(await site.takeHaLog()).toEqual(HA_CYCLE);
  const back = expectExit(site.control("rollback"), 0);
  await follow(await awaitQuestion(3), 9);
  await back;
  expect(await site.on("n2", "corosync-cfgtool -s; ip -4 addr")).not.toContain("10.9.0.");
  expect(await site.takeHaLog()).toEqual(HA_CYCLE);
  expect(await site.ringId()).toBe(ring);
});

it("lets `init` find the cluster and its HA", async () => {
  const folder = join(site.desk, "..", "found");
  mkdirSync(folder);
  const init = await site.atDesk([
    "env",
    "-C",
    folder,
    process.execPath,
    join(ROOT, "bin/pointsman"),
    "init",
    "root@n1",
    "--ssh-config",
    site.sshConfig,
  ]);
  expect(init.code, init.stdout + init.stderr).toBe(0);
  const read = (name: string): string => readFileSync(join(folder, "hosts/n1/excerpts", name), "utf8");
  expect(read("corosync.conf")).toContain("ring0_addr: 10.8.0.12");
  expect(read("resources.cfg")).toBe("vm: 100\n");
});

it("refuses a plan that was made before HA was active", async () => {
  await site.onAll(": >/etc/pve/ha/resources.cfg");
  await site.plan(JUMBO);
  await site.onAll("echo 'vm: 100' >/etc/pve/ha/resources.cfg");
  expect(await expectExit(site.apply(), 3)).toContain("Proxmox HA is active");
});

it("stops HA for a rollback if it has become active since the run", async () => {
  await site.onAll(": >/etc/pve/ha/resources.cfg");
  await site.plan(JUMBO);
  await expectExit(site.apply(), 0);
  expect(await site.takeHaLog()).toEqual([]);
  await site.onAll("echo 'vm: 100' >/etc/pve/ha/resources.cfg");
  await expectExit(site.control("rollback"), 0);
  expect(await site.takeHaLog()).toEqual(HA_CYCLE);
});

it("leaves HA running if a second link is left alone", async () => {
  await site.reload({ 0: 8, 1: 7 });
  const ring = await site.ringId();
  await site.plan(JUMBO);
  await expectExit(site.apply(), 0);
  await expectExit(site.control("rollback"), 0);
  expect(await site.takeHaLog()).toEqual([]);
  expect(await site.ringId()).toBe(ring);
  await site.reload({ 0: 8 });
});

it("restores the network and then starts HA after the controller has died", async () => {
  await site.plan(JUMBO);
  const request = {
    ...{ planPath: join(site.desk, "plan.json"), fleetPath: join(site.desk, "pointsman.yaml") },
    ...{ stateFolder: site.stateFolder, configuration: null, systems: {}, skippedChecks: [], window: null },
    reach: { kind: "ssh", configFile: site.sshConfig },
    policy: { deadlineSeconds: 45, requestTimeoutMs: 6000, confirmMarginSeconds: 3 },
  } as const;
  const kill = { entry: "result", like: '^(?=.*"switch")(?=.*-p1")', when: "after" } as const;
  expect(await startController({ verb: "apply", kill, request }, site.wordsAtDesk(["env"])).end).toEqual({
    kind: "killed",
  });
  await expect.poll(() => site.on("n1", "ip link show eth1"), PATIENT).toContain("mtu 1500");
  expect(await site.takeHaLog()).toEqual(HA_CYCLE.slice(0, 6));
  // Their timers have minutes left.
  await site.onAll(
    'cd /var/lib/pointsman/records && for id in *-ha-*; do sh "$PWD/$id/program" extend "$id" 8; done',
  );
  const states = async () => (await site.onAll("systemctl is-active pve-ha-crm pve-ha-lrm || :")).join();
  await expect.poll(states, PATIENT).not.toMatch(/inactive|activating/);
  await expectExit(site.control("rollback"), 0);
});
