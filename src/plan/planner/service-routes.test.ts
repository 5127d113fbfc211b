import { describe, expect, it } from "vitest";
import { DEFAULT_RULES, hostId, type Invariant, type Rule } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { controlPlane, onServers, storedPlan } from "../../../test/builders/control-plane.js";
import { at, type HostSketch, net } from "../../../test/builders/fleet-builder.js";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";
import { node, planCluster, site } from "../../../test/builders/pod-cluster.js";
import type { PlanOutcome } from "./plan-outcome.js";

const DEFAULT = "default via 10.0.0.1";

function free(network: string): Invariant {
  const from = { kind: "host", host: hostId("n2") } as const;
  return {
    from,
    to: { kind: "prefix", prefix: net(network) },
    expect: "free",
    why: "",
    source: at("fleet", 1),
  };
}

function change(from: HostSketch, to: HostSketch, freed = "128.0.0.0/1"): PlanOutcome {
  return planCluster(site(node(1), node(2, from)), site(node(1), node(2, to)), { invariants: [free(freed)] });
}

function lostServices(outcome: PlanOutcome): readonly string[] {
  return outcome.kind === "refused"
    ? outcome.broken.flatMap(({ to, isService }) => (isService ? to : []))
    : [];
}

function refusing(selector: Partial<Rule>): readonly Rule[] {
  const [local, ...rest] = DEFAULT_RULES;
  if (local === undefined) throw new Error("no default rules");
  return [
    local,
    { ...local, priority: 100, to: net("10.96.0.0/12"), action: { kind: "unreachable" }, ...selector },
    ...rest,
  ];
}

describe("A node's route to the Service network", () => {
  it.each<[string, HostSketch, string]>([
    ["its default route goes", { routes: [] }, "10.96.0.1"],
    ["a blackhole covers it", { routes: [DEFAULT, "blackhole 10.0.0.0/8"] }, "10.96.0.1"],
    ["a part of it is unreachable", { routes: [DEFAULT, "unreachable 10.100.0.0/16"] }, "10.100.0.0"],
    ["a route is left to the API alone", { routes: ["10.96.0.1/32 via 10.0.0.1"] }, "10.96.0.2"],
    ["a rule refuses it", { rules: refusing({}) }, "10.96.0.1"],
    [
      "a rule refuses it for the node's address",
      { rules: refusing({ from: net("10.0.0.12/32") }) },
      "10.96.0.1",
    ],
  ])("is reported as missing if %s, although all outside traffic is exempt", (_, target, address) => {
    expect(lostServices(change({}, target, "0.0.0.0/0"))).toEqual([address]);
  });

  it("may replace the default route, and is added before that goes", () => {
    const outcome = change({}, { routes: ["10.96.0.0/12 via 10.0.0.1"] });
    const kinds =
      outcome.kind === "proved" ? outcome.change.changes[0]?.operations.map(({ kind }) => kind) : outcome;
    expect(kinds).toEqual(["route-add", "route-delete"]);
  });

  it("may be removed if an invariant names the Service network", () => {
    const [before, after] = [site(node(1), node(2)), site(node(1), node(2, { routes: [] }))];
    expect(planCluster(before, after, { invariants: [free("10.96.0.0/12"), free("128.0.0.0/1")] }).kind).toBe(
      "proved",
    );
  });

  it("is not needed under IPVS", () => {
    const links = { "kube-ipvs0": { type: { kind: "dummy" }, isUp: false } } as const;
    expect(change({ links }, { links, routes: [] }).kind).toBe("proved");
  });
});

describe("A plan file", () => {
  const files = controlPlane({
    servers: 1,
    settings: (host) => `flannel-iface: eth0\n${onServers("service-cidr: 172.20.0.0/16\n")(host)}`,
  });
  const planned = (entry: string): ReturnType<typeof planChangeFile> =>
    planChangeFile({
      ...files,
      "pointsman.yaml": `${files["pointsman.yaml"]}invariants: [{ flow: { from: a1, to: 128.0.0.0/1 }, expect: free, why: offline }]\n`,
      "change.yaml": `version: 1\nchanges:\n  - { hosts: a1, ${entry} }\n`,
    });

  it("has the Service network that k3s runs with, and is refuted if a state has no route to it", () => {
    const read = storedPlan(planned("gateway: none, routes: { add: [172.20.0.0/16 via 10.0.0.1] }"));
    const phases = read.plan.phases.map((phase) => ({
      ...phase,
      steps: phase.steps.map((step) => ({ ...step, operations: step.operations.toReversed() })),
    }));
    expect(read.plan.clusters[0]?.serviceCidr).toBe("172.20.0.0/16");
    expect(reprovePlan(read).kind).toBe("proved");
    expect(reprovePlan({ ...read, plan: { ...read.plan, phases } })).toMatchObject({
      kind: "refuted",
      witness: { flow: { from: "a1", isService: true } },
    });
  });

  it("is not made, and no invariant offered, if the target has none", () => {
    expect(planned("gateway: none")).toMatchObject({ file: null, wayOut: null });
  });
});
