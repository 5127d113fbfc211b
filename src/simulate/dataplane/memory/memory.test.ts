import { describe, expect, it } from "vitest";
import {
  hostId,
  type LinkName,
  linkName,
  type Operation,
  type Overlay,
  type Recollection,
  type Snapshot,
  type StagedWay,
} from "#model/index.js";
import { formatIp, linkLocalOf, UNSPECIFIED } from "#model/ip/index.js";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { changeHost, fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import {
  everyWalk,
  linkOn,
  PAIR,
  PAIR6,
  stagesOf,
  trace,
  walkIn,
  worldOf,
} from "../../../../test/builders/walk-builder.js";
import { walkFlow } from "../flows/flow.js";
import { chooseNextHop } from "../hops/next-hop.js";
import { noteCached } from "../hops/resolve-neighbour.js";
import { cachedMac, domainOf, recallNeighbour, stateOf } from "../walk/walk.js";
import { buildWorld } from "../walk/world.js";
import { collectAges, describeSteps, keepingOf, mayHaveMet, narrow } from "./ages.js";
import { type AddressClaim, buildClaims } from "./claims.js";
import { forgets } from "./forget.js";
import { buildPastLayer2 } from "./past-layer2.js";
import { recallNeighbours } from "./recall-neighbours.js";
import { recallRedirects } from "./recall-redirects.js";
import { type Recalled, spanOf } from "./recollection.js";
import { changingLessons, lessonsOf } from "./redirect-lessons.js";

const [E0, E1] = [linkName("e0"), linkName("e1")];
const NOTHING: Operation = { kind: "sysctl", key: "conf.all.log_martians", value: 0 };
const FLUSH: Operation = { kind: "neighbour-flush", link: null };
const cutover = (link: LinkName): Operation => ({ kind: "cutover-end", links: [link], awaitsOwner: false });

interface History {
  /** By default, each host goes through all its stages in one phase, and forgets nothing. */
  readonly ways?: Record<string, Partial<StagedWay>>;
  /** By default, each host is in its last stage. */
  readonly now?: Record<string, number>;
  readonly only?: readonly Recollection[];
}

function remembering(layers: readonly Snapshot[], { ways, now, only }: History = {}) {
  const staged = stagesOf(...layers).map(({ id, stages }) => ({
    id,
    stages,
    way: { operations: stages.slice(1).map(() => NOTHING), left: [], starts: [0], ...ways?.[id] },
  }));
  const { segments } = sure(layers[0]);
  const stageOf = (host: number) => now?.[sure(staged[host]).id] ?? sure(staged[host]).stages.length - 1;
  const world = buildWorld(
    staged.map((host, index) => narrow(host, stageOf(index), stageOf(index))),
    segments,
    only,
  );
  const ages = collectAges(staged);
  const past = buildPastLayer2(ages, segments);
  return { world, stageOf, known: { ages, past, claims: buildClaims(ages, past), only: only ?? null } };
}

/** `MAC or next hop, of HOST in STAGE` for each entry. */
function listed(recalled: Recalled): string {
  if (recalled === "impossible") return recalled;
  return recalled
    .map(
      ({ entry, of, stage }) =>
        `${entry.kind === "neighbour" ? entry.mac.at(-1) : formatIp(entry.nextHop)} of ${of}${stage}`,
    )
    .join();
}

describe("An old neighbour entry", () => {
  const [B, C] = ["b: e0 10.0.0.9/32", "c: e0 10.0.0.9/32"];
  const PROXY = "c: e1; route default dev e1; sysctl ip_forward=1 conf.e0.proxy_arp=1";
  const TOUCHED = "a: sysctl ip_forward=1";
  const layersOf = (texts: readonly string[]) => texts.map((text) => fleet(PAIR, "c: e0 on=lan mac=3", text));

  function recalled(texts: readonly string[], history: History, address = "10.0.0.9"): string {
    const { world, known, stageOf } = remembering(layersOf(texts), history);
    return listed(
      recallNeighbours(
        known,
        { host: 0, link: E0, ip: ip(address), domain: () => domainOf(walkIn(world), 0, E0) },
        stageOf,
      ),
    );
  }

  it.each<[string, string[], History, string]>([
    ["is of the last stage with the address", [B, B, C], {}, "2 of b1"],
    ["is not of a stage to come", [B, C], { now: { b: 0, c: 0 } }, ""],
    ["is not of a host that still has the address", [`${B}; ${C}`, C], { now: { c: 0 } }, "2 of b0"],
    ["is not of the host itself", ["a: e0 10.0.0.9/32", C], {}, ""],
    ["is not from another segment", [`${B} on=far`, `b: e0 on=far; ${C}`], {}, ""],
    ["may be of a former MAC address", [B, `${B} mac=7`], {}, "2 of b0"],
    [
      "may be of a link that has lost its carrier",
      [`${B}; e1 on=lan mac=7`, `${B} no-carrier; e1 on=lan mac=7`],
      {},
      "2 of b1",
    ],
    [
      "may be of a link that no longer answers",
      [`b: e1 10.0.0.9/32`, `b: e1 10.0.0.9/32; sysctl conf.e0.arp_ignore=1 conf.e0.arp_announce=2`],
      {},
      "2 of b0",
    ],
    [
      "may be of a former proxy",
      [`${PROXY}; b: neigh proxy 10.0.0.8 dev e0`, "c: e1; b: neigh proxy 10.0.0.8 dev e0"],
      {},
      "3 of c0",
    ],
    ["is not of a proxy without a route", ["c: sysctl ip_forward=1 conf.e0.proxy_arp=1", ""], {}, ""],
    ["survives a flush in the same phase", [B, TOUCHED], { ways: { a: { operations: [FLUSH] } } }, "2 of b0"],
    [
      "ends with a flush in a later phase",
      [B, TOUCHED],
      { ways: { a: { operations: [FLUSH], starts: [0, 0] }, b: { starts: [0, 1] } } },
      "",
    ],
    [
      "ends with its owner's announcement",
      [`${B}; e1 on=lan`, `${B} mac=7; e1 on=lan`],
      { ways: { b: { operations: [cutover(E0)] } } },
      "",
    ],
    [
      "may start with that announcement",
      [B, `${B} mac=7`, `${B} mac=8`],
      { ways: { b: { operations: [cutover(E0), NOTHING] } } },
      "7 of b1",
    ],
    [
      "lasts until that announcement",
      [B, `${B} mac=7`, `${B} mac=7`],
      { ways: { b: { operations: [NOTHING, cutover(E0)] } }, now: { b: 1 } },
      "2 of b0",
    ],
    [
      "survives an announcement on another link",
      [B, `${B} mac=7`],
      { ways: { b: { operations: [cutover(E1)] } } },
      "2 of b0",
    ],
    [
      "survives an announcement of other addresses",
      [B, "", ""],
      { ways: { b: { operations: [NOTHING, cutover(E0)] } } },
      "2 of b0",
    ],
    [
      "survives an announcement that it does not hear",
      ["b: e1 10.0.0.9/32", "b: e1 10.0.0.9/32; e0 mac=7"],
      { ways: { b: { operations: [cutover(E1)] } } },
      "2 of b0",
    ],
  ])("%s", (_, texts, history, expected) => {
    expect(recalled(texts, history)).toEqual(expected);
  });

  it.each([
    ["", ""],
    [",dynamic fe80::9/64", "2 of b0"],
  ])("in IPv6 is replaced only by a host with a static global address (%s)", (rest, expected) => {
    const texts = ["", "mac=7"].map((more) => `b: e0 fd00::9/64${rest} ${more}`);
    expect(recalled(texts, { ways: { b: { operations: [cutover(E0)] } } }, "fd00::9")).toEqual(expected);
  });

  const entry = { kind: "neighbour", link: E0, ip: ip("10.0.0.9"), mac: macOf(2) } as const;
  const GIVEN: Recollection = {
    host: hostId("a"),
    learntIn: { from: 0, to: 0 },
    until: 0,
    of: hostId("b"),
    stage: 1,
    entry,
  };

  it.each<[Partial<Recollection>, string]>([
    [{}, "2 of b1"],
    [{ of: hostId("gone"), stage: 5 }, "2 of gone5"],
    [{ stage: 2 }, "impossible"],
    [{ host: hostId("c") }, ""],
    [{ entry: { ...entry, link: E1 } }, ""],
    [{ entry: { ...entry, ip: ip("10.0.0.8") } }, ""],
    [{ entry: { ...entry, mac: macOf(3) } }, ""],
  ])("that is given with %j is recalled as `%s`", (more, expected) => {
    expect(recalled([B, C], { only: [{ ...GIVEN, ...more }] })).toEqual(expected);
  });

  it("is one choice for a whole flow, and the trace names it", () => {
    const { world } = remembering(layersOf([B, C]));
    const walked = (to: string) =>
      everyWalk(
        world,
        (walk) =>
          `${walkFlow(walk, { host: 0, to: ip(to) }).verdict} ${walk.hasHadMemories} ${walk.hops?.[1]?.rule}`,
      );
    expect([walked("10.0.0.9"), walked("10.0.0.2")]).toEqual([
      ["lost-reply true ARP", "lost true stale neighbour"],
      ["delivered false ARP"],
    ]);
    expect(trace(world, "a 10.0.0.9").hops[1]?.why).toContain("`b` used to have the address");
  });

  it("is looked for only where claims change", () => {
    const { claims } = remembering(layersOf([`${B}; ${PROXY}`, PROXY])).known;
    const hostsOf = (found: readonly AddressClaim[]) => [...new Set(found.map(({ host }) => host))];
    expect(
      [
        claims.of({ host: 0, link: linkName("e0") }, ip("10.0.0.2")),
        claims.all(0, ip("10.0.0.2")),
        claims.all(2, ip("10.0.0.2")),
        claims.of({ host: 0, link: linkName("e0") }, ip("10.0.0.9")),
      ].map(hostsOf),
    ).toEqual([[], [1, 2], [1], [1, 2]]);
  });

  it("does not exist without a history, or if none is given", () => {
    const layers = layersOf([B, C]);
    expect(
      [worldOf(...layers), remembering(layers.slice(1)).world, remembering(layers, { only: [] }).world].map(
        ({ memory }) => memory,
      ),
    ).toEqual([null, null, null]);
  });
});

describe("An old redirect", () => {
  const SITE = `${PAIR} route default via 10.0.0.2 metric 9; c: e0 on=lan 10.0.0.3/24; d: e0 on=lan 10.0.0.4/24; b: e1 10.1.0.2/24; sysctl ip_forward=1`;
  const via = (last: number) => `b: route 8.0.0.0/8 via 10.0.0.${last}`;
  const ASKED = { host: 0, link: E0, gateway: ip("10.0.0.2"), destination: ip("8.8.8.8") };
  const DEAF = "a: sysctl conf.all.accept_redirects=0 conf.e0.accept_redirects=0";
  const layersOf = (texts: readonly string[], common = "") => texts.map((text) => fleet(SITE, common, text));

  function recalled(layers: readonly Snapshot[], history: History = {}): string {
    const { known, stageOf } = remembering(layers, history);
    return listed(recallRedirects(known, ASKED, stageOf));
  }

  it.each([
    ["", "10.0.0.3 of b0"],
    [DEAF, ""],
    ["a: route default via 10.0.0.4", ""],
    ["a: e1; route default via 10.0.0.2 dev e1", ""],
    ["a: rule 5 blackhole", ""],
    [
      "a: e1; route default via 10.0.0.4; route default via 10.0.0.2 dev e1; route default via 10.0.0.2",
      "10.0.0.3 of b0",
    ],
    ["a: e0 10.0.0.3/32", ""],
    ["a: e0 on=far", ""],
    ["sysctl ip_forward=0", ""],
    ["sysctl conf.all.send_redirects=0 conf.e0.send_redirects=0", ""],
    ["route 10.0.0.1 via 10.0.0.4", ""],
    ["route 10.0.0.1 dev e0 src 10.1.0.2", ""],
    ["route 8.8.8.8 dev e1; rule 5 table=7; sysctl conf.e0.rp_filter=1", ""],
    ["rule 5 not from=10.0.0.1/32 to=8.0.0.0/8 table=7; route blackhole 8.0.0.0/8 table 7", "10.0.0.3 of b0"],
    ["c: e0 noarp; a: neigh 10.0.0.4 lladdr 4 dev e0", ""],
    ["c: e0 noarp; a: neigh 10.0.0.4 lladdr 4 dev e0; neigh 10.0.0.3 lladdr 3 dev e0", "10.0.0.3 of b0"],
  ])("from a route that is gone, with `%s`, is `%s`", (text, expected) => {
    expect(recalled(layersOf([via(3), ""], text))).toEqual(expected);
  });

  it.each<[string, string[], History, string]>([
    ["is of the last stage that sent it", [via(3), via(3), via(4)], {}, "10.0.0.3 of b1"],
    ["is not of a gateway's stage to come", [via(3), via(4)], { now: { b: 0 } }, ""],
    ["outlasts the setting that accepted it", [via(3), `${via(3)}; ${DEAF}`], {}, "10.0.0.3 of b0"],
    ["is not of the host's stage to come", [`${via(3)}; ${DEAF}`, via(3)], { now: { a: 0 } }, ""],
    [
      "ends with a flush",
      [via(3), `${via(3)}; ${DEAF}`],
      { ways: { a: { operations: [{ kind: "route-cache-flush" }] } } },
      "",
    ],
    [
      "needs both stages at one time",
      [`${via(3)}; ${DEAF}`, ""],
      { ways: { a: { starts: [0, 0] }, b: { starts: [0, 1] } } },
      "",
    ],
    [
      "may come from a learnt next hop",
      [`${via(3)}; c: route default via 10.0.0.4; sysctl ip_forward=1`, via(3)],
      {},
      "10.0.0.4 of c0",
    ],
  ])("%s", (_, texts, history, expected) => {
    expect(recalled(layersOf(texts), history)).toEqual(expected);
  });

  const entry = {
    kind: "redirect",
    link: E0,
    gateway: ASKED.gateway,
    destination: ASKED.destination,
    nextHop: ip("10.0.0.7"),
  } as const;
  const GIVEN: Recollection = {
    host: hostId("a"),
    learntIn: { from: 0, to: 0 },
    until: 0,
    of: hostId("b"),
    stage: 0,
    entry,
  };

  it.each<[Partial<Recollection>, string]>([
    [{}, "10.0.0.7 of b0"],
    [{ stage: 2 }, "impossible"],
    [{ entry: { ...entry, link: E1 } }, ""],
    [{ entry: { ...entry, gateway: ip("10.0.0.8") } }, ""],
    [{ entry: { ...entry, destination: ip("10.0.0.8") } }, ""],
    [{ entry: { ...entry, nextHop: ip("10.0.0.4") } }, ""],
  ])("that is given with %j is recalled as `%s`", (more, expected) => {
    expect(recalled(layersOf([via(3), via(4)]), { only: [{ ...GIVEN, ...more }] })).toEqual(expected);
  });

  it.each([
    ["d: sysctl ip_forward=1", 0],
    ["d: e0 mac=9", 1],
  ])("of hosts that stay as they are, beside `%s`, has %i lessons to check", (text, count) => {
    const { known } = remembering(layersOf(["", text], `${via(3)}; e1 mac=none`));
    expect(changingLessons(known, ASKED)).toHaveLength(count);
  });

  it("replaces the next hop, and the trace says so", () => {
    const { world } = remembering(layersOf([via(3), ""]));
    const walked = everyWalk(world, (walk) => [
      chooseNextHop(walk, 0, sure(stateOf(walk, 0).host.routes.at(-1)), ASKED.destination),
      walk.hops?.[0]?.rule,
    ]);
    expect(walked).toEqual([
      [ASKED.gateway, undefined],
      [ip("10.0.0.3"), "old redirect"],
    ]);
  });

  it.each<[string, number, string]>([
    ["", 1, "10.0.0.3 of c0"],
    ["", 0, ""],
    ["sysctl ip_forward=0", 0, "10.0.0.3 of b0"],
  ])(
    "to a host-gw node that moves, with the change `%s` and the node in stage %i, is `%s`",
    (text, c, expected) => {
      const nodes = [{ host: hostId("c"), subnet: net("8.8.8.0/24"), mac: null, address: ip("10.0.0.3") }];
      const overlay: Overlay = { table: { backend: "host-gw", nodes }, link: E0, apart: [], source: null };
      const layers = layersOf(["", text]).map((layer, stage) => {
        const owners = {
          service: null,
          podNetworks: [],
          virtualAddresses: [],
          announced: { link: E0, ip: ip(`10.0.0.${3 + stage}`) },
        };
        return changeHost(
          changeHost(layer, "b", () => ({ overlay })),
          "c",
          () => ({ owners }),
        );
      });
      expect(recalled(layers, { now: { c } })).toEqual(expected);
    },
  );
});

describe("Two links have met", () => {
  const SWITCHES =
    "b: e0 on=far; s: br0 bridge; p0 on=lan master=br0; p1 on=middle master=br0; t: br0 bridge; p0 on=middle master=br0; p1 on=far master=br0";
  const met = (texts: readonly string[], from: number, to: number, link = E0) => {
    const { past } = remembering(texts.map((text) => fleet(PAIR, SWITCHES, text))).known;
    return past.haveMet({ host: 0, link: E0 }, { host: 1, link }, { from: () => from, to: () => to });
  };

  it.each(["s: p1 down", "a: e0 down", "b: e0 down"])("if one stage of the span is without `%s`", (cut) => {
    expect([
      met([cut, "", cut], 0, 0),
      met([cut, "", cut], 0, 1),
      met([cut, "", cut], 2, 2),
      met([cut, ""], 0, 1, E1),
    ]).toEqual([false, true, false, false]);
  });

  it("beyond 64 combinations of stages, if any stages at all would join them", () => {
    const apart = Array.from(
      { length: 9 },
      (_, index) => `a: e0 down mac=${10 + index}; b: e0 down mac=${20 + index}`,
    );
    expect([met([...apart, ""], 0, 7), met([...apart, ""], 0, 8), met(apart, 0, 8)]).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe("A host's way", () => {
  const way = { operations: [FLUSH, NOTHING, cutover(E0), NOTHING], left: [], starts: [0, 1, 1, 3] };
  const ages = collectAges([
    { id: hostId("a"), stages: [], way },
    { id: hostId("b"), stages: [] },
  ]);
  const cache = { kind: "neighbour", link: E0, ip: ip("10.0.0.9") } as const;

  it.each([
    [0, 0, 0, 0],
    [1, 1, 2, 0],
    [2, 1, 2, 0],
    [3, 3, 4, 2],
  ])("in stage %i has kept its cache from %i until %i, since phase %i", (stage, from, until, phase) => {
    expect([keepingOf(ages, 0, stage, cache), keepingOf(ages, 1, stage, cache)]).toEqual([
      { from, until, phase },
      { from: 0, until: 0, phase: 0 },
    ]);
  });

  it("is described by its phases and flushes", () => {
    expect(describeSteps({ id: hostId("a"), stages: stagesOf(fleet("e0"))[0]?.stages ?? [], way })).toBe(
      "0,1,3 0 neighbour-flush  2 cutover-end 1",
    );
  });

  it("fills its own cache from the flush on, and that of others from the start of the phase", () => {
    const known = { ...remembering([fleet(PAIR)]).known, ages };
    expect(
      [0, 1].map((host) => spanOf(known, host, { from: 3, until: 4, phase: 2 }, () => 4).from(0)),
    ).toEqual([3, 1]);
  });

  it("is not made up when a host is narrowed", () => {
    expect(narrow({ id: hostId("a"), stages: [] }, 0, 0)).toEqual({ id: "a", stages: [] });
  });

  it.each<Operation>([
    {
      kind: "neighbour-replace",
      neighbour: { link: E1, ip: cache.ip, mac: null, state: "stale", isProxy: false },
    },
    {
      kind: "neighbour-replace",
      neighbour: { link: E0, ip: cache.ip, mac: null, state: "stale", isProxy: true },
    },
    { kind: "neighbour-delete", link: E1, ip: cache.ip },
    { kind: "neighbour-delete", link: E0, ip: ip("10.0.0.8") },
    { kind: "link-mac", link: E1, mac: macOf(9) },
  ])("keeps an entry through %j", (step) => {
    expect(forgets(step, cache)).toBe(false);
  });
});

it("A walk numbers a host's stages after those that it has left", () => {
  const layers = [2, 7, 8].map((last) => fleet(PAIR, `b: e0 mac=${last}`));
  const [a, b] = stagesOf(...layers);
  const world = buildWorld(
    [sure(a), narrow({ ...sure(b), way: { operations: [NOTHING, NOTHING], left: [], starts: [0] } }, 1, 2)],
    sure(layers[0]).segments,
  );
  expect(
    everyWalk(world, (walk) => recallNeighbour(walk, { host: 0, link: E0, ip: ip("10.0.0.2") })?.stage),
  ).toEqual([undefined, 0, undefined, 0, 1]);
});

it.each([
  [0, 0, 0, true],
  [1, 0, 0, false],
  [0, 0, 1, true],
  [0, 0, 2, false],
  [1, 1, 2, true],
  [0, 2, 0, false],
  [2, 2, 2, false],
])(
  "Since phase %i, hosts that take one step in each phase may have been in the stages %i and %i: %s",
  (since, one, other, expected) => {
    const ages = collectAges(
      ["a", "b"].map((name) => ({
        id: hostId(name),
        stages: [],
        way: { operations: [], left: [], starts: [0, 1] },
      })),
    );
    expect(
      mayHaveMet(ages, since, [
        { host: 0, stage: one },
        { host: 1, stage: other },
      ]),
    ).toEqual(expected);
  },
);

it.each([
  ["10.0.0.2", "b: e0 10.0.0.9/32", ""],
  ["127.0.0.1", "b: d dummy", ""],
  ["10.0.0.2", "b: d dummy", "e0,e1,d"],
  ["10.0.0.2", "b: e0 mac=9", "e0"],
])("For %s, the change `%s` brings up the claims of `%s`", (address, change, expected) => {
  const { claims } = remembering([fleet(PAIR, "b: e1"), fleet(PAIR, "b: e1", change)]).known;
  expect(
    [...new Set(claims.of({ host: 0, link: linkName("e0") }, ip(address)).map(({ link }) => link))].join(),
  ).toEqual(expected);
});

it.each([
  ["fd00::2", 0],
  [linkLocalOf(macOf(2)), 1],
])("An IPv6 gateway that is known as %s has %i lessons", (gateway, count) => {
  const { known } = remembering([
    fleet(
      PAIR6,
      `route default via ${gateway} dev e0; b: route default via fe80::9 dev e0; sysctl conf.all.forwarding=1`,
    ),
  ]);
  expect(
    lessonsOf(known, { host: 0, link: E0, gateway: ip(gateway), destination: ip("fd09::9") }),
  ).toHaveLength(count);
});

it("Gateways that redirect in a loop teach one lesson each", () => {
  const gateway = (other: number) => `route default via 10.0.0.${other}; sysctl ip_forward=1`;
  const { known } = remembering([
    fleet(
      PAIR,
      "route default via 10.0.0.2",
      `b: ${gateway(3)}; c: e0 on=lan 10.0.0.3/24; ${gateway(4)}; d: e0 on=lan 10.0.0.4/24; ${gateway(3)}`,
    ),
  ]);
  const lessons = lessonsOf(known, {
    host: 0,
    link: E0,
    gateway: ip("10.0.0.2"),
    destination: ip("8.8.8.8"),
  });
  expect(lessons.map(({ nextHop }) => formatIp(nextHop))).toEqual(["10.0.0.3", "10.0.0.4", "10.0.0.3"]);
});

it("A neighbour's entry may date from before a bridge between them was cut", () => {
  const site = `${PAIR}; b: e0 on=far; s: br0 bridge; p0 on=lan master=br0; p1 on=far master=br0`;
  const { world } = remembering([fleet(site), fleet(site, "p1 down")]);
  expect(everyWalk(world, (walk) => cachedMac(walk, 0, linkOn(stateOf(walk, 0)), ip("10.0.0.2")))).toEqual([
    null,
    macOf(2),
  ]);
});

it("An old entry that the flow has corrected is no longer called stale", () => {
  const { world } = remembering([fleet(PAIR), fleet(PAIR, "b: e0 mac=7")]);
  const rules = everyWalk(world, (walk) => {
    noteCached(
      walk,
      { host: 0, link: linkOn(stateOf(walk, 0)), nextHop: ip("10.0.0.2"), packetSource: UNSPECIFIED },
      macOf(7),
    );
    return walk.hops?.[0]?.rule;
  });
  expect(rules).toEqual(["neighbour cache", "neighbour cache"]);
});

it("A given entry is always there, also on hosts without a history", () => {
  const site = fleet(PAIR);
  const entry = { kind: "neighbour", link: E0, ip: ip("10.0.0.2"), mac: macOf(9) } as const;
  const world = buildWorld(stagesOf(site), site.segments, [
    { host: hostId("a"), learntIn: { from: 3, to: 3 }, until: 3, of: hostId("b"), stage: 3, entry },
  ]);
  expect(trace(world, "a 10.0.0.2").verdicts).toEqual(["lost"]);
});
