import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabFile, ProxyMode } from "#hosts/lab/index.js";
import { LAB_USER } from "../builders/lab-login.js";
import { writeFiles } from "../cli/snapshot-files.js";
import type { SiteDesign } from "../everyday/site.js";

/** Which cluster to boot. */
export interface KubeadmOptions {
  /** A few lower-case letters. */
  readonly name: string;
  readonly servers: number;
  /** By default one. */
  readonly workers?: number;
  /** Only for IPv4; by default those of the README. */
  readonly networks?: Networks;
  /** The primary one first; by default only IPv4. */
  readonly families?: Families;
  /** The nodes also have `eth1` in 10.30.0.0/24, which no router is on. */
  readonly hasSecondNic?: true;
  readonly proxyMode?: ProxyMode;
  /** Who routes to the pods of other nodes; by default netplan. */
  readonly podRoutes?: "netplan" | "daemon";
  /** How long a client waits for an answer. */
  readonly requestSeconds?: number;
  /** With `podRoutes: "daemon"`, that daemon is then flannel. */
  readonly backend?: "vxlan" | "host-gw";
  readonly keptIn?: SiteDesign["keptIn"];
  /** The file that gets each command with its output. */
  readonly log?: string;
}

type Families = readonly [4 | 6, ...(4 | 6)[]];

interface Networks {
  readonly lanLength: number;
  /** The first three bytes of the operator's /24. */
  readonly office: string;
  readonly routers: readonly string[];
}

export const NETWORKS: Networks = { lanLength: 24, office: "10.50.0", routers: ["gw", "gw2"] };

export const REQUEST_SECONDS = 3;

/** The network in this directory's README. */
export function kubeadmDesign(options: KubeadmOptions): SiteDesign {
  const servers = Array.from({ length: options.servers }, (_, index) => `cp${index + 1}`);
  const agents = Array.from({ length: options.workers ?? 1 }, (_, index) => `w${index + 1}`);
  const nodes = [...servers, ...agents];
  const { families = [4], networks = NETWORKS } = options;
  const { office, routers } = networks;
  const logins = inFamily(
    ["10.10.0.11", ...routers.map((router) => `${office}.${numberOf(router)}`)]
      .map((ip) => `${LAB_USER}@${ip}`)
      .join(" "),
    families[0],
  );
  const routed = options.podRoutes === "daemon" ? [] : nodes;
  const cabled = options.hasSecondNic ? nodes : [];
  return {
    name: options.name,
    keptIn: options.keptIn,
    proxyMode: options.proxyMode ?? "iptables",
    source: (tree) => {
      const files = [...nodes, ...routers, "desk"].map((host) => [
        `${host}/50-lan.yaml`,
        netplan(host, routed, families, networks) + (cabled.includes(host) ? secondNic(host) : ""),
      ]);
      writeFiles(tree, {
        "lab.yaml": fleet({ servers, agents, routers, cabled }, families, options.backend),
        ...Object.fromEntries(files),
      });
      return { file: join(tree, "lab.yaml"), tree };
    },
    filesOf: (host) => (nodes.includes(host) ? nodeFiles(options) : []),
    units: Object.fromEntries(nodes.map((node) => [node, "kubelet"])),
    install: (site) => site.sh(`sed -i 's/^  User .*/  User ${LAB_USER}/' "$SSH_CONFIG"`),
    discover: (site) => site.sh(`pointsman init ${logins} --ssh-config "$SSH_CONFIG"`),
  };
}

/** A text with the twins of its addresses: `2001:db8:10::11/64` for `10.10.0.11/24`, and `fd00:244:0:11::/64` for its pods. */
function inFamily(text: string, family: 4 | 6): string {
  if (family === 4) return text;
  return text
    .replace("10.244.0.0/16", "fd00:244::/56")
    .replace("10.96.0.0/12", "fd00:96::/112")
    .replace("10.96.0.10", "fd00:96::a")
    .replaceAll("10.96.0.", "fd00:96::")
    .replace(/10\.244\.(\d+)\.0/g, "fd00:244:0:$1::")
    .replace(/10\.(\d+)\.0\./g, "2001:db8:$1::")
    .replaceAll("/24", "/64");
}

/** The last byte of a host's address, and the third of its pods'. */
function numberOf(host: string): number {
  const first = host.startsWith("w") ? 20 : 10;
  return { gw: 1, gw2: 2, desk: 10 }[host] ?? first + Number(host.replace(/\D/g, ""));
}

function netplan(host: string, routed: readonly string[], families: Families, networks: Networks): string {
  const { lanLength, office, routers } = networks;
  const each = (text: string): readonly string[] => families.map((family) => inFamily(text, family));
  const more = families.includes(6) ? "      accept-ra: false\n" : "";
  const link = (name: string, network: string): string =>
    `    ${name}:\n      addresses: [${each(
      `${network}.${numberOf(host)}/${network === office ? 24 : lanLength}`,
    )
      .map((ip) => (ip.includes(":") ? `"${ip}"` : ip))
      .join(", ")}]\n${more}`;
  const route = (to: string, via: string): string =>
    each(`        - to: ${to}\n          via: ${via}\n`).join("");
  const network = host === "desk" ? office : "10.10.0";
  const start = `network:\n  version: 2\n  ethernets:\n${link("eth0", network)}`;
  if (routers.includes(host)) return `${start}${link("eth1", office)}`;
  const peers = routed.includes(host) ? routed.filter((node) => node !== host).map(numberOf) : [];
  const toPods = peers.map((peer) => route(`10.244.${peer}.0/24`, `10.10.0.${peer}`));
  return `${start}      routes:\n${route("default", `${network}.1`)}${toPods.join("")}`;
}

function secondNic(host: string): string {
  return `    eth1:\n      addresses: [10.30.0.${numberOf(host)}/24]\n`;
}

function fleet(
  {
    servers,
    agents,
    routers,
    cabled,
  }: Readonly<Record<"servers" | "agents" | "routers" | "cabled", readonly string[]>>,
  families: Families,
  backend: KubeadmOptions["backend"],
): string {
  const networks = (ipv4: string): string => families.map((family) => inFamily(ipv4, family)).join();
  const sysctls = {
    "net.ipv4.ip_forward": 1,
    ...(families.includes(6) && { "net.ipv6.conf.all.forwarding": 1 }),
  };
  const nodes = [...servers, ...agents];
  const host = (name: string, more: object) => [
    name,
    { os: "debian", configuration: [{ netplan: name }], ...more },
  ];
  const ports = (hosts: readonly string[], link: string) => hosts.map((name) => ({ host: name, link }));
  return JSON.stringify({
    version: 1,
    name: "real",
    operator: "desk",
    hosts: Object.fromEntries([
      ...nodes.map((name) => host(name, { role: "node" })),
      ...routers.map((name) => host(name, { role: "router", sysctls })),
      host("desk", { role: "other" }),
    ]),
    segments: {
      lan: { ports: ports([...nodes, ...routers], "eth0") },
      ...(cabled.length > 0 && { fast: { ports: ports(cabled, "eth1") } }),
      office: { ports: [...ports(routers, "eth1"), ...ports(["desk"], "eth0")] },
    },
    clusters: {
      real: {
        distribution: "kubeadm",
        servers,
        agents,
        backend,
        podCidr: networks("10.244.0.0/16"),
        serviceCidr: networks("10.96.0.0/12"),
      },
    },
  });
}

const nodeFiles = ({
  requestSeconds = REQUEST_SECONDS,
  families = [4],
  networks = NETWORKS,
}: KubeadmOptions): readonly LabFile[] => [
  { path: "/usr/local/lib/request-seconds", mode: 0o644, text: `${requestSeconds}\n` },
  { path: "/etc/resolv.conf", mode: 0o644, text: inFamily(`nameserver ${networks.office}.1\n`, families[0]) },
  ...["client.py", "workload.yaml"].map((name) => ({
    path: `/usr/local/lib/${name}`,
    mode: 0o644,
    text: inFamily(readFileSync(new URL(name, import.meta.url), "utf8"), families[0]).replace(
      "WEB_ADDRESSES",
      families.map((family) => inFamily("10.96.0.80", family)).join('", "'),
    ),
  })),
];
