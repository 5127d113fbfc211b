import { expect, it } from "vitest";
import { type FdbEntry, linkName } from "#model/index.js";
import { BROADCAST_MAC, type Mac, mac } from "#model/ip/index.js";
import { buildHost, buildSnapshot, type LinkSketch } from "../../../../test/builders/fleet-builder.js";
import { chooseSlot, listSlots } from "../layer2/spread-frames.js";
import { compileHost } from "../routing/compiled-host.js";
import { type CabledLink, Cabling } from "./cabling.js";
import { followCables } from "./follow-cables.js";

type Links = Readonly<Record<string, LinkSketch>>;
interface Change {
  readonly a?: Links;
  readonly b?: Links;
  readonly sw?: Links;
  readonly entry?: Partial<FdbEntry>;
  readonly taught?: readonly string[];
}

const macOf = (last: number): Mac => mac([0x52, 0x54, 0, 0, 0, last]);
const [A, B, SWITCH, OTHER] = [macOf(1), macOf(2), macOf(3), macOf(4)];
const BRIDGE = { type: { kind: "bridge", isVlanAware: false } } as const;

/** Sends a frame from the first link of `a`. The bridge of `sw` has `a` on `pa`, `b` on `pb`, and nothing on `px`. */
function send(destination: Mac, { a, b, sw = {}, entry, taught }: Change) {
  const port = (on: string) => ({ on, master: "br0", ...sw[on] });
  const stored = {
    mac: B,
    link: linkName("px"),
    master: linkName("br0"),
    vlan: null,
    remote: null,
    isPermanent: false,
  };
  const snapshot = buildSnapshot({
    a: { links: { ...a, e0: { on: "pa", mac: A, ...a?.["e0"] } } },
    b: { links: { ...b, e0: { on: "pb", mac: B, ...b?.["e0"] } } },
    sw: {
      links: {
        br0: { ...BRIDGE, mac: SWITCH, ...sw["br0"] },
        pa: port("pa"),
        pb: port("pb"),
        px: port("px"),
      },
      fdb: entry ? [{ ...stored, ...entry }] : [],
    },
  });
  const cabling = new Cabling([...snapshot.hosts.values()].map(compileHost), snapshot);
  const [from] = cabling.byMac.get(A) ?? [];
  if (from === undefined) throw new Error("no sender");
  const take = ({ index, link }: CabledLink) => ({
    ends: [{ host: index, link: link.name, screens: [], taught: [] }],
    isSure: true,
    isOpaque: false,
  });
  return followCables({ cabling, take, taught, isNarrow: ({ link }) => link.mtu < 1500 }, from, {
    source: A,
    destination,
    tag: 0,
  });
}

const vlan = (own: Mac, id = 5, lower = "e0"): LinkSketch => ({
  type: { kind: "vlan", id, lower: linkName(lower) },
  mac: own,
});
const member = (pvid: number, ...tagged: number[]) => ({ bridgeVlans: { pvid, untagged: [pvid], tagged } });
const aware = (pa: LinkSketch, pb: LinkSketch): Links => ({
  br0: { type: { kind: "bridge", isVlanAware: true }, ...member(1) },
  px: member(1),
  pa,
  pb,
});
const option = (name: string, value = "on") => ({ attributes: { [name]: value } });
const ISOLATED = option("bridge_slave.isolated");
/** `e0` is the backup port, and the active one is unplugged. */
const alb = (more: LinkSketch = {}): Links => ({
  b0: { type: { kind: "bond", mode: "balance-alb" }, mac: OTHER, ...more },
  e0: { master: "b0", bondState: "backup" },
  e1: { master: "b0", bondState: "active", mac: OTHER },
});

it.each<[string, Mac, Change, string]>([
  ["for a host", B, {}, "b:e0"],
  ["for the bridge", SWITCH, {}, "sw:br0"],
  ["for no host", OTHER, {}, ""],
  ["for all", BROADCAST_MAC, {}, "sw:br0 b:e0"],
  [
    "for all, with hairpin",
    BROADCAST_MAC,
    { sw: { pa: option("bridge_slave.hairpin") } },
    "sw:br0 a:e0 b:e0",
  ],
  ["without carrier", B, { a: { e0: { hasCarrier: false } } }, ""],
  ["from a link that is down", B, { a: { e0: { isUp: false, hasCarrier: true } } }, ""],
  ["through a bridge that is down", B, { sw: { br0: { isUp: false } } }, ""],
  ["to a VLAN that is down", B, { a: { v: vlan(A) }, b: { v: { ...vlan(B), isUp: false } } }, ""],
  ["beside a dummy port", B, { sw: { px: { type: { kind: "dummy" } } } }, "b:e0"],
  ["beside a tunnel", B, { sw: { px: { type: { kind: "other", name: "gretap" } } } }, "unknown"],
  [
    "to a port of a VRF",
    B,
    { b: { red: { type: { kind: "vrf", table: 7 } }, e0: { master: "red" } } },
    "b:e0",
  ],
  [
    "to a port of an unknown master",
    B,
    { b: { t: { type: { kind: "other", name: "team" } }, e0: { master: "t" } } },
    "unknown",
  ],
  ["from a bridge", B, { a: { br0: { ...BRIDGE, mac: A }, e0: { master: "br0" } } }, "b:e0"],
  ["from a bridge to itself", A, { a: { br0: { ...BRIDGE, mac: A }, e0: { master: "br0" } } }, "unknown"],
  ["with a tag", B, { a: { v: vlan(A) }, b: { w: vlan(B, 6), v: vlan(B) } }, "b:v"],
  ["with a tag that its receiver lacks", B, { a: { v: vlan(A) } }, ""],
  ["with two tags", B, { a: { w: vlan(A, 6, "v"), v: vlan(A) } }, "unknown"],
  ["from an access port to a trunk", B, { sw: aware(member(5), member(1, 5)), b: { v: vlan(B) } }, "b:v"],
  ["from a trunk to an access port", B, { sw: aware(member(1, 5), member(5)), a: { v: vlan(A) } }, "b:e0"],
  ["with a tag that its first port lacks", B, { sw: aware(member(1), member(5)), a: { v: vlan(A) } }, ""],
  [
    "for the address of a port in another VLAN",
    B,
    { sw: { ...aware(member(5), member(5)), px: { ...member(1), mac: B } } },
    "b:e0",
  ],
  ["through a port whose VLANs were not read", B, { sw: aware(member(1), {}) }, "unknown"],
  ["from an isolated port", B, { sw: { pa: ISOLATED } }, "b:e0"],
  ["to an isolated port", B, { sw: { pb: ISOLATED } }, "b:e0"],
  ["between isolated ports", B, { sw: { pa: ISOLATED, pb: ISOLATED } }, ""],
  ["through a narrow port", B, { sw: { pb: { mtu: 1400 } } }, "pb"],
  ["beside a narrow port", B, { sw: { px: { mtu: 1400 } } }, "b:e0"],
  ["with a stale entry", B, { entry: {} }, "b:e0?"],
  ["with one that the flow has corrected", B, { entry: {}, taught: [`bridge 2 br0 0 ${B}`] }, "b:e0"],
  ["with one for another address", B, { entry: { mac: OTHER } }, "b:e0"],
  ["with one of another VLAN", B, { entry: { vlan: 5 } }, "b:e0"],
  ["with one of no bridge", B, { entry: { master: null } }, "b:e0"],
  ["with a permanent entry", B, { entry: { isPermanent: true } }, "unknown"],
  ["to a backup port of balance-alb", B, { b: alb() }, "b:b0"],
  [
    "to such a port below a bridge",
    B,
    {
      b: {
        ...alb({ master: "br0" }),
        br0: { ...BRIDGE, mac: OTHER },
        tap: { master: "br0", type: { kind: "other", name: "tun" } },
      },
    },
    "b:br0",
  ],
])("A frame %s ends as expected", (_, destination, change, expected) => {
  const { isOpaque, isSure, ends, narrow } = send(destination, change);
  const places = ends.map(({ host, link }) => `${["a", "b", "sw"][host]}:${link}${isSure ? "" : "?"}`);
  expect(isOpaque ? "unknown" : (narrow?.link ?? places.join(" "))).toBe(expected);
});

it.each<[Links, number]>([
  [{}, 1],
  [{ pa: option("bridge_slave.learning", "off") }, 0],
  [{ br0: option("bridge.ageing_time", "0") }, 0],
])("A bridge with %j learns %i address from a frame", (sw, count) => {
  expect(send(B, { sw }).ends[0]?.taught).toHaveLength(count);
});

it.each<[Links, string | undefined]>([
  [{}, "e0"],
  [{ e2: { master: "b0", hasCarrier: false } }, "e0"],
  [{ e2: { master: "b0", isUp: false, hasCarrier: true } }, "e0"],
  [{ e2: { master: "b0", bondState: "active" } }, undefined],
  [{ e1: { master: "b0" } }, undefined],
  [{ e1: { master: "b0", bondState: "active", ...option("bond_slave.queue_id", "1") } }, undefined],
])("With %j, the hash of balance-xor chooses %s", (more, expected) => {
  const port = { master: "b0", bondState: "active" } as const;
  const host = buildHost("a", {
    links: { b0: { type: { kind: "bond", mode: "balance-xor" } }, e0: port, e1: port, ...more },
  });
  const slots = listSlots(
    host,
    host.links[1] ?? null,
    new Map([[host.id, ["e1", "e0", "e2"].map(linkName)]]),
  );
  expect([chooseSlot(slots, A, B)?.name, chooseSlot(slots, A, null)]).toEqual([expected, undefined]);
});
