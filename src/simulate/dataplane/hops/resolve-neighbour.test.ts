import { describe, expect, it } from "vitest";
import { type FdbEntry, type Issue, linkName, type Snapshot } from "#model/index.js";
import {
  buildSnapshot,
  type HostSketch,
  ip,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { buildChooser } from "../walk/chooser.js";
import { cachedMac, startWalk, stateOf, type Walk } from "../walk/walk.js";
import { buildSnapshotWorld } from "../walk/world.js";
import { type Resolution, resolveNeighbour } from "./resolve-neighbour.js";

const B_MAC = "02:00:00:00:00:0b";
const A: HostSketch = { links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } } };
const B: HostSketch = { links: { e0: { on: "s", addresses: ["10.0.0.2/24"], mac: B_MAC } } };

interface Asked {
  readonly resolution: Resolution;
  readonly walk: Walk;
}

/** Every way in which `a` may resolve the address. */
function ask(sketch: SnapshotSketch, address?: string, packetSource?: string): readonly Asked[] {
  return askIn(buildSnapshot(sketch), address, packetSource);
}

function askIn(snapshot: Snapshot, address = "10.0.0.2", packetSource = "10.0.0.1"): readonly Asked[] {
  const world = buildSnapshotWorld(snapshot);
  const chooser = buildChooser();
  const asked: Asked[] = [];
  do {
    const walk = startWalk(world, chooser, true);
    const link = stateOf(walk, 0).linkByName.get(linkName("e0"));
    if (link === undefined) throw new RangeError("expected link e0");
    const egress = { host: 0, link, nextHop: ip(address), packetSource: ip(packetSource) };
    asked.push({ resolution: resolveNeighbour(walk, egress), walk });
  } while (chooser.advance());
  return asked;
}

function resolved(sketch: SnapshotSketch, address?: string): readonly string[] {
  return ask(sketch, address).map(({ resolution }) => described(resolution));
}

function described(resolution: Resolution): string {
  switch (resolution.kind) {
    case "resolved":
      return resolution.mac;
    case "failed":
      return "failed";
    case "unknown":
      return resolution.why;
  }
}

function withCache(state: string, mac = "02:00:00:00:00:99"): HostSketch {
  return { ...A, neighbours: [`10.0.0.2 lladdr ${mac} dev e0 nud ${state}`] };
}

describe("resolveNeighbour", () => {
  it("asks the segment and takes the owner's answer", () => {
    expect(resolved({ a: A, b: B })).toEqual([B_MAC]);
  });

  it.each(["permanent", "reachable", "stale", "delay"])(
    "uses a %s entry without asking, right or wrong",
    (state) => {
      expect(resolved({ a: withCache(state), b: B })).toEqual(["02:00:00:00:00:99"]);
    },
  );

  it.each(["failed", "incomplete"])("asks again if an entry is %s", (state) => {
    expect(resolved({ a: withCache(state), b: B })).toEqual([B_MAC]);
  });

  it("fails if no host replies, and names the requested address", () => {
    const [asked] = ask({ a: A, b: B }, "10.0.0.9");
    expect(asked?.resolution).toEqual({ kind: "failed" });
    expect(asked?.walk.hops?.at(-1)).toMatchObject({
      rule: "no neighbour",
      why: "no ARP reply for `10.0.0.9` (requested by `10.0.0.1`)",
      unanswered: "10.0.0.9",
    });
  });

  it("takes any of several answers", () => {
    const twin = { links: { e0: { on: "s", addresses: ["10.0.0.2/24"], mac: "02:00:00:00:00:0c" } } };
    const asked = ask({ a: A, b: B, c: twin });
    expect(asked.map(({ resolution }) => resolution.kind === "resolved" && resolution.mac)).toEqual([
      B_MAC,
      "02:00:00:00:00:0c",
    ]);
    expect([...(asked[0]?.walk.findings ?? [])]).toEqual(["2 hosts answer ARP for `10.0.0.2`"]);
  });

  it("receives a host's reply from both of its legs on one segment, with either MAC", () => {
    const legs = {
      links: {
        e0: { on: "s", addresses: ["10.0.0.2/24"], mac: B_MAC },
        e1: { on: "s", mac: "02:00:00:00:00:0d" },
      },
    };
    expect(resolved({ a: A, b: legs })).toEqual([B_MAC, "02:00:00:00:00:0d"]);
  });

  it("receives it from only one leg with arp_ignore 1 or arp_filter", () => {
    const legs = {
      e0: { on: "s", addresses: ["10.0.0.2/24"], mac: B_MAC },
      e1: { on: "s", mac: "02:00:00:00:00:0d" },
    };
    for (const key of ["conf.all.arp_ignore", "conf.all.arp_filter"]) {
      expect(resolved({ a: A, b: { links: legs, sysctls: { [key]: 1 } } })).toEqual([B_MAC]);
    }
  });

  it("reports a proxy's reply", () => {
    const proxy = {
      links: {
        e0: { on: "s", addresses: ["10.0.0.3/24"], mac: B_MAC },
        e1: { addresses: ["10.0.0.128/25"] },
      },
      sysctls: { ip_forward: 1, "conf.e0.proxy_arp": 1 },
    };
    const [asked] = ask({ a: A, p: proxy }, "10.0.0.200");
    expect(asked?.resolution).toEqual({ kind: "resolved", mac: B_MAC });
    expect([...(asked?.walk.findings ?? [])]).toEqual(["`p` answers ARP for `10.0.0.200` as a proxy"]);
  });

  it("makes the replying host learn the requester's address", () => {
    const [asked] = ask({ a: A, b: B });
    if (asked === undefined) throw new RangeError("expected an answer");
    const link = stateOf(asked.walk, 1).linkByName.get(linkName("e0"));
    expect(link === undefined ? null : cachedMac(asked.walk, 1, link, ip("10.0.0.1"))).toBe(
      "02:00:00:00:00:01",
    );
  });

  it.each<[string, string, Readonly<Record<string, number>>, string]>([
    ["a bystander", "10.0.0.3/24", {}, "02:00:00:00:00:01"],
    [
      "a proxy that keeps silent",
      "10.0.0.3/24",
      { ip_forward: 1, "conf.e0.proxy_arp": 1 },
      "02:00:00:00:00:01",
    ],
    ["no owner that withholds its answer", "10.0.0.2/24", { "conf.e0.arp_ignore": 8 }, "02:00:00:00:00:99"],
  ])("corrects the old entry for the asker at %s", (_, address, sysctls, mac) => {
    const neighbours = ["10.0.0.1 lladdr 02:00:00:00:00:99 dev e0 nud stale"];
    const c = { links: { e0: { on: "s", addresses: [address] } }, sysctls, neighbours };
    const entries = ask({ a: A, b: B, c }).map(({ walk }) => {
      const link = stateOf(walk, 2).linkByName.get(linkName("e0"));
      return link && cachedMac(walk, 2, link, ip("10.0.0.1"));
    });
    expect(entries).toEqual([mac]);
  });

  it("fails on a link without carrier", () => {
    expect(
      resolved({ a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"], hasCarrier: false } } }, b: B }),
    ).toEqual(["failed"]);
  });

  it("ignores a reply with the requester's own MAC, which no switch delivers", () => {
    expect(
      resolved({ a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"], mac: B_MAC } } }, b: B }),
    ).toEqual(["failed"]);
  });

  it("does not know whether a host without sysctls answers", () => {
    const issue = {
      code: "x/y",
      severity: "unmodelled",
      message: "No file.",
      source: null,
      hint: "",
    } as const;
    expect(resolved({ a: A, b: { ...B, unmodelled: [issue] } })).toEqual([
      "it is unknown whether `b` answers ARP for `10.0.0.2`: No file.",
    ]);
  });

  it("does not assume that a host is silent if its routes were not all understood", () => {
    const issue = { code: "x/y", severity: "unmodelled", message: "", source: null, hint: "" } as const;
    const lost = (unmodelled: readonly Issue[]): readonly string[] => {
      const { hosts, segments } = buildSnapshot({
        a: A,
        b: { ...B, sysctls: { ip_forward: 0 }, unmodelled },
      });
      const without = [...hosts].map(
        ([id, host]) => [id, id === "b" ? { ...host, routes: [] } : host] as const,
      );
      return askIn({ hosts: new Map(without), segments }).map(({ resolution }) => described(resolution));
    };
    expect(lost([])).toEqual(["failed"]);
    expect(lost([issue])).toEqual(["it is unknown whether `b` answers ARP for `10.0.0.2`"]);
  });
});

describe("an answer and what bridges remember", () => {
  /** a on s, b on t, joined by h's bridge, which has a's address at the port of t. */
  function behindBridge(more: Partial<FdbEntry>): SnapshotSketch {
    const entry = {
      mac: "02:00:00:00:00:01" as never,
      link: linkName("e1"),
      master: linkName("br0"),
      vlan: null,
      remote: null,
      isPermanent: true,
      ...more,
    };
    const h = {
      links: {
        br0: { type: { kind: "bridge", isVlanAware: false } as const, mac: "02:00:00:00:09:01" },
        e0: { on: "s", master: "br0", mac: "02:00:00:00:09:01" },
        e1: { on: "t", master: "br0", mac: "02:00:00:00:09:01" },
      },
      fdb: [entry],
    };
    return { a: A, b: { links: { e0: { on: "t", addresses: ["10.0.0.2/24"], mac: B_MAC } } }, h };
  }

  it("comes back through a bridge whose entry the request corrected", () => {
    expect(resolved(behindBridge({ isPermanent: false }))).toEqual([B_MAC]);
    expect(resolved(behindBridge({ isStatic: true }))).toEqual([B_MAC]);
  });

  it("is lost at a bridge with a sticky entry that leads away from the asker", () => {
    expect(resolved(behindBridge({ isStatic: true, isSticky: true }))).toEqual(["failed"]);
  });
});

describe("an answer and a VLAN-aware bridge of unknown VLANs", () => {
  const why = "the VLANs on the ports of `br0` are unknown";
  const h: HostSketch = {
    links: {
      br0: { type: { kind: "bridge", isVlanAware: true } },
      e0: { on: "s", master: "br0" },
      e1: { on: "t", master: "br0" },
    },
  };
  const far = { links: { e0: { on: "t", addresses: ["10.0.0.2/24"] } } };

  it("is accepted if the owner is on the segment and no host behind the bridge has the address", () => {
    expect(resolved({ a: A, b: B, h })).toEqual([B_MAC]);
  });

  it("is unknown if no host replies, or one behind the bridge may reply too", () => {
    expect(resolved({ a: A, h }, "10.0.0.9")).toEqual([why]);
    expect(resolved({ a: A, b: far, h })).toEqual([why]);
    expect(resolved({ a: A, b: B, c: far, h })).toEqual([why]);
  });
});
