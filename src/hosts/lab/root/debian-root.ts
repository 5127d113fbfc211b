import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LEFT_OUT, MASKED, NOT_ENABLED, PACKAGES, SSHD_CONFIGURATION, SUITE } from "./recipe.js";
import { runLogged } from "./run-logged.js";

/** The ordered steps that build the Debian root in an empty directory, keyed by the name shown on failure. */
export function debianSteps(root: string, mirror: string, log: string): Record<string, () => unknown> {
  return {
    debootstrap: async () => {
      const options = ["--variant=minbase", `--include=${PACKAGES.join(",")}`];
      await runLogged(["debootstrap", ...options, SUITE, root, mirror], log);
    },
    "leave out": () => leaveOut(root),
    services: () => chooseServices(root),
    identity: () => takeIdentity(root),
  };
}

function leaveOut(root: string): void {
  for (const path of LEFT_OUT) rmSync(join(root, path), { recursive: true, force: true });
  const keys = readdirSync(join(root, "etc/ssh")).filter((name) => name.startsWith("ssh_host_"));
  for (const name of keys) rmSync(join(root, "etc/ssh", name));
}

function chooseServices(root: string): void {
  const units = join(root, "etc/systemd/system");
  for (const path of NOT_ENABLED) rmSync(join(root, path), { force: true });
  for (const unit of MASKED) {
    rmSync(join(units, unit), { force: true });
    symlinkSync("/dev/null", join(units, unit));
  }
  writeFileSync(join(root, "etc/ssh/sshd_config.d/pointsman-lab.conf"), SSHD_CONFIGURATION);
}

/** Each host gets its own machine id at first boot, so the file must be empty and D-Bus must not keep a separate one. */
function takeIdentity(root: string): void {
  writeFileSync(join(root, "etc/machine-id"), "");
  mkdirSync(join(root, "var/lib/dbus"), { recursive: true });
  symlinkSync("/etc/machine-id", join(root, "var/lib/dbus/machine-id"));
  writeFileSync(join(root, "etc/resolv.conf"), "");
}
