import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { buildRunbookProgram, replayWhole } from "#apply/prepare/index.js";
import { type PlanResult, planChange } from "#commands/index.js";
import { need } from "#model/index.js";
import type { LiveSource } from "#workspace/index.js";
import { loadPlan } from "#workspace/index.js";
import { storedPlan } from "../builders/control-plane.js";
import { editedCopy, liveSource, withMovedWorker } from "./recorded-fleet.js";
import { unpackRecording } from "./unpack.js";

function plan(from: LiveSource, entry: string): PlanResult {
  const text = `version: 1\nchanges: [{ ${entry} }]\n`;
  const planned = need(planChange({ from, change: "change.yaml", text })).plan;
  if (planned === null) throw new Error(`The edit is refused: ${entry}`);
  return planned;
}

/** The declared interruptions of a change that must have a plan. */
function interruptionsOf(result: PlanResult) {
  return (storedPlan(result).plan.gaps ?? []).filter(({ kind }) => kind === "interruption");
}

describe("A plan that version 0.1.0 stored for kubeadm", () => {
  const folder = join(unpackRecording("kubeadm"), "plans");

  it.each(["renum.json", "mtu.json"])("opens with its digest intact: %s", (name) => {
    expect(need(loadPlan(join(folder, name)))).toMatchObject({ isIntact: true, plan: { result: "proved" } });
  });
});

describe("Under Calico", () => {
  const folder = unpackRecording("calico");
  const fleet = join(folder, "fleet");
  const vxlan = liveSource(fleet, join(folder, "snapshots/vxlan-healthy"));

  function expectPodGap(result: PlanResult, cause: string, measuredSeconds: number): void {
    const gaps = interruptionsOf(result).filter((gap) => gap.cause === cause);
    expect(gaps).toMatchObject([{ hosts: ["w2"] }]);
    expect(gaps[0]?.seconds).toBeGreaterThanOrEqual(measuredSeconds);
  }

  it("a node's move in the BGP mesh declares a gap for its pods, no shorter than the real one", () => {
    const bgp = liveSource(withMovedWorker(fleet), join(folder, "snapshots/bgp-default-deny"));
    expectPodGap(plan(bgp, "renumber: { w2: 10.10.0.42 }"), "pod-network-address", 22);
  });

  it("a bridge below the tunnel does so too", () => {
    expectPodGap(plan(vxlan, "hosts: w2, bridge: { name: br0, ports: [eth0] }"), "pod-network-link", 6);
  });

  it("so does a bridge below the direct routes of CrossSubnet, unless another program has set them", () => {
    const bridgeWith = (protocol: string): PlanResult => {
      const nodes: Record<string, string> = { "10.244.176.0": "10.10.0.11", "10.244.190.64": "10.10.0.21" };
      const direct = (route: { dst: string; dev?: string }) => {
        const gateway = route.dev === "vxlan.calico" ? nodes[route.dst.replace("/26", "")] : undefined;
        return gateway
          ? { ...route, gateway, dev: "eth0", protocol, scope: "global", flags: ["onlink"] }
          : route;
      };
      const mode = editedCopy(vxlan.directory, "hosts/cp1/pod-network.yaml", (text) =>
        text.replace("vxlanMode: Always", "vxlanMode: CrossSubnet"),
      );
      const unfiltered = editedCopy(mode, "hosts/w2/bridge.txt", (text) =>
        text.replaceAll("tables = 1", "tables = 0"),
      );
      const state = editedCopy(unfiltered, "hosts/w2/route.json", (text) =>
        JSON.stringify(JSON.parse(text).map(direct)),
      );
      return plan(liveSource(fleet, state), "hosts: w2, bridge: { name: br0, ports: [eth0] }");
    };
    const ofCalico = bridgeWith("80");
    expect(ofCalico.outcome).toMatchObject({ kind: "proved", strategy: "live" });
    expectPodGap(ofCalico, "pod-network-link", 6);
    expect(bridgeWith("81").objections.map(({ name }) => name)).toContain("broken-flows");
  });

  it("a new route interrupts nothing", () => {
    expect(interruptionsOf(plan(vxlan, "hosts: w2, routes: { add: [10.78.0.0/16 via 10.10.0.2] }"))).toEqual(
      [],
    );
  });

  it("a node's move asks for `ipset` if the nodes lack it", () => {
    const bare = liveSource(fleet, join(fleet, "snapshots/20270102T185558Z"));
    expect(plan(bare, "renumber: { w1: 10.10.0.31 }").missingTools).toEqual(["ipset"]);
  });
});

describe("Under kube-vip", () => {
  const folder = unpackRecording("kube-vip");
  const healthy = liveSource(join(folder, "fleet"), join(folder, "snapshots/healthy"));

  /** The commands of a host's steps and of their rollback. */
  function commandsOf(result: PlanResult, host: string): string {
    const { phases } = buildRunbookProgram(replayWhole(storedPlan(result), ""), {});
    const steps = phases.flatMap((phase) => phase.steps).filter((step) => step.host === host);
    return steps
      .flatMap(({ forward, revert }) => [...forward, ...revert].map((words) => words.join(" ")))
      .join("\n");
  }

  it("the holder's move declares a gap for the virtual IP, and adds no elected address", () => {
    const result = plan(healthy, "renumber: { cp3: 10.10.0.33 }");
    expect(interruptionsOf(result)).toMatchObject([
      { hosts: ["cp3"], addresses: expect.arrayContaining(["10.10.0.100"]) },
    ]);
    const commands = commandsOf(result, "cp3");
    expect(commands).toContain("addr add 10.10.0.33/24");
    expect(commands).not.toMatch(/(?:add|replace) 10\.10\.0\.[12]00\//);
  });

  it("a worker's move has no such gap", () => {
    expect(interruptionsOf(plan(healthy, "renumber: { w1: 10.10.0.41 }"))).toEqual([]);
  });

  it("a new prefix length keeps the own address first on each server that may be elected", () => {
    const result = plan(healthy, "hosts: role=node, prefix: 23");
    for (const host of ["cp1", "cp2", "cp3"])
      expect(commandsOf(result, host)).toContain("own-address-first eth0");
  });
});

describe("Under MetalLB", () => {
  const folder = unpackRecording("metallb");
  const fleet = join(folder, "fleet");
  const healthy = liveSource(fleet, join(folder, "healthy"));

  it("flannel may change to host-gw while a client uses a Service", () => {
    expect(plan(healthy, "cluster: kubeadm, flannelBackend: host-gw").outcome.kind).toBe("proved");
  });

  it("a host may not take a Service's address, but one outside the pool", () => {
    const taking = (ip: string) => plan(healthy, `hosts: gw2, link: eth0, addresses: { add: [${ip}/16] }`);
    expect(taking("10.10.5.205").outcome).toMatchObject({
      kind: "refused",
      findings: expect.arrayContaining([expect.objectContaining({ rule: "pool-covers-address" })]),
    });
    expect(taking("10.10.5.220").outcome.kind).toBe("proved");
  });

  it("one node's NIC may join a bridge only if the advertisement lists that too", () => {
    const POOLS = "hosts/cp1/pools.yaml";
    const recorded = readFileSync(join(folder, "bridge-not-announced", POOLS), "utf8");
    const bridgeWith = (pools: string) => {
      const state = editedCopy(healthy.directory, POOLS, () => pools);
      return plan(liveSource(fleet, state), "hosts: w1, bridge: { name: br0, ports: [eth0] }").outcome;
    };
    expect(bridgeWith(recorded)).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("L2Advertisement"),
    });
    expect(bridgeWith(recorded.replace('["eth0"]', '["eth0","br0"]')).kind).toBe("proved");
  });

  it("a speaker may not leave the address that the router has as its BGP neighbour", () => {
    const { objections } = plan(liveSource(fleet, join(folder, "bgp")), "renumber: { w1: 10.10.0.41 }");
    expect(objections).toMatchObject([{ name: "bgp-neighbour:gw", leadsTo: "refused" }]);
  });
});
