import { describe, expect, it } from "vitest";
import { hostId, linkName, type StagedWay } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, sure } from "../../../../test/builders/fleet-text.js";
import { compiled, PAIR, PAIR6, worldOf } from "../../../../test/builders/walk-builder.js";
import { topologyOf } from "./topology.js";
import { buildSnapshotWorld, buildWorld } from "./world.js";

const SITE = fleet(
  PAIR,
  "e1 down; b: br0 bridge 10.0.0.1/32; e0 master=br0; c: e0 on=far master=br0; br0 bridge; t other=gretap master=br0; br1 bridge aware",
);
const hostOf = (name: string) => sure(SITE.hosts.get(hostId(name)));

it.each([
  ["e0", ["a e0", "b br0"]],
  ["e1", []],
  ["gone", []],
])("The neighbours of `%s` are %j", (name, expected) => {
  expect(
    topologyOf(SITE)
      .neighboursOf(hostOf("a"), linkName(name))
      .map(({ host, link }) => `${host.id} ${link.name}`),
  ).toEqual(expected);
});

it.each([
  ["a", "e0", true],
  ["c", "br0", false],
  ["c", "br1", false],
])("All receivers of %s's `%s` are known: %s", (host, name, expected) => {
  expect(topologyOf(SITE).isClear(hostOf(host), linkName(name))).toEqual(expected);
});

it("A topology lists all owners of an address", () => {
  expect(
    topologyOf(SITE)
      .ownersOf(ip("10.0.0.1"))
      .map(({ id }) => id),
  ).toEqual(["a", "b"]);
});

it("A world lists the hosts that have a trait in any stage", () => {
  const world = worldOf(
    fleet(PAIR),
    fleet(
      PAIR,
      "issue nixos/missing-import; e0 mtu=9000; b: lease e0 wired; bond0 bond=balance-rr; chain ip input drop",
    ),
  );
  expect(world).toMatchObject({ partlyRead: [0], tenants: [1], hasStaticBonds: true, hasRules: true });
  expect([0, 1].map((host) => world.isResized(host, linkName("e0")))).toEqual([true, false]);
});

it("Only IPv4 snapshots that list their bonds' ports can be followed by cable", () => {
  const bondPorts = new Map();
  const sites = [fleet(PAIR), { ...fleet(PAIR6), bondPorts }, { ...fleet(PAIR), bondPorts }];
  expect(sites.map((site) => buildSnapshotWorld(site).indexCables !== undefined)).toEqual([
    false,
    false,
    true,
  ]);
});

describe("What peers may have heard of a node", () => {
  const stages = [1, 2, 0, 3].map((last) => {
    const announced = last === 0 ? null : { link: linkName("e0"), ip: ipv4(last) };
    return {
      ...compiled("e0").host,
      owners: { service: null, podNetworks: [], virtualAddresses: [], announced },
    };
  });

  it.each<[Partial<StagedWay>, number[][]]>([
    [
      { starts: [0] },
      [
        [2, 1],
        [2, 1],
        [3, 2, 1],
      ],
    ],
    [{ starts: [0, 1] }, [[2], [2], [3, 2]]],
    [{ starts: [0, 3] }, [[2], [], [3]]],
    [{ isHeardAtOnce: true }, [[2], [], [3]]],
  ])("with %j is, for each stage: %j", (more, expected) => {
    const way = { operations: [], left: stages.slice(0, 1), starts: [0], ...more };
    const { isMoving, byStage } = buildWorld(
      [{ id: hostId("a"), stages: stages.slice(1), way }],
      [],
    ).announced(0);
    expect([isMoving, [...byStage.values()]]).toEqual([true, expected.map((told) => told.map(ipv4))]);
  });

  it("does not move for a host with one stage, or outside the fleet", () => {
    const world = buildWorld([{ id: hostId("a"), stages: stages.slice(0, 1) }], []);
    expect([0, 1].map((host) => world.announced(host).isMoving)).toEqual([false, false]);
  });
});
