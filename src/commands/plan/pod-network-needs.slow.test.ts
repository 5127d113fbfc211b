import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { renderScan } from "#formats/pins/index.js";
import { need } from "#model/index.js";
import { viewPlan } from "#output/results/index.js";
import { replayPlan } from "#plan/file/index.js";
import { estimateRun, findStages } from "#plan/story/index.js";
import { loadPlan } from "#workspace/index.js";
import { saved, withRules } from "../../../test/builders/firewall-builder.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { findForeignAdvice } from "../../../test/builders/foreign-advice.js";
import { settings } from "../../../test/builders/pod-network-manifests.js";
import { runHere } from "../../../test/cli/in-process.js";
import { folderOf } from "../../../test/rule-files/fleets.js";

type Files = Readonly<Record<string, string>>;

const { calico, flux, installation, node, pool, rke2 } = settings;
const IPIP = pool("ipipMode: Always");
const VXLAN = pool("vxlanMode: Always");
const DIRECT = flux("cilium", "routingMode: native, autoDirectNodeRoutes: true");
const detecting = (method: string): string =>
  VXLAN + node({ IP: "autodetect", IP_AUTODETECTION_METHOD: method });

const FLEET = `version: 1
name: shop
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ netplan: n1 }] }
  n2: { role: node, os: ubuntu, configuration: [{ netplan: n2 }, { netfilter: rules }] }
  gw: { role: router, device: { links: { lan: [10.0.0.254/24, 10.5.0.254/24] } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] }
clusters:
  shop: { distribution: kubeadm, servers: [n1], agents: [n2], podCidr: 10.244.0.0/16 }
`;

function addressed(address: string, more = ""): string {
  const gateway = address.replace(/\d+$/, "254");
  return `addresses: [${address}/24], routes: [{ to: default, via: ${gateway} }], ${more}`;
}

function host(n: number, eth0: string, more = ""): Files {
  return { [`n${n}/lan.yaml`]: `network: { version: 2, ethernets: { eth0: { ${eth0} } }, ${more} }\n` };
}

const START = {
  ...host(1, addressed("10.0.0.1")),
  ...host(2, addressed("10.0.0.2")),
  rules: saved(["-P INPUT ACCEPT"]),
};
const both = (files: (n: number) => Files): Files => ({ ...files(1), ...files(2) });
const RENUMBERED = both((n) => host(n, addressed(`10.5.0.${n}`)));
const ONE_MOVED = host(2, addressed("10.5.0.2"));
const SMALLER = both((n) => host(n, addressed(`10.0.0.${n}`, "mtu: 1400")));
const BRIDGED = host(2, "", `bridges: { br0: { interfaces: [eth0], ${addressed("10.0.0.2")} } }`);
const dropping = (match: string): Files => ({ rules: saved([`-A INPUT ${match} -j DROP`]) });

function under(directory: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`${directory}/${path}`, text]));
}

function write(manifest: string, edits: Files, others: Files = {}): string {
  const now = { ...START, "net.yaml": manifest };
  return folderOf({
    "pointsman.yaml": FLEET,
    ...under("now", now),
    ...under("next", { ...now, ...edits }),
    ...others,
  });
}

/** Whatever the command says must fit the cluster. */
async function run(folder: string, line: string) {
  const { code, stdout, stderr } = await runHere(folder, line.split(" "));
  const manifest = readFileSync(join(folder, "now/net.yaml"), "utf8");
  const isCilium = manifest.includes("cilium") && !line.includes("--snapshot");
  const programs = manifest.includes("canal")
    ? (["Calico", "flannel"] as const)
    : ([isCilium ? "Cilium" : "Calico"] as const);
  expect(findForeignAdvice(stdout + stderr, ["kubeadm", ...programs])).toEqual([]);
  return { code, text: (stdout + stderr).replaceAll("`", "").replace(/\s+/g, " ") };
}

const PLAN = "plan --fleet pointsman.yaml --from now --to next --guarded";

describe("A change is refused", () => {
  it.each([
    ["IPIP (IP protocol 4)", IPIP, dropping("-p 4")],
    ["179", IPIP, dropping("-p tcp --dport 179")],
    ["5473", installation(""), dropping("-p tcp --dport 5473")],
    ["4790", VXLAN + calico("FelixConfiguration", "vxlanPort: 4790"), dropping("-p udp --dport 4790")],
    ["8472", rke2("rke2-canal", "flannel: { backend: vxlan }"), dropping("-p udp --dport 8472")],
    ["6081", flux("cilium", "tunnelProtocol: geneve"), dropping("-p udp --dport 6081")],
    ["4240", DIRECT, dropping("-p tcp --dport 4240")],
    ["ESP (IP protocol 50)", flux("cilium", "encryption: { enabled: true }"), dropping("-p esp")],
    ["must be neighbours", DIRECT, ONE_MOVED],
    ["must be neighbours", pool("ipipMode: Never"), ONE_MOVED],
    ["MTU 1480 and needs 1500 with IPIP", installation("mtu: 1480"), SMALLER],
    ["MTU 1380 and needs 1430 with VXLAN", rke2("rke2-canal", "calico: { vethuMTU: 1380 }"), SMALLER],
    ["Cilium is set to MTU 1500, but", flux("cilium", "MTU: 1500"), SMALLER],
    ["cidr=10.0.0.0/24,10.5.0.0/24", detecting("cidr=10.0.0.0/24"), RENUMBERED],
    ["interface=eth.*,br0", detecting("interface=eth.*"), BRIDGED],
    ["is in the old subnet", detecting("can-reach=10.0.0.254"), RENUMBERED],
    ["Set devices to eth+ br0", flux("cilium", "devices: eth+"), BRIDGED],
    [
      "will move from 10.0.0.2 on eth0 to 10.7.0.2 on san",
      detecting("first-found"),
      host(2, addressed("10.0.0.2"), "bridges: { san: { addresses: [10.7.0.2/24] } }"),
    ],
    [
      "drops the IPIP packets of n2",
      IPIP,
      host(
        2,
        "addresses: [10.0.0.2/24, 10.5.0.2/24], routes: [{ to: default, via: 10.0.0.254 }, { to: 10.0.0.1/32, from: 10.5.0.2, scope: link }]",
      ),
    ],
  ])("with the words %s", async (words, manifest, edits) => {
    expect(await run(write(manifest, edits), PLAN)).toEqual({
      code: 3,
      text: expect.stringContaining(words),
    });
  });
});

describe("A change has a plan", () => {
  it.each([
    ["that moves all neighbours together", DIRECT, RENUMBERED],
    ["that puts a router under a tunnel", VXLAN, ONE_MOVED],
    ["whose MTU still fits", installation("mtu: 1380"), SMALLER],
    ["whose MTU is that of Cilium, tunnel included", flux("cilium", "MTU: 1400"), SMALLER],
    ["once the detection has both subnets", detecting("cidr=10.0.0.0/24,10.5.0.0/24"), RENUMBERED],
    ["with a target that all subnets reach", detecting("can-reach=192.0.2.1"), RENUMBERED],
    ["with the first address found", detecting("first-found"), RENUMBERED],
    ["once the detection has both interfaces", detecting("interface=eth.*,br0"), BRIDGED],
    ["once the devices have both", flux("cilium", "devices: [eth+, br0]"), BRIDGED],
  ])("%s", async (_, manifest, edits) => {
    const { code, text } = await run(write(manifest, edits), PLAN);
    expect(code, text).toBe(0);
    expect(text).not.toContain("first adds");
  });
});

it.each([
  ["both subnets", "10.0.0.0/24, 10.5.0.0/24", false],
  ["only the old subnet", "10.0.0.0/24", true],
  ["the old subnet and that of the storage", "10.0.0.0/24, 10.30.0.0/24", true],
])("Whether a renumbering cuts off an address detection that has %s", async (_, cidrs, isCutOff) => {
  const manifest = `apiVersion: operator.tigera.io/v1
kind: Installation
metadata: { name: default }
spec:
  calicoNetwork:
    nodeAddressAutodetectionV4: { cidrs: [${cidrs}] }
`;
  const storage = both((n) => ({
    [`n${n}/san.yaml`]: `network: { version: 2, ethernets: { eth1: { addresses: [10.30.0.${n}/24] } } }\n`,
  }));
  const san = "$&\n  san: { ports: [{ host: n1, link: eth1 }, { host: n2, link: eth1 }] }";
  const folder = write(manifest, RENUMBERED, {
    "pointsman.yaml": FLEET.replace("10.0.0.254/24, ", "").replace("segments:", san),
    ...under("now", storage),
    ...under("next", storage),
  });
  const { code, text } = await run(folder, PLAN);
  expect([code, text.includes("--accept 10.0.0.0/24")], text).toEqual([isCutOff ? 3 : 0, isCutOff]);
});

it.each([
  ["VXLAN", VXLAN],
  ["CrossSubnet in one subnet", pool("ipipMode: CrossSubnet")],
])("A firewall may close IPIP under %s", async (_, manifest) => {
  expect((await run(write(manifest, dropping("-p 4")), PLAN)).text).toContain(
    "not known to drop any traffic",
  );
});

it("CrossSubnet needs its tunnel while nodes move to another subnet", async () => {
  const folder = write(
    pool("ipipMode: CrossSubnet"),
    { ...RENUMBERED, ...dropping("-p 4") },
    under("now", dropping("-p 4")),
  );
  expect((await run(folder, PLAN)).text).toContain("IPIP (IP protocol 4) on n2");
});

it.each([
  ["VXLAN", VXLAN, "cut off from other nodes for up to 15 s while Calico moves to 10.5.0.1"],
  ["BGP", pool("ipipMode: Never"), "cut off from other nodes for up to 35 s while Calico moves to 10.5.0.1"],
  ["Cilium", DIRECT, "also restarts kube-proxy and Cilium."],
])("A renumbering under %s says what happens to the pod network", async (_, manifest, words) => {
  const { text } = await run(write(manifest, RENUMBERED), PLAN);
  expect(text).toContain(words);
  expect(text).not.toContain("Only in a rollback: pods");
});

it("New settings alone are not called nothing to do", async () => {
  const { code, text } = await run(write(IPIP, { "net.yaml": VXLAN }), PLAN);
  expect([code, text]).toEqual([3, expect.stringContaining("No plan deploys them")]);
});

it("New settings beside a change of hosts are named as not covered", async () => {
  const { text } = await run(write(IPIP, { ...BRIDGED, "net.yaml": VXLAN }), PLAN);
  expect(text).toMatch(/Not covered: [^.]*Calico's new settings/);
});

describe("A renumbering under Calico's IPIP", () => {
  it("admits both subnets, in a plan that is proved again and in its runbook", async () => {
    const folder = write(IPIP, RENUMBERED);
    const { text } = await run(folder, `${PLAN} -o plan.json`);
    expect(text).toContain("Not covered: the pod network (Calico)");
    expect(text).toContain("first adds 10.0.0.0/24 and 10.5.0.0/24 to externalNodesList");
    expect(await run(folder, "prove plan.json")).toMatchObject({ code: 0 });
    const runbook = await run(folder, "show plan.json --runbook");
    const [open, close] = ["kubelet admit 10.0.0.0/24 10.5.0.0/24", "kubelet admit"];
    expect(runbook.text.match(/kubelet admit(?: 10[\d./]+)*/g)).toEqual([open, close, open, close]);
  });

  it("counts both restarts of Felix in its time, unlike one under VXLAN", async () => {
    const estimate = async (manifest: string): Promise<number> => {
      const folder = write(manifest, RENUMBERED);
      await run(folder, `${PLAN} -o plan.json`);
      const read = need(loadPlan(join(folder, "plan.json")));
      const plan = viewPlan(read.plan, replayPlan(read));
      return estimateRun(plan, findStages(plan)).checkSeconds;
    };
    expect((await estimate(IPIP)) - (await estimate(VXLAN))).toBeCloseTo(30);
  });

  /** Nodes with Felix's filter, which has today's addresses. */
  function collected(objects: Files): Files {
    const live = (n: number): HostSketch => ({
      links: {
        eth0: { on: "lan", addresses: [`10.0.0.${n}/24`] },
        tunl0: { type: { kind: "other", name: "ipip" }, mtu: 1480, addresses: [`10.244.${n}.0/32`] },
      },
      routes: ["default via 10.0.0.254"],
      sysctls: { ip_forward: 1 },
    });
    const felix = {
      "iptables-nft.txt": saved([
        ":cali-INPUT - [0:0]",
        "-A INPUT -j cali-INPUT",
        "-A cali-INPUT -p ipencap -m set --match-set cali40all-hosts-net src -j ACCEPT",
        "-A cali-INPUT -p ipencap -j DROP",
      ]),
      "ipset.txt": `create cali40all-hosts-net hash:net family inet\n${[1, 2].map((n) => `add cali40all-hosts-net 10.0.0.${n}\n`).join("")}`,
    };
    const state = renderSnapshot(withRules({ n1: live(1), n2: live(2) }, { n1: felix, n2: felix }));
    return under("state", { ...Object.fromEntries(state), ...objects });
  }

  it.each([
    ["the nodes' interfaces", flux("cilium", "MTU: 9000"), {}],
    ["the cluster's objects", detecting("cidr=10.0.0.0/24"), { "hosts/n1/pod-network.yaml": IPIP }],
  ])(
    "trusts %s more than manifests, and expects Felix's filter to follow",
    async (origin, manifest, objects) => {
      const { code, text } = await run(
        write(manifest, RENUMBERED, collected(objects)),
        `${PLAN} --snapshot state --accept 10.0.0.0/24`,
      );
      expect(code, text).toBe(0);
      expect(text).toContain(`from ${origin}`);
      expect(text).toContain("first adds");
    },
  );

  it.each([
    ["leaves the Node's annotation to Calico if that detects its address", "autodetect", false],
    ["lists it if the address is fixed", "", true],
  ])("%s", async (_, IP, isListed) => {
    const lines = [
      { kind: "calico" as const, key: "projectcalico.org/IPv4Address", addresses: ["10.0.0.2/24"] },
    ];
    const state = collected({
      "hosts/n1/pod-network.yaml": IPIP + node({ IP }),
      "hosts/n1/pins.json": renderScan({ found: [{ place: "Node n2", lines }], unread: [] }),
      "hosts/n2/pins.json": renderScan({ found: [], unread: [] }),
    });
    const { text } = await run(
      write(IPIP, RENUMBERED, state),
      `${PLAN} --snapshot state --accept 10.0.0.2/24`,
    );
    expect(text).toContain("A move also recreates the pods");
    expect(text.includes("Calico settings use addresses")).toBe(isListed);
  });
});

describe("A new VLAN on a node", () => {
  const tagged = host(
    2,
    addressed("10.0.0.2"),
    "vlans: { v20: { id: 20, link: eth0, addresses: [10.20.0.2/24] } }",
  );

  it.each([
    ["Cilium", DIRECT, true],
    ["Calico", VXLAN, false],
  ])("under %s is named only if that filters VLANs", async (_, manifest, isNamed) => {
    const { code, text } = await run(write(manifest, tagged), PLAN);
    expect(text.includes("may drop the frames of v20")).toBe(isNamed);
    expect(code).toBe(0);
  });
});
