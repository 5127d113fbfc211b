import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import { storedPlan } from "../../../test/builders/control-plane.js";
import { SECRET } from "../../../test/builders/pinning-files.js";
import { planAsChange, planAsDiff } from "../../../test/builders/two-states.js";
import { planGuarded, withManifests } from "../../../test/kubernetes/plan-guarded.js";
import {
  assignedService,
  bgpPeer,
  kubeVip,
  manifest,
  ofMetalLb,
  POOLS,
} from "../../../test/kubernetes/pool-manifests.js";

const RANGE = "10.0.0.240-10.0.0.250";
const POOL = POOLS.metallb(RANGE);
const [L2, BGP, PEER] = [ofMetalLb("L2Advertisement"), ofMetalLb("BGPAdvertisement"), bgpPeer()];
const SHOP = assignedService("shop", "10.0.0.241");

const plan = (before: string, after: string, collected?: string): PlanResult =>
  planGuarded(withManifests(before, after), collected);

function activateOf(result: PlanResult): string {
  return guardedStepsOf(storedPlan(result).plan)[0]?.activations[0]?.activate ?? "";
}

function expectUnguardable(result: PlanResult, name: string): void {
  expect(result).toMatchObject({ outcome: { kind: "unknown" }, isGuardable: false });
  const said = JSON.stringify([result.outcome, result.caveats]);
  expect(said).toContain(name);
  expect(said).not.toContain(SECRET);
}

describe("A move to BGP", () => {
  it.each([
    ["ends layer 2", POOL + L2, POOL + BGP + PEER],
    ["replaces a peer", POOL + BGP + bgpPeer("peerPort: 1179", "old"), POOL + BGP + PEER],
    ["moves the pool", POOL + L2, POOLS.metallb("10.9.0.0/24") + L2 + BGP + PEER],
  ])("names the new peer, and has no plan if it also %s", (_, before, after) => {
    expectUnguardable(plan(before, after), "BGPPeer `default/router`");
  });

  it("works in two plans, and only the second has a gap", () => {
    const both = POOL + L2 + BGP + PEER;
    const first = plan(POOL + L2, both, POOL + L2 + SHOP);
    expect(activateOf(first)).toContain('"peerAddress":"10.0.0.1"');
    expect(first.file?.gaps).toBeUndefined();
    const second = plan(both, POOL + BGP + PEER, both + SHOP);
    expect(activateOf(second)).toContain("delete l2advertisement");
    expect(second.file?.gaps).toMatchObject([{ addresses: ["10.0.0.241"] }]);
  });

  it("creates a BFD profile before its peer, and deletes it afterwards", () => {
    const [peer, profile] = [bgpPeer("bfdProfile: lan"), ofMetalLb("BFDProfile")];
    expect(activateOf(plan(POOL, POOL + peer + profile))).toMatch(/"BFDProfile".*"BGPPeer"/);
    expect(activateOf(plan(POOL + profile + peer, POOL))).toMatch(/delete bgppeer.*delete bfdprofile/);
  });

  it("declares a gap for an edited peer, unless the snapshot lacks what a rollback needs", () => {
    const [old, next] = [POOL + BGP + PEER, POOL + BGP + bgpPeer("holdTime: 30s")];
    expect(plan(old, next, old + SHOP).file?.gaps).toMatchObject([{ addresses: ["10.0.0.241"] }]);
    expectUnguardable(plan(old, next, POOL + BGP + PEER.replace(/^spec.*/m, "")), "pointsman collect");
  });
});

describe("BGP settings that no plan holds", () => {
  const cilium = (spec: string) =>
    manifest("cilium.io/v2 CiliumBGPClusterConfig", "tor", `spec: { ${spec} }`);
  const legacy = POOLS.legacy("10.0.0.200-10.0.0.210");

  it.each([
    ["a new peer's password", "", bgpPeer(`password: ${SECRET}`), "router"],
    ["a new password", bgpPeer("password: old"), bgpPeer(`password: ${SECRET}`), "router"],
    ["a new session of Cilium", "", cilium("a: 1"), "tor"],
    ["an edited one", cilium("a: 1"), cilium("a: 2"), "tor"],
    ["a deleted one", cilium("a: 1"), "", "tor"],
    ["the peers in a ConfigMap", legacy, legacy.replace("address: 10.0.0.1", "address: 10.0.0.2"), "config"],
  ])("are refused by name: %s", (_, before, after, name) => {
    expectUnguardable(plan(POOL + before, POOL + after), `${name}\``);
  });

  it("are no obstacle if they stay, or if the cluster has the new object", () => {
    expect(plan(cilium("a: 1, b: 2"), cilium("b: 2, a: 1")).outcome.kind).toBe("nothing-to-do");
    expect(plan(POOL, POOL + cilium("a: 1"), POOL + cilium("")).outcome.kind).toBe("nothing-to-do");
  });
});

describe("A pool that nothing would announce", () => {
  it.each([
    ["no advertisement", L2, ""],
    ["no peer", L2, BGP],
    ["another peer", L2 + PEER, PEER + ofMetalLb("BGPAdvertisement", "peers: [other]")],
    ["its last peer gone", BGP + PEER, BGP],
    ["only a peer", BGP + PEER, PEER],
    ["a kube-vip that the plan does not deploy", L2, kubeVip("svc_enable", "vip_arp")],
    ["an interface that no node has", L2, ofMetalLb("L2Advertisement", "interfaces: [bond7]")],
  ])("is refused: %s", (_, before, after) => {
    expect(plan(POOL + before, POOL + after).outcome).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("pool `lan`"),
    });
  });

  it("is allowed if no Service uses it", () => {
    expect(plan(POOL + L2, POOL, POOL + L2).outcome.kind).toBe("guarded");
    expect(plan(POOL + L2, POOL, POOL + L2 + SHOP).outcome.kind).toBe("refused");
  });

  it.each([
    ["[a, b]", planAsChange],
    ["b", planAsDiff],
  ])("is refused if its interface joins a bond on %s, until the bond is listed", (hosts, planAs) => {
    const change = (interfaces: string) => ({
      entries: [`hosts: ${hosts}, bond: { name: bond0, ports: [eth0, eth1] }`],
      files: { "apps/lb.yaml": POOL + ofMetalLb("L2Advertisement", `interfaces: [${interfaces}]`) },
      hasCluster: true,
    });
    expect(planAs(change("eth0"))?.outcome).toMatchObject({
      kind: "refused",
      why: expect.stringMatching(/`bond0`.*apps\/lb.yaml/),
    });
    expect(planAs(change("eth0, bond0"))?.outcome.kind).toBe("proved");
  });
});
