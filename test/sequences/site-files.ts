import { BRANCH } from "./branch-files.js";

/** The network files with which the hosts first boot. */
export const NETWORK_FILES = {
  s1: `network:
  version: 2
  ethernets:
    eth0:
      accept-ra: false
      addresses:
        - 10.7.0.11/24
        - "fd00:7::11/64"
      nameservers:
        addresses: [10.7.0.20]
        search: [lan]
      routes:
        - to: default
          via: 10.7.0.1
        - to: "::/0"
          via: "fd00:7::1"
`,
  a1: `[Match]
Name=eth0

[Network]
Address=10.7.0.12/24
Address=fd00:7::12/64
Gateway=10.7.0.1
Gateway=fd00:7::1
IPv6AcceptRA=no
DNS=10.7.0.20
Domains=lan
`,
  a2: `[connection]
id=lan
uuid=6c1a2f0e-3b57-4d0c-9a51-7e0d2b8c4f13
type=ethernet
interface-name=eth0

[ipv4]
method=auto

[ipv6]
method=manual
address1=fd00:7::13/64
gateway=fd00:7::1
`,
  deb: `auto lo
iface lo inet loopback

auto eth0
iface eth0 inet static
  address 10.7.0.14/24
  gateway 10.7.0.1

iface eth0 inet6 static
  address fd00:7::14/64
  gateway fd00:7::1
`,
  hv: `auto lo
iface lo inet loopback

iface eth0 inet manual

auto br0
iface br0 inet static
  address 10.7.0.20/24
  address 10.7.0.21/24
  gateway 10.7.0.1
  hwaddress 02:00:00:07:00:20
  bridge-ports eth0
  bridge-stp off
  bridge-fd 0
  bridge-ageing 300

iface br0 inet6 static
  address fd00:7::1/64
  address fd00:7::2/64
  # A new IPv6 address becomes the source of its host, so the prefixes of the jobs need a way back.
  up ip -6 route replace fd00:8::/32 dev br0
`,
  nix: `{ config, lib, pkgs, ... }:

{
  networking = {
    hostName = "nix";
    useDHCP = false;
    interfaces.eth0.ipv4.addresses = [ { address = "10.7.0.15"; prefixLength = 24; } ];
    interfaces.eth0.ipv6.addresses = [ { address = "fd00:7::15"; prefixLength = 64; } ];
    defaultGateway = { address = "10.7.0.1"; interface = "eth0"; };
    defaultGateway6 = { address = "fd00:7::1"; interface = "eth0"; };
  };
}
`,
  wrt: `config interface 'loopback'
\toption device 'lo'
\toption proto 'static'
\toption ipaddr '127.0.0.1'
\toption netmask '255.0.0.0'

config device
\toption name 'br-lan'
\toption type 'bridge'
\tlist ports 'eth0'

config interface 'lan'
\toption device 'br-lan'
\toption proto 'static'
\tlist ipaddr '10.7.0.1/24'
\tlist ipaddr '10.7.0.2/24'

config interface 'desks'
\toption device 'eth1'
\toption proto 'static'
\tlist ipaddr '10.9.0.1/24'

config interface 'wan'
\toption device 'eth2'
\toption proto 'static'
\tlist ipaddr '203.0.113.1/24'
\toption gateway '203.0.113.9'
`,
} as const;

export const DNSMASQ = `no-resolv
no-hosts
local=/#/
domain=lan
host-record=registry.lan,203.0.113.9
dhcp-authoritative
dhcp-range=10.7.0.200,10.7.0.220,255.255.255.0,12h
dhcp-option=option:router,10.7.0.1
dhcp-host=02:00:00:07:00:13,10.7.0.13
`;

/** Rules that close one unused port. Jobs open and close others. */
export const FIREWALL = `table inet site {
  chain input {
    type filter hook input priority 0; policy accept;
    tcp dport 9001 drop
  }
}
`;

/** The lab's fleet file. */
function labFile(hasBranch: boolean): string {
  const inLan = ["wrt", "s1", "a1", "a2", "deb", "hv", ...(hasBranch ? ["gw"] : [])];
  return `version: 1
name: mixed
operator: desk
hosts:
  s1: { role: node, os: ubuntu, configuration: [{ netplan: s1/netplan }, { k3s: s1/config.yaml }] }
  a1: { role: node, os: debian, configuration: [{ networkd: a1/network }, { k3s: a1/config.yaml }] }
  a2:
    role: node
    os: debian
    configuration: [{ networkmanager: a2/lan.nmconnection }, { k3s: a2/config.yaml }]
    macs: { eth0: "02:00:00:07:00:13" }
  deb: { os: debian, versions: { ifupdown: "0.8" }, configuration: [{ ifupdown: deb/interfaces }] }
  hv:
    role: hypervisor
    os: debian
    sysctls: { net.ipv6.conf.all.forwarding: 1 }
    configuration: [{ ifupdown: hv/interfaces }, { dnsmasq: hv/dnsmasq.conf }]
  nix: { os: nixos, configuration: [{ nixos: nix/networking.nix }] }
  wrt: { role: router, os: openwrt, configuration: [{ uci: wrt/network }] }
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  office: { os: debian, configuration: [{ ifupdown: office/interfaces }] }
  world: { device: { links: { eth0: [203.0.113.9/24] } } }
${hasBranch ? BRANCH.hosts : ""}segments:
${hasBranch ? BRANCH.segment : ""}  lan:
    ports:
${inLan.map((host) => `      - { host: ${host}, link: eth0 }`).join("\n")}
  guest: { ports: [{ host: hv, link: tap0 }, { host: nix, link: eth0 }] }
  desks: { ports: [{ host: wrt, link: eth1 }, { host: desk, link: eth0 }, { host: office, link: eth0 }] }
  wan: { ports: [{ host: wrt, link: eth2 }, { host: world, link: eth0 }] }
clusters:
  mixed: { servers: [s1], agents: [a1, a2] }
`;
}

/** What the lab is built from. The operator sees none of it. */
export function labFiles(hasBranch: boolean): Readonly<Record<string, string>> {
  const files = { ...MAIN_FILES, "lab.yaml": labFile(hasBranch) };
  if (!hasBranch) return files;
  const hv = NETWORK_FILES.hv + BRANCH.routeOfHv;
  return {
    ...files,
    ...BRANCH.files,
    "hv/interfaces": hv,
    "wrt/network": NETWORK_FILES.wrt + BRANCH.routeOfWrt,
  };
}

const MAIN_FILES: Readonly<Record<string, string>> = {
  "s1/netplan/50-lan.yaml": NETWORK_FILES.s1,
  "s1/config.yaml": "token: S3cr3t\ncluster-init: true\nnode-ip: 10.7.0.11\n",
  "a1/network/10-lan.network": NETWORK_FILES.a1,
  "a1/config.yaml": "token: S3cr3t\nserver: https://10.7.0.11:6443\nnode-ip: 10.7.0.12\n",
  "a2/lan.nmconnection": NETWORK_FILES.a2,
  "a2/config.yaml": "token: S3cr3t\nserver: https://10.7.0.11:6443\n",
  "deb/interfaces": NETWORK_FILES.deb,
  "hv/interfaces": NETWORK_FILES.hv,
  "hv/dnsmasq.conf": DNSMASQ,
  "nix/networking.nix": NETWORK_FILES.nix,
  "wrt/network": NETWORK_FILES.wrt,
  "desk/interfaces": inOffice(90),
  "office/interfaces": inOffice(91),
};

function inOffice(number: number): string {
  return `auto lo eth0\niface lo inet loopback\niface eth0 inet static\n  address 10.9.0.${number}/24\n  gateway 10.9.0.1\n`;
}
