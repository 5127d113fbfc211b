import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { labExec, labStateFolder, labWords, openLab } from "#hosts/lab/index.js";
import { hostId } from "#model/index.js";
import { shellCommand } from "#model/text/index.js";
import { LAB_USER } from "../builders/lab-login.js";

const KEY = "/etc/ssh/lab-key";

const SERVER = `HostKey ${KEY}
AuthorizedKeysFile ${KEY}.pub
AllowUsers ${LAB_USER}
PidFile none
`;

/**
 * Of a bare namespace, only /etc is its own. sudo drops the variables that name its state directory and keep it from this machine's
 * systemd, so it gets a /var/lib and a /run of its own too.
 */
const PREPARE = `set -e
mount -t tmpfs -o mode=755 tmpfs /var/lib; ln -s "$1" /var/lib/pointsman
mount -t tmpfs -o mode=755 tmpfs /run; mkdir /run/sshd
install -m 600 "$2" ${KEY}; install -m 644 "$2.pub" ${KEY}.pub; cat >/etc/ssh/lab-config
useradd -l -M -d / -s /bin/sh -p '*' ${LAB_USER}`;

/**
 * Lets the lab's user log in to bare namespaces, whose consoles are root's. Each login starts an sshd at the host's console, so like that
 * console it needs no network.
 *
 * @returns the path of the SSH config, in that new directory.
 */
export async function openSshDoors(lab: string, hosts: readonly string[], folder: string): Promise<string> {
  const [key, known, config] = [join(folder, "key"), join(folder, "known_hosts"), join(folder, "config")];
  mkdirSync(folder);
  await promisify(execFile)("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  for (const host of hosts) {
    const words = ["sh", "-c", PREPARE, "sh", labStateFolder(openLab(lab), hostId(host)), key] as const;
    const { code, stderr } = await labExec(lab, host, words, { input: SERVER });
    if (code !== 0) throw new Error(`${host} got no SSH server: ${stderr}`);
  }
  const server = ["/usr/sbin/sshd", "-i", "-f", "/etc/ssh/lab-config"] as const;
  const doors = hosts.map(
    (host) => `Host ${host}\n  ProxyCommand ${shellCommand(labWords(lab, host, server))}\n`,
  );
  writeFileSync(known, `* ${readFileSync(`${key}.pub`, "utf8")}`);
  writeFileSync(
    config,
    `${doors.join("")}Host *
  ProxyCommand false
  User ${LAB_USER}
  IdentityFile "${key}"
  IdentitiesOnly yes
  UserKnownHostsFile "${known}"
  KexAlgorithms curve25519-sha256
`,
    { mode: 0o600 },
  );
  return config;
}
