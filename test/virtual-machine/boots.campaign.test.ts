import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VirtualMachine } from "./machine.js";

const HOUR = 3_600_000;
const RUN = '--yes --request-timeout 120 --ssh-config "$SSH_CONFIG"';
const BOOTS = 4;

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

describe.each([
  { tool: "netplan", parent: "bond0" },
  { tool: "ifupdown2", parent: "vmbr0" },
] as const)("$tool", ({ tool, parent }) => {
  let vm: VirtualMachine;

  beforeAll(async () => {
    process.stdout.write(`Commands and their output are in ${log}\n`);
    vm = new VirtualMachine(tool, log);
    await vm.turnOn();
    await vm.sh('pointsman init vm --ssh-config "$SSH_CONFIG"');
  }, HOUR);
  afterAll(() => vm.remove(), HOUR);

  const apply = (...entries: readonly string[]): Promise<string> =>
    vm.sh(`echo '{ version: 1, changes: [${entries.join(", ")}] }' >change.yaml
      pointsman apply --change change.yaml ${RUN}`);
  const check = (): Promise<string> =>
    vm.sh("rm -rf ../now; pointsman collect --out ../now && pointsman check --snapshot ../now 2>&1");

  it("a bond with a VLAN comes up from each busy boot as the change left it", async () => {
    await apply(
      "{ hosts: vm, bond: { name: bond0, ports: [ens3, ens4] } }",
      `{ hosts: vm, link: ${parent}, vlan: { id: 30 }, network: 10.30.0.0/24 }`,
    );
    const changed = await vm.on(`sleep 5; ${STATE}`);
    expect(changed.match(/SLAVE,UP,LOWER_UP/g)).toHaveLength(2);
    await vm.on(BUSY_BOOT);
    for (let boot = 1; boot <= BOOTS; boot += 1) {
      await vm.reboot();
      expect(await vm.on(`sleep 5; ${STATE}`), `boot ${boot}`).toBe(changed);
    }
  });

  it.each(["ens3", "ens4"] as const)(
    "without the cable of %s it still answers, and `check` says so",
    async (nic) => {
      await vm.setCable(nic, "off");
      await vm.readBootId();
      expect(await check()).toMatch(new RegExp(`bond-not-redundant[^]*${nic}.? has no carrier`));
      await vm.setCable(nic, "on");
      await vm.on("sleep 5");
      expect(await check()).not.toContain("bond-not-redundant");
    },
  );
});
