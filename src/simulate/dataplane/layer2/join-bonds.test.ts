import { describe, expect, it } from "vitest";
import { type Host, hostId, linkName, mapHosts } from "#model/index.js";
import {
  buildSnapshot,
  ip,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow } from "../flows/flow.js";
import { buildSnapshotWorld } from "../walk/world.js";

type Links = Readonly<Record<string, LinkSketch>>;

const [ACTIVE, BACKUP] = [{ bondState: "active" }, { bondState: "backup" }] as const;
const BRIDGE = { type: { kind: "bridge", isVlanAware: false } } as const;
const DEAD = { hasCarrier: false };
const ISSUE = { code: "test", severity: "unmodelled", message: "rules", source: null, hint: "" } as const;

function bond(mode: string, [e0, e1]: readonly LinkSketch[] = [], attributes = {}): Links {
  return {
    bond0: { type: { kind: "bond", mode }, attributes: { "bond.miimon": "100", ...attributes } },
    e0: { on: "c0", master: "bond0", ...e0 },
    e1: { on: "c1", master: "bond0", ...e1 },
  };
}

const plain = (e1: LinkSketch = { master: "br0" }): Links => ({
  e0: { on: "c0", master: "br0" },
  e1: { on: "c1", ...e1 },
});

/** The verdict from `a` to a host with a bond, through a switch. Its other flows must have a verdict in any case. */
function verdict(host: Links, far: Links, size?: number): string {
  const sketch: SnapshotSketch = {
    a: { links: { e0: { on: "lan", addresses: ["10.0.0.1/24"] } } },
    b: { links: { e0: { on: "lan", addresses: ["10.0.0.2/24"] } } },
    h: { links: { ...host, bond0: { ...host["bond0"], addresses: ["10.0.0.3/24"] } } },
    sw: {
      links: {
        br0: BRIDGE,
        lan: { on: "lan", master: "br0" },
        ...far,
        ...(far["bond0"] && { bond0: { ...far["bond0"], master: "br0" } }),
      },
    },
  };
  const world = buildSnapshotWorld(buildSnapshot(sketch));
  const ask = (to: string): string =>
    evaluateFlow(
      world,
      { host: world.indexOf.get(hostId("a")) ?? -1, to: ip(to), ...(size && { size }) },
      true,
    ).verdict;
  expect([ask("10.0.0.2"), ask("10.0.0.9")]).toEqual(["delivered", "lost"]);
  return ask("10.0.0.3");
}

const node = (on: string, number: number) => ({ links: { e0: { on, addresses: [`10.0.0.${number}/24`] } } });

/** From the first host to the second and third address. */
function verdictsOf(sketch: SnapshotSketch, change = (host: Host) => host): readonly string[] {
  const world = buildSnapshotWorld(mapHosts(buildSnapshot(sketch), change));
  return [2, 3].map((to) => evaluateFlow(world, { host: 0, to: ip(`10.0.0.${to}`) }, true).verdict);
}

describe("a bond with two cables", () => {
  it.each(["active-backup", "802.3ad", "balance-xor", "balance-alb"])(
    "works in mode %s on two ports of one LAN",
    (mode) => {
      expect(verdict(bond(mode), plain())).toBe("delivered");
    },
  );

  it("uses the port that the snapshot shows, else its primary, else an unknown one", () => {
    const primary = { "bond.primary": "e1" };
    expect(verdict(bond("active-backup", [ACTIVE, BACKUP], primary), plain({}))).toBe("delivered");
    expect(verdict(bond("active-backup", [], primary), plain({}))).toBe("lost");
    expect(verdict(bond("active-backup"), plain({}))).toBe("unknown");
  });

  it("leaves a failed port only if it has a monitor", () => {
    const ports = [{ ...ACTIVE, ...DEAD }, BACKUP];
    expect(verdict(bond("active-backup", ports), plain())).toBe("delivered");
    expect(verdict(bond("active-backup", ports, { "bond.miimon": "0" }), plain())).toBe("lost");
  });

  it.each([
    ["802.3ad", "802.3ad", "delivered"],
    ["balance-rr", "balance-xor", "delivered"],
    ["active-backup", "802.3ad", "unknown"],
    ["802.3ad", "balance-xor", "unknown"],
    ["active-backup", "balance-xor", "unknown"],
  ])("in mode %s against %s is %s, also if one segment lists both cables", (own, far, expected) => {
    const bundle = [{}, { on: "c0" }];
    expect(verdict(bond(own), bond(far))).toBe(expected);
    expect(verdict(bond(own, bundle), bond(far, bundle))).toBe(expected);
  });

  it("works against another mode exactly if both ends have chosen the same cable", () => {
    const own = bond("active-backup", [ACTIVE, BACKUP]);
    expect(verdict(own, bond("802.3ad", [ACTIVE, BACKUP]))).toBe("delivered");
    expect(verdict(own, bond("802.3ad", [BACKUP, ACTIVE]))).toBe("lost");
  });

  it("negotiates LACP over crossed cables, but not between passive ends or below `min_links`", () => {
    const passive = bond("802.3ad", [], { "bond.ad_lacp_active": "off" });
    expect(verdict(passive, bond("802.3ad", [{ on: "c1" }, { on: "c0" }]))).toBe("delivered");
    expect(verdict(passive, passive)).toBe("unknown");
    expect(verdict(bond("802.3ad", [DEAD], { "bond.min_links": "2" }), bond("802.3ad", [DEAD]))).toBe("lost");
  });

  it("is unknown for a packet that fits only one of the switch's ports", () => {
    const far = plain({ master: "br0", mtu: 1400 });
    expect([1400, 1500].map((size) => verdict(bond("active-backup"), far, size))).toEqual([
      "delivered",
      "unknown",
    ]);
  });

  it("needs its active port in mode balance-tlb, and may use the other", () => {
    const ends = [bond("balance-tlb", [BACKUP, ACTIVE]), bond("balance-tlb", [ACTIVE, BACKUP])];
    for (const far of [plain({}), plain({ master: "br0", mtu: 1400 })])
      expect(ends.map((end) => verdict(end, far, 1500))).toEqual(["lost", "unknown"]);
  });

  it("hears ARP only on its active port in mode balance-alb, and sends only its host's on the other", () => {
    const links = bond("balance-alb", [BACKUP, ACTIVE]);
    const br0 = { ...BRIDGE, addresses: ["10.0.0.3/24"] };
    const tap = { on: "tap", master: "br0" };
    const h = { links: { ...links, bond0: { ...links["bond0"], master: "br0" }, br0, tap } };
    const [guest, peer] = [node("tap", 1), node("c0", 2)];
    expect(verdictsOf({ a: h, guest, peer })[0]).toBe("unknown");
    expect(verdictsOf({ a: guest, h, peer })[0]).toBe("lost");
    expect(verdictsOf({ a: peer, h, guest })[1]).toBe("lost");
  });

  it("may send a tag in mode balance-tlb that the other port's switch has untagged", () => {
    const port = (on: string, pvid: number, tagged: readonly number[] = []): LinkSketch => ({
      on,
      master: "br0",
      bridgeVlans: { pvid, untagged: [pvid], tagged },
    });
    const br0 = {
      type: { kind: "bridge", isVlanAware: true },
      bridgeVlans: { pvid: 1, untagged: [1], tagged: [] },
    } as const;
    const v9 = {
      type: { kind: "vlan", id: 9, lower: linkName("bond0") },
      addresses: ["10.0.0.2/24"],
    } as const;
    const ask = (pvid: number) =>
      verdictsOf({
        a: node("lan", 1),
        h: { links: { ...bond("balance-tlb", [ACTIVE, BACKUP]), v9 } },
        sw: { links: { br0, lan: port("lan", 9), e0: port("c0", 1, [9]), e1: port("c1", pvid) } },
      })[0];
    expect([9, 8].map(ask)).toEqual(["delivered", "unknown"]);
  });

  it("is unknown for a packet that fits only one of its own ports", () => {
    const [wide, narrow] = [{}, { mtu: 1400 }];
    const ends = [
      [wide, narrow],
      [narrow, wide],
      [narrow, narrow],
    ];
    expect(ends.map((ports) => verdict(bond("802.3ad", ports), bond("802.3ad"), 1500))).toEqual([
      "unknown",
      "unknown",
      "lost",
    ]);
  });

  it("loses what is too long for its active port in mode balance-tlb, wherever the other leads", () => {
    const far = { e0: { on: "c0", master: "br0", mtu: 1400 } };
    expect(verdict(bond("balance-tlb", [ACTIVE, BACKUP]), far, 1500)).toBe("lost");
  });

  it("does not connect the segments of its ports", () => {
    const links = bond("balance-rr");
    expect(
      verdictsOf({
        a: node("c0", 1),
        b: node("c1", 2),
        h: { links: { ...links, bond0: { ...links["bond0"], addresses: ["10.0.0.3/24"] } } },
      }),
    ).toEqual(["lost", "unknown"]);
  });

  it.each([
    ["off", "lost"],
    ["on", "unknown"],
  ])("connects them through its bridge only with hairpin: %s is %s", (hairpin, expected) => {
    const links = bond("balance-rr", [], { "bridge_slave.hairpin": hairpin });
    const br0 = { ...BRIDGE, addresses: ["10.0.0.3/24"] };
    const h = { links: { ...links, bond0: { ...links["bond0"], master: "br0" }, br0 } };
    expect(verdictsOf({ a: node("c0", 1), b: node("c1", 2), h })).toEqual([expected, "unknown"]);
  });

  it("serves its bridge on ungrouped ports, but perhaps not the guests", () => {
    const links = bond("balance-rr");
    const h = {
      ...links,
      bond0: { ...links["bond0"], master: "br0" },
      br0: { ...BRIDGE, addresses: ["10.0.0.3/24"] },
      tap0: { on: "tap", master: "br0" },
    };
    const sw = { br0: BRIDGE, lan: { on: "lan", master: "br0" }, ...plain() };
    expect(verdictsOf({ a: node("lan", 1), b: node("tap", 2), h: { links: h }, sw: { links: sw } })).toEqual([
      "unknown",
      "delivered",
    ]);
  });

  it("may misdirect frames between its guests on ungrouped ports, but not between other hosts", () => {
    const links = bond("balance-rr");
    const taps = { t0: { on: "t0", master: "br0" }, t1: { on: "t1", master: "br0" } };
    const h = { links: { ...links, bond0: { ...links["bond0"], master: "br0" }, br0: BRIDGE } };
    const sw = { links: { br0: BRIDGE, ...plain() } };
    const site = { a: node("t0", 1), b: node("t1", 2), h, sw };
    expect(verdictsOf({ ...site, h: { links: { ...h.links, ...taps } } })[0]).toBe("unknown");
    expect(verdictsOf({ ...site, sw: { links: { ...sw.links, ...taps } } })[0]).toBe("delivered");
  });

  it("is unknown if only its second cable crosses a firewall", () => {
    const links = bond("active-backup", [{ on: "lan" }]);
    const sketch = {
      a: node("lan", 1),
      b: node("lan", 2),
      h: { links: { ...links, bond0: { ...links["bond0"], addresses: ["10.0.0.3/24"] } } },
      sw: { links: { br0: BRIDGE, lan: { on: "lan", master: "br0" }, ...plain() } },
    };
    const filter = { issue: ISSUE, seesBridged: true };
    expect(verdictsOf(sketch)).toEqual(["delivered", "delivered"]);
    expect(verdictsOf(sketch, (host) => (host.id === "sw" ? { ...host, filter } : host))).toEqual([
      "delivered",
      "unknown",
    ]);
  });

  it("is cut off by isolation only if that holds for both of the switch's ports", () => {
    const port = (on: string): LinkSketch => ({
      on,
      master: "br0",
      attributes: { "bridge_slave.isolated": "on" },
    });
    const one = plain(port("c1"));
    const switches = [one, { ...one, lan: port("lan") }, { ...one, lan: port("lan"), e0: port("c0") }];
    expect(switches.map((far) => verdict(bond("active-backup"), far))).toEqual([
      "delivered",
      "unknown",
      "lost",
    ]);
    expect(verdict(bond("balance-tlb", [BACKUP, ACTIVE]), { ...one, lan: port("lan") })).toBe("lost");
  });

  it("keeps its untagged frames if a port has a VLAN interface", () => {
    const v9 = { type: { kind: "vlan", id: 9, lower: linkName("e0") } } as const;
    expect(verdict({ ...bond("active-backup"), v9 }, plain())).toBe("delivered");
  });
});
