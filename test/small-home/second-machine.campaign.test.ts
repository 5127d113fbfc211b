import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { sha256Of, slowDigestOf } from "#model/index.js";
import { unpackCopies } from "../builders/host-copies.js";
import { runProgram } from "../builders/run-program.js";
import { ROOT } from "../repository/root.js";
import { type ControllerOrder, startController } from "../rollout-lab/kill-controller.js";
import { commitAll } from "../run/scratch-run.js";
import { FLEET, HOSTS, SmallHome } from "./small-home.js";

const PROGRAM = join(ROOT, "bin/pointsman");
const SECRET = "Blue7Walrus42x";
const UPLINK = `auto eth0\niface eth0 inet static\n  address 10.7.0.11/24\n  gateway 10.7.0.1\n# password: ${SECRET}\n`;
const OFFICE = "10.8.9.5";

const home = new SmallHome("second", { "n1/uplink": UPLINK, ".gitignore": "*.json\nsnapshots\n" });
const scratch = join(home.desk, "..");
const [clone, deskState] = [join(scratch, "clone"), join(scratch, "desk-state")];
const officeConfig = join(scratch, "office-ssh");
const AT_DESK = ["--ssh-config", home.sshConfig, "--state", deskState];
const UNREAD = ["--accept", "not-read:scan:n2", "--accept", "not-read:connections:n2"];
let commit: string;
let oldFiles: readonly string[];

beforeAll(async () => {
  await home.open();
  // The user of n2 may run only the host program.
  const rule = await home.run("init", "--sudoers", "ops");
  await home.on("n2", "cat >/etc/sudoers.d/ops; chmod 644 /etc/netplan/*", rule.stdout);
  const program = await home.run("init", "--host-program");
  const path = "/var/lib/pointsman/pointsman-host";
  await home.on(
    "n2",
    `install -d -m 0700 /var/lib/pointsman; cat >${path}; chmod 700 ${path}`,
    program.stdout,
  );
  await home.on("gw", `ip addr add ${OFFICE}/32 dev lo; sysctl -w net.ipv4.conf.all.arp_announce=2`);
  writeFileSync(officeConfig, `BindAddress ${OFFICE}\n${readFileSync(home.sshConfig, "utf8")}`);
  commit = commitAll(home.desk);
  cpSync(home.desk, clone, { recursive: true });
  oldFiles = await home.filesOf();
});
afterEach(async () => {
  await home.on("desk", "ip link set eth0 up; ip route replace default via 10.7.0.1 dev eth0 onlink");
  // The desk is a host of its own runs, and nobody else can unlock it.
  await home.run("resume", ...AT_DESK);
});
afterAll(() => home.remove());

/** Runs Pointsman in a clone behind the router. It shares neither a home nor the host program's state with the desk. */
async function inOffice(...args: readonly string[]) {
  const own = join(scratch, "office");
  mkdirSync(own, { recursive: true });
  const env = { PATH: process.env["PATH"], HOME: own, POINTSMAN_STATE: join(own, "host") };
  const words = home.wordsInNetwork("gw", [process.execPath, PROGRAM, ...args, "--ssh-config", officeConfig]);
  const { code, stdout, stderr } = await runProgram(words, { cwd: clone, env });
  return { code, text: `${stdout}${stderr}`.replaceAll("`", "").replace(/\s+/g, " ") };
}

async function plan(changes: string, ...args: readonly string[]): Promise<void> {
  writeFileSync(join(home.desk, "change.json"), `version: 1\nchanges: [${changes}]\n`);
  const words = ["plan", "--from", ".", "--change", "change.json", "-o", "plan.json", ...args];
  const { code, stdout, stderr } = await home.run(...words);
  expect(code, stdout + stderr).toBe(0);
}

async function loseDesk(): Promise<void> {
  rmSync(deskState, { recursive: true });
  await home.on("desk", "ip link set eth0 down");
}

async function applyAndDie(kill: ControllerOrder["kill"]): Promise<void> {
  const request = {
    planPath: join(home.desk, "plan.json"),
    fleetPath: join(home.desk, "pointsman.yaml"),
    stateFolder: deskState,
    reach: { kind: "ssh", configFile: home.sshConfig },
    policy: { logWatchSeconds: 0 },
    configuration: null,
    systems: {},
    skippedChecks: [],
    accepted: ["not-read:scan:n2", "not-read:connections:n2"],
    window: null,
  } as const;
  const prefix = home.wordsAtDesk(["env", "-C", home.desk]);
  expect(await startController({ verb: "apply", request, kill }, prefix).end).toEqual({ kind: "killed" });
  await loseDesk();
}

async function rollBackInOffice(): Promise<void> {
  const { code, text } = await inOffice("rollback", "--yes");
  expect(code, text).toBe(0);
  expect(await home.filesOf()).toEqual(oldFiles);
}

const WIDER = "{ hosts: [n1, n2, n3], prefix: 23 }";
const APPLY = [
  "apply",
  "plan.json",
  "--yes",
  "--guarded",
  "--log-watch",
  "0",
  "--no-sync",
  ...UNREAD,
  ...AT_DESK,
];

describe("A colleague in another subnet, with a clone and a login,", { timeout: 600_000 }, () => {
  it("sees a finished run and rolls it back after its machine is gone, and no host has learnt a secret", async () => {
    await plan(WIDER);
    const applied = await home.run(...APPLY, "--hook-after", "echo said-by-the-hook");
    expect(applied.code, applied.stdout + applied.stderr).toBe(0);
    await loseDesk();
    const written = `${await home.on("n1", "cat /etc/network/interfaces.d/10-uplink")}\n`;
    const secrets = [SECRET, ...[UPLINK, written].flatMap((text) => [sha256Of(text), slowDigestOf(text)])];
    for (const host of HOSTS) {
      const kept = unpackCopies(await home.on(host, "cat /var/lib/pointsman/runs/*"));
      expect(kept.includes(sha256Of(UPLINK))).toBe(host === "n1");
      expect(kept).not.toContain("said-by-the-hook");
      if (host !== "n1") expect(secrets.filter((secret) => kept.includes(secret))).toEqual([]);
    }
    const listed = await inOffice("status", "--list");
    expect(listed.text).toMatch(new RegExp(`Done \\S+@\\S+ ${commit.slice(0, 8)} n1,n2,n3 .*/24 -> .*/23`));
    expect(await inOffice("status")).toEqual({ code: 0, text: expect.stringMatching(/^Done: /) });
    await rollBackInOffice();
    expect((await inOffice("status", "--list")).text).toContain("Rolled back");
    expect(readFileSync(join(clone, "pointsman.yaml"), "utf8")).toBe(FLEET);
  });

  it("finishes a run that died before its confirmation, with the files that only the hosts have", async () => {
    await plan(WIDER);
    await applyAndDie({ entry: "result", like: '"switch"', when: "after" });
    expect((await inOffice("status")).text).toMatch(/^Not finished: .* It was last run by /);
    const { code, text } = await inOffice("resume");
    expect(code, text).toBe(0);
    expect((await home.filesOf()).map((file) => file.includes("/23"))).toEqual([true, true, true]);
    expect((await home.filesOf())[0]).toContain(SECRET);
    await rollBackInOffice();
  });

  it("is not taken for the fleet's operator, and applies a change that keeps the operator's way in", async () => {
    const at = async (...args: readonly string[]) => {
      const { code, text } = await inOffice(...args, "--sync");
      return [code, text] as const;
    };
    for (const words of [["collect"], ["verify"]]) {
      const { code, text } = await inOffice(...words);
      expect(code, text).toBe(0);
    }
    const diagnosed = await inOffice("diagnose");
    expect(diagnosed.text).toContain("No expected flow fails.");
    const apply = ["apply", "--change", "change.json", "--yes", "--log-watch", "0", ...UNREAD];
    writeFileSync(
      join(clone, "change.json"),
      "version: 1\nchanges: [{ hosts: n1, routes: [10.7.0.90/32 via 10.7.0.13] }]\n",
    );
    expect(await at(...apply)).toEqual([3, expect.stringContaining("desk")]);
    writeFileSync(join(clone, "change.json"), `version: 1\nchanges: [${WIDER}]\n`);
    expect(await at(...apply)).toEqual([0, expect.stringContaining("Done")]);
    await rollBackInOffice();
  });

  it("finishes a guarded run", async () => {
    await plan("{ hosts: [n1, n3], sysctls: { net.core.somaxconn: 5000 } }", "--guarded");
    await applyAndDie({ entry: "intent", like: '"confirm"', when: "before" });
    const { code, text } = await inOffice("resume");
    expect(code, text).toBe(0);
    for (const host of ["n1", "n3"]) expect(await home.on(host, "sysctl -n net.core.somaxconn")).toBe("5000");
    await rollBackInOffice();
  });

  it("finds a host that the run has moved", async () => {
    await plan("{ renumber: { n3: 10.7.0.33 } }");
    await applyAndDie({ entry: "note", like: "final-matrix", when: "after" });
    const { code, text } = await inOffice("abort");
    expect(code, text).toBe(0);
    expect(await home.filesOf()).toEqual(oldFiles);
  });

  it("aborts a run that is still active, and the first machine learns of that", async () => {
    await plan(WIDER);
    const [program, ...rest] = home.wordsAtDesk([process.execPath, PROGRAM, ...APPLY, "--wait-confirm"]);
    const child = spawn(program, rest, { cwd: home.desk });
    onTestFinished(() => void child.kill("SIGKILL"));
    let said = "";
    child.stderr.on("data", (piece) => {
      said += piece;
    });
    await expect
      .poll(() => said.includes("pointsman confirm") || child.exitCode !== null, { timeout: 120_000 })
      .toBe(true);
    expect(child.exitCode, said).toBeNull();
    expect(await inOffice("confirm")).toEqual({ code: 3, text: expect.stringContaining("another machine") });
    const ended = once(child, "close");
    const { code, text } = await inOffice("abort");
    expect(code, text).toBe(0);
    await home.run("confirm", "--state", deskState);
    await ended;
    expect(await home.filesOf()).toEqual(oldFiles);
    expect((await home.run("status", ...AT_DESK)).stdout).toMatch(/^Rolled back: /);
  });
});
