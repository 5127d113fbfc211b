import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { mapHosts } from "#model/index.js";
import { saved, withRules } from "../../../test/builders/firewall-builder.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { settings } from "../../../test/builders/pod-network-manifests.js";
import { runHere } from "../../../test/cli/in-process.js";
import { folderOf } from "../../../test/rule-files/fleets.js";

interface Site {
  readonly isDirect?: boolean;
  /** Each node has a route to its own pods only. */
  readonly isNative?: boolean;
  /** The values of a chart in the checkout. */
  readonly chart?: string;
  /** The snapshot does not show `cilium_host` as NOARP. */
  readonly lacksFlag?: true;
  readonly cluster?: string;
  /** Keys of `cilium-config`; null if it was not collected. */
  readonly config?: Readonly<Record<string, string>> | null;
  /** The first three bytes of the router's second network. */
  readonly network?: string;
  readonly release?: string;
  readonly programs?: string;
  readonly rules?: readonly string[];
}

const NODES = [1, 2];
const SOCKET = "! -o lo -m socket --transparent -j MARK --set-xmark 0x200/0xffffffff";
const CILIUM_RULES = [
  "-t mangle :CILIUM_PRE_mangle - [0:0]",
  "-t mangle -A PREROUTING -j CILIUM_PRE_mangle",
  `-t mangle -A CILIUM_PRE_mangle ${SOCKET}`,
];
const KUBE_PROXY = [
  "-t nat :KUBE-SERVICES - [0:0]",
  "-t nat -A OUTPUT -j KUBE-SERVICES",
  "-t nat -A KUBE-SERVICES -d 10.96.0.1/32 -p tcp -m tcp --dport 443 -j DNAT --to-destination 10.7.0.1:6443",
];
const ON_NIC = "eth0 tcx cil_from_netdev\neth0 tc cil_to_netdev-eth0\n";
/** Cilium's own pool, which is not the fleet file's `podCidr`. */
const podsOf = (n: number): string => `10.0.${n}.0/24`;

function sketchNode(n: number, { isDirect = false, isNative = false }: Site): HostSketch {
  const own = `10.0.${n}.77`;
  const toPods = (other: number): string =>
    isDirect && other !== n
      ? `${podsOf(other)} via 10.7.0.${other} dev eth0 proto kernel`
      : `${podsOf(other)} via ${own} dev cilium_host proto kernel`;
  return {
    links: {
      eth0: { on: "lan", addresses: [`10.7.0.${n}/24`] },
      cilium_host: { addresses: [`${own}/32`] },
      ...(!isDirect && { cilium_vxlan: {} }),
    },
    routes: [
      "default via 10.7.0.254 proto static",
      `${own}/32 dev cilium_host proto kernel scope link`,
      ...(isNative ? [n] : NODES).map(toPods),
    ],
    sysctls: { ip_forward: 1 },
  };
}

function writeSite(change: string, site: Site): string {
  const { isDirect = false, cluster = "backend: none", config = {}, release = "v1.18.2" } = site;
  const { network = "10.8.0" } = site;
  const rules = { "iptables-nft.txt": saved([...CILIUM_RULES, ...(site.rules ?? [])]) };
  const sketched = withRules(
    Object.fromEntries(NODES.map((n) => [`n${n}`, sketchNode(n, site)])),
    Object.fromEntries(NODES.map((n) => [`n${n}`, { ...rules, "bpf.txt": site.programs ?? null }])),
  );
  const state = mapHosts(sketched, (host) => ({
    ...host,
    links: host.links.map((link) => ({ ...link, isNoArp: link.name === "cilium_host" && !site.lacksFlag })),
  }));
  const routing = {
    "routing-mode": isDirect ? "native" : "tunnel",
    "auto-direct-node-routes": `${isDirect}`,
  };
  const objects = settings.configMap("cilium-config", { ...routing, ...config }) + settings.agent(release);
  const netplan = (n: number): string =>
    `network: { version: 2, ethernets: { eth0: { addresses: [10.7.0.${n}/24], routes: [{ to: default, via: 10.7.0.254 }] } } }\n`;
  return folderOf({
    "pointsman.yaml": `version: 1
name: site
hosts:
${NODES.map((n) => `  n${n}: { role: node, os: ubuntu, configuration: [{ netplan: n${n} }] }`).join("\n")}
  gw: { role: router, device: { links: { lan: [10.7.0.254/24, ${network}.254/24] } } }
segments: { lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] } }
clusters: { c: { servers: [n1], agents: [n2], ${cluster} } }
`,
    ...(site.chart && { "cilium-values.yaml": `ipam: {}\n${site.chart}\n` }),
    "change.yaml": `version: 1\nchanges: [${change}]\n`,
    ...Object.fromEntries(NODES.map((n) => [`n${n}/lan.yaml`, netplan(n)])),
    ...Object.fromEntries([...renderSnapshot(state)].map(([path, text]) => [`state/${path}`, text])),
    ...(config !== null && { "state/hosts/n1/pod-network.yaml": objects }),
  });
}

const PLAN = "plan --fleet pointsman.yaml --snapshot state --change change.yaml";

async function run(folder: string, line: string) {
  const { code, stdout, stderr } = await runHere(folder, line.split(" "));
  return { code, text: (stdout + stderr).replaceAll("`", "").replace(/\s+/g, " ") };
}

const moveTo = (network: string): string =>
  `{ hosts: role=node, renumber: { from: 10.7.0.0/24, to: ${network}.0/24 } }, { hosts: role=node, gateway: ${network}.254 }`;
const ROUTE = "{ hosts: role=node, routes: { add: [172.20.0.0/16 via 10.7.0.254] } }";
const ADDRESS = "{ renumber: { n2: 10.7.0.22 } }";
const INTO_PODS = "{ hosts: n2, routes: { add: [10.0.1.0/25 via 10.7.0.254] } }";
const WITH_POOL = { cluster: "backend: none, podCidr: 10.0.0.0/16" };
const SMALLER = "{ hosts: role=node, mtu: 1400 }";

describe.each<[string, Site]>([
  ["VXLAN on k3s, without kube-proxy", { programs: ON_NIC, lacksFlag: true }],
  [
    "direct routes on kubeadm, with kube-proxy",
    { isDirect: true, cluster: "distribution: kubeadm", rules: KUBE_PROXY },
  ],
])("Under Cilium's %s, a snapshot gives a proof", (_, site) => {
  it.each([
    ["a route", ROUTE],
    ["a prefix", "{ hosts: role=node, prefix: 23 }"],
    ["a larger MTU", "{ hosts: role=node, mtu: 9000 }"],
    ["a smaller MTU", SMALLER],
    ["a node's address", ADDRESS],
    ["a new subnet", moveTo("10.8.0")],
  ])("for %s", async (_name, change) => {
    const folder = writeSite(change, site);
    const { text } = await run(folder, `${PLAN} -o plan.json`);
    expect(text).toMatch(/^Proved: .*Not covered: [^.]*the pod network \(Cilium\)/);
    expect(text.includes("Cilium's eBPF on the nodes' interfaces")).toBe(
      site.programs !== undefined || !/mtu|routes/.test(change),
    );
    expect(await run(folder, "prove plan.json")).toMatchObject({ code: 0 });
  });
});

it.each<[string, string, Site, string]>([
  ["a program without a name", ADDRESS, { programs: "eth0 tc\n" }, "eBPF on eth0"],
  ["another program beside Cilium's", ADDRESS, { programs: `${ON_NIC}eth0 xdp\n` }, "eBPF on eth0"],
  ["Cilium's program and no settings", ADDRESS, { programs: ON_NIC, config: null }, "eBPF on eth0"],
  ["the host firewall", ADDRESS, { config: { "enable-host-firewall": "true" } }, "host firewall"],
  ["another's rule on sockets", ADDRESS, { rules: [`-t mangle -A PREROUTING ${SOCKET}`] }, "Unknown"],
  ["a rule that drops the new address", ADDRESS, { rules: ["-A INPUT -s 10.7.0.22/32 -j DROP"] }, "Refused"],
  ["a new subnet that pods have", moveTo("10.0.2"), { network: "10.0.2" }, "cilium_host"],
  ["a stated MTU", SMALLER, { config: { mtu: "1500" } }, "Cilium is set to MTU 1500"],
  ["an old release", SMALLER, { release: "v1.16.5" }, "keep their MTU of 1500"],
  ["an image that names no release", SMALLER, { release: "latest" }, "keep their MTU of 1500"],
  ["a route into pods", INTO_PODS, WITH_POOL, "cilium_host"],
  ["a route into pods, whatever the flags of its link", INTO_PODS, { lacksFlag: true }, "cilium_host"],
  ["a route into pods beside a move", `${INTO_PODS}, ${ADDRESS}`, WITH_POOL, "cilium_host"],
  ["a route into pods beside an MTU", `${INTO_PODS}, ${SMALLER}`, WITH_POOL, "cilium_host"],
  [
    "a new subnet that the pods of a later node have",
    moveTo("10.0.2"),
    { network: "10.0.2", isNative: true },
    "cilium_host",
  ],
  [
    "a host firewall that only the chart shows",
    ADDRESS,
    { chart: "hostFirewall: { enabled: true }", programs: ON_NIC },
    "host firewall",
  ],
  ["no settings", SMALLER, { config: null }, "keep their MTU of 1500"],
])("There is no plan under Cilium with %s", async (_, change, site, words) => {
  expect(await run(writeSite(change, site), PLAN)).toEqual({ code: 3, text: expect.stringContaining(words) });
});

it("A route under Cilium's host firewall is proved, and the verdict leaves that firewall out", async () => {
  const folder = writeSite(ROUTE, { config: { "enable-host-firewall": "true" } });
  expect((await run(folder, PLAN)).text).toMatch(/^Proved: .*Not covered: [^.]*Cilium's host firewall/);
});
