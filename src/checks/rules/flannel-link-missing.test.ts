import { describe, expect, it } from "vitest";
import { linkName, mapHosts } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import {
  buildSnapshot,
  flannelType,
  type HostSketch,
  ip,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { runBy } from "../../../test/run/run-parts.js";
import { flannelLinkMissing } from "./flannel-link-missing.js";

const NODES = [1, 2, 3] as const;

/** A cluster node as flannel sets it up, with a tunnel to every other node. */
function node(own: number, changed: Readonly<Record<string, LinkSketch>> = {}): HostSketch {
  const peers = NODES.filter((one) => one !== own);
  return {
    links: {
      eth0: { on: "main", addresses: [`10.0.1.${own}/24`] },
      "flannel.1": { type: flannelType(`10.0.1.${own}`, "eth0"), addresses: [`10.42.${own}.0/32`] },
      cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: [`10.42.${own}.1/24`] },
      ...changed,
    },
    fdb: peers.map((peer) => ({
      mac: mac([2, 0, 0, 0xf1, 0, peer]),
      link: linkName("flannel.1"),
      master: null,
      vlan: null,
      remote: ip(`10.0.1.${peer}`),
      isPermanent: true,
    })),
  };
}

function cluster(first: HostSketch): SnapshotSketch {
  return { n1: first, n2: node(2), n3: node(3) };
}

const bare: HostSketch = { links: { eth0: { on: "main", addresses: ["10.0.1.1/24"] } } };

describe("flannel-link-missing", () => {
  it.each([
    ["k3s", true],
    ["rke2-agent", false],
    ["kubelet", false],
  ])("speaks of k3s under the unit %s: %s", (unit, isNamed) => {
    const snapshot = mapHosts(buildSnapshot(cluster(bare)), (host) => ({ ...host, ...runBy(unit) }));
    expect(runRule(flannelLinkMissing, { snapshot })[0]?.wayOut?.includes("k3s")).toBe(isNamed);
  });

  it("finds a node that has no tunnel although its peers use it as an endpoint", () => {
    const findings = runRule(flannelLinkMissing, { snapshot: cluster(bare) });
    expect(lines(findings)).toEqual([
      "error n1: `n1` has no flannel interface: its pods are cut off from other nodes.",
    ]);
    expect(findings[0]?.evidence).toEqual([
      "`n2` sends to the tunnel endpoint `10.0.1.1`",
      "`n3` sends to the tunnel endpoint `10.0.1.1`",
    ]);
    expect(findings[0]?.wayOut).toContain("webhook");
  });

  it("says nothing of a node that was not reached", () => {
    const unmodelled = [
      { code: "live/no-state", severity: "unmodelled", message: "", source: null, hint: "" },
    ] as const;
    const snapshot = mapHosts(buildSnapshot(cluster(bare)), (host) =>
      host.id === "n1" ? { ...host, unmodelled } : host,
    );
    expect(runRule(flannelLinkMissing, { snapshot })).toEqual([]);
  });

  it("ignores a healthy cluster, and hosts that are not nodes", () => {
    const router: HostSketch = { links: { lan: { on: "main", addresses: ["10.0.1.254/24"] } } };
    expect(runRule(flannelLinkMissing, { snapshot: { ...cluster(node(1)), router } })).toEqual([]);
  });

  it.each([
    [
      { "flannel.1": { type: flannelType("10.0.1.1", "eth0"), addresses: ["10.42.1.0/32"], isUp: false } },
      "`flannel.1` on `n1` is down: its pods are cut off from other nodes.",
    ],
    [
      { "flannel.1": { type: flannelType("10.0.1.1", "eth0") } },
      "`flannel.1` on `n1` has no address: flannel did not finish starting.",
    ],
    [
      { "flannel.1": { type: flannelType("10.0.9.9", "eth0"), addresses: ["10.42.1.0/32"] } },
      "`flannel.1` on `n1` sends from `10.0.9.9`, which the host no longer has.",
    ],
    [
      { cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.42.7.1/24"] } },
      "`cni0` on `n1` is in a different pod subnet from `flannel.1` (`10.42.1.0`): new pods cannot get an address.",
    ],
  ] as const)("finds a link that exists but is unusable: %o", (changed, message) => {
    const findings = runRule(flannelLinkMissing, { snapshot: cluster(node(1, changed)) });
    expect(lines(findings)).toEqual([`error n1: ${message}`]);
  });

  it("only notes a node without `cni0`, which the first pod creates", () => {
    const { cni0: _, ...links } = node(1).links ?? {};
    expect(lines(runRule(flannelLinkMissing, { snapshot: cluster({ ...node(1), links }) }))).toEqual([
      "note n1: `n1` has no `cni0`: either no pod has run there yet, or pod networking cannot be set up.",
    ]);
  });

  it("also takes members from the fleet file, if some of them run flannel", () => {
    const fleet = buildIncidentFleet();
    const tunnel = {
      links: {
        enp1s0: { on: "main", addresses: ["10.10.0.2/16"] },
        "flannel.1": { type: flannelType("10.10.0.2", "enp1s0"), addresses: ["10.42.0.0/32"] },
        cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.42.0.1/24"] },
      },
    } as const;
    const snapshot = buildIncident({ hosts: { "nl-k8s-01": tunnel } });
    const found = runRule(flannelLinkMissing, { snapshot, fleet });
    expect(found.map(({ host }) => host)).toEqual(["nl-k8s-04", "nl-k8s-02", "nl-k8s-03"]);
    expect(runRule(flannelLinkMissing, { snapshot: buildIncident(), fleet })).toEqual([]);
    expect(runRule(flannelLinkMissing, { snapshot, fleet: buildIncidentFleet("host-gw") })).toEqual([]);
  });
});
