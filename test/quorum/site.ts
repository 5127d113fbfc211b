import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, vi } from "vitest";
import type { Run } from "../cli/command-line.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { SmallHome } from "../small-home/small-home.js";
import { corosyncConf, FLEET, NODES, networkFiles } from "./files.js";

/** Corosync, and its libraries that a lab host lacks. They are only unpacked, so nothing starts on this machine. */
const PACK = `set -e; mkdir packages; cd packages
apt-get -qq download corosync libcorosync-common4 libcfg7 libcmap4 libcpg4 libquorum5 libvotequorum8 libknet1 libnozzle1 \\
  libqb100 libstatgrab10 libnl-3-200 libnl-route-3-200 >&2
for file in *.deb; do dpkg-deb -x "$file" .; done
tar -c usr/sbin usr/lib $(ls -d lib)`;

/** Debian has no Proxmox HA. These units have the dependency of the real ones (pve-ha-manager, debian/), and log their starts and stops. */
const HA = `mkdir -p /etc/pve/ha /etc/corosync /var/lib/corosync; echo 'vm: 100' >/etc/pve/ha/resources.cfg
ln -s /etc/corosync/corosync.conf /etc/pve/
echo 'echo $(date +%s%N) $* >>/run/ha.log' >/run/ha.sh
for name in crm lrm; do
  printf '%s\\n' [Service] Type=oneshot RemainAfterExit=yes "ExecStart=sh /run/ha.sh start $name" "ExecStop=sh /run/ha.sh stop $name" \\
    >/etc/systemd/system/pve-ha-$name.service
done
printf '%s\\n' [Unit] Wants=pve-ha-crm.service After=pve-ha-crm.service >>/etc/systemd/system/pve-ha-lrm.service
systemctl start pve-ha-lrm; : >/run/ha.log`;

/** What a run that stops HA does on the three nodes, in order. */
export const HA_CYCLE = ["stop lrm", "stop crm", "start crm", "start lrm"].flatMap((event) =>
  NODES.map(() => event),
);

/** Three booted hosts with Debian's corosync on `eth1`, changed over SSH. */
export class CorosyncSite extends SmallHome {
  readonly stateFolder = join(this.desk, "..", "state");
  #version = 0;

  constructor(label: string) {
    super(label, { "pointsman.yaml": FLEET, ...networkFiles() });
  }

  override async open(): Promise<void> {
    const files = execFileSync("sh", ["-c", PACK], {
      cwd: join(this.desk, ".."),
      maxBuffer: 1e8,
      stdio: "pipe",
    });
    await super.open();
    await this.onAll(
      `set -e; base64 -d | tar -x --keep-directory-symlink -C /; ${HA}`,
      files.toString("base64"),
    );
    await this.#write({ 0: 8 });
    await this.onAll("corosync -t && systemd-run -q -u ring corosync -f");
    await this.settle();
  }

  onAll(script: string, input = ""): Promise<readonly string[]> {
    return Promise.all(NODES.map((host) => this.on(host, script, input)));
  }

  /** Does one manual step. */
  async reload(links: Readonly<Record<string, number>>): Promise<void> {
    await this.#write(links);
    await this.on("n1", "corosync-cfgtool -R");
    await this.settle();
  }

  /** Waits until all members and links are up. */
  async settle(): Promise<void> {
    const status = async () =>
      (await this.onAll("corosync-quorumtool -s; corosync-cfgtool -s || ! journalctl -u ring")).join();
    const isWhole = async () => expect(await status()).not.toMatch(/disconnected|Total votes: +[12]/);
    await vi.waitFor(isWhole, { timeout: 60_000, interval: 1000 });
  }

  /** It changes whenever a member leaves or joins. */
  ringId(): Promise<string> {
    return this.on("n1", "corosync-quorumtool -s | grep '^Ring ID'");
  }

  /** What HA's services have done since the last call. */
  async takeHaLog(): Promise<readonly string[]> {
    const lines = (await this.onAll("cat /run/ha.log; : >/run/ha.log")).join("\n").match(/.+/g) ?? [];
    return lines.sort().map((line) => line.replace(/^\d+ /, ""));
  }

  /** Writes `plan.json` for a change of all nodes, from their live state. Returns its text. */
  async plan(entry: object, source = ""): Promise<string> {
    writeFiles(this.desk, {
      source,
      "change.yaml": JSON.stringify({ version: 1, changes: [{ hosts: NODES, ...entry }] }),
    });
    const collected = await this.run("collect", "--ssh-config", this.sshConfig);
    const { code, stdout, stderr } = await this.run("plan", "--change", "change.yaml", "-o", "plan.json");
    expect(code, collected.stderr + stdout + stderr).toBe(0);
    return stdout;
  }

  apply(...options: readonly string[]): Promise<Run> {
    return this.control("apply", "plan.json", "--guarded", "--log-watch", "0", ...options);
  }

  /** Runs a command that drives a run. Its `stdout` has all that it printed. */
  async control(...words: readonly string[]): Promise<Run> {
    const done = await this.run(
      ...words,
      "--yes",
      "--ssh-config",
      this.sshConfig,
      "--state",
      this.stateFolder,
    );
    return { ...done, stdout: done.stderr + done.stdout };
  }

  async #write(links: Readonly<Record<string, number>>): Promise<void> {
    this.#version += 1;
    await this.onAll("cat >/etc/corosync/corosync.conf", corosyncConf(links, this.#version));
  }
}
