import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { loadSnapshot } from "#workspace/index.js";
import { canBuildNamespaces } from "./laboratory.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-numeric-"));

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Without link-local addresses and carrier, nothing changes between two readings. */
const SCRIPT = `
ip link set lo up
ip link add br0 type bridge
ip link add e0 type veth peer name e1
ip link set e0 addrgenmode none up
ip addr add 10.0.0.2/24 dev e0
ip route add default via 10.0.0.1 proto dhcp
ip route add 10.8.0.0/16 via 10.0.0.1 proto bird table 5
for type in blackhole unreachable prohibit throw; do ip route append $type 10.9.0.0/16; done
ip -6 route add default via fe80::1 dev e0 proto ra mtu 1400
ip rule add to 10.7.0.0/16 prohibit
save() {
  ip $2 addr >$1/hosts/a/addr.$ending
  ip $2 route show table all >$1/hosts/a/route.$ending
  ip $2 rule >$1/hosts/a/rule.$ending
  ip $2 neigh >$1/hosts/a/neigh.$ending
}
ending=$2
save named "$1"
save numeric "$1 -N"`;

// Network namespaces need root.
it.runIf(canBuildNamespaces()).each([
  ["-j -d", "json"],
  ["-j", "json"],
  ["-d", "txt"],
  ["", "txt"],
])("A snapshot from `ip %s` means the same with `-N`", (options, ending) => {
  const cwd = mkdtempSync(join(folder, "run-"));
  const places = ["named", "numeric"].map((name) => join(cwd, name));
  for (const place of places) {
    mkdirSync(join(place, "hosts", "a"), { recursive: true });
    writeFileSync(join(place, "wiring.json"), '{"segments": {}}');
    writeFileSync(join(place, "hosts", "a", "sysctl.txt"), "net.ipv4.ip_forward = 1\n");
  }
  execFileSync("unshare", ["-n", "sh", "-ec", SCRIPT, "sh", options, ending], { cwd });
  const [named, numeric] = places.map((place) => {
    const loaded = loadSnapshot(place);
    if (!loaded.ok) throw new Error(loaded.error.message);
    return loaded.value.snapshot.hosts.get(hostId("a"));
  });
  expect(named?.routes.map(({ type }) => type)).toContain("blackhole");
  expect(numeric).toEqual(named);
});
