import { expect, it } from "vitest";
import { hostId, treeOf } from "#model/index.js";
import { open } from "../../../../../test/rule-files/fleets.js";
import { bootFiles } from "./host-files.js";
import { judgeRuntime } from "./runtime-state.js";

const PATH = "etc/netplan/50.yaml";
const netplan = (more = ""): string =>
  `network: { ethernets: { eth0: { addresses: [10.0.0.1/24], ${more} } } }\n`;
const FLEET = `version: 1
name: site
hosts: { h1: { os: ubuntu, configuration: [{ netplan: h1/50.yaml }] } }
segments: { lan: { ports: [{ host: h1, link: eth0 }] } }
`;

function boot(text = netplan()) {
  const { snapshot, fleet } = open({ "pointsman.yaml": FLEET, "h1/50.yaml": netplan() }).network;
  return bootFiles(treeOf(new Map([[PATH, text]])), hostId("h1"), fleet, snapshot) ?? expect.unreachable();
}

type Parts = Readonly<Record<string, string>>;

const answer = (parts: Parts): string =>
  Object.entries({ boot: "b1", ...parts, end: "" })
    .map(([heading, text]) => `\u0001${heading}\n${text}\n`)
    .join("");

/** The parts of the host's answers about now, and about its next boot. */
const TYPED = {
  sysctl: [{ sysctl: "net/core/somaxconn:9000" }, { sysctl: "net/core/somaxconn:4096" }],
  server: [
    { resolved: "Link 2 (eth0)\n       DNS Servers: 10.0.0.53" },
    { "runtime-dns": "eth0\tnetworkd\truntime\tyes" },
  ],
  rule: [{ "rule 4": "9:\tfrom 10.8.0.0/24 lookup 9" }, {}],
} as const;

it.each<readonly [keyof typeof TYPED, Parts, boolean]>([
  ["sysctl", { "etc/sysctl.d/90-own.conf": "net.core.somaxconn = 9000\n" }, true],
  ["sysctl", { "etc/sysctl.d/90-own.conf": "net.core.rmem_max = 9000\n" }, false],
  ["server", { [PATH]: netplan("nameservers: { addresses: [10.0.0.53] }") }, true],
  ["server", { [PATH]: netplan("nameservers: { addresses: [10.0.0.54] }") }, false],
  ["rule", { [PATH]: netplan("routing-policy: [{ from: 10.8.0.0/24, table: 9, priority: 9 }]") }, true],
  ["rule", {}, false],
])("A typed %s survives the boot from %j: %s", (what, written, isSettled) => {
  const [old, next] = [boot(), boot(written[PATH])];
  const boots = { now: old.booted, start: old.booted, end: old.booted, old, next, renamed: [] };
  const [now, atBoot] = TYPED[what];
  const answers = { now: answer(now), atBoot: answer(atBoot) };
  expect(judgeRuntime(answers, boots, new Map(Object.entries(written)))).toMatchObject([{ isSettled }]);
});

it.each([
  ["eth0/disable_ipv6", 0],
  ["vmbr0/forwarding", 0],
  ["vmbr0/disable_ipv6", 1],
  ["eth0/forwarding", 1],
])("ifupdown2 sets a bridge and its port up at each boot, so of IPv6's %s a boot loses %i", (path, count) => {
  const text = "auto vmbr0\niface vmbr0 inet static\n address 10.0.0.1/24\n bridge-ports eth0\n";
  const own = FLEET.replace("ubuntu", "proxmox").replace("netplan: h1/50.yaml", "ifupdown: h1/interfaces");
  const { snapshot, fleet } = open({ "pointsman.yaml": own, "h1/interfaces": text }).network;
  const tree = treeOf(new Map([["etc/network/interfaces", text]]));
  const old = bootFiles(tree, hostId("h1"), fleet, snapshot) ?? expect.unreachable();
  const boots = { now: old.booted, start: old.booted, end: old.booted, old, next: old, renamed: [] };
  const having = (value: number): string => answer({ sysctl: `net/ipv6/conf/${path}:${value}` });
  expect(judgeRuntime({ now: having(1), atBoot: having(0) }, boots, new Map())).toHaveLength(count);
});

it.each([
  ["cni0", "netfilter/nf_conntrack_tcp_timeout_established", 86_400, 0],
  ["cni0", "netfilter/nf_conntrack_tcp_timeout_close_wait", 3600, 0],
  ["cni0", "ipv4/vs/expire_nodest_conn", 1, 0],
  ["cni0", "netfilter/nf_conntrack_tcp_timeout_established", 600, 1],
  ["br0", "netfilter/nf_conntrack_tcp_timeout_established", 86_400, 1],
])(
  "kube-proxy starts at each boot of a node, so with %s, of %s = %i a boot loses %i",
  (name, path, value, count) => {
    const link = `3: ${name}: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP`;
    const now = answer({ link, sysctl: `net/${path}:${value}` });
    expect(judgeRuntime({ now, atBoot: answer({ sysctl: `net/${path}:7` }) }, null, new Map())).toHaveLength(
      count,
    );
  },
);
