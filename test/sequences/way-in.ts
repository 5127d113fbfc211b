import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Site } from "../everyday/site.js";
import { type HostName, userOf } from "./hosts.js";
import type { Sequence } from "./steps.js";

/** The host that the operator jumps through, or works on. It is never switched off. */
export const HOST_OF_WAY = { direct: null, jump: "deb", node: "a1" } as const satisfies Record<
  Sequence["wayIn"],
  HostName | null
>;

const JUMP_BLOCK = /^Host jump\n.*?ProxyJump jump\n/s;

/** Does what the operator does to get in, with the present address of that host. Returns false if the office cannot log in there. */
export async function openWayIn(site: Site, sequence: Sequence, address: string): Promise<boolean> {
  const host = HOST_OF_WAY[sequence.wayIn];
  if (host === null) return true;
  const user = userOf(host, sequence.hasSudo);
  if (sequence.wayIn === "node") return logIn(site, `${user}@${address}`);
  const jump = `Host jump\n  HostName ${address}\n  User ${user}\n  HostKeyAlias ${host}\n`;
  const others = "Host * !jump !10.9.0.1 !10.7.0.14 !10.7.0.114\n  ProxyJump jump\n";
  writeFileSync(site.sshConfig, jump + others + readFileSync(site.sshConfig, "utf8").replace(JUMP_BLOCK, ""));
  return true;
}

/** Replaces the SSH session from the office, and gives its `SSH_CONNECTION` to the operator's commands. */
async function logIn(site: Site, login: string): Promise<boolean> {
  const key = readFileSync(join(site.sshConfig, "../id_ed25519"), "utf8");
  await site.feed("office", "umask 077; cat >/root/key", key);
  const ssh = "ssh -i /root/key -o StrictHostKeyChecking=no -o ConnectTimeout=5 -o ConnectionAttempts=4";
  const { stdout } = await site.attempt(
    "office",
    `systemctl stop session 2>/dev/null; : >/run/session
systemd-run --quiet --collect --unit session -p StandardOutput=file:/run/session ${ssh} ${login} 'printenv SSH_CONNECTION; sleep 3600'
for _ in $(seq 120); do [ -s /run/session ] && break; sleep 0.25; done; cat /run/session`,
  );
  site.variables["SSH_CONNECTION"] = stdout.trim();
  return stdout.trim() !== "";
}
