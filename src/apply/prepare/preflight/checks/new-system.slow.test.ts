import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PreflightCheck } from "#apply/engine/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { err, hostId, ok } from "#model/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { writeFiles } from "../../../../../test/cli/snapshot-files.js";
import { standInFor } from "../../../../../test/run/scratch-run.js";
import { PREFLIGHT_CHECKS, preflight } from "../preflight.js";

const H = hostId("h1");
const STORE = `/nix/store/${"0".repeat(32)}`;
const REBUILT = `/nix/store/${"1".repeat(32)}`;
const RUNNING = {
  k3s: `${STORE}-k3s-1.31.4+k3s1/bin/k3s server --node-ip=10.0.0.1`,
  kernel: `${STORE}-linux-6.6.68/bzImage`,
  systemd: `${STORE}-systemd-256.8`,
  packages: `${STORE}-openssh-9.8p1\n${STORE}-nixos-system-h1-24.11.1\n`,
  units: { "network-setup.service": "old", "sshd.service": "old", "firewall.service": "old" },
};

let folder: string;

beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "pointsman-test-")));
  standInFor({ "nix-store": 'cat "$3/closure"' });
});
afterEach(() => rmSync(folder, { recursive: true }));

function writeSystem(name: string, parts: typeof RUNNING): string {
  const system = join(folder, name);
  const units = { ...parts.units, "k3s.service": `[Service]\nExecStart=${parts.k3s}\n` };
  mkdirSync(system);
  writeFiles(join(system, "etc/systemd/system"), units);
  writeFiles(system, { closure: parts.packages });
  for (const link of ["kernel", "systemd"] as const) symlinkSync(parts[link], join(system, link));
  return system;
}

/** Runs scripts on this machine, where a directory stands for the running system and the profile. */
const sessionOf: SessionOf = async () =>
  ok({
    run: async ({ words: [program, ...words] }) => {
      const here = words.map((word) =>
        word.replace(/^\/run\/current-system$|\/nix\/var\/nix\/profiles\/system/, join(folder, "running")),
      );
      return {
        kind: "ended",
        code: 0,
        stdout: execFileSync(program, here, { encoding: "utf8" }),
        stderr: "",
      };
    },
    close: async () => undefined,
  });

interface Given {
  readonly accepted?: readonly string[];
  readonly isGuarded?: boolean;
  readonly sessionOf?: SessionOf;
}

async function inspect(
  next: Partial<typeof RUNNING> | null,
  given: Given = {},
): Promise<readonly PreflightCheck[]> {
  const running = writeSystem("running", RUNNING);
  const system = next === null ? running : writeSystem("next", { ...RUNNING, ...next });
  const guarded = { files: [], activations: [], checks: [], timeoutSeconds: 1 };
  const step = { host: H, forward: [], revert: [], persist: [{ kind: "nixos-system", system } as const] };
  const gate = { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 };
  const steps = [given.isGuarded ? { ...step, guarded } : step];
  const checks = await preflight({
    program: programWith({ hosts: [H], phases: [{ number: 1, steps, gate, expected: [] }] }),
    fleet: null,
    clusters: [],
    reach: { open: async () => err({ kind: "refused", why: "unused", hint: "" }) },
    sessionOf,
    statusOf: async () => err("unused"),
    measure: async () => [],
    configurationFolder: null,
    nowMs: () => 0,
    skipped: [...PREFLIGHT_CHECKS, "new-system"],
    ...given,
  });
  return checks.filter(({ name }) => name === "new-system");
}

describe("A new NixOS system", () => {
  it("passes if only its network and the flags of k3s differ", async () => {
    const units = { ...RUNNING.units, "network-setup.service": "new", "vlan5-netdev.service": "new" };
    const packages = RUNNING.packages.replace("24.11.1", "24.11.2");
    const checks = await inspect({ k3s: RUNNING.k3s.replace("10.0.0.1", "10.0.0.2"), units, packages });
    expect(checks).toMatchObject([{ outcome: "ok" }]);
  });

  it.each([
    ["k3s-1.32.1+k3s1", { k3s: RUNNING.k3s.replace("1.31.4", "1.32.1") }],
    ["k3s-1.31.4+k3s1", { k3s: RUNNING.k3s.replace(STORE, REBUILT) }],
    ["linux-6.12.8", { kernel: `${STORE}-linux-6.12.8/bzImage` }],
    ["systemd-257.2", { systemd: `${STORE}-systemd-257.2` }],
    ["no-k3s", { k3s: "" }],
  ])("stops the run at %s, proved or guarded", async (name, next) => {
    const checks = await inspect(next, { isGuarded: name.startsWith("k3s") });
    expect(checks).toMatchObject([{ outcome: "failed", waivers: [name] }]);
  });

  it("stops at each difference that was not accepted by its own name", async () => {
    const next = { kernel: `${STORE}-linux-6.12.8/bzImage`, systemd: `${STORE}-systemd-257.2` };
    expect(await inspect(next, { accepted: ["linux-6.12.8", "systemd"] })).toMatchObject([
      { outcome: "failed", waivers: ["systemd-257.2"] },
      { outcome: "warning", waivers: ["linux-6.12.8"] },
    ]);
  });

  it.each([
    [false, "`firewall.service`, `sshd.service`"],
    [true, "`sshd.service`"],
  ])("has its other differences listed (guarded: %s)", async (isGuarded, listed) => {
    const units = { ...RUNNING.units, "sshd.service": "new", "firewall.service": "new" };
    const checks = await inspect({ units, packages: `${STORE}-openssh-9.9p1\n` }, { isGuarded });
    expect(checks).toMatchObject([{ outcome: "failed", waivers: ["other-changes:h1"] }]);
    expect(checks[0]?.detail).toContain(`units ${listed}; packages \`openssh\` 9.8p1 -> 9.9p1.`);
  });

  it("stops the run if it is the running one, and so lacks the change", async () => {
    expect(await inspect(null)).toMatchObject([{ outcome: "failed", waivers: ["unchanged-system-h1"] }]);
  });

  it("stops the run if it cannot be compared", async () => {
    const checks = await inspect({}, { sessionOf: async () => err({ why: "no login" }) });
    expect(checks).toMatchObject([{ outcome: "failed", waivers: ["uncompared-system-h1"] }]);
  });
});
