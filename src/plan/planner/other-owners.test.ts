import { describe, expect, it } from "vitest";
import { type Cluster, hostId, type Snapshot } from "#model/index.js";
import { at, buildSnapshot, type HostSketch, net } from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanOutcome } from "./plan-outcome.js";

const HERE = at("fleet", 1);
const PODS = {
  cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.42.1.1/24"] },
} as const;

function clusterOf(servers: readonly string[], agents: readonly string[]): Cluster {
  const member = (host: string) => ({ host: hostId(host), podCidr: null, source: HERE });
  return {
    name: "home",
    distribution: "k3s",
    servers: servers.map(member),
    agents: agents.map(member),
    backend: "host-gw",
    podCidr: net("10.42.0.0/16"),
    serviceCidr: net("10.43.0.0/16"),
    vip: null,
    source: HERE,
  };
}

function plan(before: Snapshot, after: Snapshot, cluster: Cluster): PlanOutcome {
  return findPlan({
    before,
    after,
    clusters: [cluster],
    invariants: [],
    strategies: ["live", "rolling-stop", "full-stop"],
  });
}

/** A node that reaches the pods of others by their addresses, `host-gw`. */
function node(address: string, peers: readonly string[], routes: readonly string[] = []): HostSketch {
  return {
    links: { e0: { on: "main", addresses: [`${address}/16`] } },
    routes: [...routes, ...peers.map((peer, index) => `10.42.${index + 7}.0/24 via ${peer} dev e0`)],
  };
}

describe("A change of the CNI", () => {
  it("is never planned: pods have no network until each has restarted", () => {
    const hosts = (links: object) =>
      buildSnapshot({ a: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] }, ...links } } });
    const cluster = clusterOf(["a"], []);
    for (const outcome of [plan(hosts(PODS), hosts({}), cluster), plan(hosts({}), hosts(PODS), cluster)]) {
      expect(outcome).toMatchObject({
        kind: "refused",
        why: expect.stringContaining("Changing the CNI"),
      });
    }
  });
});

describe("Servers whose k3s must restart", () => {
  const moved = (network: string) => {
    const addresses = [1, 2, 3].map((number) => `${network}.${number}`);
    const others = (own: string) => addresses.filter((address) => address !== own);
    return buildSnapshot(
      Object.fromEntries(addresses.map((own, index) => [`s${index + 1}`, node(own, others(own))])),
    );
  };

  it("do so one at a time, each followed by a gate, and the old addresses are removed last", () => {
    const outcome = plan(moved("10.1.0"), moved("10.2.0"), clusterOf(["s1", "s2", "s3"], []));
    if (outcome.kind !== "proved") throw new Error(JSON.stringify(outcome).slice(0, 500));
    const changes = new Map(outcome.change.changes.map((change) => [change.host, change]));
    const restarting = outcome.phases.map(
      ({ steps }) =>
        steps.filter(({ host, fromStage, toStage }) =>
          changes
            .get(host)
            ?.operations.slice(fromStage, toStage)
            .some(({ kind }) => kind === "owner-acts"),
        ).length,
    );
    expect(outcome.strategy).toBe("live");
    expect(Math.max(...restarting)).toBe(1);
    expect(restarting.filter((count) => count === 1)).toHaveLength(3);
    const ends = outcome.change.changes.map(({ operations }) => operations.at(-1)?.kind);
    expect(ends).toEqual(["address-delete", "address-delete", "address-delete"]);
  });

  it("need the whole cluster stopped if the quorum cannot spare one", () => {
    const [before, after] = [moved("10.1.0"), moved("10.2.0")];
    const outcome = plan(before, after, clusterOf(["s1", "s2"], ["s3"]));
    expect(outcome).toMatchObject({ kind: "proved", strategy: "full-stop" });
  });
});
