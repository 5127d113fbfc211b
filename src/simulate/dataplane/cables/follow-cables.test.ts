import { describe, expect, it } from "vitest";
import { type Host, hostId, linkName, mapHosts } from "#model/index.js";
import {
  buildSnapshot,
  ip,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow } from "../flows/flow.js";
import { topologyOf } from "../walk/topology.js";
import { buildSnapshotWorld } from "../walk/world.js";

type Links = Readonly<Record<string, LinkSketch>>;

const [PEER, FIRST, SECOND] = ["52:54:00:00:01:01", "52:54:00:00:02:01", "52:54:00:00:02:02"];
const ISOLATED = { attributes: { "bridge_slave.isolated": "on" } };
const NARROW = { mtu: 1400 };
const ISSUE = { code: "test", severity: "unmodelled", message: "rules", source: null, hint: "" } as const;
const vlans = (pvid: number, ...tagged: number[]) => ({ bridgeVlans: { pvid, untagged: [pvid], tagged } });

/** `peer` is 1, and `h` is 2. Both are on a switch, `h` with a bond whose active port is `e0`. */
function site(mode: string, { p0, p1, lan, ...more }: Links, isBridged = false): SnapshotSketch {
  const own = { mac: FIRST, addresses: ["10.0.0.2/24"] };
  const type = { kind: "bond", mode: `balance-${mode}` } as const;
  const top: Links = isBridged
    ? {
        bond0: { type, mac: FIRST, master: "br0" },
        br0: { type: { kind: "bridge", isVlanAware: false }, ...own },
      }
    : { bond0: { type, ...own } };
  const e0: LinkSketch = { on: "c0", master: "bond0", mac: FIRST, bondState: "active" };
  const e1: LinkSketch = { ...e0, on: "c1", ...(mode !== "rr" && { mac: SECOND, bondState: "backup" }) };
  const port = (on: string, fault: LinkSketch = {}) => ({ on, master: "br0", ...vlans(1, 9), ...fault });
  const br0 = { type: { kind: "bridge", isVlanAware: true }, ...vlans(1) } as const;
  const v9 = {
    type: { kind: "vlan", id: 9, lower: linkName("e0") },
    mac: PEER,
    addresses: ["10.0.9.1/24"],
  } as const;
  return {
    peer: { links: { e0: { on: "lan", mac: PEER, addresses: ["10.0.0.1/24"] }, v9 } },
    h: { links: { ...top, e0, e1 } },
    sw: { links: { br0, lan: port("lan", lan), p0: port("c0", p0), p1: port("c1", p1), ...more } },
  };
}

function ask(sketch: SnapshotSketch, change = (host: Host) => host) {
  const world = buildSnapshotWorld({ ...mapHosts(buildSnapshot(sketch), change), bondPorts: new Map() });
  const host = world.indexOf.get(hostId("h")) ?? -1;
  return evaluateFlow(world, { host, to: ip("10.0.0.1"), size: 1500 }, true);
}

/** The second cable puts packets into another VLAN, in which the peer takes them too. */
const detour = (more: Links = {}): SnapshotSketch => site("tlb", { p1: vlans(9), ...more });

describe("In a snapshot, a flow across a misconnected bond", () => {
  it("is delivered if every cable leads to the peer, with a warning", () => {
    const findings = [expect.stringContaining("the cables `e0` and `e1` of `bond0` on `h`")];
    expect(ask(detour())).toMatchObject({ verdicts: ["delivered"], findings });
  });

  it("is lost if each cable has a fault of its own", () => {
    const { verdicts, hops } = ask(site("rr", { p0: NARROW, p1: vlans(8) }));
    expect([verdicts, hops.at(-1)?.link, hops.at(-1)?.rule]).toEqual([["lost"], "p0", "MTU"]);
  });

  it.each([
    ["leads nowhere", vlans(8)],
    ["is too narrow", NARROW],
  ])("is lost for a bridge on balance-alb whose active port %s", (_, p0) => {
    expect(ask(site("alb", { p0 }, true)).verdict).toBe("lost");
  });

  it.each<[string, Links, string]>([
    ["rr", { p1: vlans(8) }, "compare the VLANs"],
    ["tlb", { p1: NARROW }, "raise the MTU of `p1` on `sw`"],
    ["tlb", { p1: ISOLATED, lan: ISOLATED }, "isolation"],
    ["alb", { p1: vlans(8) }, "compare the VLANs"],
    ["alb", { p1: NARROW }, "raise the MTU of `p1` on `sw`"],
  ])("names the bad cable if balance-%s may use it: %j", (mode, faults, advice) => {
    const { verdict, reasons = [] } = ask(site(mode, faults));
    expect(verdict).toBe("unknown");
    expect(reasons.join()).toMatch(/unreliable, because `bond0` on `h` .* on cable `e1` instead of `e0`/);
    expect(reasons.join()).toContain(advice);
  });

  it.each<[string, Links]>([
    [
      "a port that is not modelled",
      { x: { type: { kind: "other", name: "gretap" }, master: "br0", ...vlans(9) } },
    ],
    ["a loop", { x: { on: "x", master: "br0", ...vlans(9) }, y: { on: "x", master: "br0", ...vlans(9) } }],
  ])("stays unknown if a copy meets %s", (_, more) => {
    expect(ask(detour(more)).verdict).toBe("unknown");
  });

  it("stays unknown if a firewall sees the other way", () => {
    const filter = { issue: ISSUE, seesBridged: true };
    expect(ask(detour(), (host) => (host.id === "sw" ? { ...host, filter } : host)).verdict).toBe("unknown");
  });

  it("stays unknown in a segment of over 100 ports", () => {
    const crowd = (length: number) =>
      Object.fromEntries(Array.from({ length }, (_, at) => [`x${at}`, { links: { e0: { on: "lan" } } }]));
    expect([98, 99].map((count) => ask({ ...detour(), ...crowd(count) }).verdict)).toEqual([
      "delivered",
      "unknown",
    ]);
  });

  it("stays unknown where one host stands for its class", () => {
    const { world } = topologyOf({ ...buildSnapshot(detour()), bondPorts: new Map() });
    const host = world.indexOf.get(hostId("h")) ?? -1;
    expect(evaluateFlow(world, { host, to: ip("10.0.0.1") }, false).verdict).toBe("unknown");
  });
});
