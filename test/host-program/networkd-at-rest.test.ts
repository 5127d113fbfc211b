import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../repository/root.js";

const SCRIPT = `${readFileSync(join(ROOT, "host/6-held-networkd.sh"), "utf8")}
within() { [ "$1" = "$2" ]; }
network_file_of() { echo "/run/systemd/network/$1.network"; }
systemctl() { echo 42; }
ip() { printf %s "$tentative"; }
get() {
  case $1 in
    /proc/42/stat) got="42 (systemd-network) $process 1" ;;
    */eth0.network.d/*) got=KeepConfiguration=$keeps ;;
    *) return 1 ;;
  esac
}
waits_only_for_routers "1 lo loopback carrier unmanaged
2 eth0 ether $carrier configuring
3 eth1 ether $other"`;

const AT_REST = {
  daemon: "networkd",
  carrier: "routable",
  keeps: "yes",
  tentative: "",
  process: "S",
  other: "off unmanaged",
};

it.each([
  ["it is asleep and no router has answered", {}, true],
  ["it is still at work", { process: "R" }, false],
  ["it waits for the kernel", { process: "D" }, false],
  ["the link has no carrier yet", { carrier: "no-carrier" }, false],
  ["the link needs a lease", { keeps: "static" }, false],
  ["an address is being tested for duplicates", { tentative: "2: eth0 inet6 fd00::2/64 tentative" }, false],
  ["nothing is known of another link's file", { other: "routable configuring" }, false],
  ["the daemon is NetworkManager", { daemon: "networkmanager" }, false],
])("Whether networkd's static settings count as done if %s", (_, given, isDone) => {
  const { status } = spawnSync("sh", ["-c", SCRIPT], { env: { ...process.env, ...AT_REST, ...given } });
  expect(status).toBe(isDone ? 0 : 1);
});
