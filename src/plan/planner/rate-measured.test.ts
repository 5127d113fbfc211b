import { describe, expect, it } from "vitest";
import { hostId, type Invariant, type Snapshot } from "#model/index.js";
import { at, buildSnapshot, ip, net, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanOutcome } from "./plan-outcome.js";
import type { MeasuredFlow } from "./rate-measured.js";

/** Two nodes behind gateways, and a NAS on a segment that the model does not know to be joined with theirs. */
function network(gateway: number, length = 24): SnapshotSketch {
  const node = (number: number): SnapshotSketch[string] => ({
    links: { e0: { on: "main", addresses: [`10.0.0.${number}/${length}`] } },
    routes: [`default via 10.0.0.${gateway}`],
  });
  const router = (number: number): SnapshotSketch[string] => ({
    links: { e0: { on: "main", addresses: [`10.0.0.${number}/24`] } },
    sysctls: { ip_forward: 1 },
  });
  return {
    a: node(1),
    b: node(2),
    r: router(8),
    s: router(9),
    nas: { links: { e0: { on: "loft", addresses: ["10.0.0.7/24"] } } },
    far: { links: { e0: { on: "loft", addresses: ["10.9.0.7/24"] } } },
  };
}

function plan(
  before: SnapshotSketch,
  after: SnapshotSketch,
  measured: readonly MeasuredFlow[],
  invariants: readonly Invariant[] = [],
): PlanOutcome {
  const [from, to] = [before, after].map(buildSnapshot) as [Snapshot, Snapshot];
  return findPlan({ before: from, after: to, clusters: [], invariants, strategies: ["live"], measured });
}

const flow = (from: string, to: string, observed: MeasuredFlow["observed"]): MeasuredFlow => ({
  from: hostId(from),
  to: ip(to),
  observed,
});

function expected(outcome: PlanOutcome, from: string, to: string): readonly string[] {
  if (outcome.kind !== "proved") throw new Error(`expected a plan, found ${outcome.kind}`);
  const found = outcome.phases.at(-1)?.expected.find((each) => each.from === from && each.to === to);
  return found?.after ?? [];
}

describe("A measurement in a plan", () => {
  it("gives no guarantee for a flow that is currently lost, although the model delivers it", () => {
    const answering = (ignores: number): SnapshotSketch => ({
      a: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] } } },
      b: {
        links: { e0: { on: "main", addresses: ["10.0.0.2/24"] } },
        sysctls: { icmp_echo_ignore_all: ignores },
      },
    });
    const ends = [answering(0), answering(1)] as const;
    expect(plan(...ends, []).kind).toBe("refused");
    const lost = [flow("a", "10.0.0.2", "lost"), flow("b", "10.0.0.2", "lost")];
    const outcome = plan(...ends, lost);
    expect(outcome.kind).toBe("proved");
    expect(expected(outcome, "a", "10.0.0.2")).toEqual(["unknown"]);
    expect(expected(outcome, "b", "10.0.0.1")).toEqual(["delivered"]);
    expect(plan(...ends, lost.slice(0, 1)).kind).toBe("refused");
  });

  it("keeps a working flow with no path in the model if no host treats it differently", () => {
    const outcome = plan(network(8), network(9), [flow("a", "10.0.0.7", "delivered")]);
    expect(outcome.kind).toBe("proved");
    expect(expected(outcome, "a", "10.0.0.7")).toEqual(["unknown"]);
    expect(plan(network(8), network(8, 16), [flow("a", "10.0.0.7", "delivered")]).kind).toBe("proved");
  });

  it("proves nothing if such a flow would take a different path, and names the host", () => {
    const outcome = plan(network(8), network(9), [flow("a", "10.9.0.7", "delivered")]);
    if (outcome.kind !== "unknown") throw new Error(outcome.kind);
    expect(outcome.flows).toEqual([
      {
        from: "a",
        to: "10.9.0.7",
        before: ["delivered"],
        after: ["unknown"],
        why: expect.stringMatching(/measured.*`a` would route it differently/),
      },
    ]);
  });

  it("lets an invariant exempt such a flow", () => {
    const free: Invariant = {
      from: { kind: "host", host: hostId("a") },
      to: { kind: "prefix", prefix: net("10.9.0.0/16") },
      expect: "free",
      why: "may end",
      source: at("fleet", 1),
    };
    expect(plan(network(8), network(9), [flow("a", "10.9.0.7", "delivered")], [free]).kind).toBe("proved");
  });
});
