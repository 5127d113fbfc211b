import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildSnapshotWorld, buildWorld, evaluateFlow, MAX_HOPS } from "#simulate/dataplane/index.js";
import {
  buildSnapshot,
  flannelType,
  type HostSketch,
  ip,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { A_TO_B, namesOf, vary } from "../../../../test/builders/routed-variants.js";
import { openBounds } from "./bounds.js";
import { cross } from "./crossing.js";
import { Graphs } from "./graphs.js";
import { spread } from "./spread.js";
import { buildStraightEvaluator } from "./straight-flows.js";
import { Trail } from "./trail.js";

it.each([
  ["", 1500, false, "accepted b"],
  ["a: mtu e1 1400", 1401, false, ""],
  ["r: mtu e2 1400", 1400, false, "accepted b"],
  ["r: mtu e2 1400", 1401, false, "too long r"],
  ["r: - | mtu e2 1400", 1500, false, "accepted b, too long r"],
  ["r: - | mtu e2 1400; s: mtu e2 1400", 1500, false, "lost r, too long r"],
  ["s: - | mtu e2 1400", 1405, false, "accepted b, lost r"],
  ["a: - | mtu e1 1400; r: mtu e1 1400", 1500, false, "lost a"],
  // The longest fragment for an MTU of 1400 has 1396 bytes, and a link takes four more than its MTU.
  ["a: mtu e1 1400; r: mtu e1 1392", 1500, true, "accepted b"],
  ["r: mtu e2 1400; s: mtu e2 1392", 1500, true, "accepted b"],
  ["r: mtu e2 1400; s: mtu e2 1391", 1500, true, "lost r"],
  ["a: mtu e1 1400; r: mtu e1 1392", 1400, true, "lost a"],
  ["r: - | mtu e2 1400; s: mtu e2 1400", 1500, true, "accepted b, lost r"],
  ["a: - | mtu e1 1000; r: mtu e2 1400; s: mtu e2 1000", 1500, true, "accepted b, lost r"],
  ["a: - | mtu e1 1000; r: mtu e2 1400; s: mtu e2 1400", 1500, true, "accepted b"],
  ["r: route blackhole B | ip_forward 0", 0, false, "accepted b, lost r"],
])("In `%s`, a packet of %i bytes (may be fragmented: %s) ends: %s", (text, bytes, mayFragment, expected) => {
  const graphs = new Graphs(vary(text));
  const [from] = graphs.routers;
  if (from === undefined) throw new Error("no sender");
  const sent = { from, to: A_TO_B.to, source: ip("10.0.1.1"), isChosen: true, bytes, mayFragment };
  const { accepted, lost, tooLong } = spread(new Trail(graphs, null), sent);
  const ends = Object.entries({ accepted, lost, "too long": tooLong.map(({ router }) => router) });
  const found = ends
    .filter(([, all]) => all.length > 0)
    .map(([end, all]) => `${end} ${namesOf(all.map(({ host }) => host))}`);
  expect(found.join(", ")).toBe(expected);
});

it.each([
  ["r: - | route blackhole B", { isSettled: true, isValidating: false }],
  ["r: - | route local B dev lo table 7", { isSettled: false }],
  ["r: - | route broadcast B dev e2 table local", { isSettled: false }],
  ["r: - | - | cutover", { isSettled: false }],
  ["r: - | conf.e1.rp_filter 2", { isSettled: false, isValidating: true }],
  ["r: - | conf.e1.arp_filter 1", { isValidating: true }],
  ["r: - | conf.all.accept_redirects 0", { isLearner: true }],
  ["r: conf.all.accept_redirects 0", { isLearner: false }],
])("The router `%s` has the traits %j", (text, traits) => {
  const { isSettled, isLearner, isValidating } = new Graphs(vary(text)).routers[1] ?? {};
  expect({ isSettled, isLearner, isValidating }).toMatchObject(traits);
});

it("A link refuses a source always, sometimes or never, whichever stages were asked before", () => {
  const { hosts, segments } = vary("s: conf.e2.rp_filter 1, route A dev e3 | -");
  const refusals = [[0], [0, 1], [0, 0], [1]].map((numbers) => {
    const staged = hosts.map((host) =>
      host.id === "s" ? { ...host, stages: numbers.flatMap((at) => host.stages[at] ?? []) } : host,
    );
    const graphs = new Graphs({ world: buildWorld(staged, segments), hosts: [] });
    const cells = graphs.routers.map((router) => graphs.cellAt(graphs.graphOf(ip("10.0.1.1")), router));
    return cells[2]?.refusing?.get(linkName("e2"));
  });
  expect(refusals).toEqual([true, false, true, undefined]);
});

it("Graphs fit only a world with the same hosts and kinds of rules", () => {
  const { world } = vary("");
  const changes = [
    {},
    { hosts: [...world.hosts, ...world.hosts] },
    { hosts: world.hosts.toReversed() },
    { hasRules: true },
    { hasFilteredBridges: true },
  ];
  const graphs = new Graphs({ world, hosts: [] });
  expect(changes.filter((change) => graphs.fits({ world: { ...world, ...change }, hosts: [] }))).toEqual([
    {},
  ]);
});

it("Graphs keep one answer for each ping, and leave other packets to walks", () => {
  const variant = vary("s: mtu e2 1000");
  const bounds = openBounds(variant, variant.segments);
  expect(bounds?.of(A_TO_B) === bounds?.of({ ...A_TO_B })).toBe(true);
  for (const more of [{ size: 1200 }, { port: { protocol: "tcp", number: 22 } }] as const) {
    const key = { ...A_TO_B, ...more };
    expect(bounds?.of(key)).toBeNull();
    expect(buildStraightEvaluator(variant.world, variant.segments)(key)).toEqual(
      evaluateFlow(variant.world, key, true),
    );
  }
});

describe("A hop", () => {
  const addresses = ["10.0.0.2/24"];
  const mac = "02:00:00:00:09:01";
  const bridge = { type: { kind: "bridge", isVlanAware: false }, mac } as const;
  const vlan = (lower: string) => ({ type: { kind: "vlan", id: 5, lower: linkName(lower) } }) as const;
  const own = { addresses: ["10.0.0.1/24"] };
  const tagged = { links: { e1: { on: "lan" }, e0: { ...own, ...vlan("e1") } } };
  const port = (mtu: number, on = "lan") => ({ on, master: "br0", mac, mtu });
  const b = { links: { e0: { on: "lan", addresses } } };

  it.each<[string, SnapshotSketch, string]>([
    ["to a plain link", { b }, "e0 Infinity"],
    ["to no host", {}, "lost"],
    ["from an unplugged link", { a: { links: { e0: own } }, b }, "lost"],
    ["to one of two owners", { b, c: b }, "e0 Infinity, e0 Infinity, unsteady"],
    [
      "to a bridge",
      { b: { links: { br0: { ...bridge, addresses, mtu: 1300 }, e0: port(1400) } } },
      "br0 1300",
    ],
    [
      "to a bridge with a narrow port",
      { b: { links: { br0: { ...bridge, addresses }, e0: port(1400) } } },
      "br0 1400",
    ],
    [
      "through a bridge",
      {
        s: { links: { br0: bridge, e0: port(1500), e1: port(1400, "far"), e2: port(1000, "side") } },
        b: { links: { e0: { on: "far", addresses } } },
      },
      "e0 1400",
    ],
    [
      "to a VLAN",
      { a: tagged, b: { links: { e0: { on: "lan" }, v: { ...vlan("e0"), addresses, mtu: 1300 } } } },
      "v 1300",
    ],
    [
      "to a VLAN on a narrow link",
      { a: tagged, b: { links: { e0: { on: "lan", mtu: 1400 }, v: { ...vlan("e0"), addresses } } } },
      "v 1400",
    ],
    [
      "into a tunnel",
      { a: { links: { e1: { on: "lan" }, e0: { ...own, type: flannelType("10.0.0.1", "e1") } } } },
      "odd",
    ],
    [
      "to a broadcast address",
      {
        a: { links: { e0: { ...own, on: "lan" } }, routes: ["broadcast 10.0.0.2/32 dev e0 table local"] },
        b,
      },
      "odd",
    ],
  ])("%s has these landings and narrowest links", (_, sketch, expected) => {
    const world = buildSnapshotWorld(
      buildSnapshot({ a: { links: { e0: { ...own, on: "lan" } } }, ...sketch }),
    );
    const found = cross(world, {
      host: 0,
      link: linkName("e0"),
      nextHop: ip("10.0.0.2"),
      source: ip("10.0.0.1"),
    });
    const landings = found.landings.map(({ link, narrowest }) => `${link} ${narrowest}`);
    const notes = [found.isOdd && "odd", found.mayBeLost && "lost", found.isDecidedBy && "unsteady"];
    expect([...landings, ...notes].filter(Boolean).join(", ")).toBe(expected);
  });
});

describe("In a row that is longer than the TTL", () => {
  const router = (at: number): HostSketch => ({
    links: {
      e0: { on: `c${at}`, addresses: [`10.0.${at}.2/24`] },
      e1: { on: `c${at + 1}`, addresses: [`10.0.${at + 1}.1/24`] },
    },
    routes: [`default via 10.0.${at + 1}.2`, `10.0.1.1/32 via 10.0.${at}.1`],
    sysctls: { ip_forward: 1 },
  });
  const snapshot = buildSnapshot(
    Object.fromEntries(Array.from({ length: MAX_HOPS + 2 }, (_, at) => [`r${at}`, router(at)])),
  );
  const world = buildSnapshotWorld(snapshot);

  it.each([
    [MAX_HOPS - 1, "delivered"],
    [MAX_HOPS, "delivered"],
    [MAX_HOPS + 1, "lost"],
  ])("every method finds a ping over %i hops %s", (hops, verdict) => {
    const key = { host: 0, to: ip(`10.0.${hops}.2`) };
    const walked = evaluateFlow(world, key, true);
    expect(buildStraightEvaluator(world, snapshot.segments)(key)).toMatchObject({
      verdict,
      path: walked.path,
      hops: walked.hops.filter(({ decision }) => decision === "drop"),
    });
    expect(openBounds({ world, hosts: [] }, snapshot.segments)?.of(key)?.verdicts).toEqual([verdict]);
  });
});
