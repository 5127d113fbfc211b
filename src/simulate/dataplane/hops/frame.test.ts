import { describe, expect, it } from "vitest";
import { type FdbEntry, linkName } from "#model/index.js";
import { buildSnapshot, type SnapshotSketch } from "../../../../test/builders/fleet-builder.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { buildChooser } from "../walk/chooser.js";
import { domainOf, startWalk, type Walk } from "../walk/walk.js";
import { buildSnapshotWorld } from "../walk/world.js";
import { sendBroadcast, sendUnicast } from "./frame.js";

const MACS = {
  a: "02:00:00:00:00:0a",
  b: "02:00:00:00:00:0b",
  c: "02:00:00:00:00:0c",
  h: "02:00:00:00:00:1c",
} as const;
const PORT_MAC = "02:00:00:00:00:2c";
type Name = keyof typeof MACS;

function entry(mac: string, link: string, more: Partial<FdbEntry> = {}): FdbEntry {
  return {
    mac: mac as FdbEntry["mac"],
    link: linkName(link),
    master: linkName("br0"),
    vlan: null,
    remote: null,
    isPermanent: false,
    ...more,
  };
}

/** a and c on segment s, b on t, joined by h's bridge: e0 on s, e1 (with an address of its own) on t. */
function bridged(fdb: readonly FdbEntry[], more: SnapshotSketch = {}): Stage {
  return stage({
    a: { links: { e0: { on: "s", mac: MACS.a } } },
    b: { links: { e0: { on: "t", mac: MACS.b } } },
    c: { links: { e0: { on: "s", mac: MACS.c } } },
    h: {
      links: {
        br0: { type: { kind: "bridge", isVlanAware: false }, mac: MACS.h },
        e0: { on: "s", master: "br0", mac: MACS.h },
        e1: { on: "t", master: "br0", mac: PORT_MAC },
      },
      fdb,
    },
    ...more,
  });
}

interface Stage {
  readonly walk: Walk;
  readonly domain: Domain;
  readonly leg: (name: string) => Leg;
  /** Returns the hosts that accept a frame. */
  readonly send: (from: string, mac: string) => string;
}

function stage(sketch: SnapshotSketch): Stage {
  const names = Object.keys(sketch);
  const walk = startWalk(buildSnapshotWorld(buildSnapshot(sketch)), buildChooser(), false);
  const domain = domainOf(walk, 0, linkName("e0"));
  if (domain === null) throw new RangeError("expected a domain");
  const leg = (name: string): Leg => {
    const found = domain.byHost.get(names.indexOf(name))?.find(({ port }) => port === null);
    if (found === undefined) throw new RangeError(`expected a leg of ${name}`);
    return found;
  };
  const send = (from: string, mac: string): string =>
    sendUnicast(walk, domain, leg(from), mac as Leg["mac"])
      .map(({ host }) => names[host])
      .join(" ");
  return { walk, domain, leg, send };
}

describe("sendUnicast", () => {
  it.each<[Name, Name]>([
    ["a", "b"],
    ["b", "a"],
    ["a", "c"],
    ["a", "h"],
    ["h", "b"],
  ])("delivers a frame from %s to %s if no bridge entry diverts it", (from, to) => {
    expect(bridged([]).send(from, MACS[to])).toBe(to);
  });

  it.each([
    [5, ""],
    [6, "b"],
  ])("follows a wrong entry for VLAN %i only in that VLAN", (vlan, takers) => {
    const bridgeVlans = { pvid: 5, untagged: [5], tagged: [] };
    const port = (on: string) => ({ on, master: "br0", bridgeVlans });
    const br0 = { type: { kind: "bridge", isVlanAware: true }, bridgeVlans } as const;
    const h = { links: { br0, e0: port("s"), e1: port("t") }, fdb: [entry(MACS.b, "e0", { vlan })] };
    expect(bridged([], { h }).send("a", MACS.b)).toBe(takers);
  });

  it("does not deliver it if no host has the address", () => {
    expect(bridged([]).send("a", "02:00:00:00:99:99")).toBe("");
  });

  it("goes only to the port of the bridge's entry, which loses it if the owner is elsewhere", () => {
    const wrong = bridged([entry(MACS.c, "e1")]);
    expect([wrong.send("b", MACS.c), wrong.send("h", MACS.c), wrong.send("a", MACS.c)]).toEqual([
      "",
      "",
      "c",
    ]);
  });

  it("is dropped if the entry names the port that it came in by", () => {
    expect(bridged([entry(MACS.b, "e0")]).send("a", MACS.b)).toBe("");
  });

  it("is dropped by a static entry whose port is down", () => {
    expect(bridged([entry(MACS.b, "e9", { isPermanent: true, isStatic: true })]).send("a", MACS.b)).toBe("");
  });

  it("is consumed by the bridge and dropped for a permanent entry, but frames from the bridge's host leave by its port", () => {
    const own = [entry(MACS.b, "e1", { isPermanent: true })];
    expect([bridged(own).send("a", MACS.b), bridged(own).send("h", MACS.b)]).toEqual(["", "b"]);
  });

  it("reaches a bridge by a port's address through that port only", () => {
    const stage = bridged([]);
    expect([stage.send("b", PORT_MAC), stage.send("a", PORT_MAC), stage.send("h", PORT_MAC)]).toEqual([
      "h",
      "",
      "",
    ]);
  });

  it("records a dependency on earlier frames only for addresses that may be misdirected", () => {
    const wrong = bridged([entry(MACS.b, "e0")]);
    wrong.send("a", MACS.c);
    expect(wrong.walk.hasMetStrayAddress).toBe(false);
    wrong.send("a", MACS.b);
    expect(wrong.walk.hasMetStrayAddress).toBe(true);
  });

  it("goes to every owner of an address that no switch has learnt, otherwise to the last sender", () => {
    const twins = { d: { links: { e0: { on: "s", mac: MACS.b } } } };
    const { send, walk, domain, leg } = bridged([], twins);
    expect(send("a", MACS.b)).toBe("b d");
    sendBroadcast(walk, domain, leg("d"));
    expect(send("a", MACS.b)).toBe("d");
    sendBroadcast(walk, domain, leg("b"));
    expect(send("a", MACS.b)).toBe("b");
  });

  it("is never received by its sender", () => {
    expect(bridged([]).send("a", MACS.a)).toBe("");
  });
});

describe("what a bridge learns within the flow", () => {
  const kinds = {
    dynamic: {},
    static: { isPermanent: true, isStatic: true },
    sticky: { isPermanent: true, isStatic: true, isSticky: true },
    permanent: { isPermanent: true },
  } as const;

  it.each([
    ["dynamic", "b"],
    ["static", "b"],
    ["sticky", ""],
    ["permanent", ""],
  ] as const)(
    "a %s entry for the wrong port: after a broadcast of the owner a frame for it reaches `%s`",
    (kind, taker) => {
      const { send, walk, domain, leg } = bridged([entry(MACS.b, "e0", kinds[kind])]);
      sendBroadcast(walk, domain, leg("b"));
      expect(send("a", MACS.b)).toBe(taker);
    },
  );

  it("a unicast frame from the owner corrects the bridges on its path", () => {
    const { send } = bridged([entry(MACS.b, "e0")]);
    send("b", MACS.a);
    expect(send("a", MACS.b)).toBe("b");
  });

  it("a unicast frame to a known neighbour on the owner's segment corrects no bridge beyond it", () => {
    const { send, walk, domain, leg } = bridged([entry(MACS.c, "e1")]);
    sendBroadcast(walk, domain, leg("a"));
    send("c", MACS.a);
    expect(send("b", MACS.c)).toBe("");
  });

  it("a unicast frame to an address that no switch has learnt is flooded and corrects all bridges", () => {
    const { send } = bridged([entry(MACS.c, "e1")]);
    send("c", MACS.a);
    expect(send("b", MACS.c)).toBe("c");
  });

  it("increments the walk's version, so that a returning packet is not mistaken for a loop", () => {
    const { walk, domain, leg } = bridged([entry(MACS.b, "e0")]);
    const before = walk.version;
    sendBroadcast(walk, domain, leg("b"));
    expect(walk.version).toBeGreaterThan(before);
  });
});
