import { join } from "node:path";
import type { LabFile } from "#hosts/lab/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { FORMAT_TEXTS, type FormatTexts, NODE_FORMATS, type NodeFormat } from "./node-formats.js";
import type { SiteDesign } from "./site.js";

/** The last part of each node's addresses: 10.7.0.11, fd00:7::11 and 02:00:00:07:00:11. */
export const NUMBERS: Readonly<Record<string, number>> = { s1: 11, s2: 12, s3: 13, a1: 14 };

/** The format of each node. */
export type OfficeFormats = Readonly<Record<string, NodeFormat>>;

/** Takes the formats of `s1`, `s2`, `s3` and `a1`, with commas. */
export function parseFormats(text: string): OfficeFormats {
  const words = text.split(",");
  return Object.fromEntries(
    Object.keys(NUMBERS).map((node, index) => {
      const format = NODE_FORMATS.find((each) => each === words[index]);
      if (format === undefined)
        throw new Error(`Expected four of ${NODE_FORMATS.join(", ")}, found \`${text}\`.`);
      return [node, format];
    }),
  );
}

/** The formats for the everyday jobs. */
export const FORMATS = parseFormats(
  process.env["POINTSMAN_EVERYDAY_FORMATS"] ?? "ifupdown,networkd,netplan,networkmanager",
);

/** How a node's network is written. */
export function textsOf(node: string, formats = FORMATS): FormatTexts {
  return FORMAT_TEXTS[formats[node] ?? "netplan"];
}

/**
 * Three k3s servers and an agent with IPv6, and with systemd-resolved unless they have ifupdown. The agent `a1` is on DHCP, and `s3` is
 * a guest of the Debian bridge host `hv`. Each node has a cabled but unused `eth1`. The `router` has 10.7.0.1 and 10.7.0.2, and runs
 * dnsmasq on both, which knows `registry.lan`. The operator and the outside (203.0.113.9) are behind it.
 */
export function designOffice(formats: OfficeFormats): SiteDesign {
  return {
    name: "office",
    source: (folder) => {
      const nodes = Object.entries(NUMBERS).map((node) => describeNode(node, formats));
      writeFiles(folder, { ...FILES, "lab.yaml": fleetFile(nodes) });
      for (const node of Object.entries(NUMBERS)) writeFiles(folder, nodeFiles(node, formats));
      return { file: join(folder, "lab.yaml"), tree: folder };
    },
    filesOf: (host) => {
      if (host in NUMBERS) return formats[host] === "ifupdown" ? [RESOLV_CONF] : RESOLVED;
      return host === "router" ? ROUTER : [];
    },
    units: { s1: "k3s", s2: "k3s", s3: "k3s", a1: "k3s-agent" },
    discover: async (site) => {
      // The lab's switch sends a few frames at boot, and its MAC addresses would count as unlisted guests.
      await site.on("hv", "ip link set br0 type bridge fdb_flush");
      const hosts = [...Object.values(NUMBERS), 20].map((number) => `root@10.7.0.${number}`);
      return site.sh(`pointsman init ${hosts.join(" ")} root@10.9.0.1 --ssh-config "$SSH_CONFIG"`);
    },
  };
}

type NumberedNode = readonly [name: string, number: number];

function nodeFiles([name, number]: NumberedNode, formats: OfficeFormats): Record<string, string> {
  const { file, lan } = textsOf(name, formats);
  const joins = name === "s1" ? "cluster-init: true" : "server: https://10.7.0.11:6443";
  return {
    [`${name}/network/${file}`]: lan({ number, isLeased: name === "a1", isGuest: name === "s3" }),
    [`${name}/config.yaml`]: `token: S3cr3t\n${joins}\n${name === "a1" ? "" : `node-ip: 10.7.0.${number}\n`}`,
  };
}

function describeNode([name, number]: NumberedNode, formats: OfficeFormats): string {
  const format = formats[name];
  const isClassic = format === "ifupdown";
  const isMatched = name === "s3" && format === "netplan";
  return `  ${name}:
    role: node
    os: ${format === "netplan" ? "ubuntu" : "debian"}
    versions: { ${isClassic ? "ifupdown: 0.8.41" : ""} }
    configuration: [{ ${format}: ${name}/network${isClassic ? "/interfaces" : ""} }, { k3s: ${name}/config.yaml }]
    macs: { ${isMatched ? "" : `eth0: "02:00:00:07:00:${number}", `}eth1: "02:00:00:07:01:${number}" }`;
}

const ports = (text: string): string =>
  `{ ports: [${text.replaceAll(/(\w+):(\w+)/g, "{ host: $1, link: $2 }")}] }`;

const fleetFile = (nodes: readonly string[]): string => `version: 1
name: office
operator: desk
hosts:
${nodes.join("\n")}
  hv: { role: hypervisor, os: debian, configuration: [{ ifupdown: hv/interfaces }] }
  router: { role: router, os: debian, sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }, configuration: [{ ifupdown: router/interfaces }, { dnsmasq: router/dnsmasq.conf }] }
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  world: { device: { links: { eth0: [203.0.113.9/24] } } }
segments:
  lan: ${ports("router:eth0, s1:eth0, s2:eth0, a1:eth0, hv:eth0")}
  guest: ${ports("hv:eth1, s3:eth0")}
  storage: ${ports("s1:eth1, s2:eth1, s3:eth1, a1:eth1")}
  desks: ${ports("router:eth1, desk:eth0")}
  wan: ${ports("router:eth2, world:eth0")}
clusters:
  office: { servers: [s1, s2, s3], agents: [a1] }
`;

const FILES = {
  "desk/interfaces":
    "auto lo eth0\niface lo inet loopback\niface eth0 inet static\n  address 10.9.0.90/24\n  gateway 10.9.0.1\n",
  "hv/interfaces": `auto lo
iface lo inet loopback

iface eth0 inet manual

iface eth1 inet manual

auto br0
iface br0 inet static
  address 10.7.0.20/24
  gateway 10.7.0.1
  bridge-ports eth0 eth1
  bridge-stp off
  bridge-fd 0
`,
  "router/interfaces": `auto lo
iface lo inet loopback

auto eth0
iface eth0 inet static
  address 10.7.0.1/24
  address 10.7.0.2/24

iface eth0 inet6 static
  address fd00:7::1/64

auto eth1
iface eth1 inet static
  address 10.9.0.1/24

auto eth2
iface eth2 inet static
  address 203.0.113.1/24
  gateway 203.0.113.9
`,
  "router/dnsmasq.conf": `no-resolv
no-hosts
local=/#/
domain=lan
host-record=registry.lan,203.0.113.9
dhcp-authoritative
dhcp-range=10.7.0.200,10.7.0.220,255.255.255.0,12h
dhcp-host=02:00:00:07:00:14,10.7.0.14
`,
};

const WANTED = "/etc/systemd/system/multi-user.target.wants";

const ROUTER: readonly LabFile[] = [
  { path: "/etc/dnsmasq.conf", mode: 0o644, text: FILES["router/dnsmasq.conf"] },
  {
    path: "/etc/systemd/system/dnsmasq.service",
    mode: 0o644,
    text: "[Unit]\nAfter=network.target\n[Service]\nType=forking\nExecStart=/usr/sbin/dnsmasq\n",
  },
  { path: `${WANTED}/dnsmasq.service`, symlink: "../dnsmasq.service" },
  {
    path: "/etc/nftables.conf",
    mode: 0o644,
    text: 'table ip nat {\n  chain out {\n    type nat hook postrouting priority 100\n    oifname "eth2" masquerade\n  }\n}\n',
  },
  { path: `${WANTED}/nftables.service`, symlink: "/lib/systemd/system/nftables.service" },
];

const RESOLVER = "/lib/systemd/system/systemd-resolved.service";

const RESOLVED: readonly LabFile[] = [
  { path: `${WANTED}/systemd-resolved.service`, symlink: RESOLVER },
  { path: "/etc/systemd/system/dbus-org.freedesktop.resolve1.service", symlink: RESOLVER },
  { path: "/etc/resolv.conf", symlink: "../run/systemd/resolve/stub-resolv.conf" },
];

/** As Debian's installer writes it. */
const RESOLV_CONF: LabFile = {
  path: "/etc/resolv.conf",
  mode: 0o644,
  text: "search lan\nnameserver 10.7.0.1\n",
};
