import { describe, expect, it } from "vitest";
import {
  type Flow,
  type HostId,
  hostId,
  type Requirement,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import { classifyHosts, narrow } from "#simulate/dataplane/index.js";
import { buildSnapshot, type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { findConditions } from "./conditions.js";
import type { PhaseProblem } from "./index.js";
import { type PhaseProof, provePhase } from "./index.js";

/** Each host with its stages: all first stages together, then all second stages, and so on. */
function stage(sketches: Readonly<Record<string, readonly HostSketch[]>>): {
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
} {
  const most = Math.max(...Object.values(sketches).map((stages) => stages.length));
  const layers = Array.from({ length: most }, (_, at) =>
    buildSnapshot(
      Object.fromEntries(
        Object.entries(sketches).map(([name, stages]) => [
          name,
          stages[Math.min(at, stages.length - 1)] ?? {},
        ]),
      ),
    ),
  );
  const hosts = Object.entries(sketches).map(([name, stages]) => ({
    id: hostId(name),
    stages: stages.flatMap((_, at) => layers[at]?.hosts.get(hostId(name)) ?? []),
  }));
  return { hosts, segments: layers[0]?.segments ?? [] };
}

function leaf(length: number, more: Partial<HostSketch> = {}): HostSketch {
  return { links: { e0: { on: "main", addresses: [`10.0.0.1/${length}`] } }, ...more };
}

const PEER: HostSketch = { links: { e0: { on: "main", addresses: ["10.0.7.2/16"] } } };

function prove(
  network: ReturnType<typeof stage>,
  requirement: Requirement = "delivered",
  maxWalks = 1e6,
): PhaseProof {
  return provePhase({ ...network, demandOf: () => requirement, labels: new Map<HostId, string>(), maxWalks });
}

describe("provePhase", () => {
  it("proves a phase and gives the verdicts of every flow in it", () => {
    const proof = prove(stage({ a: [leaf(16), leaf(8)], b: [PEER] }));
    expect(proof).toMatchObject({ kind: "proved", effort: { states: "2", flows: 4 } });
    if (proof.kind !== "proved") return;
    expect(proof.lookup({ from: hostId("a"), to: ip("10.0.7.2") })?.verdicts).toEqual(["delivered"]);
    expect(proof.lookup({ from: hostId("a"), to: ip("10.0.7.99") })).toBeNull();
  });

  it("gives the host, its stage, the flow and the walk of a hazard, and no host that does not matter", () => {
    const proof = prove(
      stage({ a: [leaf(16), leaf(24)], b: [PEER], c: [{}, { sysctls: { ip_forward: 1 } }] }),
    );
    expect(proof.kind).toBe("hazard");
    if (proof.kind !== "hazard") return;
    const { stages, flow, verdict, hops } = proof.witness;
    expect(stages).toEqual([{ host: "a", stage: 1 }]);
    expect([flow.from, verdict]).toEqual(["a", "lost"]);
    expect(hops.at(-1)?.decision).toBe("drop");
  });

  it("reports unknown if something on the path is unmodelled, and hazard if another flow is certainly lost", () => {
    const issue = {
      code: "nft",
      severity: "unmodelled",
      message: "a firewall",
      source: null,
      hint: "",
    } as const;
    const uncertain = leaf(16, { unmodelled: [issue], sysctls: { ip_forward: 0 } });
    expect(prove(stage({ a: [leaf(16), uncertain], b: [PEER] })).kind).toBe("unknown");
    const far = { links: { e0: { on: "far", addresses: ["10.0.7.3/16"] } } };
    expect(prove(stage({ a: [leaf(16), uncertain], b: [PEER], c: [far] })).kind).toBe("hazard");
  });

  it("gives up when the walks are used up, with the flow that was not finished", () => {
    const network = stage({ a: [leaf(16), leaf(24), leaf(16)], b: [PEER] });
    expect(prove(network, "free", 1)).toMatchObject({ kind: "gave-up", effort: { walks: 1 } });
  });

  it.each([
    ["delivered", "hazard"],
    ["lost", "hazard"],
    ["free", "proved"],
    ["any", "proved"],
  ] as const)(
    "treats a flow that is delivered in one stage and lost in another, under the requirement `%s`, as %s",
    (requirement, kind) => {
      expect(prove(stage({ a: [leaf(16), leaf(24)], b: [PEER] }), requirement).kind).toBe(kind);
    },
  );

  it("forbids a loop under `free` and not under `any`", () => {
    const router = (index: number, other: number): HostSketch => ({
      links: { e0: { on: "main", addresses: [`10.0.0.${index}/24`] } },
      routes: [`10.9.0.0/16 via 10.0.0.${other}`],
      sysctls: { ip_forward: 1 },
    });
    const target = { links: { e0: { on: "far", addresses: ["10.9.0.1/16"] } } };
    const sender = { ...router(3, 1), sysctls: {} };
    const network = stage({ a: [router(1, 2)], b: [router(2, 1)], c: [target], d: [sender] });
    expect(prove(network, "free")).toMatchObject({
      kind: "hazard",
      witness: { verdict: "loop", stages: [] },
    });
    expect(prove(network, "any").kind).toBe("proved");
  });
});

describe("provePhase, with a sender that has two gateways", () => {
  const flow = { from: hostId("a"), to: ip("10.9.0.9") };
  const via = (gateway: number): HostSketch => leaf(24, { routes: [`default via 10.0.0.${gateway}`] });
  const gateway = (number: number, routes: readonly string[]): HostSketch => ({
    links: { e0: { on: "main", addresses: [`10.0.0.${number}/24`] } },
    routes,
  });
  const LOCAL = ["local 10.9.0.0/24 dev lo table local"];

  /** One flow among several hosts, so no graphs are built. */
  function proveFlow(network: ReturnType<typeof stage>, requirement: Requirement): PhaseProof {
    return provePhase({
      ...network,
      outside: [flow.to],
      demandOf: ({ from, to }) => (from === flow.from && to === flow.to ? requirement : null),
      labels: new Map(),
      maxWalks: 1e6,
    });
  }

  it("returns the hazard with the fewest hosts, not the first one found", () => {
    const network = stage({ a: [via(2), leaf(24)], b: [gateway(2, []), gateway(2, LOCAL)] });
    expect(proveFlow(network, "delivered")).toMatchObject({
      kind: "hazard",
      witness: { stages: [{ host: "a", stage: 1 }] },
    });
  });

  it("finds a wrong exit of an always delivered flow after a thousand good states, and stops there", () => {
    const times = (count: number, sketch: HostSketch): readonly HostSketch[] =>
      Array.from({ length: count }, () => sketch);
    const network = stage({
      a: [...times(33, via(2)), via(3), ...times(33, via(2))],
      b: times(33, gateway(2, LOCAL)),
      c: [gateway(3, LOCAL)],
    });
    const proof = proveFlow(network, { exits: [hostId("b")] });
    expect(proof).toMatchObject({ kind: "hazard", witness: { stages: [{ host: "a", stage: 33 }] } });
    // The first 1,024 walks are made twice.
    expect(proof.effort.walks).toBeLessThan(1024 + 40 * 33);
  });
});

describe("findConditions", () => {
  const whole = stage({
    a: [leaf(16), leaf(24)],
    b: [PEER, { links: { e0: { on: "main", addresses: ["10.0.0.2/16"] } } }],
    c: [{}, {}],
  });

  function conditionsAt(b: number): readonly string[] {
    const phase = whole.hosts.map((host) =>
      host.id === "b" ? { ...host, stages: host.stages.slice(b, b + 1) } : host,
    );
    const flow = { from: hostId("b"), to: ip("10.0.0.1") };
    const proof = provePhase({
      hosts: phase,
      segments: whole.segments,
      demandOf: ({ from, to }) => (from === flow.from && to === flow.to ? "delivered" : null),
      labels: new Map(),
      maxWalks: 1e6,
    });
    if (proof.kind !== "hazard") throw new Error(proof.kind);
    return findConditions({ phase, whole: whole.hosts, segments: whole.segments, witness: proof.witness });
  }

  it("names only a host that is unchanged in the phase and that the counterexample depends on", () => {
    expect(conditionsAt(0)).toEqual(["b"]);
  });
});

describe("A proof of a routed row", () => {
  const PING = { from: hostId("a"), to: A_TO_B.to };
  const fromA = (demand: Requirement) => (flow: Flow) => (flow.from === "a" ? demand : null);
  const proveRow = (text: string, more: Partial<PhaseProblem> = {}) =>
    provePhase({ ...vary(text), demandOf: fromA("delivered"), labels: new Map(), maxWalks: 1e4, ...more });
  const resultOf = (proof: PhaseProof) => (proof.kind === "proved" ? proof.lookup(PING) : proof.kind);

  it.each([
    ["arsb", 4],
    ["arsbx", 0],
  ])("uses graphs from one flow per host on: pings from `%s` take %i walks", (senders, walks) => {
    const proof = proveRow("", {
      demandOf: ({ from, to }) => (senders.includes(from) && to === PING.to ? "delivered" : null),
    });
    expect(proof.effort).toEqual({ states: "1", flows: senders.length, classes: 5, walks });
    expect(resultOf(proof)).toStrictEqual({ flow: PING, verdicts: ["delivered"], count: 1 });
  });

  it.each([
    [false, ["lost-reply", "lost"]],
    [true, ["delivered", "lost-reply", "lost"]],
  ])("that may overstate (%s) lists the verdicts %j", (mayOverstate, verdicts) => {
    const proof = proveRow("r: route blackhole A | route blackhole B", {
      demandOf: fromA("free"),
      mayOverstate,
    });
    expect(resultOf(proof)).toEqual({ flow: PING, verdicts, count: 1 });
  });

  it("walks a flow only in the phases in which graphs do not settle it", () => {
    const shared = {
      segments: vary("").segments,
      demandOf: fromA("delivered"),
      classes: classifyHosts(vary("").hosts, vary("").segments),
    };
    const proofs = ["", "b: conf.e3.accept_local 1", "", "s: route blackhole B"].map((text) =>
      proveRow(text, shared),
    );
    expect(proofs.map(({ kind, effort }) => `${kind} ${effort.walks}`)).toEqual([
      "proved 0",
      "proved 1",
      "proved 0",
      "hazard 2",
    ]);
  });

  it("reports the first bad flow in the order of kinds, whatever an earlier phase left open", () => {
    const shared = {
      segments: vary("").segments,
      demandOf: fromA("delivered"),
      classes: classifyHosts(vary("").hosts, vary("").segments),
    };
    proveRow("s: route blackhole B", shared);
    expect(proveRow("r: ip_forward 0", shared)).toMatchObject({ witness: { flow: { to: ip("10.0.2.2") } } });
  });

  it.each([
    ["s: conf.e2.accept_local 1", { kind: "gave-up", flow: { to: ip("10.0.3.1") } }],
    ["s: unmodelled", { kind: "unknown", witness: { flow: { to: ip("10.0.2.2") } } }],
  ])("with a single walk for `%s` names the first flow that it cannot prove", (text, expected) => {
    expect(proveRow(text, { maxWalks: 1 })).toMatchObject(expected);
  });

  it("marks a flow that is lost only in the cutover of an end", () => {
    expect(resultOf(proveRow("b: - | down e3, cutover", { mayPause: () => true }))).toEqual({
      flow: PING,
      verdicts: ["delivered", "lost"],
      count: 1,
      losesOnlyInGaps: true,
    });
  });

  it.each([
    ["b: addresses e3 10.0.3.7/24 B | addresses e3 10.0.3.7/24", "proved", false],
    ["b: - | addresses e3 10.0.3.7/24", "proved", true],
    ["b: - | addresses e3 10.0.3.7/24; r: route blackhole 10.0.3.7/32", "hazard", true],
  ])("finds the flow to the moving host `%s` %s, by walks of its own: %s", (text, ...expected) => {
    const follows = { host: hostId("b"), addresses: [PING.to, ip("10.0.3.7")] };
    const { kind, effort } = proveRow(text, {
      mayOverstate: true,
      demandOf: (flow) => fromA(flow.follows ? "delivered" : "free")(flow),
      hostFlowsOf: ({ to }) => (to === PING.to ? [{ ...PING, follows }] : []),
    });
    expect([kind, effort.walks > 0]).toEqual(expected);
  });
});

describe("Equivalent hosts", () => {
  const own = (at: number, more: HostSketch = {}): HostSketch => ({
    links: { e0: { on: "main", addresses: [`10.0.0.${at}/24`] } },
    ...more,
  });
  const deaf = { sysctls: { icmp_echo_ignore_all: 1 } };

  it("are named with the host of a counterexample", () => {
    const network = stage({ a: [own(1), own(1, deaf)], b: [own(2)], c: [own(3), own(3, deaf)] });
    expect(prove(network)).toMatchObject({ witness: { alike: new Map([["a", ["a", "c"]]]) } });
  });

  it.each([
    ["nothing", {}, [0, 1, 1], 1],
    ["a past stage", deaf, [0, 1, 1], 2],
    ["the phase in which they moved", {}, [0, 0, 1], 2],
  ])("that differ in %s are told apart by it", (_, past, starts, classes) => {
    const network = stage({ a: [own(1), own(1)], b: [own(2, past), own(2)] });
    const hosts = network.hosts.map((host, at) =>
      narrow({ ...host, way: { operations: [], left: [], starts: at === 0 ? [0, 1, 1] : starts } }, 1, 1),
    );
    expect(prove({ ...network, hosts }).effort.classes).toBe(classes);
  });
});
