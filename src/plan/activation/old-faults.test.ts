import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Activation } from "#model/index.js";
import { findActivations, NIXOS_ACTIVATION } from "./index.js";

/** A host whose programs are the given scripts. `run` returns the exit code of a line, which sees `$STATE`. */
function hostWith(programs: Readonly<Record<string, string>>) {
  const directory = mkdtempSync(join(tmpdir(), "old-faults-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  symlinkSync(".", join(directory, "bin"));
  const env = { PATH: `${directory}:${process.env["PATH"]}`, SAVED: directory, SYSTEM: directory };
  return (line = "", state = ""): number | null =>
    spawnSync("sh", ["-c", line.replaceAll("/run/current-system", directory)], {
      env: { ...env, STATE: state },
    }).status;
}

function activationOf(at: string): Activation | undefined {
  return findActivations({ os: "debian", files: [{ at, before: "", after: "new" }] }).activations[0];
}

describe("A fault that was there before", () => {
  it("does not fail keepalived's step, even on another line, but a new one does", () => {
    const run = hostWith({ systemctl: ":", keepalived: 'printf "$STATE" >&2; exit 5' });
    const { save, activate } = activationOf("/etc/keepalived/keepalived.conf") ?? {};
    expect(run(save, "(Line 4) Truncating auth_pass\n")).toBe(0);
    expect(run(activate, "(Line 9) Truncating auth_pass\n")).toBe(0);
    expect(run(activate, "(Line 9) Truncating auth_pass\n(Line 2) Unknown keyword\n")).toBe(1);
  });

  it("does not fail a NixOS system, and no failed unit fails its undo", () => {
    const run = hostWith({
      readlink: 'echo "$SYSTEM"',
      systemctl: 'for unit in $STATE; do echo "$unit loaded failed failed"; done',
      "switch-to-configuration": "exit 4",
    });
    const { save, activate, undo } = NIXOS_ACTIVATION;
    expect(run(save, "backup.service")).toBe(0);
    expect(run(activate, "backup.service")).toBe(0);
    expect(run(activate, "backup.service sshd.service")).toBe(1);
    expect(run(activate, "")).toBe(1);
    expect(run(undo, "backup.service sshd.service")).toBe(0);
  });

  it("stops the step beforehand if netplan rejects a file that the change does not correct", () => {
    const run = hostWith({
      systemctl: ":",
      netplan: 'echo "/etc/netplan/$STATE:3:1: Error in network definition"; exit 1',
    });
    const { save, undo } = activationOf("/etc/netplan/50.yaml") ?? {};
    expect(run(save, "60.yaml")).toBe(1);
    expect(run(save, "50.yaml")).toBe(0);
    expect(run(undo, "50.yaml")).toBe(0);
  });

  it("stops the step beforehand if it is a masked unit", () => {
    const run = hostWith({ systemctl: 'echo "LoadState=$STATE"', keepalived: ":" });
    const { save } = activationOf("/etc/keepalived/keepalived.conf") ?? {};
    expect([run(save, "loaded"), run(save, "masked")]).toEqual([0, 1]);
  });
});
