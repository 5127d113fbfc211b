import { describe, expect, it } from "vitest";
import { type Cluster, hostId, type Invariant, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { Strategy } from "#plan/search/index.js";
import { at, buildSnapshot, net, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanOutcome } from "./plan-outcome.js";

const ALL: readonly Strategy[] = ["live", "rolling-stop", "full-stop"];

interface Given {
  readonly servers?: readonly string[];
  readonly agents?: readonly string[];
  readonly invariants?: readonly Invariant[];
  readonly strategies?: readonly Strategy[];
}

function plan(before: SnapshotSketch, after: SnapshotSketch, given: Given = {}): PlanOutcome {
  const { servers = [], agents = [], invariants = [], strategies = ALL } = given;
  const clusters = servers.length + agents.length === 0 ? [] : [buildCluster(servers, agents)];
  const [from, to] = [before, after].map(buildSnapshot) as [Snapshot, Snapshot];
  return findPlan({ before: from, after: to, clusters, invariants, strategies });
}

function buildCluster(servers: readonly string[], agents: readonly string[]): Cluster {
  const source = at("fleet", 1);
  const member = (host: string): Cluster["servers"][number] => ({
    host: hostId(host),
    podCidr: null,
    source,
  });
  return {
    name: "c",
    distribution: "k3s",
    servers: servers.map(member),
    agents: agents.map(member),
    backend: "none",
    podCidr: net("10.42.0.0/16"),
    serviceCidr: net("10.43.0.0/16"),
    vip: null,
    source,
  };
}

function invariant(given: Pick<Invariant, "from" | "to" | "expect">): Invariant {
  return { ...given, why: "the operator says so", source: at("fleet", 2) };
}

/** `hosts:from-to` of each step of each phase. */
function phases(outcome: PlanOutcome): readonly (readonly string[])[] {
  if (outcome.kind !== "proved")
    throw new Error(
      `expected a plan, found ${JSON.stringify(outcome, (key, value) => (key === "hops" ? undefined : value)).slice(0, 800)}`,
    );
  return outcome.phases.map((phase) =>
    phase.steps.map(({ host, fromStage, toStage }) => `${host}:${fromStage}-${toStage}`),
  );
}

/** Two routers in front of a server: one has the route, and the other goes through it. */
function row(owner: "a" | "b"): SnapshotSketch {
  const way = (self: "a" | "b"): string =>
    owner === self ? "10.50.0.0/24 via 10.0.9.9" : `10.50.0.0/24 via 10.0.1.${owner === "a" ? 1 : 2}`;
  return {
    a: {
      links: { e0: { on: "ab", addresses: ["10.0.1.1/24"] }, e1: { on: "d", addresses: ["10.0.9.1/24"] } },
      routes: [way("a")],
      sysctls: { ip_forward: 1 },
    },
    b: {
      links: { e0: { on: "ab", addresses: ["10.0.1.2/24"] }, e1: { on: "d", addresses: ["10.0.9.2/24"] } },
      routes: [way("b")],
      sysctls: { ip_forward: 1 },
    },
    d: {
      links: { e0: { on: "d", addresses: ["10.0.9.9/24", "10.50.0.1/32"] } },
      routes: ["10.0.1.0/24 via 10.0.9.1"],
    },
  };
}

/** Hosts of one segment in the VLANs that are given. */
function vlans(tags: Readonly<Record<string, number>>): SnapshotSketch {
  return Object.fromEntries(
    Object.entries(tags).map(([name, id], index) => [
      name,
      {
        links: {
          e0: { on: "main" },
          v: {
            type: { kind: "vlan", id, lower: "e0" as never },
            mac: `02:00:00:00:01:0${index}`,
            addresses: [`10.7.0.${index + 1}/24`],
          },
        },
      },
    ]),
  );
}

const FLAT: SnapshotSketch = {
  a: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] } } },
  b: { links: { e0: { on: "main", addresses: ["10.0.0.2/24"] } } },
};

describe("findPlan, strategy live", () => {
  it("gives the far router its route before the near one relies on it", () => {
    expect(phases(plan(row("a"), row("b")))).toEqual([["b:0-1"], ["a:0-1"]]);
    expect(phases(plan(row("b"), row("a")))).toEqual([["a:0-1"], ["b:0-1"]]);
  });

  it("reports impossible with the smallest counterexample if two hosts must change simultaneously", () => {
    const outcome = plan(vlans({ a: 7, b: 7 }), vlans({ a: 8, b: 8 }));
    expect(outcome.kind).toBe("impossible");
    if (outcome.kind !== "impossible") return;
    expect(outcome.tried.map(({ strategy, outcome: result }) => [strategy, result])).toEqual([
      ["live", "impossible"],
      ["rolling-stop", "refused"],
      ["full-stop", "refused"],
    ]);
    const [counterexample] = outcome.tried[0]?.witnesses ?? [];
    // The gap of `a` itself is allowed. The obstacle is that `a` has finished while `b` has not begun.
    expect(counterexample?.stages).toMatchObject([
      { host: "a", stage: 6 },
      { host: "b", stage: 0 },
    ]);
    expect(counterexample?.verdict).toBe("lost");
  });

  it("has nothing to do between a network and itself", () => {
    expect(plan(FLAT, FLAT)).toEqual({ kind: "nothing-to-do" });
  });

  it("refuses a host that is on one side only", () => {
    const { a = {} } = FLAT;
    expect(plan(FLAT, { a })).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("`b` is only in the current state"),
    });
  });

  it("repairs a loop that is there before the change", () => {
    const looping = row("a");
    const before: SnapshotSketch = {
      ...looping,
      a: { ...looping["a"], routes: ["10.50.0.0/24 via 10.0.1.2"] },
    };
    expect(phases(plan(before, row("a")))).toEqual([["a:0-1"]]);
  });

  it("refuses a target with a new loop", () => {
    const looping = row("a");
    const after: SnapshotSketch = {
      ...looping,
      a: { ...looping["a"], routes: ["10.50.0.0/24 via 10.0.1.2"] },
    };
    expect(plan(row("a"), after)).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("break traffic"),
    });
  });

  it("reports unknown for a target with something unmodelled", () => {
    const { a } = FLAT;
    const firewall = {
      code: "nft",
      severity: "unmodelled",
      message: "a firewall",
      source: null,
      hint: "",
    } as const;
    const after = { ...FLAT, a: { ...a, routes: ["10.9.0.0/24 via 10.0.0.2"], unmodelled: [firewall] } };
    expect(plan(FLAT, after).kind).toBe("unknown");
  });

  it("refuses a target that works after the steps but not after a boot", () => {
    // Address order determines the source, and the steps cannot reach that order without removing the first address.
    const order = (addresses: readonly string[]): SnapshotSketch => ({
      a: { links: { e0: { on: "main", addresses } }, routes: ["10.9.0.0/24 dev e0"] },
      b: {
        links: { e0: { on: "main", addresses: ["10.0.0.2/24", "10.9.0.1/32"] } },
        routes: ["10.8.0.0/24 via 10.0.0.77 onlink dev e0"],
      },
    });
    const before = order(["10.0.0.1/24", "10.8.0.1/24"]);
    const after = order(["10.8.0.1/24", "10.0.0.1/24"]);
    const changed = {
      ...after,
      b: { ...after["b"], routes: [...(after["b"]?.routes ?? []), "10.99.0.0/24 via 10.0.0.1"] },
    };
    expect(plan(before, changed)).toMatchObject({
      kind: "refused",
      broken: [expect.objectContaining({ from: "a", to: "10.9.0.1" })],
    });
  });
});

describe("findPlan, with a cluster", () => {
  const change = [vlans({ a: 7, b: 7, c: 7 }), vlans({ a: 8, b: 8, c: 8 })] as const;

  it("stops one agent at a time if no other host needs them", () => {
    const outcome = plan(...change, { agents: ["a", "b", "c"], strategies: ["rolling-stop"] });
    // A third member, which does not move, cannot reach those that have moved.
    expect(outcome.kind).toBe("gave-up");
    const pair = plan(vlans({ a: 7, b: 7 }), vlans({ a: 8, b: 8 }), { agents: ["a", "b"] });
    expect(pair).toMatchObject({ kind: "proved", strategy: "rolling-stop" });
    expect(phases(pair).map((phase) => phase.length)).toEqual([2, 1, 1]);
  });

  it("stops the whole cluster if nothing less will do", () => {
    const outcome = plan(...change, { servers: ["a", "b", "c"] });
    expect(outcome).toMatchObject({ kind: "proved", strategy: "full-stop" });
    if (outcome.kind !== "proved") return;
    expect(outcome.tried.map(({ strategy, outcome: result, why }) => [strategy, result, why])).toEqual([
      ["live", "impossible", null],
      ["rolling-stop", "gave-up", "no safe order was found that changes one node at a time"],
      ["full-stop", "proved", null],
    ]);
  });

  it("does not treat a host outside the cluster as stopped with it", () => {
    // `a` and `b` look the same, and only `a` is a member.
    expect(plan(vlans({ a: 7, b: 7, c: 7 }), vlans({ a: 8, b: 8, c: 8 }), { servers: ["a"] }).kind).toBe(
      "impossible",
    );
  });

  it("stops one server at a time if the others are a majority", () => {
    const five = ["a", "b", "c", "d", "e"];
    const sketch = (length: number): SnapshotSketch =>
      Object.fromEntries(
        five.map((name, index) => [
          name,
          { links: { e0: { on: "main", addresses: [`10.0.0.${index + 1}/${length}`] } } },
        ]),
      );
    const rolling = (servers: readonly string[]): PlanOutcome =>
      plan(sketch(24), sketch(16), { servers, strategies: ["rolling-stop"] });
    expect(phases(rolling(five))).toHaveLength(5);
    expect(rolling(five.slice(0, 3)).kind).toBe("proved");
    expect(rolling(five.slice(0, 2))).toMatchObject({
      kind: "refused",
      why: expect.stringMatching(/`rolling-stop`: cluster `c`.*1 left, 2 needed/),
    });
  });
});

describe("findPlan, with invariants of the fleet", () => {
  const gone: SnapshotSketch = {
    ...FLAT,
    b: { links: { e0: { on: "main", addresses: ["10.0.0.2/24"] } }, sysctls: { "conf.all.arp_ignore": 8 } },
  };
  const toB = { kind: "host", host: hostId("b") } as const;

  it("refuses a target that breaks a flow, unless the flow is exempt", () => {
    expect(plan(FLAT, gone)).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", to: "10.0.0.2", why: null }],
    });
    const free = invariant({ from: { kind: "any" }, to: toB, expect: "free" });
    expect(plan(FLAT, gone, { invariants: [free] }).kind).toBe("proved");
  });

  it("refuses a target that lacks a required flow, even one that does not currently work", () => {
    const desired = invariant({ from: { kind: "any" }, to: toB, expect: "delivered" });
    const other: SnapshotSketch = { ...gone, a: { ...FLAT["a"], routes: ["10.9.0.0/24 via 10.0.0.2"] } };
    expect(plan(gone, other, { invariants: [desired] })).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("invariant"),
      broken: [{ from: "a", to: "10.0.0.2", why: "the operator says so" }],
    });
    expect(plan(gone, FLAT, { invariants: [desired] }).kind).toBe("proved");
  });

  it("refuses a target with a forbidden flow", () => {
    const banned = invariant({
      from: { kind: "any" },
      to: { kind: "prefix", prefix: net("10.0.0.2/32") },
      expect: "lost",
    });
    expect(plan(gone, FLAT, { invariants: [banned] }).kind).toBe("refused");
  });

  it("keeps a forbidden flow blocked during the change too, and splits the change to do so", () => {
    // Two barriers are in front of the server, and the change moves the opening from one to the other.
    const ways = (a: string, b: string): SnapshotSketch => ({
      ...row("a"),
      a: { ...row("a")["a"], routes: [a] },
      b: { ...row("a")["b"], routes: [b] },
    });
    const before = ways("10.50.0.0/24 via 10.0.9.9", "unreachable 10.50.0.0/24");
    const after = ways("unreachable 10.50.0.0/24", "10.50.0.0/24 via 10.0.1.1");
    const banned = invariant({
      from: { kind: "host", host: hostId("b") },
      to: { kind: "prefix", prefix: net("10.50.0.0/24") },
      expect: "lost",
    });
    const free = invariant({ from: { kind: "any" }, to: { kind: "any" }, expect: "free" });
    expect(phases(plan(before, after, { invariants: [free] }))).toHaveLength(1);
    expect(phases(plan(before, after, { invariants: [banned, free] }))).toEqual([["a:0-1"], ["b:0-1"]]);
  });
});

describe("The matrix that a phase expects", () => {
  it("has each flow with its verdicts during the phase and after it", () => {
    const outcome = plan(row("a"), row("b"));
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const [first] = outcome.phases;
    expect(first?.expected).toHaveLength(3 * 6);
    expect(first?.expected.every(({ count }) => count === 1)).toBe(true);
    expect(
      first?.expected.find((flow) => flow.from === "b" && flow.to === formatIp(net("10.50.0.1").address)),
    ).toMatchObject({
      during: ["delivered"],
      after: ["delivered"],
    });
  });
});

it("has one proved phase without steps if only something outside the data plane changes", () => {
  const same: SnapshotSketch = {
    a: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] } } },
    b: { links: { e0: { on: "main", addresses: ["10.0.0.2/24"] } } },
  };
  const [before, after] = [buildSnapshot(same), buildSnapshot(same)];
  const task = { before, after, clusters: [], invariants: [], strategies: ALL };
  expect(findPlan(task).kind).toBe("nothing-to-do");
  const outcome = findPlan({ ...task, changesBeside: true });
  expect(phases(outcome)).toEqual([[]]);
  expect(outcome.kind === "proved" ? outcome.phases[0]?.expected : null).toHaveLength(4);
  const [host] = before.hosts.values();
  if (host === undefined) throw new Error("no host");
  const issue = { code: "t/t", severity: "unmodelled", message: "?", source: null, hint: "" } as const;
  const unclear = new Map([...before.hosts, [host.id, { ...host, unmodelled: [issue] }] as const]);
  const network = { ...before, hosts: unclear };
  expect(phases(findPlan({ ...task, before: network, after: network, changesBeside: true }))).toEqual([[]]);
});
