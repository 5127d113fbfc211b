import { describe, expect, it } from "vitest";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";

/** The plan for one entry of a change file, on a fleet of one host. */
function planOn(host: string, files: Readonly<Record<string, string>>, entry: string) {
  const cluster = host.includes("k3s:") ? "clusters: { home: { servers: [n1] } }\n" : "";
  const planned = planChangeFile({
    ...files,
    "pointsman.yaml": `version: 1\nname: one\nhosts: { n1: { ${host} } }\nsegments: { lan: { ports: [{ host: n1, link: eno1 }] } }\n${cluster}`,
    "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
  });
  if (typeof planned === "string") throw new Error(planned);
  return planned;
}

const BRIDGE =
  "iface eno1 inet manual\n\nauto br0\niface br0 inet static\n  address 10.0.0.2/24\n  gateway 10.0.0.1\n  bridge-ports eno1\n";
const NETPLAN =
  "network:\n  version: 2\n  ethernets:\n    eno1:\n      dhcp4: false\n  bridges:\n    br0:\n      interfaces: [eno1]\n      addresses: [10.0.0.2/24]\n";

it.each([
  ["debian", "ifupdown", "interfaces", BRIDGE],
  ["debian", "ifupdown", "interfaces", BRIDGE.replace("iface eno1 inet manual", "")],
  ["proxmox", "ifupdown", "interfaces", BRIDGE],
  ["ubuntu", "netplan", "50.yaml", NETPLAN],
])("A larger MTU for a bridge reaches its port on %s", (os, format, path, text) => {
  const {
    change: { after },
  } = planOn(`os: ${os}, configuration: [{ ${format}: ${path} }]`, { [path]: text }, "hosts: n1, mtu: 9000");
  const links = [...after.snapshot.hosts.values()].flatMap((host) => host.links);
  expect(Object.fromEntries(links.map(({ name, mtu }) => [name, mtu]))).toMatchObject({
    br0: 9000,
    eno1: 9000,
  });
});

describe("On Proxmox VE", () => {
  const HOST = "os: proxmox, configuration: [{ ifupdown: interfaces }]";

  it("an MTU for a bond, its ports, its bridge and a VLAN is written into each stanza", () => {
    const interfaces = `auto eno1
iface eno1 inet manual
auto eno2
iface eno2 inet manual
auto bond0
iface bond0 inet manual
  bond-slaves eno1 eno2
  bond-mode active-backup
auto vmbr0
iface vmbr0 inet static
  address 10.0.0.2/24
  bridge-ports bond0
  bridge-vlan-aware yes
  bridge-vids 30
auto vmbr0.30
iface vmbr0.30 inet static
  address 10.0.30.2/24
`;
    const stack = ["eno1", "eno2", "bond0", "vmbr0", "vmbr0.30"];
    const {
      change: { after },
    } = planOn(HOST, { interfaces }, `hosts: n1, link: [${stack.join(", ")}], mtu: 9000`);
    const stanzas = after.tree
      ?.read("interfaces")
      ?.split(/^auto /m)
      .slice(1);
    expect(stanzas?.map((stanza) => stanza.match(/mtu \d+/g))).toEqual(stack.map(() => ["mtu 9000"]));
  });

  it("a spare NIC whose stanza lacks `auto` comes up at boot once it has an address", () => {
    const files = { interfaces: `iface eno2 inet manual\n\n${BRIDGE}` };
    const {
      change: { after },
      outcome,
    } = planOn(HOST, files, "hosts: n1, link: eno2, addresses: { add: [10.5.0.2/24] }");
    expect(outcome.kind).toBe("proved");
    expect(after.tree?.read("interfaces")).toMatch(
      /^auto eno2\niface eno2 inet static\n\s+address 10\.5\.0\.2\/24\n/m,
    );
  });
});

describe("A flag of k3s", () => {
  it.each([
    ["goes into `config.yaml`, not into the installer's unit", "", "config.yaml"],
    ["is changed in the unit if that sets it", " --flannel-backend=vxlan", "k3s.service"],
  ])("%s", (_, flags, edited) => {
    const files = {
      interfaces: BRIDGE,
      "k3s.service": `[Service]\nExecStart=/usr/local/bin/k3s server${flags}\n`,
      "config.yaml": "node-ip: 10.0.0.2\n",
    };
    const host =
      "os: debian, configuration: [{ ifupdown: interfaces }, { k3s: k3s.service }, { k3s: config.yaml }]";
    const {
      change: { after },
    } = planOn(host, files, "cluster: home, flannelBackend: host-gw");
    expect(Object.keys(files).filter((path) => after.tree?.read(path)?.includes("host-gw"))).toEqual([
      edited,
    ]);
  });
});
