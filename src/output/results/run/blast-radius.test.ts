import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { RunStep } from "#plan/file/index.js";
import { onE0, stepOf } from "../../../../test/builders/plan-view.js";
import type { PlanView } from "../plan-view.js";
import { describeBlastRadius, shortDigest } from "./blast-radius.js";

function plan(steps: readonly RunStep[], given: Partial<PlanView> = {}): PlanView {
  const phase = {
    steps,
    gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 },
    proof: { states: "1", flows: 1, classes: 1, walks: 1 },
    expected: [],
  };
  return {
    fleet: "home",
    from: "a",
    to: "b",
    result: "proved",
    strategy: "live",
    assumptions: [],
    clusters: [{ name: "home", servers: ["n1", "n2", "n3"], agents: ["n4"] }],
    hosts: ["n1", "n2", "n3", "n4", "r1"].map((name) => ({ name, role: "node", os: "debian", ssh: null })),
    helpers: [],
    files: [],
    operator: null,
    phases: [phase],
    digest: "sha256:0123456789abcdef",
    ...given,
  };
}

describe("The blast radius of a plan", () => {
  it("is its hosts, its etcd members, its gateways and what is stopped", () => {
    const steps = [
      stepOf("n1", [onE0.addAddress("10.0.0.1", 8)]),
      stepOf("n2", [onE0.addRoute("0.0.0.0/0", "10.0.0.9")]),
      stepOf("r1", [{ kind: "sysctl", key: "a", value: 1 }]),
    ];
    expect(describeBlastRadius(plan(steps), 5)).toBe(
      "3 of 5 hosts, 2 of 3 etcd members, gateway changes on 1 host, no services are stopped",
    );
  });

  it("has the reboots and drains of a run, which do stop services", () => {
    const route = plan([stepOf("n1", [onE0.addRoute("10.0.0.0/16", "10.0.0.1")])]);
    const turn = { servers: [], members: [], restarts: [] };
    const boots = [{ host: hostId("n1"), turn }, { host: hostId("r1") }];
    expect(describeBlastRadius(route, 5, boots)).toBe(
      "1 of 5 hosts, 1 of 3 etcd members, reboots 2 hosts, drains 1 node",
    );
  });

  it("names the cluster if there are several", () => {
    const clusters = [
      { name: "a", servers: ["n1"], agents: [] },
      { name: "b", servers: ["n2"], agents: [] },
    ];
    expect(
      describeBlastRadius(
        plan([stepOf("n1", [onE0.deleteRoute("0.0.0.0/0")])], { clusters, strategy: "full-stop" }),
        5,
      ),
    ).toBe(
      "1 of 5 hosts, 1 of 1 etcd members of a, 0 of 1 etcd members of b, gateway changes on 1 host, the entire cluster is stopped",
    );
  });

  it("promises a first host only if there is one", () => {
    const step = (host: string) => ({ host, files: [], activations: [], checks: [] });
    const of = (...hosts: string[][]) =>
      describeBlastRadius(plan([], { guarded: { batches: hosts.map((batch) => batch.map(step)) } }), 5);
    expect(of(["n4"], ["r1"])).toContain("on n4 first");
    expect(of(["n4", "r1"])).toContain("on n4, r1 at once");
  });

  it("does not mistake another route for the gateway", () => {
    const steps = [stepOf("n1", [onE0.addRoute("10.0.0.0/16", "10.0.0.1")])];
    expect(describeBlastRadius(plan(steps), 5)).not.toContain("gateway");
  });

  it("is approved with the first eight characters after the digest's algorithm name", () => {
    expect(shortDigest("sha256:0123456789abcdef")).toBe("01234567");
  });
});
