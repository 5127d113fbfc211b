import { describe, expect, it } from "vitest";
import { hostId, linkName } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import {
  buildSnapshot,
  flannelType,
  ip,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow, type FlowResult } from "../flows/flow.js";
import type { FlowSize } from "../flows/sized-flow.js";
import { buildSnapshotWorld } from "../walk/world.js";

/** The numbers were measured with `ping -M do` in namespaces, on Linux 6.18. */
function ask(sketch: SnapshotSketch, from: string, to: string, size: FlowSize): FlowResult {
  const world = buildSnapshotWorld(buildSnapshot(sketch));
  return evaluateFlow(world, { host: world.indexOf.get(hostId(from)) ?? -1, to: ip(to), size }, true);
}

function verdicts(
  sketch: SnapshotSketch,
  [from, to]: readonly [string, string],
  sizes: readonly FlowSize[],
): string {
  return sizes.map((size) => `${size} ${ask(sketch, from, to, size).verdict}`).join(", ");
}

const flat = (a: number, b: number): SnapshotSketch => ({
  a: { links: { e0: { on: "s", mtu: a, addresses: ["10.0.0.1/24"] } } },
  b: { links: { e0: { on: "s", mtu: b, addresses: ["10.0.0.2/24"] } } },
});

const bridged = (near: number, far: number, own: number): SnapshotSketch => ({
  ...flat(9000, 9000),
  b: { links: { e0: { on: "t", mtu: 9000, addresses: ["10.0.0.2/24"] } } },
  h: {
    links: {
      br0: { type: { kind: "bridge", isVlanAware: false }, mtu: own, addresses: ["10.0.0.9/24"] },
      p0: { on: "s", mtu: near, master: "br0" },
      p1: { on: "t", mtu: far, master: "br0" },
    },
  },
});

/** a - r - b, with an MTU for each of the four legs. */
const routed = (
  mtus: readonly [number, number, number, number],
  extra: readonly string[] = [],
): SnapshotSketch => ({
  a: {
    links: { e0: { on: "s", mtu: mtus[0], addresses: ["10.0.1.1/24"] } },
    routes: ["default via 10.0.1.9"],
  },
  r: {
    links: {
      e0: { on: "s", mtu: mtus[1], addresses: ["10.0.1.9/24"] },
      e1: { on: "t", mtu: mtus[2], addresses: ["10.0.2.9/24"] },
    },
    sysctls: { ip_forward: 1 },
    routes: extra,
  },
  b: {
    links: { e0: { on: "t", mtu: mtus[3], addresses: ["10.0.2.1/24"] } },
    routes: ["default via 10.0.2.9"],
  },
});

interface OverlayMtus {
  readonly links: readonly [number, number];
  readonly tunnels: readonly [number, number];
}

const overlay = ({ links, tunnels }: OverlayMtus): SnapshotSketch => {
  const node = (own: 1 | 2, peer: 1 | 2): SnapshotSketch[string] => ({
    links: {
      e0: { on: "s", mtu: links[own - 1] ?? 0, addresses: [`10.0.0.${own}/24`] },
      "flannel.1": {
        type: flannelType(`10.0.0.${own}`, "e0"),
        mac: `02:aa:00:00:00:0${own}`,
        mtu: tunnels[own - 1] ?? 0,
        addresses: [`10.42.${own}.0/32`],
      },
    },
    routes: [`10.42.${peer}.0/24 via 10.42.${peer}.0 dev flannel.1 onlink`],
    neighbours: [`10.42.${peer}.0 lladdr 02:aa:00:00:00:0${peer} dev flannel.1 nud permanent`],
    fdb: [
      {
        link: linkName("flannel.1"),
        mac: mac([2, 0xaa, 0, 0, 0, peer]),
        remote: ip(`10.0.0.${peer}`),
        master: null,
        vlan: null,
        isPermanent: true,
      },
    ],
  });
  return { a: node(1, 2), b: node(2, 1) };
};

describe("a packet of a given size on one segment", () => {
  it("is accepted up to four bytes above the receiver's MTU, and refused locally above the sender's", () => {
    expect(verdicts(flat(9000, 1500), ["a", "10.0.0.2"], [1500, 1504, 1505, 9000, 9001])).toBe(
      "1500 delivered, 1504 delivered, 1505 lost, 9000 lost, 9001 lost",
    );
    expect(verdicts(flat(9000, 1500), ["b", "10.0.0.1"], [1500, 1501])).toBe("1500 delivered, 1501 lost");
  });

  it("is explained where it is dropped", () => {
    expect(ask(flat(9000, 1500), "a", "10.0.0.2", 9000).hops.at(-1)).toEqual({
      host: "b",
      link: "e0",
      decision: "drop",
      rule: "MTU",
      why: "a frame of 9000 bytes exceeds the MTU of 1500 on `e0` and is dropped silently",
    });
    expect(ask(flat(9000, 1500), "b", "10.0.0.1", 1501).hops.at(-1)).toMatchObject({
      host: "b",
      decision: "drop",
      why: "a packet of 1501 bytes exceeds the MTU of 1500 and must not be fragmented",
    });
  });

  it("has the smaller MTU of the two ends if it is full-size", () => {
    const result = ask(flat(9000, 1500), "a", "10.0.0.2", "full");
    expect([result.verdict, result.size, result.bytes]).toEqual(["delivered", "full", 1500]);
  });

  it("has a small packet's outcome if nothing leaves the host, or a small one is lost", () => {
    expect(ask(flat(9000, 1500), "a", "10.0.0.1", "full")).toMatchObject({
      verdict: "delivered",
      size: "full",
    });
    expect(ask(flat(9000, 1500), "a", "10.0.0.7", "full")).toMatchObject({ verdict: "lost", size: "full" });
  });

  it("is unknown if an MTU is unknown", () => {
    expect(verdicts(flat(9000, 0), ["a", "10.0.0.2"], ["full"])).toBe("full unknown");
    expect(verdicts(flat(0, 1500), ["a", "10.0.0.2"], [1500])).toBe("1500 unknown");
  });
});

describe("a packet of a given size through a bridge", () => {
  it("is silently dropped by the egress port", () => {
    expect(verdicts(bridged(9000, 1500, 1500), ["a", "10.0.0.2"], [1504, 1505, "full"])).toBe(
      "1504 delivered, 1505 lost, full lost",
    );
    expect(ask(bridged(9000, 1500, 1500), "a", "10.0.0.2", "full").hops.at(-1)).toMatchObject({
      host: "h",
      link: "p1",
      decision: "drop",
      rule: "MTU",
    });
  });

  it("is dropped by the ingress port", () => {
    expect(verdicts(bridged(1500, 9000, 1500), ["a", "10.0.0.2"], [1504, 1505])).toBe(
      "1504 delivered, 1505 lost",
    );
  });

  it("ignores the bridge's own MTU, even if addressed to the bridge", () => {
    expect(verdicts(bridged(9000, 9000, 1400), ["a", "10.0.0.2"], [9000])).toBe("9000 delivered");
    expect(verdicts(bridged(9000, 1500, 1400), ["a", "10.0.0.9"], [9000])).toBe("9000 delivered");
  });

  it("is dropped by a port when the bridge's own host sends more than the port takes", () => {
    expect(verdicts(bridged(9000, 9000, 20000), ["h", "10.0.0.1"], [9004, 9005])).toBe(
      "9004 delivered, 9005 lost",
    );
  });
});

describe("a packet of a given size through a router", () => {
  it("is refused with a message that makes a full-size sender use smaller packets", () => {
    const fleet = routed([9000, 9000, 1500, 9000]);
    expect(verdicts(fleet, ["a", "10.0.2.1"], [1500, 1501])).toBe("1500 delivered, 1501 lost");
    const full = ask(routed([9000, 9000, 1500, 1600]), "a", "10.0.2.1", "full");
    expect([full.verdict, full.bytes]).toEqual(["delivered", 1500]);
    expect(full.findings).toEqual(["`r` reports a path MTU of 1500 to `10.0.1.1`"]);
  });

  it("is silently lost if the router's own link does not accept it", () => {
    expect(verdicts(routed([9000, 1500, 9000, 9000]), ["a", "10.0.2.1"], ["full"])).toBe("full lost");
    expect(verdicts(routed([9000, 9000, 9000, 1500]), ["b", "10.0.1.1"], ["full"])).toBe("full delivered");
  });

  it("is fragmented on the return path, as a reply may be", () => {
    expect(verdicts(routed([9000, 9000, 9000, 1500]), ["b", "10.0.1.1"], [1500])).toBe("1500 delivered");
    const cut = ask(routed([1500, 9000, 1500, 1500]), "b", "10.0.1.1", 1400);
    expect(cut.verdict).toBe("delivered");
  });

  it("is permanently lost if the message does not arrive", () => {
    const { a, b, r } = routed([9000, 9000, 1500, 1600], ["blackhole 10.0.1.1/32"]);
    const back = {
      e0: { on: "s", mtu: 9000, addresses: ["10.0.1.8/24"] },
      e1: { on: "t", mtu: 9000, addresses: ["10.0.2.8/24"] },
    };
    const fleet = {
      ...{ a: a ?? {}, r: r ?? {}, way: { links: back, sysctls: { ip_forward: 1 } } },
      b: { ...b, routes: ["default via 10.0.2.8"] },
    };
    const result = ask(fleet, "a", "10.0.2.1", "full");
    expect([result.verdict, result.bytes]).toEqual(["lost", 1600]);
    expect(result.findings).toEqual([
      "`r` reports a path MTU of 1500 to `10.0.1.1`, but the ICMP message is lost",
    ]);
  });

  it("may be fragmented after all below 552 bytes", () => {
    const result = ask(routed([1500, 1500, 400, 404]), "a", "10.0.2.1", "full");
    expect([result.verdict, result.bytes]).toEqual(["delivered", 404]);
  });
});

describe("a packet of a given size in a tunnel", () => {
  it("has its outer packet fragmented and reassembled if the lower link is too small", () => {
    const fleet = overlay({ links: [1500, 1500], tunnels: [8950, 8950] });
    expect(verdicts(fleet, ["a", "10.42.2.0"], [1450, 1451, 8950, 8951])).toBe(
      "1450 delivered, 1451 delivered, 8950 delivered, 8951 lost",
    );
  });

  it("ignores the MTU of the tunnel's far end", () => {
    const fleet = overlay({ links: [9000, 9000], tunnels: [8950, 1450] });
    expect(verdicts(fleet, ["a", "10.42.2.0"], [8950])).toBe("8950 delivered");
  });

  it("is dropped if the far end's lower link is too small", () => {
    const fleet = overlay({ links: [9000, 1500], tunnels: [8950, 1450] });
    expect(verdicts(fleet, ["a", "10.42.2.0"], [1454, 1455, 8950])).toBe(
      "1454 delivered, 1455 lost, 8950 lost",
    );
  });

  it("has the MTU of the sender's tunnel if it is full-size, whatever the far end's is", () => {
    const fleet = overlay({ links: [9000, 1500], tunnels: [8950, 1450] });
    expect(verdicts(fleet, ["a", "10.42.2.0"], ["full"])).toBe("full lost");
    expect(verdicts(fleet, ["b", "10.42.1.0"], ["full"])).toBe("full delivered");
  });

  it("shares the outcome of its fragments: 1455 bytes are sent unfragmented and dropped, 1456 pass as two fragments", () => {
    const fleet = overlay({ links: [1505, 1500], tunnels: [1458, 1450] });
    expect(verdicts(fleet, ["a", "10.42.2.0"], [1454, 1455, 1456, 1458])).toBe(
      "1454 delivered, 1455 lost, 1456 delivered, 1458 delivered",
    );
  });
});

it("A VLAN that is a bridge's port receives what its parent does", () => {
  const v9 = { type: { kind: "vlan", id: 9, lower: linkName("e0") } } as const;
  const br0 = {
    type: { kind: "bridge", isVlanAware: false },
    mtu: 1300,
    addresses: ["10.0.0.2/24"],
  } as const;
  const sketch = {
    a: { links: { e0: { on: "s" }, v9: { ...v9, addresses: ["10.0.0.1/24"] } } },
    b: { links: { e0: { on: "s", mtu: 1400 }, v9: { ...v9, mtu: 1300, master: "br0" }, br0 } },
  };
  expect(verdicts(sketch, ["a", "10.0.0.2"], [1400, 1500])).toBe("1400 delivered, 1500 lost");
});
