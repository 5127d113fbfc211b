import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { withDefinitions } from "#model/index.js";
import { newFileMode } from "#plan/file/index.js";
import { ROOT } from "../repository/root.js";

const SCRIPT = `${withDefinitions(readFileSync(join(ROOT, "host/6-files.sh"), "utf8"))}
empty() { :; }
chmod() { printf '0%s' "$1"; }
target=$1
create_file ''`;

it.each([
  ["/etc/netplan/50.yaml", "0600"],
  ["/etc/NetworkManager/system-connections/Wired connection 1", "0600"],
  ["/run/NetworkManager/system-connections/a.nmconnection", "0600"],
  ["/etc/rancher/k3s/config.yaml.d/a.yaml", "0600"],
  ["/etc/wireguard/wg0.conf", "0600"],
  ["/etc/systemd/network/10.network", "0644"],
  ["/opt/etc/netplan/notes", "0644"],
])("A new %s gets mode %s, in the plan and on the host", (at, mode) => {
  expect(newFileMode(at).mode).toBe(mode);
  expect(execFileSync("sh", ["-c", SCRIPT, "sh", at], { encoding: "utf8" })).toBe(mode);
});
