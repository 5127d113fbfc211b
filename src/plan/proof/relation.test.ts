import { describe, expect, it } from "vitest";
import { type HostId, hostId, type Segment, type StagedHost, type UnknownFilter } from "#model/index.js";
import {
  buildChooser,
  type FlowOutcome,
  type Question,
  startWalk,
  walkFlow,
} from "#simulate/dataplane/index.js";
import {
  buildHost,
  buildSnapshot,
  type HostSketch,
  ip,
  type SnapshotSketch,
} from "../../../test/builders/fleet-builder.js";
import { A_TO_B, inStage, namesOf, present, vary } from "../../../test/builders/routed-variants.js";
import { provePhase } from "./index.js";
import { buildRelation } from "./relation.js";

const ISSUE = { code: "test", severity: "unmodelled", message: "rules", source: null, hint: "" } as const;
const filter: UnknownFilter = { issue: ISSUE, seesBridged: true };

/** The hosts of two networks as two stages, all with unknown firewalls. */
function change(
  before: SnapshotSketch,
  after: SnapshotSketch,
): { readonly hosts: readonly StagedHost[]; readonly segments: readonly Segment[] } {
  const [now, then] = [before, after].map(buildSnapshot);
  const hosts = [...(now?.hosts.values() ?? [])].map((host) => ({
    id: host.id,
    stages: [host, then?.hosts.get(host.id) ?? host].map((stage) => ({ ...stage, filter })),
  }));
  return { hosts, segments: now?.segments ?? [] };
}

function verdictOf(network: ReturnType<typeof change>, from: string, to: string): readonly string[] {
  const labels = new Map<HostId, string>(network.hosts.map(({ id }) => [id, id]));
  const proof = provePhase({ ...network, demandOf: () => "any", labels, maxWalks: 1e6 });
  if (proof.kind !== "proved") throw new Error(proof.kind);
  return proof.lookup({ from: hostId(from), to: ip(to) })?.verdicts ?? [];
}

function node(number: number, length: number, routes: readonly string[] = []): HostSketch {
  return {
    links: { e0: { on: "main", addresses: [`10.0.0.${number}/${length}`] } },
    routes,
    sysctls: { ip_forward: 1 },
  };
}

const FAR: HostSketch = {
  links: { e0: { on: "far", addresses: ["10.9.0.9/24"] } },
  routes: ["10.0.0.0/24 via 10.9.0.3"],
};

function router(number: number): HostSketch {
  return {
    links: {
      e0: { on: "main", addresses: [`10.0.0.${number}/24`] },
      e1: { on: "far", addresses: [`10.9.0.${number}/24`] },
    },
    sysctls: { ip_forward: 1 },
  };
}

describe("Flows that meet unknown firewalls", () => {
  it("keep working if a prefix or an unrelated route changes: no rule sees those", () => {
    const [before, after] = [24, 16].map((length) => ({ a: node(1, length), b: node(2, length) }));
    const desired = { ...after, a: node(1, 16, ["10.7.0.0/16 via 10.0.0.2"]) };
    expect(verdictOf(change(before ?? {}, desired), "a", "10.0.0.2")).toEqual(["delivered"]);
  });

  it("are unknown if another host would have to forward them", () => {
    const by = (gateway: number): SnapshotSketch => ({
      a: node(1, 24, [`10.9.0.0/24 via 10.0.0.${gateway}`]),
      r: router(3),
      s: router(4),
      b: FAR,
    });
    expect(verdictOf(change(by(3), by(3)), "a", "10.9.0.9")).toEqual(["delivered"]);
    expect(verdictOf(change(by(3), by(4)), "a", "10.9.0.9")).toEqual(["delivered", "unknown"]);
  });

  it("are traced with the address that a router may give them, if only that works now", () => {
    // `b` has no route to 10.0.0.0/24, so it can answer only what `r` masquerades.
    const toldOf = (more: readonly string[]): SnapshotSketch => ({
      a: node(1, 24, ["10.9.0.0/24 via 10.0.0.3"]),
      r: router(3),
      b: { links: { e0: { on: "far", addresses: ["10.9.0.9/24"] } }, routes: more },
    });
    expect(verdictOf(change(toldOf([]), toldOf(["10.7.0.0/16 via 10.9.0.3"])), "a", "10.9.0.9")).toEqual([
      "delivered",
    ]);
    // The route to `r`'s own address goes away, which would break flows that currently rely on it.
    expect(verdictOf(change(toldOf([]), toldOf(["unreachable 10.9.0.3/32"])), "a", "10.9.0.9")).toEqual([
      "delivered",
      "unknown",
    ]);
  });

  describe("and are lost now, whatever address a router gives them,", () => {
    const answering = (route: string): SnapshotSketch => ({
      a: node(1, 24, ["10.9.0.0/24 via 10.0.0.3"]),
      r: router(3),
      s: { links: { e0: { on: "far", addresses: ["10.9.0.4/24"] } } },
      b: { links: { e0: { on: "far", addresses: ["10.9.0.9/24"] } }, routes: [route] },
    });
    const before = answering("unreachable 10.9.0.3/32");

    it("stay lost if the reply to that address is lost at another host", () => {
      const after = answering("10.9.0.3/32 via 10.9.0.4");
      expect(verdictOf(change(before, after), "a", "10.9.0.9")).toEqual(["lost-reply"]);
    });

    it("are unknown if they would arrive with that address", () => {
      const after = answering("unreachable 10.7.0.0/16");
      expect(verdictOf(change(before, after), "a", "10.9.0.9")).toEqual(["unknown", "lost-reply"]);
    });
  });
});

/** A rule whose two answers are both followed. */
const MAYBE = "-A FORWARD -d 10.0.3.2 -m time --weekdays Mon -j DROP";

function relationOf(text: string) {
  const { hosts, segments } = vary(text);
  return present(buildRelation(hosts, segments));
}

describe("A relation", () => {
  it.each([
    ["", false],
    ["x: - | filter", true],
    ["x: -P INPUT DROP", true],
  ])("exists for `%s`: %s", (text, expected) => {
    const { hosts, segments } = vary(text);
    expect(buildRelation(hosts, segments) !== null).toBe(expected);
  });

  it("is shared by all phases that start from the same hosts", () => {
    const whole = vary("r: filter | filter, route blackhole B", { remembers: true });
    const { hosts, segments } = whole;
    const others = [
      inStage(whole, 1).hosts,
      vary("r: filter, mtu e1 1400").hosts,
      [...hosts, { id: hostId("y"), stages: [buildHost("y", {})] }],
      hosts.with(4, { ...present(hosts[4]), id: hostId("y") }),
    ];
    expect(others.map((other) => buildRelation(hosts, segments) === buildRelation(other, segments))).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });

  const MARKED = "marks use table 7, route blackhole B table 7";

  it.each([
    ["b: filter", "b: filter", "delivered", ""],
    ["b: filter", "b: filter; r: route blackhole B", "lost", ""],
    ["b: filter", "b: filter; r: route blackhole A", "lost-reply", ""],
    ["x: filter", "x: filter; a: route B via 10.0.1.3", "unknown", "x"],
    ["x: filter; r: route blackhole B", "x: filter", "delivered", ""],
    ["b: filter; r: route blackhole A", "b: filter; r: route blackhole A", "lost-reply", ""],
    ["b: filter; r: route blackhole A", "b: filter", "unknown", ""],
    ["b: filter; r: route blackhole B", "b: filter; r: route blackhole A", "unknown", "b"],
    ["b: filter; x: addresses e1 10.0.1.2/24, route blackhole B", "b: filter", "delivered", "b"],
    ["b: filter; x: addresses e1 10.0.1.2/24, addresses e9 B", "b: filter", "unknown", "b"],
    ["r: filter", "r: filter; s: route blackhole B", "unknown,lost", "r"],
    ["r: filter; s: route blackhole B", "r: filter; s: route blackhole B", "lost", ""],
    [`r: filter, ${MARKED}`, `r: filter, ${MARKED}`, "unknown", ""],
    [`r: ${MAYBE}, ${MARKED}`, `r: ${MAYBE}, ${MARKED}`, "delivered", ""],
    [`r: ${MAYBE}`, `r: ${MAYBE}`, "delivered", ""],
    [`r: ${MAYBE}`, `r: ${MAYBE}; s: route blackhole B`, "lost", ""],
    [`x: ${MAYBE}`, `x: ${MAYBE}; a: route B via 10.0.1.3`, "delivered,unknown", "x"],
    [`r: ${MAYBE}; s: route blackhole A`, `r: ${MAYBE}; s: route blackhole A`, "lost-reply", ""],
    [`r: ${MAYBE}; s: -P FORWARD DROP`, `r: ${MAYBE}; s: -P FORWARD DROP`, "lost", ""],
  ])("from `%s` finds the ping in `%s` %s, with new queries at `%s`", (now, then, ...expected) => {
    const [{ judge, findUnread }, { world }] = [relationOf(now), vary(then)];
    expect([judge(world, A_TO_B).join(), namesOf(findUnread(world, A_TO_B))]).toEqual(expected);
  });
});

describe("An outcome with the queries of the current network", () => {
  function relate(
    text: string,
    more: Partial<FlowOutcome>,
    edit: (all: readonly Question[]) => readonly Question[],
  ) {
    const outcome = walkFlow(startWalk(vary(text).world, buildChooser(), false), A_TO_B);
    return (
      relationOf(text).relate(A_TO_B, { ...outcome, ...more, questions: edit(outcome.questions) })?.verdict ??
      "impossible"
    );
  }

  it.each(["request", "reply"])(
    "is unknown if the firewall sees only the %s, since conntrack can tell",
    (kept) => {
      expect(relate("b: filter", {}, (all) => all.filter(({ carrying }) => carrying === kept))).toBe(
        "unknown",
      );
    },
  );

  it.each<[Partial<FlowOutcome>, Partial<Question>, string]>([
    [{}, {}, "lost-reply"],
    [{ isFiltered: true }, {}, "lost-reply"],
    [{}, { answer: 1 }, "lost-reply"],
    [{ isFiltered: true }, { answer: 1 }, "impossible"],
    [{}, { isTranslated: true }, "impossible"],
    [{ verdict: "delivered" }, { isTranslated: true }, "unknown"],
  ])("of a flow that is lost now, with %j and a first query with %j, is %s", (more, first, expected) => {
    expect(
      relate("b: filter; r: route blackhole A", more, (all) => all.with(0, { ...present(all[0]), ...first })),
    ).toBe(expected);
  });

  it("is impossible if one answer contradicts the way in which the flow works now", () => {
    expect(relate("b: filter", {}, (all) => all.with(0, { ...present(all[0]), answer: 1 }))).toBe(
      "impossible",
    );
  });
});
