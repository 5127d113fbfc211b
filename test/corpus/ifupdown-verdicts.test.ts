import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { readIfupdown } from "#formats/ifupdown/index.js";
import { hostId } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { deriveSnapshot } from "#simulate/boot/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";

/** The outcome of a ping to an address from a neighbour with `10.0.0.9/24` on `link`, whose `e0` is wired to the host's. */
function verdict(text: string, address: string, link = "e0"): string {
  const files = { near: `auto ${link};iface ${link} inet static;address 10.0.0.9/24`, host: text };
  const ports = Object.keys(files).map((host) => ({ host, link: "e0" }));
  const fleet = { version: 1, name: "f", hosts: { near: {}, host: {} }, segments: { lan: { ports } } };
  const read = parseFleet(JSON.stringify(fleet), "fleet");
  const to = parseIPv4(address);
  if (!read.ok || to === null) throw new Error("the fleet or the address is wrong");
  const configurations = Object.entries(files).map(([host, lines]) => {
    const tree = { read: () => lines.replaceAll(";", "\n"), list: () => [] };
    return [hostId(host), readIfupdown(tree, "interfaces")] as const;
  });
  const world = buildSnapshotWorld(deriveSnapshot(read.value.fleet, new Map(configurations)).snapshot);
  return evaluateFlow(world, { host: world.indexOf.get(hostId("near")) ?? 0, to }, false).verdicts.join();
}

const OWN = "10.0.0.1";
const NOBODY = "10.0.0.77";
const ADDRESS = `address ${OWN}/24`;
const LAN = `auto e0;iface e0 inet static;${ADDRESS}`;

function openVswitch(outer: string, inner: string): string {
  const options = (text: string): string => (text === "" ? "" : `;ovs_options ${text}`);
  return `auto e0 m vmbr0;iface e0 inet manual;ovs_type OVSPort;ovs_bridge vmbr0${options(outer)}
    iface m inet static;${ADDRESS};ovs_type OVSIntPort;ovs_bridge vmbr0${options(inner)}
    iface vmbr0 inet manual;ovs_type OVSBridge;ovs_ports e0 m`;
}

describe("an internal port of Open vSwitch", () => {
  it.each([
    ["", "", "e0", "delivered"],
    ["", "", "e0.7", "lost"],
    ["", "tag=7", "e0", "lost-reply"],
    ["", "tag=7 vlan_mode=access", "e0.7", "delivered"],
    ["tag=7", "tag=7", "e0", "delivered"],
    ["tag=7", "tag=7", "e0.7", "lost"],
    ["tag=7", "", "e0", "lost"],
    ["tag=1 vlan_mode=native-untagged", "tag=1", "e0", "delivered"],
    ["tag=1 vlan_mode=native-untagged", "tag=7", "e0.7", "delivered"],
    ["trunks=0,5-7", "", "e0", "delivered"],
    ["trunks=0,5-7", "tag=1", "e0", "lost-reply"],
    ["trunks=5-7", "", "e0", "lost"],
    ["trunks=5,6", "tag=7", "e0.7", "lost"],
    ["tag=7 vlan_mode=native-tagged", "tag=7", "e0", "lost"],
    ["tag=7 vlan_mode=native-tagged", "tag=7", "e0.7", "unknown"],
    ["vlan_mode=dot1q-tunnel tag=7", "tag=7", "e0", "unknown"],
  ])("behind a port with `%s`, with `%s` itself, from %s: %s", (outer, inner, link, expected) => {
    expect(verdict(openVswitch(outer, inner), OWN, link)).toBe(expected);
  });
});

describe("a port of Open vSwitch with an address", () => {
  const bridge = `auto vmbr0;iface vmbr0 inet static;${ADDRESS};ovs_type OVSBridge;ovs_ports e0`;

  it("stays a plain link if only the bridge names it", () => {
    expect(verdict(`${LAN};${bridge}`, OWN)).toBe("delivered");
  });

  it("has its route after the bridge's", () => {
    expect(verdict(`${LAN};ovs_type OVSPort;ovs_bridge vmbr0;${bridge}`, OWN)).toBe("delivered");
  });
});

const BRIDGE = "auto b;iface b;bridge-vlan-aware yes;bridge-vids 7;bridge-ports";
const TEMPLATE = "%for i in range(2):;auto s$" + "{i};iface s$" + "{i};bridge-access 7;%endfor";

describe("what is not modelled", () => {
  it.each([
    ["a virtual address", "address-virtual 00:00:5e:00:01:1 10.0.0.2/24"],
    ["an address of VRRP", "vrrp 5 10.0.0.2/24"],
    ["a link of an unknown type", "auto x;iface x;link-type nlmon"],
    ["a multicast VXLAN", "auto x;iface x;vxlan-id 5;vxlan-svcnodeip 239.1.1.1"],
    ["one of a command", "up ip link add x type vxlan id 5 group 239.1.1.1 dev e0"],
    ["a mesh", "up batctl if add e1;up batctl it 10000"],
    ["another bridge", `${BRIDGE} e1;bridge-port-vids e1=7`],
    ["a controlled switch", "auto v;iface v inet manual;ovs_type OVSBridge;ovs_options fail_mode=secure"],
    ["a template of other ports", `${TEMPLATE};${BRIDGE} s0`],
    ["another link without ARP", "up ifconfig e1 -arp up"],
    ["a guarded command", "up [ -d /sys/class/net/b ] || brctl addbr b"],
  ])("leaves the LAN known beside %s", (_title, lines) => {
    expect([OWN, NOBODY].map((to) => verdict(`${LAN};${lines}`, to))).toEqual(["delivered", "lost"]);
  });

  it.each([
    ["an address of VRRP", `${LAN};vrrp 5 ${NOBODY}/24`],
    [
      "a virtual address that the link keeps silent about",
      `${LAN};address-virtual none ${NOBODY};up sysctl net.ipv4.conf.all.arp_ignore=1`,
    ],
    ["a VXLAN port of its VLAN", `auto x;iface x;vxlan-id 5;${BRIDGE} e0 x;${ADDRESS}`],
    ["a bridge with other VLAN options", `${BRIDGE} e0;bridge-port-vids e0=7`],
    ["a bridge with a port of a template", `${TEMPLATE};${BRIDGE} e0 s0`],
  ])("is unknown for %s", (_title, text) => {
    expect(verdict(text, NOBODY)).toBe("unknown");
  });

  it.each([
    ["gives addresses", TEMPLATE.replace("bridge-access 7", "address 10.1.0.1/24")],
    ["may mean the link", TEMPLATE.replaceAll("s$", "e$")],
    ["runs Python", "<% context.write(x) %>"],
    ["leaves its stanza open", `${TEMPLATE};mtu 9000`],
  ])("is the whole host for a template that %s", (_title, lines) => {
    expect(verdict(`${LAN};link-down no;${lines}`, OWN)).toBe("unknown");
  });
});

describe("ARP in commands", () => {
  it.each([
    ["arp -s 10.0.0.9 02:00:00:00:09:09", "lost-reply"],
    ["arp -s 10.0.0.8 02:00:00:00:09:09", "delivered"],
    ["ifconfig e0 -arp", "lost"],
    ["ip link set dev e0 arp off", "lost"],
    ["ifconfig e0 -arp && ip link set e0 arp on", "delivered"],
  ])("after `%s` a ping is %s", (command, expected) => {
    expect(verdict(`${LAN};up ${command}`, OWN)).toBe(expected);
  });
});

describe("ifupdown-ng", () => {
  it("makes a bridge of what it requires, with 24 bits for a bare address", () => {
    const text = `auto b;iface b;use bridge;requires e0;address ${OWN}`;
    expect(verdict(text, OWN)).toBe("delivered");
  });
});
