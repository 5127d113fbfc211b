import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import {
  buildSnapshotWorld,
  buildWorld,
  type Domain,
  narrow,
  type World,
} from "#simulate/dataplane/index.js";
import { buildSnapshot, ip, type SnapshotSketch } from "../../../../test/builders/fleet-builder.js";
import { namesOf, present, vary } from "../../../../test/builders/routed-variants.js";
import { type Crossed, cross } from "./crossing.js";

const HANDING = { host: 0, link: linkName("e1"), nextHop: ip("10.0.1.2"), source: ip("10.0.1.1") };

function summary({ isOdd, mayBeLost, landings, isDecidedBy }: Crossed): string {
  return [
    ...landings.map(
      ({ host, link, narrowest }) =>
        `${namesOf([host])}:${link}${Number.isFinite(narrowest) ? ` ${narrowest}` : ""}`,
    ),
    isOdd && "odd",
    mayBeLost && "lost",
    isDecidedBy && `decided by ${namesOf([0, 1, 2, 3, 4].filter(isDecidedBy))}`,
  ]
    .filter(Boolean)
    .join(", ");
}

/** The world with other traits in each broadcast domain. */
function withDomains(world: World, traits: Partial<Domain>): World {
  const layer2 = world.layer2(() => 0);
  const domain = { ...present(layer2.domainOf(0, HANDING.link)), ...traits };
  return { ...world, layer2: () => ({ ...layer2, domainOf: () => domain }) };
}

it.each([
  ["", "r:e1"],
  ["r: addresses e1 10.0.1.9/24", "lost"],
  ["r: - | addresses e1 10.0.1.9/24", "r:e1, lost, decided by arx"],
  ["r: conf.e1.arp_ignore 8", "r:e1, lost, decided by arx"],
  ["x: addresses e1 10.0.1.2/24", "r:e1, x:e1, decided by arx"],
  ["s: addresses e9 10.0.1.2/32", "r:e1"],
  ["a: addresses e9 10.0.1.2/32", "r:e1"],
  ["a: - | neighbour 10.0.1.2 lladdr 02:00:00:00:04:01 dev e1 nud permanent", "r:e1, x:e1, decided by arx"],
  ["a: - | route broadcast 10.0.1.2/32 dev e1 table local", "odd"],
  ["a: route 10.0.1.2/32 dev e1", "r:e1"],
  ["a: down e1", "lost"],
  ["a: addresses e1 10.0.1.1/24 10.0.1.2/24", "r:e1"],
  ["a: tun e1", "odd"],
  ["r: lease, addresses e1", "odd"],
  ["x: mac e1 02:00:00:00:00:01", "odd"],
])("In `%s`, the hop from `a` to its gateway ends: %s", (text, expected) => {
  expect(summary(cross(vary(text).world, HANDING))).toBe(expected);
});

it.each([
  ["a: - | mtu e9 1500", "lost"],
  ["a: - | vxlan e9", "odd"],
  ["a: - | tun e9", "odd"],
])("In `%s`, only the stage that has the link counts: %s", (text, expected) => {
  expect(summary(cross(vary(text).world, { ...HANDING, link: linkName("e9") }))).toBe(expected);
});

it("A segment that may have unknown receivers is odd", () => {
  expect(summary(cross(withDomains(vary("").world, { fog: "unread" }), HANDING))).toBe("odd");
});

describe("A hop to a bridge", () => {
  const BRIDGED = "r: bridge br0, master e1 br0, addresses e1, addresses br0 10.0.1.2/24, mtu e1 1400";

  it.each([
    [BRIDGED, {}, "r:br0 1400"],
    [BRIDGED, { hasRules: true }, "odd"],
    [BRIDGED, { hasFilteredBridges: true }, "odd"],
    ["", { hasRules: true, hasFilteredBridges: true }, "r:e1"],
  ])("is odd if rules may see the frame on a port: `%s` with %j ends %s", (text, traits, expected) => {
    expect(summary(cross({ ...vary(text).world, ...traits }, HANDING))).toBe(expected);
  });
});

describe("Among stacked links", () => {
  const a = { links: { e1: { on: "lan", addresses: ["10.0.1.1/24"] } } };
  const addresses = ["10.0.1.2/24"];
  const bridge = { type: { kind: "bridge", isVlanAware: false }, mac: "02:00:00:00:09:01" } as const;

  it.each<[string, SnapshotSketch, string]>([
    [
      "every port of a bond limits the size",
      {
        r: {
          links: {
            b0: { type: { kind: "bond", mode: "active-backup" }, addresses },
            e0: { on: "lan", master: "b0" },
            e1: { on: "lan", master: "b0", mtu: 1300 },
          },
        },
      },
      "r:b0 1300",
    ],
    [
      "a bridge port limits only the link behind it",
      {
        r: {
          links: {
            e0: { on: "lan", addresses },
            br0: bridge,
            e1: { on: "lan", master: "br0", mac: bridge.mac, mtu: 1300 },
          },
        },
      },
      "r:e0, r:br0 1300, decided by ar",
    ],
    [
      "another link of the sender may have been heard",
      { a: { links: { ...a.links, e2: { on: "lan", addresses } } } },
      "a:e2, lost, decided by a",
    ],
  ])("%s", (_, sketch, expected) => {
    expect(summary(cross(buildSnapshotWorld(buildSnapshot({ a, ...sketch })), HANDING))).toBe(expected);
  });
});

it.each([
  [{}, "r:e1 1500"],
  [{ forks: [] }, "odd"],
])("A hop over two ports, one of them with %j, ends: %s", (more, expected) => {
  const port = { host: 4, link: HANDING.link, isIncoming: true, isTagged: false, isIsolated: false };
  const world = withDomains(vary("").world, { portsBetween: () => [port, { ...port, ...more }] });
  expect(summary(cross(world, HANDING))).toBe(expected);
});

it("A host on another segment decides a hop if the sender may remember it", () => {
  const { hosts, segments } = vary("x: addresses e1 10.0.1.2/24 | down e1 | down e1; a: - | -", {
    remembers: true,
  });
  const world = buildWorld(hosts.with(4, narrow(present(hosts[4]), 1, 2)), segments);
  expect(summary(cross(world, HANDING))).toBe("r:e1, lost, decided by arx");
});
