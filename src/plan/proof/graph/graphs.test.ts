import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildWorld, narrow } from "#simulate/dataplane/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { A_TO_B, inStage, namesOf, present, vary } from "../../../../test/builders/routed-variants.js";
import { Graphs } from "./graphs.js";
import { Reading, Trail } from "./trail.js";

const [A, B, OWN, NOT_OWN] = [ip("10.0.1.1"), A_TO_B.to, ip("10.0.2.1"), ip("0.0.0.0")];
const TO_S = { link: linkName("e2"), nextHop: ip("10.0.2.2") };

/** Graphs in the first stage of a change. */
function open(text: string, remembers = false) {
  const whole = vary(text, { remembers });
  const graphs = new Graphs(inStage(whole, 0));
  const at = (host: number) => present(graphs.routers[host]);
  return { whole, graphs, at, move: (stage = 1) => graphs.enter(inStage(whole, stage)) };
}

it.each([
  ["r: - | route blackhole 10.9.0.0/16", ""],
  ["r: - | route blackhole B", "request"],
  ["r: - | route blackhole A", "reply"],
  ["r: - | route blackhole A, route blackhole B", "request reply"],
  ["r: - | conf.e2.rp_filter 1", "request reply"],
  ["r: conf.all.rp_filter 1 | conf.all.rp_filter 1, route B via 10.0.2.7", "request"],
  ["r: conf.all.rp_filter 1 | conf.all.rp_filter 1, route B via 10.0.1.3", "request reply"],
  ["r: - | route broadcast B dev e2 table local", "request reply"],
  ["r: - | mtu e1 1400", "request reply own"],
  ["r: - | conf.e1.accept_local 1", "request reply own"],
  ["x: - | mtu e1 1400", "elsewhere"],
  ["x: - | route blackhole B", "elsewhere"],
  ["s: - | conf.e2.arp_ignore 8", "own"],
  ["s: - | conf.all.log_martians 1", ""],
])("The move `%s` spoils the readings `%s` once, and keeps watching the others", (text, expected) => {
  const { graphs, at, move } = open(text);
  const packets = [
    ["request", B, A, 1],
    ["reply", A, B, 1],
    ["own", TO_S.nextHop, OWN, 1],
    ["elsewhere", B, OWN, 4],
  ] as const;
  const all = packets.map(([name, to, source, host]) => {
    const reading = new Reading(new Trail(graphs, null), to, source);
    reading.cellAt(at(3));
    reading.cellAt(at(host));
    reading.refusingAt(at(host));
    return { name, reading, trail: reading.trail };
  });
  graphs.crossingOf(at(1), TO_S, OWN);
  move();
  const stale = all.filter(({ trail }) => trail.isStale);
  expect(stale.map(({ name }) => name).join(" ")).toBe(expected);
  expect(graphs.spoilt.toSorted((a, b) => a - b)).toEqual(stale.map(({ trail }) => trail.number));
  for (const { reading, trail } of all)
    expect(reading.to.readers.includes(reading) && reading.source?.senders.includes(reading)).toBe(
      !trail.isStale,
    );
});

it("A changed hop of forwarded packets spoils all readings at its router, and the graphs let go of them", () => {
  const { graphs, at, move } = open("s: - | conf.e2.arp_ignore 8");
  const trails = [1, 4].map((host) => {
    const trail = new Trail(graphs, null);
    new Reading(trail, B, A).cellAt(at(host));
    return trail;
  });
  const crossing = graphs.crossingOf(at(1), TO_S, NOT_OWN);
  move();
  expect(crossing.crossed.mayBeLost).toBe(true);
  expect(trails.map(({ isStale }) => isStale)).toEqual([true, false]);
  expect([graphs.graphOf(B).readers.length, graphs.graphOf(A).senders.length]).toEqual([1, 1]);
});

describe("A hop of `r`", () => {
  const validating = "conf.e2.rp_filter 1 | conf.e2.rp_filter 1, route blackhole B";

  it.each([
    ["r: - | route blackhole B", "10.0.2.2", false],
    ["s: - | route blackhole B", "10.0.2.2", false],
    [`s: ${validating}`, "10.0.2.2", true],
    [`s: ${validating}; x: addresses e9 10.0.2.2/32`, "10.0.2.2", true],
    ["s: conf.e2.rp_filter 1; r: - | route blackhole B", "10.0.2.2", false],
    ["r: - | route blackhole B", "10.0.2.9", true],
    [`s: ${validating}`, "10.0.2.9", false],
    ["x: - | ip_forward 0", "10.0.2.2", true],
    ["a: - | ip_forward 1", "10.0.2.9", true],
  ])("is, after the move `%s` and towards %s, followed again: %s", (text, nextHop, expected) => {
    const { graphs, at, move } = open(text);
    const follow = () => graphs.crossingOf(at(1), { ...TO_S, nextHop: ip(nextHop) }, OWN).crossed;
    const before = follow();
    move();
    expect(follow() !== before).toBe(expected);
  });

  it("is followed again on entering and leaving a phase that changes more than routes, but not within it", () => {
    const { whole, graphs, at } = open("x: - | ip_forward 0");
    const found = [inStage(whole, 0), whole, whole, inStage(whole, 0), inStage(whole, 0)].map((view) => {
      graphs.enter(view);
      return graphs.crossingOf(at(1), TO_S, OWN).crossed;
    });
    expect(found.map((one) => found.indexOf(one))).toEqual([0, 1, 1, 3, 3]);
  });

  it("is kept with its edge for each source", () => {
    const { graphs, at } = open("");
    const edge = present(graphs.cellAt(graphs.graphOf(B), at(1)).edges[0]);
    const crossing = graphs.ownCrossingOf(edge, OWN);
    expect(crossing.handing).toEqual({ host: 1, ...TO_S, source: OWN });
    expect(crossing.ports.map(({ router, link }) => `${router.host} ${link}`)).toEqual(["2 e2"]);
    expect([crossing.owners, [...edge.own.keys()]]).toEqual([[2], [OWN]]);
  });
});

it("A move renews the cells that were read, and computes no others", () => {
  const { graphs, at, move } = open("r: - | route blackhole B; s: - | route blackhole B");
  const graph = graphs.graphOf(B);
  graphs.cellAt(graph, at(1));
  move();
  expect([graph.cells[1]?.mayDrop, graph.cells[2]]).toEqual([true, undefined]);
});

it("A router's life has its past stages, and stays the same list while it does not move", () => {
  const { at, move } = open("r: conf.e1.rp_filter 1 | -", true);
  const { life, stages } = at(0);
  move();
  expect([at(1).life.length, at(1).stages.length, at(1).isValidating]).toEqual([2, 1, true]);
  expect([at(0).life === life, at(0).stages === stages]).toEqual([true, true]);
});

it.each([
  ["a: -", true],
  ["a: conf.e1.accept_local 1 | -", false],
  ["a: conf.all.accept_redirects 0, ip_forward 1", false],
])("The memory of `%s` is asked while its gateway has an old redirect: %s", (text, isAsked) => {
  const whole = vary(`${text}; r: route B via 10.0.1.3 | -; b: - | -`, { remembers: true });
  const viewIn = (stage: number) => {
    const hosts = whole.hosts.with(1, narrow(present(whole.hosts[1]), stage, stage));
    return { hosts, world: buildWorld(hosts, whole.segments) };
  };
  const forgetful = { ...viewIn(1), world: { ...viewIn(1).world, memory: null } };
  const graphs = new Graphs(viewIn(0));
  const sender = present(graphs.routers[0]);
  const found = [viewIn(0), viewIn(1), forgetful, viewIn(1)].map((view) => {
    graphs.enter(view);
    return graphs.cellAt(graphs.graphOf(B), sender).isRecalled;
  });
  expect(found).toEqual([false, isAsked, false, isAsked]);
  graphs.enter(forgetful);
  expect(sender.hasRecalled).toBe(false);
});

it.each([
  ["", ""],
  ["b: - | route blackhole A", "sb"],
  ["x: - | route blackhole A", "arx"],
  ["x: - | route blackhole A; r: conf.all.accept_redirects 0", "ax"],
  ["r: conf.all.accept_redirects 0 | conf.all.accept_redirects 0, route blackhole A", "arsx"],
  ["x: - | ip_forward 0; r: conf.all.accept_redirects 0", "asbx"],
])(
  "The move `%s` renews only the cells of hosts that moved or may have been redirected: `%s`",
  (text, expected) => {
    const { graphs, at, move } = open(text);
    const graph = graphs.graphOf(B);
    // Equal cells are one object, so only a copy shows whether a cell was computed again.
    const copies = graphs.routers.map((router) => ({ ...graphs.cellAt(graph, router) }));
    Object.assign(graph.cells, copies);
    move();
    expect(
      namesOf([...copies.keys()].filter((host) => graphs.cellAt(graph, at(host)) !== copies[host])),
    ).toBe(expected);
  },
);

it("A host that has recalled a redirect forgets it with a flush, although no stage changes", () => {
  const before = inStage(vary("r: route B via 10.0.1.3 | -; a: - | -", { remembers: true }), 1);
  const hosts = before.hosts.map((host) => {
    const way = present(host.way);
    const flush = { operations: [{ kind: "route-cache-flush" }], starts: [0, 0, 1] } as const;
    return {
      ...host,
      way: { ...way, starts: [0, way.left.length, way.left.length], ...(host.id === "a" && flush) },
    };
  });
  const graphs = new Graphs(before);
  const found = [before, { hosts, world: buildWorld(hosts, before.segments) }, before].map((view) => {
    graphs.enter(view);
    return graphs.cellAt(graphs.graphOf(B), present(graphs.routers[0])).isRecalled;
  });
  expect(found).toEqual([true, false, true]);
});
