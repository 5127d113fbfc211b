import { describe, expect, it } from "vitest";
import { type FdbEntry, hostId, linkName } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import {
  buildSnapshot,
  ip,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow } from "../flows/flow.js";
import { buildSnapshotWorld } from "../walk/world.js";

const BRIDGE = { type: { kind: "bridge", isVlanAware: false } } as const;
const port = (on: string, more: LinkSketch = {}): LinkSketch => ({ on, master: "br0", ...more });
const node = (on: string, number: number) => ({ links: { e0: { on, addresses: [`10.0.0.${number}/24`] } } });

const hypervisor = (mode: string, [first, second]: readonly [string, string], more: LinkSketch = {}) => ({
  br0: BRIDGE,
  bond0: { type: { kind: "bond", mode }, master: "br0", ...more } as const,
  e0: { on: first, master: "bond0", bondState: "active" } as const,
  e1: { on: second, master: "bond0", bondState: mode === "balance-rr" ? "active" : "backup" } as const,
});
const TAPS = { t0: port("t0"), t1: port("t1") };
const SWITCH = { br0: BRIDGE, lan: port("lan"), e0: port("c0"), e1: port("c1") };

/** `peer` is 1, the hypervisor 2, and its guests 3 and 4. */
function site(mode = "balance-rr", uplink: LinkSketch = {}): SnapshotSketch {
  const br0 = { ...BRIDGE, addresses: ["10.0.0.2/24"] };
  const h = { links: { ...hypervisor(mode, ["c0", "c1"], uplink), ...TAPS, br0 } };
  return { peer: node("lan", 1), h, guest: node("t0", 3), other: node("t1", 4), sw: { links: SWITCH } };
}

function ask(sketch: SnapshotSketch, from: string, to: number) {
  const world = buildSnapshotWorld({ ...buildSnapshot(sketch), bondPorts: new Map() });
  const host = world.indexOf.get(hostId(from)) ?? -1;
  return evaluateFlow(world, { host, to: ip(`10.0.0.${to}`), size: 1500 }, true);
}

describe("In a snapshot, a guest behind a bond on ungrouped ports", () => {
  it("answers others, with a warning", () => {
    const findings = [expect.stringContaining("does not group")];
    expect(ask(site(), "peer", 3)).toMatchObject({ verdict: "delivered", findings });
  });

  it("reaches its own host", () => {
    expect(ask(site(), "guest", 2).verdict).toBe("delivered");
  });

  it("gets no ARP reply from beyond the switch", () => {
    const { verdict, hops } = ask(site(), "guest", 1);
    expect([verdict, hops.at(-1)?.rule]).toEqual(["lost", "bond echo"]);
  });

  it("gets one if there is no echo, and may if the bridge learns nothing from it", () => {
    const isolated = { attributes: { "bridge_slave.isolated": "on" } };
    const sw = { links: { ...SWITCH, e0: port("c0", isolated), e1: port("c1", isolated) } };
    const deaf = site("balance-rr", { attributes: { "bridge_slave.learning": "off" } });
    expect(ask({ ...site(), sw }, "guest", 1).verdict).toBe("delivered");
    expect(ask(deaf, "guest", 1).verdict).toBe("unknown");
  });

  it.each<[Partial<FdbEntry>, boolean]>([
    [{}, true],
    [{ isSticky: true }, false],
    [{ isSticky: true, mac: mac([2, 9, 9, 9, 9, 9]) }, true],
  ])("with the bridge entry %j is sure to lose by the echo: %s", (more, isLost) => {
    const entry = {
      mac: mac([2, 0, 0, 0, 2, 1]),
      link: linkName("t0"),
      master: linkName("br0"),
      vlan: null,
      remote: null,
      isPermanent: false,
    };
    const h = { ...site()["h"], fdb: [{ ...entry, ...more }] };
    expect(ask({ ...site(), h }, "guest", 1).verdict === "lost").toBe(isLost);
  });

  it("races the echo to another guest, also if only a second cable leads to that bond", () => {
    const stack = hypervisor("active-backup", ["near", "far"]);
    const cables = { e0: { on: "near", master: "bond0" }, e1: { on: "far", master: "bond0" } };
    const behind = {
      ...site(),
      h: { links: { ...hypervisor("balance-rr", ["c0", "c1"]), far: port("far") } },
      sw: { links: { ...SWITCH, near: port("near") } },
      z: { links: { ...stack, ...cables, ...TAPS } },
    };
    for (const sketch of [site(), behind, { ...behind, sw: { links: SWITCH } }])
      expect(ask(sketch, "guest", 4).verdict).toBe("unknown");
  });
});

it("A flow is lost if a bond may lose its request and is sure to lose its reply", () => {
  const narrow = (link: string, on: string) => ({
    ...site("balance-tlb"),
    sw: { links: { ...SWITCH, [link]: port(on, { mtu: 1400 }) } },
  });
  expect(ask(narrow("e0", "c0"), "h", 1).verdicts).toEqual(["lost-reply", "lost"]);
  expect(ask(narrow("e1", "c1"), "h", 1).verdicts).toEqual(["unknown"]);
});
