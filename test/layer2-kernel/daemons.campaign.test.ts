import { afterAll, expect, it } from "vitest";
import { ensureRoot } from "#hosts/lab/index.js";
import { openKernel } from "../plans/kernel.js";
import { NETWORK_MANAGER } from "../real-tools/networkmanager-tool.js";
import { portMac } from "../real-tools/trial.js";
import { makeScratch } from "../run/incident-plan.js";
import { DAEMONS, STACKS, tabulate } from "./stacks.js";

const scratch = makeScratch();
const kernel = openKernel(scratch.path, Number(process.env["FULL_KERNEL_CPU"] ?? 0));
afterAll(async () => {
  await kernel.close();
  scratch.remove();
}, 120_000);

/** Daemons wait for udev unless /sys is read-only. Some stacks never finish, so a boot ends when its links stop changing. */
const asDaemon = (start: string): string => `mount -o remount,bind,ro /sys
${start}
for try in $(seq 20); do sleep 5; now=$(ip -o link); case $now in *vlan*) [ "$now" != "$last" ] || break ;; esac; last=$now; done
kill -9 $!`;

const STARTS = {
  netplan: asDaemon(
    "/usr/libexec/netplan/generate; chown systemd-network: /run/systemd/netif\n/lib/systemd/systemd-networkd &",
  ),
  ifupdown2: "ifup -a; true",
  NetworkManager: asDaemon(NETWORK_MANAGER.start),
};

it.each(["netplan", "ifupdown2", "NetworkManager"] as const)(
  "%s gives stacked links the recorded MTUs",
  async (name) => {
    const layers = STACKS.flat();
    const ports = layers
      .filter(({ kind }) => kind === "eth")
      .map((each, index) => ({ name: each.name, mac: portMac(index), segment: `to-${each.name}` }));
    const tool = {
      layers: [await ensureRoot()],
      files: DAEMONS[name].files(layers),
      start: STARTS[name],
      isDaemon: false,
      links: [],
    };
    const states = await kernel.coldStart([{ name, forwards: false, ports, commands: [], tool }]);
    const table = tabulate((link) => states[name]?.links.find(({ ifname }) => ifname === link)?.["mtu"]);
    await expect(table).toMatchFileSnapshot(`recorded/${name}.txt`);
  },
  600_000,
);
