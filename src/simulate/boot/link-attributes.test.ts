import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { openNetwork } from "#workspace/index.js";
import { type Files, withFiles } from "../../../test/builders/plan-files.js";

/** The attributes of each link after a boot of these files. */
function attributesOf(configFormat: string, files: Files, path = Object.keys(files)[0]): object {
  const fleet = `version: 1\nname: t\nhosts: { a: { os: other, configuration: [{ ${configFormat}: ${path} }] } }
segments: { lan: { ports: [{ host: a, link: e1 }] }, other: { ports: [{ host: a, link: e2 }] } }\n`;
  return withFiles({ ...files, "pointsman.yaml": fleet }, (folder) => {
    const opened = openNetwork({ kind: "fleet", file: `${folder}/pointsman.yaml`, tree: null, nix: "never" });
    if (!opened.ok) throw new Error(opened.error.message);
    expect(opened.value.issues.filter(({ code }) => code === "boot/refused")).toEqual([]);
    const links = opened.value.snapshot.hosts.get(hostId("a"))?.links ?? [];
    return Object.fromEntries(
      links.flatMap(({ name, attributes }) => (attributes ? [[name, attributes]] : [])),
    );
  });
}

const LACP = { "bond.miimon": "100", "bond.xmit_hash_policy": "layer3+4", "bond.ad_lacp_rate": "fast" };

it("ifupdown gives the attributes that ifenslave and bridge-utils set and the kernel accepts.", () => {
  const interfaces = `auto bond0 br0
iface bond0 inet manual
  bond-slaves e1
  bond_mode 4
  bond_lacp_rate 1
  bond-xmit-hash-policy layer3+4
  bond-primary e1
iface br0 inet manual
  bridge_ports e2
  bridge_stp on
  bridge_fd 0
  bridge_hello 1.5
  bridge_pathcost e2 7
`;
  expect(attributesOf("ifupdown", { interfaces })).toEqual({
    bond0: LACP,
    br0: { "bridge.hello_time": "150", "bridge.stp_state": "1" },
    e2: { "bridge_slave.cost": "7" },
  });
});

it("A command gives the options after its `type`, known or not.", () => {
  const interfaces =
    "auto b\niface b inet manual\n  pre-up ip link add b type bond mode 1 miimon 50 ns_ip6_target ::1\n";
  expect(attributesOf("ifupdown", { interfaces })).toEqual({
    b: { "bond.miimon": "50", "bond.ns_ip6_target": "::1" },
  });
});

const NETPLAN = `  ethernets: { e1: {}, e2: {} }
  bonds:
    bond0:
      interfaces: [e1]
      parameters: { mode: 802.3ad, lacp-rate: fast, mii-monitor-interval: 100, transmit-hash-policy: layer3+4 }
  bridges:
    br0: { interfaces: [e2], parameters: { forward-delay: 4, path-cost: { e2: 7 } } }
    br1: {}
`;

it.each([
  ["networkd", {}],
  ["NetworkManager", { br1: { "bridge.stp_state": "1" } }],
])("netplan for %s turns STP on for a bridge that has any parameters.", (renderer, bare) => {
  expect(attributesOf("netplan", { "a.yaml": `network:\n  renderer: ${renderer}\n${NETPLAN}` })).toEqual({
    bond0: LACP,
    br0: { "bridge.forward_delay": "400", "bridge.stp_state": "1" },
    e2: { "bridge_slave.cost": "7" },
    ...bare,
  });
});

it("networkd counts bare times in seconds, and takes the primary port from that port's file.", () => {
  const files = {
    "n/1.netdev":
      "[NetDev]\nName=bond0\nKind=bond\n[Bond]\nMode=active-backup\nMIIMonitorSec=1\nUpDelaySec=2500ms\n",
    "n/2.netdev": "[NetDev]\nName=br0\nKind=bridge\n[Bridge]\nSTP=yes\nAgeingTimeSec=1min 30s\n",
    "n/3.network": "[Match]\nName=e1\n[Network]\nBond=bond0\nPrimarySlave=true\n",
    "n/4.network": "[Match]\nName=e2\n[Network]\nBridge=br0\n[Bridge]\nUseBPDU=no\nHairPin=yes\n",
  };
  expect(attributesOf("networkd", files, "n")).toEqual({
    bond0: { "bond.miimon": "1000", "bond.updelay": "2000", "bond.primary": "e1" },
    br0: { "bridge.ageing_time": "9000", "bridge.stp_state": "1" },
    e2: { "bridge_slave.hairpin": "on", "bridge_slave.guard": "on" },
  });
});

it("NetworkManager turns on `miimon` unless there is an ARP monitor, and STP.", () => {
  const profile = (name: string, type: string, rest = ""): string =>
    `[connection]\nid=${name}\ntype=${type}\ninterface-name=${name}\n${rest}\n[ipv4]\nmethod=disabled\n`;
  const files = {
    "n/a.nmconnection": profile("bond0", "bond", "[bond]\nmode=active-backup"),
    "n/b.nmconnection": profile("bond1", "bond", "[bond]\nmode=1\narp_interval=500\narp_ip_target=10.0.0.1"),
    "n/c.nmconnection": profile("br0", "bridge"),
  };
  expect(attributesOf("networkmanager", files, "n")).toEqual({
    bond0: { "bond.miimon": "100" },
    bond1: { "bond.arp_interval": "500", "bond.arp_ip_target": "10.0.0.1" },
    br0: { "bridge.stp_state": "1" },
  });
});

it("NixOS gives its `driverOptions`.", () => {
  const options = 'mode = "802.3ad"; lacp_rate = "fast"; xmit_hash_policy = "layer3+4";';
  const text = `{ networking.bonds.bond0 = { interfaces = [ "e1" ]; driverOptions = { ${options} }; }; }`;
  expect(attributesOf("nixos", { "a.nix": text })).toEqual({ bond0: LACP });
});

it("netifd writes some options of a bond only in some modes, or with a monitor.", () => {
  const network = `config device
  option name 'bond0'
  option type 'bonding'
  option policy 'balance-tlb'
  option min_links '2'
  option updelay '200'
  list ports 'e1'
config interface 'lan'
  option device 'bond0'
  option proto 'none'
`;
  expect(attributesOf("uci", { network })).toMatchObject({ bond0: { "bond.tlb_dynamic_lb": "0" } });
  expect(JSON.stringify(attributesOf("uci", { network }))).not.toMatch(/min_links|updelay/);
});

it("netifd has defaults of its own.", () => {
  const network = `config device
  option name 'bond0'
  option type 'bonding'
  option policy 'active-backup'
  option monitor_interval '100'
  list ports 'e1'
config device
  option name 'br-lan'
  option type 'bridge'
  option igmp_snooping '1'
  list ports 'bond0'
config interface 'lan'
  option device 'br-lan'
  option proto 'none'
`;
  expect(attributesOf("uci", { network })).toEqual({
    bond0: { "bond.miimon": "100", "bond.use_carrier": "0" },
    "br-lan": {
      "bridge.forward_delay": "800",
      "bridge.hello_time": "100",
      "bridge.max_age": "1000",
      "bridge.priority": "32767",
      "bridge.mcast_querier": "1",
      "bridge.mcast_hash_max": "512",
    },
  });
});

const BRIDGED = "auto br0\niface br0 inet manual\n  bridge_ports e1 e2\n";

it.each<[string, Files, string?]>([
  ["ifupdown", { interfaces: `${BRIDGED}  up bridge link set dev e2 isolated on\n` }],
  ["ifupdown", { interfaces: `${BRIDGED}  up ip link set e2 type bridge_slave isolated on\n` }],
  [
    "networkd",
    {
      "n/b.netdev": "[NetDev]\nName=br0\nKind=bridge\n",
      "n/e.network": "[Match]\nName=e2\n[Network]\nBridge=br0\n[Bridge]\nIsolated=yes\n",
    },
    "n",
  ],
  [
    "uci",
    {
      network: `config device\n option name br0\n option type bridge\n list ports e2
config device\n option name e2\n option isolate 1\nconfig interface lan\n option device br0\n option proto none\n`,
    },
  ],
])("%s isolates a port.", (format, files, path) => {
  expect(attributesOf(format, files, path)).toMatchObject({ e2: { "bridge_slave.isolated": "on" } });
});
