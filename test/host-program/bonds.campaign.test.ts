import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { ensureRoot } from "#hosts/lab/index.js";
import { findActivations } from "#plan/activation/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";
import { makeScratch } from "../run/incident-plan.js";
import { guarded } from "./guarded-host.js";
import { stageChange } from "./test-host.js";

const FILE = "/etc/netplan/main.yaml";
const UPLINK = "addresses: [10.9.0.3/24], routes: [{ to: default, via: 10.9.0.1 }]";
const PLAIN = `network:
  ethernets:
    eth0: { ${UPLINK} }
`;
const BONDED = `network:
  ethernets: { eth0: {}, eth1: {} }
  bonds:
    bond0: { interfaces: [eth0, eth1], parameters: { mode: active-backup, mii-monitor-interval: 100 }, ${UPLINK} }
  vlans:
    vlan20: { id: 20, link: bond0, addresses: [10.20.0.3/24] }
`;

/** The guest's writes to the lab's root stay in its memory. With a read-only /sys, networkd does not wait for udev. */
const GUEST = `mount --bind "$1" "$1"; mount --bind . "$1/mnt"; cd "$1"
mount -t proc proc proc; mount --rbind /dev dev; mount -t tmpfs run run; mount --bind -o ro /sys sys
exec chroot . sh -e /mnt/host.sh`;

/** Only D-Bus and networkd run, because a whole boot is slow in the guest. One route is in no file. */
const HOST = `cd /mnt; cp before.yaml ${FILE}; cp -r state /var/lib/pointsman; mkdir -p /run/dbus /run/systemd
echo 0123456789abcdef0123456789abcdef >/etc/machine-id
ip netns add switch; ip -n switch link add lan up type bridge; ip -n switch addr add 10.9.0.1/24 dev lan
for n in 0 1; do ip link add eth$n type veth peer name port$n netns switch; ip -n switch link set port$n master lan up; done
netplan generate; dbus-daemon --system; /lib/systemd/systemd-networkd &
record() {
  for try in $(seq 30); do ! fping -q -r 0 10.9.0.1 || break; sleep 1; done
  sleep 3
  { fping 10.9.0.1; ip -br -4 addr; ip route; ip -br link show up; grep -r -e Mode -e Interval -e Interface /proc/net/bonding || :; } | sort >$1
}
host() { POINTSMAN_NEVER_BOOTS=1 POINTSMAN_TIMER=loop sh program "$@"; }
record before; ip route add 10.8.0.0/24 via 10.9.0.77; record before
host arm run-p1 3000; host switch run-p1; record applied
host revert run-p1; record undone`;

const scratch = makeScratch();
afterAll(() => scratch.remove());

it.each([
  ["creates", PLAIN, BONDED],
  ["removes", BONDED, PLAIN],
])("A netplan change that %s a bond and a VLAN is undone", async (name, before, after) => {
  const cwd = join(scratch.path, name);
  writeFiles(cwd, { "host.sh": HOST, "before.yaml": before, program: readHostProgram().text });
  const { activations } = findActivations({ os: "ubuntu", files: [{ at: FILE, before, after }] });
  await stageChange(
    async ([, id, file], text = "") => {
      writeFiles(cwd, { [`state/staged/${id}/${file}`]: text });
      return { code: 0, stdout: "", stderr: "" };
    },
    "run-p1",
    guarded("", "", { activations, files: [{ path: FILE, text: after }] }),
  );
  execFileSync(join(ROOT, "tools/full-kernel.sh"), ["sh", "-ec", GUEST, "sh", await ensureRoot()], {
    cwd,
    stdio: "pipe",
  });
  const recorded = (moment: string): string => readFileSync(join(cwd, moment), "utf8");
  expect(recorded("applied")).toContain(`default via 10.9.0.1 dev ${after === BONDED ? "bond0" : "eth0"}`);
  expect(recorded("applied").includes("vlan20")).toBe(after === BONDED);
  expect(recorded("undone")).toBe(recorded("before"));
});
