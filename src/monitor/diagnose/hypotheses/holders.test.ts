import { expect, it } from "vitest";
import { parseArpAnswers, renderArpAnswers } from "#formats/measured/index.js";
import { hostId } from "#model/index.js";
import type { ArpAnswers } from "#model/probes/index.js";
import type { Network } from "#simulate/boot/index.js";
import { balancedCluster } from "../../../../test/builders/balanced-cluster.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { kubeVip, ofMetalLb, POOLS, reportedService } from "../../../../test/kubernetes/pool-manifests.js";
import { fleetCluster } from "../../../../test/run/run-parts.js";
import { chooseServiceQuestions } from "../fleet/arp-questions.js";
import { diagnoseNetwork } from "../fleet/diagnose-network.js";
import { buildScene } from "../scene/scene.js";
import { suspectHolders } from "./holders.js";

const IP = "10.0.0.200";
const L2 = POOLS.metallb(`${IP}-10.0.0.210`) + ofMetalLb("L2Advertisement");
const metalLb = (ready: boolean, ...speakers: readonly string[]): Network =>
  balancedCluster(L2 + reportedService("shop", IP, ready, speakers));

function stored(given: Partial<ArpAnswers>): ArpAnswers | undefined {
  const read = parseArpAnswers(renderArpAnswers({ heard: [], programs: [], ...given }), "arp.json");
  return read.ok ? read.value : undefined;
}

/** By host, the one that replied to it. */
function diagnose(network: Network, heard: Readonly<Record<string, string>> = {}) {
  const ofServices = Object.entries(heard).map(([observer, other]) => ({
    observer: hostId(observer),
    ip: ip(IP),
    macs: (network.snapshot.hosts.get(hostId(other))?.links ?? []).flatMap(
      ({ name, mac }) => (name === "eth0" && mac) || [],
    ),
  }));
  return diagnoseNetwork({ network, answers: stored({ ofServices }), tryChange: () => false }).diagnosis
    .causes;
}

const SILENCE = { n1: "", n2: "", gw: "" };

it("Each host in its subnet asks for the address of a Service", () => {
  expect([...chooseServiceQuestions(metalLb(true))]).toEqual(
    ["n1", "n2", "gw"].map((host) => [host, [ip(IP)]]),
  );
});

it("A Service that nothing answers for is the cause, although MetalLB names a node", () => {
  expect(diagnose(metalLb(true, "n1 eth1"), SILENCE)).toMatchObject([
    {
      class: "service-not-announced",
      hosts: ["n1"],
      summary: expect.stringMatching(/`default\/shop`.*elected `n1`.*`eth1`/),
      decide: { command: `arping -b -c 3 -I eth0 ${IP}`, hosts: ["gw"] },
      whyNoWayOut: expect.stringContaining("L2Advertisement"),
    },
  ]);
});

it("Two speakers that share one status are found by their replies", () => {
  expect(diagnose(metalLb(true, "n1"), { n1: "n2", n2: "n1", gw: "n1" })).toMatchObject([
    { class: "service-announced-twice", hosts: ["n1", "n2"], whyNoWayOut: expect.stringContaining("7946") },
  ]);
});

it.each<[string, Network, Readonly<Record<string, string>>]>([
  ["one node answers", metalLb(true, "n1"), { n1: "", n2: "n1", gw: "n1" }],
  ["one answers without a status", metalLb(true), { n1: "", n2: "n1" }],
  ["it has no ready endpoint", metalLb(false), SILENCE],
])("A Service is not suspected if %s", (_, network, heard) => {
  expect(diagnose(network, heard)).toEqual([]);
});

it("An address on two hosts is one cause, with its Service and the commands that end it", () => {
  const objects = kubeVip("svc_enable", "vip_arp") + reportedService("shop", IP, true);
  const commands = ["n1", "n2"].map((host) => ({ host, command: `ip addr del ${IP}/32 dev eth0` }));
  expect(diagnose(balancedCluster(objects, { n1: `${IP}/32`, n2: `${IP}/32` }))).toMatchObject([
    {
      class: "vip-on-two-hosts",
      summary: expect.stringContaining("`default/shop`"),
      wayOut: { isManual: true, commands },
    },
  ]);
});

it.each<[string, string | null, object]>([
  [
    "the interface that kube-vip lacks",
    "eth9",
    {
      standing: "fault",
      summary: expect.stringMatching(/kube-vip.*`n1`.*`eth9`/),
      advice: expect.stringMatching(/`\/vip.yaml`.*`eth0`/),
    },
  ],
  [
    "kube-vip's log if it has its interface",
    "eth0",
    { standing: "oddity", decide: [expect.stringContaining("kube-vip"), expect.anything()] },
  ],
  ["kube-vip's log if it names none", "", { standing: "oddity", decide: expect.anything() }],
  [
    "only the servers without kube-vip",
    null,
    { standing: "oddity", summary: expect.not.stringContaining("kube-vip") },
  ],
])("A virtual IP on no host points at %s", (_, link, expected) => {
  const kubeVips = link === null ? [] : [{ host: hostId("n1"), file: "/vip.yaml", link }];
  const vip = ip("10.0.0.100");
  const scene = {
    ...buildScene(balancedCluster(""), stored({ kubeVips })),
    clusters: [fleetCluster(["n1", "n2"], [], { vip })],
    virtualAddresses: new Set([vip]),
  };
  expect(suspectHolders(scene, { symptoms: [], working: [], barred: [] })).toMatchObject([
    { class: "vip-on-no-host", ...expected },
  ]);
});
