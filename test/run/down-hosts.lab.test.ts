import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { labExec, labKill, labStart } from "#hosts/lab/index.js";
import { buildLab, removeLab } from "../../src/commands/lab/lab.js";
import { need } from "../builders/saved-fleet.js";
import { stanza } from "../builders/switch-sites.js";
import { runHere } from "../cli/in-process.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";
import { startController } from "../rollout-lab/kill-controller.js";
import { makeScratch } from "./incident-plan.js";

const LAB = "down";
const HOSTS = [1, 2, 3];
const scratch = makeScratch();
const folder = join(scratch.path, "site");
const stateFolder = join(scratch.path, "state");
const PLACES = { POINTSMAN_LAB_LABEL: "apdown", POINTSMAN_LAB_FOLDER: join(scratch.path, "labs") };
const REACH = ["--lab", LAB, "--state", stateFolder];

function interfaces(host: number, ...more: readonly string[]): string {
  return stanza("eth0", `address 10.1.0.${host}/24`, ...more);
}

async function pointsman(...args: readonly string[]) {
  const { code, stdout, stderr } = await runHere(folder, args, PLACES);
  return { code, text: `${stdout}${stderr}`.replaceAll("`", "").replace(/\s+/g, " ") };
}

async function succeed(...args: readonly string[]): Promise<string> {
  const { code, text } = await pointsman(...args);
  expect(code, text).toBe(0);
  return text;
}

/** Snapshots are named after a second. */
async function collect(): Promise<void> {
  await sleep(1000);
  const { code, text } = await pointsman("collect", "--lab", LAB);
  expect([0, 9], text).toContain(code);
}

function writeRoute(hosts: string, network: string): void {
  const entry = `{ hosts: ${hosts}, routes: { add: [{ to: ${network}, via: 10.1.0.254 }] } }`;
  writeFiles(folder, { "change.yaml": `version: 1\nchanges: [${entry}]\n` });
}

function planRoute(hosts: string, network: string, ...args: readonly string[]) {
  writeRoute(hosts, network);
  return pointsman("plan", "--change", "change.yaml", "-o", "plan.json", ...args);
}

const NO_IFUPDOWN = HOSTS.map((host) => `missing-tool:h${host}:ifupdown`);
const RUN = ["--yes", "--log-watch", "0", ...NO_IFUPDOWN.flatMap((name) => ["--accept", name]), ...REACH];
const APPLY = ["apply", "plan.json", "--guarded", "--sync", ...RUN];
const CHANGE = ["apply", "--change", "change.yaml", ...RUN];

async function hasRoute(host: string, network: string): Promise<boolean> {
  return (await labExec(LAB, host, ["ip", "route", "show", network])).stdout !== "";
}

function git(...args: readonly string[]): void {
  execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], {
    cwd: folder,
  });
}

function commit(): void {
  git("add", ".");
  git("commit", "-qm", "edit");
}

beforeAll(async () => {
  Object.assign(process.env, PLACES);
  mkdirSync(PLACES.POINTSMAN_LAB_FOLDER);
  const hosts = HOSTS.map((n) => [
    `h${n}`,
    { os: "debian", configuration: [{ ifupdown: `h${n}/interfaces` }] },
  ]);
  const ports = HOSTS.map((n) => ({ host: `h${n}`, link: "eth0" }));
  const fleet = {
    version: 1,
    name: LAB,
    hosts: {
      ...Object.fromEntries(hosts),
      gw: { role: "router", device: { links: { lan: ["10.1.0.254/24"] } } },
    },
    segments: { lan: { ports: [...ports, { host: "gw", link: "lan" }] } },
  };
  writeFiles(folder, {
    ...Object.fromEntries(HOSTS.map((n) => [`h${n}/interfaces`, interfaces(n)])),
    "pointsman.yaml": JSON.stringify(fleet),
    ".gitignore": "snapshots\nplan.json\n",
  });
  git("init", "-q");
  const source = { kind: "fleet", file: join(folder, "pointsman.yaml") } as const;
  need(await buildLab({ name: LAB, source, kind: "netns", operator: null }));
  // A namespace has its own /etc, but starts without config files.
  const script = 'mkdir -p /etc/network && printf %s "$1" >/etc/network/interfaces';
  for (const n of HOSTS) await labExec(LAB, `h${n}`, ["sh", "-c", script, "sh", interfaces(n)]);
  await collect();
});

afterAll(async () => {
  await removeLab(LAB);
  for (const name of Object.keys(PLACES)) delete process.env[name];
  scratch.remove();
});

describe("A host that is switched off", () => {
  it("stops a plan that was made before only if that touches it", async () => {
    await planRoute("[h1, h3]", "10.51.0.0/24");
    await labKill(LAB, "h3");
    const refused = await pointsman(...APPLY);
    expect(refused).toMatchObject({ code: 9, text: expect.stringContaining("--leave-out") });
    await planRoute("[h1]", "10.51.0.0/24");
    // Without `--sync`, so the next change has to catch up with this one.
    expect(await succeed("apply", "plan.json", ...RUN)).toContain("Continuing without h3");
    expect(await hasRoute("h1", "10.51.0.0/24")).toBe(true);
  });

  it("gets a change file that left it out from the next plan", async () => {
    writeRoute("[h1, h3]", "10.52.0.0/24");
    expect(await pointsman(...CHANGE)).toMatchObject({
      code: 3,
      text: expect.stringContaining("--leave-out h3"),
    });
    expect(await succeed(...CHANGE, "--leave-out", "h3")).toContain("h3 did not get this change");
    await labStart(LAB, "h3");
    expect(readFileSync(join(folder, "h3/interfaces"), "utf8")).toBe(interfaces(3));
    expect(await hasRoute("h3", "10.52.0.0/24")).toBe(false);
    const { stdout, stderr } = await runHere(folder, [...CHANGE, "--json"], PLACES);
    expect(stderr).toContain("Proved safe: 1 host changes");
    expect(JSON.parse(stdout)).toMatchObject({ outcome: { kind: "done" } });
    expect(await hasRoute("h3", "10.52.0.0/24")).toBe(true);
  });

  it("does not stop the rollback of a run that measured from it", async () => {
    await labKill(LAB, "h2");
    const rolledBack = await pointsman("rollback", "--yes", "--sync", ...REACH);
    expect(rolledBack).toMatchObject({ code: 0, text: expect.stringContaining("Continuing without h2") });
    expect(await hasRoute("h3", "10.52.0.0/24")).toBe(false);
  });

  it("gets committed edits that left it out from the next plan", async () => {
    commit();
    for (const host of ["h1", "h2"]) {
      const text = readFileSync(join(folder, host, "interfaces"), "utf8");
      writeFiles(folder, {
        [`${host}/interfaces`]: `${text.trimEnd()}\n  up ip route add 10.53.0.0/24 via 10.1.0.254\n`,
      });
    }
    await succeed("plan", "--leave-out", "h2", "-o", "plan.json");
    await succeed(...APPLY);
    commit();
    await labStart(LAB, "h2");
    // A measurement is not lost when the hosts are read again.
    await succeed("plan", "--measure", ...REACH);
    expect(await succeed("plan", "--refresh", "-o", "plan.json", ...REACH)).toMatch(
      /Proved.*: 1 host changes.* Saved the measurement/,
    );
    await succeed(...APPLY);
    expect(await hasRoute("h2", "10.53.0.0/24")).toBe(true);
    expect(await succeed("plan")).toContain("Nothing to do");
  });

  it("does not stop `resume`, which unlocks it once it is back", async () => {
    await planRoute("[h1]", "10.54.0.0/24");
    buildPointsman();
    const request = {
      stateFolder,
      planPath: join(folder, "plan.json"),
      fleetPath: join(folder, "pointsman.yaml"),
      reach: { kind: "lab", name: LAB },
      policy: { logWatchSeconds: 0 },
      configuration: null,
      systems: {},
      skippedChecks: [],
      accepted: NO_IFUPDOWN,
      window: null,
    } as const;
    const killed = startController({ verb: "apply", request, kill: { entry: "decision", when: "before" } });
    expect(await killed.end).toEqual({ kind: "killed" });
    // The hosts have the route, but would lose it when their timers run out.
    expect(await pointsman(...CHANGE)).toMatchObject({
      code: 3,
      text: expect.stringContaining("is unfinished"),
    });
    await labKill(LAB, "h3");
    expect(await succeed("resume", "--sync", ...REACH)).toContain(
      "h3 did not answer and may still be locked",
    );
    expect(await hasRoute("h1", "10.54.0.0/24")).toBe(true);
    await labStart(LAB, "h3");
    await succeed("resume", ...REACH);
  });

  it("is watched by the gates if it has come back", async () => {
    await planRoute("[h1]", "10.55.0.0/24", "--leave-out", "h3");
    const cable = (command: string): string =>
      `${process.execPath} ${join(ROOT, "bin/pointsman")} lab ${command} ${LAB} h3 eth0`;
    const hooks = ["--hook-before", cable("cut"), "--hook-after", cable("heal")];
    const { code, text } = await pointsman(...APPLY, "--gate-timeout", "10", ...hooks);
    expect(text).toContain("10.1.0.3");
    expect(code).not.toBe(0);
    expect(await hasRoute("h1", "10.55.0.0/24")).toBe(false);
  });
});
