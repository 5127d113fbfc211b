import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import { installSystemPackages } from "../../tools/install.js";
import { VirtualMachine } from "./machine.js";

const HOUR = 3_600_000;
const RUN = '--yes --request-timeout 120 --ssh-config "$SSH_CONFIG"';
const BOOTS = 2;
const TIMER_SECONDS = 90;
const IS_IN_INITRAMFS = "zstd -dc </initrd.img | grep -aq 10-nic.link";

const log = join(mkdtempSync(join(tmpdir(), "virtual-machine-")), "commands.log");

/** Each link with its flags, master, MTU and MAC address, then the addresses and routes. */
const STATE = `ip -o link | sed -E 's/^[0-9]+: //; s/ qdisc [^ ]+//; s/ mode .* link.ether/ /; s/ brd .*//' | sort
  ip -4 -o address | awk '{ print $2, $4 }' | sort; ip route | sort`;

/** Keeps the CPU busy while the bond is set up, as a server's other services do. */
const BUSY_BOOT = `cat >/etc/systemd/system/busy.service <<'END'
[Unit]
DefaultDependencies=no
[Service]
ExecStart=sh -c 'until [ -e /sys/class/net/bond0 ]; do sleep 0.05; done; seq 10 | xargs -P 10 -n 1 timeout 6 yes >/dev/null || true'
[Install]
WantedBy=sysinit.target
END
systemctl -q enable busy`;

beforeAll(() => installSystemPackages(new Map([["qemu-system-x86_64", "qemu-system-x86"]])), HOUR);

describe.each([
  { tool: "netplan", parent: "bond0", slot: 3 },
  { tool: "ifupdown2", parent: "vmbr0", slot: 4 },
] as const)("$tool", ({ tool, parent, slot }) => {
  const uplink = `ens${slot}`;
  let vm: VirtualMachine;

  beforeAll(async () => {
    process.stdout.write(`Commands and their output are in ${log}\n`);
    vm = new VirtualMachine(tool, log);
    await vm.turnOn();
    await vm.sh('pointsman init vm --ssh-config "$SSH_CONFIG"');
  }, HOUR);
  afterAll(() => vm.remove(), HOUR);

  const plan = (entries: readonly string[], options = ""): Promise<string> =>
    vm.sh(`echo '{ version: 1, changes: [${entries.join(", ")}] }' >change.yaml
      pointsman plan --refresh --change change.yaml -o plan.json ${options}`);
  const check = (): Promise<string> => vm.sh("pointsman collect && pointsman check 2>&1");
  const readState = (): Promise<string> => vm.on(`sleep 5; ${STATE}`);

  it("a pinned name passes its trial boot, and a rollback takes it away again", async () => {
    const before = await readState();
    await plan([`{ hosts: vm, rename: { ${uplink}: lan0 } }`]);
    expect((await vm.attempt(`pointsman apply plan.json --guarded ${RUN}`)).code).toBe(EXIT.usage);
    await vm.sh(`pointsman apply plan.json --guarded --reboot all --sync ${RUN}`);
    expect((await readState()).split("\n").toSorted()).toEqual(
      before.replaceAll(uplink, "lan0").split("\n").toSorted(),
    );
    expect(await check()).toContain("no findings");
    expect((await vm.attempt(`pointsman rollback ${RUN}`)).code).toBe(EXIT.done);
    expect(await readState()).toBe(before);
    expect(await check()).toContain("no findings");
  });

  describe("a file that locks it out at boot", () => {
    const planLockOut = async (activate: string): Promise<void> => {
      await vm.sh(
        `printf '%s\\n' '[Match]' MACAddress=52:54:00:00:01:0${slot} '[Link]' Name=lan0 >../10-nic.link`,
      );
      const file = "{ from: ../10-nic.link, to: /etc/systemd/network/10-nic.link }";
      await plan(
        [`{ hosts: vm, files: [${file}], activate: "${activate}", undo: "true" }`],
        `--accept lost-nic-name:vm:${uplink}`,
      );
    };
    const APPLY = `pointsman apply plan.json --guarded --reboot first --reboot-timeout ${TIMER_SECONDS} ${RUN}`;

    it("is taken back by the timer, also from the initramfs", async () => {
      const before = await readState();
      await planLockOut(`update-initramfs -u && ${IS_IN_INITRAMFS}`);
      expect((await vm.attempt(`${APPLY} --activation-timeout 600`)).code).toBe(EXIT.rolledBack);
      expect(await readState()).toBe(before);
      expect(await vm.on(`${IS_IN_INITRAMFS} || echo restored`)).toBe("restored");
    });

    it("is taken back without the controller", async () => {
      const [before, boot] = [await readState(), await vm.readBootId()];
      await planLockOut("true");
      const isDown = "until ! ping -c 3 -W 1 10.10.0.11 >/dev/null; do sleep 1; done";
      await vm.attempt(`${APPLY} & timeout 600 sh -c '${isDown}'; kill -9 $!`);
      expect(await vm.readBootId()).not.toBe(boot);
      expect(await readState()).toBe(before);
      expect((await vm.attempt(`pointsman resume ${RUN}`)).code).toBe(EXIT.rolledBack);
    });
  });

  it("a bond with a VLAN passes its trial boot, and comes up the same from busy boots", async () => {
    await plan([
      "{ hosts: vm, bond: { name: bond0, ports: [ens3, ens4] } }",
      `{ hosts: vm, link: ${parent}, vlan: { id: 30 }, network: 10.30.0.0/24 }`,
    ]);
    // As a kubelet does to stop its pods.
    await vm.on("systemd-run -q systemd-inhibit --what=shutdown --mode=delay sleep 600");
    await vm.sh(`pointsman apply plan.json --guarded --reboot first --sync ${RUN}`);
    const changed = await readState();
    expect(changed.match(/SLAVE,UP,LOWER_UP/g)).toHaveLength(2);
    await vm.on(BUSY_BOOT);
    for (let boot = 1; boot <= BOOTS; boot += 1) {
      await vm.reboot();
      expect(await readState(), `boot ${boot}`).toBe(changed);
    }
  });

  // QEMU's e1000e keeps its carrier when the cable is pulled.
  it("without the cable of its virtio NIC the bond still answers, and `check` says so", async () => {
    await vm.setCable("ens3", "off");
    await vm.readBootId();
    expect(await check()).toMatch(/bond-not-redundant.*ens3.? has no carrier/s);
    await vm.setCable("ens3", "on");
    await vm.on("sleep 5");
    expect(await check()).not.toContain("bond-not-redundant");
  });
});

describe("NICs that a vendor's files name", () => {
  const PIN = "/usr/local/lib/systemd/network/50-pmx-nic0.link";
  const APPLY = `pointsman apply plan.json --guarded --reboot first --sync ${RUN}`;
  let vm: VirtualMachine;

  beforeAll(async () => {
    process.stdout.write(`Commands and their output are in ${log}\n`);
    vm = new VirtualMachine("vendor", log);
    await vm.turnOn();
    await vm.sh('pointsman init vm --ssh-config "$SSH_CONFIG"');
  }, HOUR);
  afterAll(() => vm.remove(), HOUR);

  const plan = (): Promise<string> =>
    vm.sh(`echo '{ version: 1, changes: [{ hosts: vm, rename: { nic0: lan0, em1: lan1 } }] }' >change.yaml
      pointsman plan --refresh --change change.yaml -o plan.json`);
  /** The bridge's port, through which the login arrives, and the file that udev has applied to it. */
  const readPort = (): Promise<string> =>
    vm.on(`port=$(ls /sys/class/net/vmbr0/brif)
      echo $port $(udevadm info -q property --property ID_NET_LINK_FILE --value /sys/class/net/$port)`);

  it("a rule that computes a name is the only objection to new names, and its advice can be followed", async () => {
    await plan();
    const { code, stdout, stderr } = await vm.attempt(APPLY);
    const said = `${stdout}${stderr}`.replaceAll(/\s+/g, " ");
    expect(code).toBe(EXIT.refused);
    expect(said.match(/--accept [^`]+/g)).toEqual(["--accept nic-rule:vm:em1"]);
    const [, rule, path] = /Put `(.*?)` in `(.*?)`/.exec(said) ?? [];
    await vm.on(`echo '${rule}' >${path}`);
    await vm.sh(`echo '${rule}' | install -D -m 644 /dev/stdin hosts/vm${path}`);
  });

  it("the new names then pass their trial boot, and a rollback gives the old ones back for good", async () => {
    expect(await readPort()).toBe(`nic0 ${PIN}`);
    const before = await vm.on(STATE);
    await plan();
    expect(await vm.sh(APPLY)).not.toMatch(/has changed/);
    expect(await readPort()).toBe("lan0 /etc/systemd/network/00-pointsman-lan0.link");
    expect((await vm.on(STATE)).split("\n").toSorted()).toEqual(
      before.replaceAll("nic0", "lan0").replaceAll("em1", "lan1").split("\n").toSorted(),
    );
    // The initramfs still has only the vendor's file.
    expect(await vm.on("dmesg")).toMatch(/nic0: renamed from eth\d.*lan0: renamed from nic0/s);

    await vm.sh(`pointsman rollback ${RUN}`);
    expect(await vm.on(`sleep 5; ${STATE}`)).toBe(before);
    await vm.reboot();
    expect([await readPort(), await vm.on(STATE)]).toEqual([`nic0 ${PIN}`, before]);
  });
});
