import { join } from "node:path";
import { type PlanResult, planChange } from "#commands/index.js";
import type { Strategy } from "#plan/search/index.js";
import { edit, type FleetSource } from "#workspace/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { type Files, withFiles } from "./plan-files.js";

/** A cluster on one LAN with a second network, a NAS behind the router, and a database host beside the nodes. */
export interface ClusterSite {
  readonly distribution: "k3s" | "kubeadm";
  /** At least three. On k3s, the first three are servers. */
  readonly nodes: number;
}

const BOND = "bond: { name: bond0, ports: [eth0, eth2] }";

/** The entries of ordinary changes to that site. Together they use each key of the change file. */
export const EVERYDAY_CHANGES = {
  "wider prefix": ["hosts: all, within: 10.30.4.0/24, prefix: 22"],
  "prefix over the NAS": [
    "hosts: all, within: 10.30.4.0/24, prefix: 20",
    "hosts: [role=node, db], routes: { add: [10.30.9.0/24 via 10.30.4.1] }",
  ],
  route: ["hosts: role=node, routes: { add: [192.168.50.0/24 via 10.30.4.1] }"],
  "route removed": ["hosts: role=node, routes: { remove: [10.30.10.0/24] }"],
  gateway: ["hosts: role=node, gateway: 10.30.4.254"],
  "on-link gateway": ["hosts: db, gateway: 10.30.4.254, onlink: true"],
  "jumbo frames": ["hosts: [role=node, db], mtu: 9000", "hosts: gw, link: lan, mtu: 9000"],
  "jumbo frames for storage": ["hosts: all, segment: storage, mtu: 9000"],
  "a server's address": ["hosts: all, renumber: { from: 10.30.4.12, to: 10.30.4.2 }"],
  "new subnet": ["hosts: all, renumber: { from: 10.30.4.0/24, to: 10.40.4.0/24 }"],
  "new storage subnet": ["hosts: all, renumber: { from: 172.20.0.0/24, to: 172.21.0.0/24 }"],
  "second address": ["hosts: db, addresses: { add: [10.30.4.6/24] }"],
  VLAN: ["hosts: role=node, link: eth1, vlan: { id: 50, name: backup }, network: 10.50.0.0/24"],
  "storage onto a VLAN": ["hosts: role=node, link: eth1, vlan: { id: 30, move: true }"],
  bond: [`hosts: role=node, ${BOND}`],
  bridge: ["hosts: role=node, bridge: { name: br1, ports: [eth1] }"],
  "bridge removed": ["hosts: db, remove: br0, moveTo: eth0"],
  IPv6: [
    'hosts: gw, link: lan, addresses: { add: ["fd00:7::1/64"] }',
    'hosts: role=node, within: 10.30.4.0/24, network: "fd00:7::/64", gateway6: "fd00:7::1"',
  ],
  "loose filter": ["hosts: role=node, sysctls: { net.ipv4.conf.all.rp_filter: 2 }"],
  "DNS servers": ["hosts: role=node, dns: { servers: [10.30.9.5] }, check: getent hosts nas.lan"],
  file: ["hosts: db, files: [{ from: motd, to: /etc/site.conf }], activate: site reload, undo: site reload"],
  DHCP: ["hosts: db, link: eth3, dhcp: true"],
  rename: ["hosts: db, rename: { eth3: spare0 }"],
  "host-gw": ["cluster: main, flannelBackend: host-gw"],
  "node network": ["cluster: main, nodeNetwork: 172.20.0.0/24"],
  "virtual IP": ["cluster: main, vip: 10.30.4.3, vipHolder: keepalived"],
} as const satisfies Readonly<Record<string, readonly string[]>>;

/** The name of one of them. */
export type EverydayChange = keyof typeof EVERYDAY_CHANGES;

/** The config files of the site, with its fleet file. */
export function buildSiteFiles({ distribution, nodes }: ClusterSite): Files {
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const servers = distribution === "k3s" ? 3 : 1;
  const plug = (link: string, hosts = names): string =>
    hosts.map((host) => `{ host: ${host}, link: ${link} }`).join(", ");
  const k3s = (host: string): string => (distribution === "k3s" ? `, { k3s: ${host}/etc/rancher/k3s }` : "");
  const node = (host: string): string =>
    `  ${host}: { role: node, os: ubuntu, configuration: [{ netplan: ${host}/etc/netplan }${k3s(host)}] }`;
  return {
    "pointsman.yaml": `version: 1
name: site
hosts:
${names.map(node).join("\n")}
  db: { os: ubuntu, configuration: [{ netplan: db/etc/netplan }], macs: { eth3: "52:54:00:00:00:03" } }
  gw: { role: router, os: ubuntu, configuration: [{ netplan: gw/etc/netplan }], sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 } }
  nas: { device: { links: { lan: [10.30.9.5/24] }, routes: { default: 10.30.9.1 } } }
segments:
  lan: { ports: [{ host: gw, link: lan }, ${plug("eth0", [...names, "db"])}, ${plug("eth2")}] }
  storage: { ports: [${plug("eth1")}] }
  back: { ports: [{ host: gw, link: back }, { host: nas, link: lan }] }
clusters:
  main: { distribution: ${distribution}, podCidr: 10.42.0.0/16, servers: [${names.slice(0, servers).join(", ")}], agents: [${names.slice(servers).join(", ")}] }
`,
    motd: "welcome\n",
    "gw/etc/netplan/50-site.yaml": netplan(`ethernets:
    lan: { addresses: [10.30.4.1/24, 10.30.4.254/24] }
    back: { addresses: [10.30.9.1/24] }`),
    "db/etc/netplan/50-site.yaml": netplan(`ethernets:
    eth0: {}
    eth3: {}
  bridges:
    br0:
      interfaces: [eth0]
      parameters: { stp: false }
      addresses: [10.30.4.5/24]
      routes: [{ to: default, via: 10.30.4.1 }]`),
    ...Object.fromEntries(names.flatMap((host, index) => listNodeFiles(host, index + 11, distribution))),
  };
}

function listNodeFiles(host: string, number: number, distribution: string): readonly [string, string][] {
  const network = netplan(`ethernets:
    eth0:
      addresses: [10.30.4.${number}/24]
      routes:
        - { to: default, via: 10.30.4.1 }
        - { to: 10.30.10.0/24, via: 10.30.4.1 }
    eth1:
      addresses: [172.20.0.${number}/24]`);
  const joins = host === "n1" ? "cluster-init: true" : "server: https://10.30.4.11:6443";
  const k3s: [string, string] = [
    `${host}/etc/rancher/k3s/config.yaml`,
    `node-ip: 10.30.4.${number}\n${joins}\n`,
  ];
  return [[`${host}/etc/netplan/50-site.yaml`, network], ...(distribution === "k3s" ? [k3s] : [])];
}

function netplan(body: string): string {
  return `network:\n  version: 2\n  ${body}\n`;
}

/** The plan for these entries of a change file; null if they cannot be written into the files. */
export function planEntries(
  files: Files,
  entries: readonly string[],
  strategy?: Strategy,
): PlanResult | null {
  return withChange(files, entries, (from, change) => {
    const planned = planChange({ from, change, ...(strategy && { strategy }) });
    return planned.ok ? planned.value.plan : null;
  });
}

/** The files once these entries are applied; null if they cannot be written. */
export function editEntries(files: Files, entries: readonly string[]): Files | null {
  return withChange(files, entries, (from, change) => {
    const edited = edit({ from, change });
    return edited.ok && edited.value.after !== null
      ? { ...files, ...Object.fromEntries(edited.value.tree) }
      : null;
  });
}

function withChange<T>(
  files: Files,
  entries: readonly string[],
  work: (from: FleetSource, change: string) => T,
): T {
  const text = `version: 1\nchanges:\n${entries.map((each) => `  - { ${each} }\n`).join("")}`;
  return withFiles({ "change.yaml": text }, (folder) => {
    writeFiles(folder, files);
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" } as const;
    return work(from, join(folder, "change.yaml"));
  });
}
