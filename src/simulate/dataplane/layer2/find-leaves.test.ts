import { expect, it } from "vitest";
import { type FdbEntry, linkName } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import {
  buildSnapshot,
  flannelType,
  type HostSketch,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { buildSnapshotWorld } from "../walk/world.js";
import { findLeaves } from "./find-leaves.js";
import { layOut } from "./lay-out.js";

const macOf = (last: number) => mac([2, 9, 9, 9, 9, last]);
const [OWN, PORT, GUEST, STRANGER] = [macOf(1), macOf(2), macOf(3), macOf(4)];
const PEER = { links: { e0: { on: "lan" } } };
const BOND = { type: { kind: "bond", mode: "active-backup" } } as const;
const TUNNEL = { master: "br0", type: flannelType("10.0.0.1", "e0") };

/** A bridge with an uplink and a tap, and perhaps an entry for that tap. */
function bridged(more: HostSketch["links"] = {}, entry?: Partial<FdbEntry>): HostSketch {
  const links = {
    br0: { type: { kind: "bridge", isVlanAware: false }, mac: OWN },
    e0: { on: "lan", master: "br0" },
    tap: { master: "br0", mac: PORT },
  } as const;
  const usual = {
    mac: STRANGER,
    link: linkName("tap"),
    master: linkName("br0"),
    vlan: null,
    remote: null,
    isPermanent: false,
  };
  return { links: { ...links, ...more }, fdb: entry ? [{ ...usual, ...entry }] : [] };
}
const bonded = (first: string, second: string): HostSketch => ({
  links: { b0: BOND, e0: { on: first, master: "b0" }, e1: { on: second, master: "b0" } },
});
const guest = (on: string, e1: LinkSketch = {}): HostSketch => ({ links: { e0: { on, mac: GUEST }, e1 } });

function leavesOf(sketch: SnapshotSketch, varying: readonly number[] = []) {
  const snapshot = buildSnapshot({ ...sketch, p: PEER, q: PEER });
  return findLeaves(buildSnapshotWorld(snapshot).hosts, snapshot.segments, varying);
}

it.each<[string, HostSketch, boolean]>([
  ["a bridge with one uplink", bridged(), true],
  ["two uplinks", bridged({ e1: { on: "far", master: "br0" } }), false],
  ["a second uplink without carrier", bridged({ e1: { on: "far", master: "br0", hasCarrier: false } }), true],
  [
    "a bond as its second uplink",
    bridged({ b0: { ...BOND, master: "br0" }, e1: { on: "lan", master: "b0" } }),
    false,
  ],
  ["a bridged tunnel", bridged({ vx: TUNNEL }), false],
  ["a bridged tunnel and no uplink", bridged({ vx: TUNNEL, e0: { on: "lan" } }), true],
  ["a bond on a switch", bonded("lan", "lan"), true],
  ["a bond on two segments", bonded("lan", "far"), false],
  ["a bond on a direct cable", bonded("far", "far"), false],
  ["an entry on a tap", bridged({}, {}), true],
  ["an entry on the uplink", bridged({}, { link: linkName("e0") }), true],
  ["an entry on a dead port", bridged({ tap: { master: "br0", hasCarrier: false } }, {}), false],
  ["an entry on a dummy port", bridged({ tap: { master: "br0", type: { kind: "dummy" } } }, {}), false],
  ["a permanent entry for a stranger", bridged({}, { isPermanent: true }), false],
  ["one for its bridge", bridged({}, { isPermanent: true, mac: OWN }), true],
  ["one for that port", bridged({}, { isPermanent: true, mac: PORT }), true],
  ["one on a bridge without an uplink", bridged({ e0: { on: "lan" } }, { isPermanent: true }), true],
])("Whether a host with %s is a leaf", (_, h, expected) =>
  expect(leavesOf({ h }).hosts.has(0)).toBe(expected),
);

it.each<[string, HostSketch, LinkSketch, readonly number[], boolean]>([
  ["on the segment that its tap leads to", guest("lan"), {}, [], true],
  ["on another segment", guest("far"), {}, [], false],
  ["with two cables", guest("lan", { on: "far" }), {}, [], false],
  ["on an isolated tap", guest("lan"), { attributes: { "bridge_slave.isolated": "on" } }, [], false],
  ["of a changing hypervisor", guest("lan"), {}, [0], false],
])("Whether a guest %s and its hypervisor are leaves", (_, ...[g, tap, varying, expected]) => {
  const leaves = leavesOf({ h: bridged({ tap: { master: "br0", ...tap } }, { mac: GUEST }), g }, varying);
  expect([leaves.hosts.has(0), leaves.hosts.has(1), leaves.isInner(1, linkName("lo"))]).toEqual([
    expected,
    expected,
    expected,
  ]);
});

it("A leaf shows only the links and addresses that are on a segment", () => {
  const { isInner, withMac } = leavesOf({ g: guest("lan", { mac: STRANGER }) });
  expect([isInner(0, linkName("e0")), isInner(0, linkName("e1")), withMac(GUEST), withMac(STRANGER)]).toEqual(
    [false, true, [0], []],
  );
});

it.each([
  [16, 16, [0], [0]],
  [17, 16, [0], []],
  [3, 17, [0], []],
  [3, 3, [0, 1], []],
])(
  "With %i hosts and %i cables, of the changing leaves %j, %j are asked for their stage in advance",
  (size, cables, varying, expected) => {
    const fleet = (length: number) =>
      buildSnapshot(Object.fromEntries(Array.from({ length }, (_, at) => [`h${at}`, PEER])));
    const asked = new Set<number>();
    layOut(
      buildSnapshotWorld(fleet(size)).hosts,
      fleet(cables).segments,
      varying,
    )((host) => {
      asked.add(host);
      return 0;
    });
    expect([...asked]).toEqual(expected);
  },
);
