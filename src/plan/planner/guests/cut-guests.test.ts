import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { type Fleet, type Invariant, linkName, type Snapshot } from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { buildPlanFile, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { findFreeingInvariants, findGaps } from "#plan/review/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { buildSnapshot, type HostSketch, type LinkSketch } from "../../../../test/builders/fleet-builder.js";
import { findPlan } from "../find-plan.js";
import type { PlanOutcome } from "../plan-outcome.js";

type Links = Readonly<Record<string, LinkSketch>>;

const BRIDGE = { type: { kind: "bridge", isVlanAware: false }, mac: "02:00:00:00:09:01" } as const;
const trunk = (...tagged: number[]) => ({ bridgeVlans: { pvid: 1, untagged: [1], tagged } });
const range = Array.from({ length: 4093 }, (_, index) => index + 2);

/** The host's own address is on a link that no change touches. */
const PLAIN: Links = {
  e0: { on: "lan", master: "br0" },
  e1: { on: "lan" },
  e2: { on: "other" },
  br0: BRIDGE,
  tap1: { master: "br0" },
};
const AWARE: Links = {
  ...PLAIN,
  e0: { on: "lan", master: "br0", ...trunk(20, 30) },
  br0: { ...BRIDGE, type: { kind: "bridge", isVlanAware: true }, ...trunk() },
  tap1: { master: "br0", bridgeVlans: { pvid: 20, untagged: [20], tagged: [] } },
};
const NAT: Links = { ...PLAIN, e0: { on: "lan" }, br0: { ...BRIDGE, addresses: ["10.5.0.1/24"] } };
const forwarding = (value: number) => ({
  sysctls: Object.fromEntries(
    ["ip_forward", ...["all", "default"].map((link) => `conf.${link}.forwarding`)].map((key) => [key, value]),
  ),
});

function site(links: Links, more: HostSketch = {}): Snapshot {
  const other = (on: string): HostSketch => ({ links: { e0: { on } } });
  const own = { m0: { on: "mgmt", addresses: ["10.9.0.1/24"] }, ...links };
  return buildSnapshot({ pve: { links: own, ...more }, a: other("lan"), b: other("other") });
}

function planOf(before: Snapshot, after: Snapshot, invariants: readonly Invariant[] = []): PlanOutcome {
  return findPlan({ before, after, clusters: [], invariants, strategies: ["live"], helpers: [] });
}

function lossesOf(outcome: PlanOutcome): readonly string[] | string {
  if (outcome.kind !== "refused") return outcome.kind;
  return outcome.broken.flatMap(({ guest, to, size }) =>
    guest === undefined ? [] : `${guest} ${size ?? "all"}: ${to}`,
  );
}

function fleetWith(flow: string, desired = "free"): ReturnType<typeof parseFleet> {
  const invariants = `[{ flow: ${flow}, expect: ${desired}, why: stated }]`;
  return parseFleet(
    `version: 1\nname: f\nhosts: { pve: {}, a: {}, b: {} }\ninvariants: ${invariants}\n`,
    "pointsman.yaml",
  );
}

function fleetOf(from: string): Fleet {
  const parsed = fleetWith(`{ from: ${from}, to: any }`);
  if (!parsed.ok) throw new Error(parsed.error[0]?.message);
  return parsed.value.fleet;
}

const UNPLUGGED = { ...PLAIN, e0: { on: "lan" } };
const vlan = (id: number): Links => ({
  ...UNPLUGGED,
  [`e0.${id}`]: { type: { kind: "vlan", id, lower: linkName("e0") }, master: "br0" },
});

describe("A guest that the fleet file does not list", () => {
  it.each<[string, Links, Links, string]>([
    ["the uplink leaves the bridge", PLAIN, UNPLUGGED, "all: segment lan"],
    [
      "the uplink is one of another segment",
      PLAIN,
      { ...UNPLUGGED, e2: { on: "other", master: "br0" } },
      "all: segment lan",
    ],
    [
      "the uplink goes down",
      PLAIN,
      { ...PLAIN, e0: { on: "lan", master: "br0", isUp: false } },
      "all: segment lan",
    ],
    ["the switch port is moved", PLAIN, { ...PLAIN, e0: { on: "other", master: "br0" } }, "all: segment lan"],
    ["the uplink gets another tag", vlan(20), vlan(30), "all: VLAN 20 of segment lan"],
    [
      "its VLAN leaves the trunk",
      AWARE,
      { ...AWARE, e0: { on: "lan", master: "br0", ...trunk(30) } },
      "all: VLAN 20 of segment lan",
    ],
    [
      "the uplink's MTU falls",
      PLAIN,
      { ...PLAIN, e0: { on: "lan", master: "br0", mtu: 1400 } },
      "full: segment lan",
    ],
    ["the bridge's MTU falls", PLAIN, { ...PLAIN, br0: { ...BRIDGE, mtu: 1400 } }, "full: segment lan"],
    [
      "its gateway gets a new address",
      NAT,
      { ...NAT, br0: { ...BRIDGE, addresses: ["10.6.0.1/24"] } },
      "all: gateway 10.5.0.1",
    ],
  ])("refuses a target in which %s", (_, before, after, loss) => {
    expect(lossesOf(planOf(site(before), site(after)))).toEqual([`tap1 ${loss}`]);
  });

  it("is named by the reason of the refusal", () => {
    expect(planOf(site(PLAIN), site(UNPLUGGED))).toMatchObject({
      why: "The change would cut off running guests: `tap1` on `pve`.",
    });
  });

  it("keeps the native VLAN only if the tag is added below its bridge", () => {
    const native = (links: Links): Snapshot => {
      const { hosts, segments } = site(links);
      const follows = { vlan: 20, followsHost: true } as const;
      return {
        hosts,
        segments: segments.map(({ id, ports }) => ({
          id,
          ports: ports.map((port) => ({ ...port, ...follows })),
        })),
      };
    };
    const above: Links = { ...PLAIN, "br0.20": { type: { kind: "vlan", id: 20, lower: linkName("br0") } } };
    expect(lossesOf(planOf(native(PLAIN), native(vlan(20))))).toBe("proved");
    expect(lossesOf(planOf(native(PLAIN), native(above)))).toEqual(["tap1 all: segment lan"]);
  });

  it("refuses a target in which its gateway stops forwarding", () => {
    expect(lossesOf(planOf(site(NAT, forwarding(1)), site(NAT, forwarding(0))))).toEqual([
      "tap1 all: networks behind gateway 10.5.0.1",
    ]);
  });

  const addressed = (address: string): Links => ({ ...PLAIN, br0: { ...BRIDGE, addresses: [address] } });
  const anyVlan = { tap1: { master: "br0", ...trunk(...range) } };
  const jumbo = { e0: { on: "lan", master: "br0", mtu: 9000 } };

  it.each<[string, Links, Links]>([
    [
      "another port of the same segment is the uplink",
      PLAIN,
      { ...UNPLUGGED, e1: { on: "lan", master: "br0" } },
    ],
    [
      "a VLAN without guests leaves the trunk",
      AWARE,
      { ...AWARE, e0: { on: "lan", master: "br0", ...trunk(20) } },
    ],
    [
      "a VLAN leaves that it may use and never has",
      { ...AWARE, ...anyVlan },
      { ...AWARE, ...anyVlan, e0: { on: "lan", master: "br0", ...trunk(20) } },
    ],
    ["the MTU falls to its own", { ...PLAIN, ...jumbo }, PLAIN],
    ["a host that is not its gateway gets a new address", addressed("10.5.0.1/24"), addressed("10.6.0.1/24")],
    [
      "it is not running",
      { ...PLAIN, tap1: { master: "br0", hasCarrier: false } },
      { ...UNPLUGGED, tap1: { master: "br0", hasCarrier: false } },
    ],
  ])("has a plan if %s", (_, before, after) => {
    expect(lossesOf(planOf(site(before), site(after)))).toBe("proved");
  });
});

describe("A guest that is a host of the fleet", () => {
  const [vm, tap1] = [parseMac("02:00:00:00:08:01"), linkName("tap1")];
  const fleet = (uplink: number, own: number): Snapshot => {
    const fdb =
      vm === null
        ? []
        : [{ mac: vm, link: tap1, master: linkName("br0"), vlan: null, remote: null, isPermanent: false }];
    return buildSnapshot({
      pve: { links: { ...PLAIN, e0: { on: "lan", master: "br0", mtu: uplink } }, fdb },
      vm: { links: { e0: { on: "lan", mac: vm, mtu: own } } },
    });
  };

  it.each([
    [1400, "proved"],
    [1500, "refused"],
  ])("with an MTU of %d behind an uplink of 1400 is %s", (own, kind) => {
    expect(planOf(fleet(1500, 1500), fleet(1400, own)).kind).toBe(kind);
  });
});

describe("An invariant", () => {
  const [before, after] = [site(PLAIN), site(UNPLUGGED)];

  it.each([
    ["pve/tap1", "proved"],
    ["pve/br0", "proved"],
    ["pve/tap2", "refused"],
    ["pve", "refused"],
    ["any", "refused"],
  ])("from `%s` leaves a cut-off guest %s", (from, kind) => {
    expect(planOf(before, after, fleetOf(from).invariants).kind).toBe(kind);
  });

  it("can only exempt guests", () => {
    expect(fleetWith("{ from: pve/tap1, to: any }", "delivered")).toMatchObject({ ok: false });
  });

  it("is suggested by the guest's name", () => {
    const outcome = planOf(before, after);
    const broken = outcome.kind === "refused" ? outcome.broken : [];
    const freeing = findFreeingInvariants(
      broken,
      { invariants: [] },
      (more) => planOf(before, after, more),
      before,
    );
    expect(freeing?.lines).toContain("{ from: pve/tap1, to: any }");
  });

  it("is needed by `prove` too", () => {
    const fleet = fleetOf("pve/tap1");
    const outcome = planOf(before, after, fleet.invariants);
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const reprove = (invariants: Fleet["invariants"]): string => {
      const context = { version: "0", from: "a", to: "b", assumptions: [], before, after };
      const read = parsePlanFile(
        renderPlanFile(buildPlanFile(outcome, { ...context, fleet: { ...fleet, invariants } })),
        "plan.json",
      );
      if (!read.ok) throw new Error(read.error.message);
      const reproof = reprovePlan(read.value);
      return "problem" in reproof ? reproof.problem : reproof.kind;
    };
    expect([reprove(fleet.invariants), reprove([])]).toEqual([
      "proved",
      expect.stringContaining("The guest at `tap1` on `pve` loses segment lan"),
    ]);
  });
});

describe("The gaps of guests", () => {
  const gapsOf = (before: Links, after: Links, invariants: readonly Invariant[] = []) => {
    const outcome = planOf(site(before), site(after), invariants);
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const gaps = findGaps({ ...outcome, ...outcome.change, clusters: [], files: [] });
    return gaps.filter(({ cause }) => cause === "guests-cut-off" || cause === "cutover");
  };

  it("include the moment between two uplinks", () => {
    expect(gapsOf(PLAIN, { ...UNPLUGGED, e1: { on: "lan", master: "br0" } })).toMatchObject([
      { kind: "interruption", cause: "cutover", hosts: ["pve"], phase: 1, seconds: 2 },
    ]);
  });

  it("include a permanent loss that an invariant allows", () => {
    expect(gapsOf(PLAIN, UNPLUGGED, fleetOf("pve/br0").invariants)).toMatchObject([
      { seconds: null, message: "The guests at `tap1` on `pve` lose segment lan permanently." },
    ]);
  });

  it("are empty if their path is unchanged", () => {
    expect(gapsOf(AWARE, { ...AWARE, e0: { on: "lan", master: "br0", ...trunk(20, 30, 40) } })).toEqual([]);
  });
});

describe("A change beside a guest's bridge", () => {
  it.each([true, false])(
    "is refused if a VLAN interface on the uplink takes the guest's tag (up: %s)",
    (isUp) => {
      const beside = (id: number): PlanOutcome =>
        planOf(
          site(AWARE),
          site({ ...AWARE, v: { type: { kind: "vlan", id, lower: linkName("e0") }, isUp } }),
        );
      expect(lossesOf(beside(20))).toEqual([expect.stringContaining("VLAN 20")]);
      expect(beside(30).kind).toBe("proved");
    },
  );

  it("may isolate the uplink only if the guest is not isolated", () => {
    const isolate = (links: Links, port: string): Links => ({
      ...links,
      [port]: { ...links[port], attributes: { "bridge_slave.isolated": "on" } },
    });
    const kinds = [PLAIN, isolate(PLAIN, "tap1")].map(
      (links) => planOf(site(links), site(isolate(links, "e0"))).kind,
    );
    expect(kinds).toEqual(["proved", "refused"]);
  });
});
