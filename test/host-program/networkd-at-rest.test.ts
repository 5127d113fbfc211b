import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../repository/root.js";

const SCRIPT = `${readFileSync(join(ROOT, "host/6-held-networkd.sh"), "utf8")}
network_file_of() { [ "$1" = eth0 ] && echo 10-lan.network; }
network_texts() { printf '[Network]\\n%s\\n' "$line"; }
systemctl() { echo 42; }
ip() { printf %s "$tentative"; }
get() { [ "$1" = /proc/42/stat ] && got="42 (systemd-network) $process 1"; }
waits_only_for_routers "1 lo loopback carrier unmanaged
2 eth0 ether $carrier configuring
3 eth1 ether $other"`;

const AT_REST = {
  daemon: "networkd",
  carrier: "routable",
  line: "DHCP=no",
  tentative: "",
  process: "S",
  other: "off unmanaged",
};

it.each([
  ["it is asleep and no router has answered", {}, true],
  ["it is still at work", { process: "R" }, false],
  ["it waits for the kernel", { process: "D" }, false],
  ["the link has no carrier yet", { carrier: "no-carrier" }, false],
  ["the link needs a lease", { line: "DHCP=ipv4" }, false],
  ["the link needs a lease of IPv6", { line: "DHCP = ipv6" }, false],
  ["the link needs both", { line: "DHCP=Yes" }, false],
  ["the link hands out leases", { line: "DHCPServer=yes" }, true],
  ["an address is being tested for duplicates", { tentative: "2: eth0 inet6 fd00::2/64 tentative" }, false],
  ["nothing is known of another link's file", { other: "routable configuring" }, false],
  ["the daemon is NetworkManager", { daemon: "networkmanager" }, false],
])("Whether networkd's static settings count as done if %s", (_, given, isDone) => {
  const { status } = spawnSync("sh", ["-c", SCRIPT], { env: { ...process.env, ...AT_REST, ...given } });
  expect(status).toBe(isDone ? 0 : 1);
});
