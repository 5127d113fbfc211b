import type { FormatSamples } from "../format-contract.js";

const SAMPLE = `source /etc/network/interfaces.d/*
auto lo bond0.7
iface lo inet loopback
auto vmbr0
iface vmbr0 inet static
	address 10.0.0.2/16
	gateway 10.0.0.1
	bridge-ports eno1 bond0
	bridge-vlan-aware yes
	post-up ip route add 10.0.0.0/8 via 10.0.0.1 dev $IFACE || true
	up echo 1 > /proc/sys/net/ipv4/ip_forward
iface bond0 inet manual
	bond-slaves a b
iface bond0.7 inet6 static inherits vmbr0
	up route add -net 10.0.0.0 netmask 255.0.0.0 gw 10.0.0.1
mapping x
	script y
%for i in x:
%endfor
`;

const HEAVY = [
  ["one long value", () => `auto e\niface e inet static\naddress ${"1".repeat(10_000_000)}`],
  ["one long command", () => `auto e\niface e inet manual\nup ${"ip ".repeat(3_000_000)}`],
  ["many names", () => `auto ${"a ".repeat(1_000_000)}`],
  ["many joined lines", () => "a\\\n".repeat(1_000_000)],
  ["NUL bytes", () => `auto e\niface e\n${"\0".repeat(5_000_000)}`],
  ["white space", () => `auto e\niface e inet static\naddress 1${" ".repeat(5_000_000)}x`],
  ["many ports", () => `auto e\niface e inet manual\nbridge_ports ${numbered(300_000, (i) => `p${i} `)}`],
  ["many stanzas", () => "iface e inet dhcp\n".repeat(200_000)],
  ["many options", () => `auto e\niface e inet static\n${"address 10.0.0.1/8\n".repeat(50_000)}`],
  [
    "a chain of links",
    () => `auto d0\n${numbered(20_000, (i) => `iface d${i} inet manual\nbridge_ports d${i + 1}\n`)}`,
  ],
  [
    "a chain of stanzas that inherit",
    () => numbered(2_000, (i) => `iface d${i + 1} inet manual inherits d${i}\nmtu 1\n`),
  ],
  ["templates", () => "%for x\n".repeat(200_000)],
] as const;

function numbered(count: number, build: (index: number) => string): string {
  return Array.from({ length: count }, (_, index) => build(index)).join("");
}

const DEBIAN = `# The loopback
auto lo
iface lo inet loopback

source /etc/network/interfaces.d/*

auto eth0
iface eth0 inet static
	address 10.0.0.5
	netmask 255.255.255.0   
	broadcast 10.0.0.255
	gateway 10.0.0.1
	# routes of the site
	up ip route add 172.16.0.0/12 via 10.0.0.2 dev eth0
	down ip route del 172.16.0.0/12 via 10.0.0.2 dev eth0
	up ip route add 192.168.0.0/16 via 10.0.0.3 && echo done
	dns-nameservers 10.0.0.1

iface eth0 inet static
    address 10.0.7.5/24

allow-hotplug eth1
iface eth1 inet manual

auto eth2
iface eth2 inet dhcp
	up ip addr add 10.3.0.1/24 dev eth2
`;

const PROXMOX = `auto lo
iface lo inet loopback

iface eno1 inet manual

auto vmbr0
iface vmbr0 inet static
	address 10.10.0.4/16
	address 10.20.0.4/24
	gateway 10.10.0.1
	bridge-ports eno1
	bridge-stp off
	bridge-fd 0
	mtu 1500
	post-up ip route add 10.0.0.0/8 via 10.10.0.1 dev $IFACE || true
#the storage network
auto vmbr1
iface vmbr1 inet manual
	bridge-ports none`;

export const IFUPDOWN: FormatSamples = {
  reader: {
    paths: ["f/etc/network/interfaces"],
    samples: [SAMPLE],
    heavy: HEAVY,
    treeOf: (_, text) => ({ read: () => text, list: () => ["f/etc/network/interfaces.d/a"] }),
  },
  editor: {
    leastMade: 60,
    samples: [
      {
        name: "Debian's ifupdown with a sourced file",
        path: "n/etc/network/interfaces",
        files: {
          "n/etc/network/interfaces": DEBIAN,
          "n/etc/network/interfaces.d/vlan": "auto eth0.7\niface eth0.7 inet static\n  address 10.7.0.5/24\n",
        },
      },
      {
        name: "ifupdown2 of Proxmox VE",
        path: "p/etc/network/interfaces",
        files: { "p/etc/network/interfaces": PROXMOX },
      },
    ],
  },
};
