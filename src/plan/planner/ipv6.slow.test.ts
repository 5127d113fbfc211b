import { describe, expect, it } from "vitest";
import { renderOperation } from "#formats/iproute2/index.js";
import {
  fixedIpv6,
  type Host,
  hostId,
  IPV6_NOT_READ,
  linkName,
  mapHosts,
  type Snapshot,
} from "#model/index.js";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanOutcome } from "./plan-outcome.js";
import { rateMeasured } from "./rate-measured.js";
import { evaluateRollback } from "./rollback.js";

type Lines = Readonly<Record<string, readonly string[]>>;
type Proved = Extract<PlanOutcome, { kind: "proved" }>;

const lan = (number: number): HostSketch => ({
  links: { e0: { on: "lan", addresses: [`10.0.0.${number}/24`] } },
});

function site(prefix: string, own: Lines = {}, sketch = lan, link = "e0"): Snapshot {
  const node = (number: number): readonly string[] => [
    `addr ${prefix}${number}/64 dev ${link}`,
    `route default via ${prefix}1`,
  ];
  return withIpv6(buildSnapshot({ r: sketch(1), a: sketch(2), b: sketch(3) }), {
    r: [`addr ${prefix}1/64 dev ${link}`, "sysctl conf.all.forwarding 1"],
    a: node(2),
    b: node(3),
    ...own,
  });
}

function plan(before: Snapshot, after: Snapshot): PlanOutcome {
  return findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
}

function proved(before: Snapshot, after: Snapshot): Proved {
  const outcome = plan(before, after);
  if (outcome.kind !== "proved") throw new Error(JSON.stringify({ ...outcome, change: null }).slice(0, 2000));
  return outcome;
}

/** The commands of a host in each phase in which it has any. */
function commands({ change, phases }: Proved, id: string): readonly (readonly string[])[] {
  const all = change.changes.find(({ host }) => host === id)?.operations ?? [];
  return phases
    .flatMap(({ steps }) => steps.filter(({ host }) => host === id))
    .map(({ fromStage, toStage }) => all.slice(fromStage, toStage).map(renderOperation));
}

function rollbackProblems({ change, phases, strategy }: Proved): unknown {
  const asked = { ...change, clusters: [], invariants: [], operator: null };
  return evaluateRollback({ ...asked, phases, strategy, rated: rateMeasured(asked) });
}

describe("A plan for IPv6", () => {
  it("is refused if a new address becomes the source for the internet, and the router cannot reach it", () => {
    const a = ["addr fd01::2/64 dev e0", "route default via fd01::1", "addr 2001:db8::2/64 dev e0"];
    expect(plan(site("fd01::"), site("fd01::", { a }))).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("outside the fleet"),
      broken: [{ from: "a", outsideLoss: "replies" }],
    });
  });

  it("lets a gate accept an answer that only an earlier redirect explains", () => {
    const r = ["addr fd01::1/64 dev e0", "sysctl conf.all.forwarding 1"];
    const b = ["addr fd01::3/64 dev e0", "addr fd02::3/64 dev e0"];
    const expectation = (gateway: string): unknown => {
      const a = ["addr fd01::2/64 dev e0", `route default via ${gateway} dev e0`];
      const outcome = findPlan({
        before: site("fd01::", { a, b, r: [...r, "route fd02::/64 dev e0"] }),
        after: site("fd01::", { a, b, r }),
        clusters: [],
        invariants: [
          {
            from: { kind: "any" },
            to: { kind: "host", host: hostId("b") },
            expect: "free",
            why: "retired",
            source: { file: "fleet", line: 1, column: 1 },
          },
        ],
        strategies: ["live"],
      });
      const flows = outcome.kind === "proved" ? outcome.phases.at(-1)?.expectedIpv6 : [];
      return flows?.find(({ from, to }) => from === "a" && to === "fd02::3")?.after;
    };
    // Hosts accept redirects only from the link-local address that they route through.
    expect([expectation("fe80::ff:fe00:1"), expectation("fd01::1")]).toEqual([
      ["delivered", "lost"],
      ["lost"],
    ]);
  });

  it.each([
    ["", "proved"],
    [" noprefixroute", "unknown"],
  ])("that adds an address%s beside advertised routes is %s", (flag, kind) => {
    const a = ["addr fd01::2/64 dev e0", "route default via fe80::ff:fe00:1 dev e0 proto ra"];
    const more = [...a, `addr fd01::a/64 dev e0${flag}`];
    expect(plan(site("fd01::", { a }), site("fd01::", { a: more })).kind).toBe(kind);
  });

  it.each([0, 1])(
    "finds a source address that the rollback of a later phase changes, across %i IPv4 commands",
    (extra) => {
      const withFar = (net: string, sketch = lan): Snapshot =>
        site(
          net,
          { r: ["addr fd09::1/128 dev e0", `addr ${net}1/64 dev e0`, "sysctl conf.all.forwarding 1"] },
          sketch,
        );
      const aliased = { links: { e0: { on: "lan", addresses: ["10.0.0.2/24", "10.0.9.2/32"] } } };
      const before = withFar("fd01::", (number) => (number === 2 && extra > 0 ? aliased : lan(number)));
      const outcome = proved(before, withFar("fd02::"));
      const [first, second, third] = outcome.phases;
      if (!first || !second || !third) throw new RangeError("expected three phases");
      const step = (host: string, fromStage: number, toStage: number) => ({
        host: hostId(host),
        fromStage,
        toStage,
      });
      // `a` deprecates its old address only while the router removes its own.
      const phases = [
        first,
        { ...second, steps: [step("r", 2, 4), step("a", 2, 4), step("b", 2, 5)] },
        { ...third, steps: [step("r", 4, 5), step("a", 4, 5 + extra)] },
        { ...third, steps: [step("a", 5 + extra, 6 + extra), step("b", 5, 6)] },
      ];
      expect(rollbackProblems(outcome)).toEqual([]);
      expect(rollbackProblems({ ...outcome, phases })).toMatchObject([
        { phase: 2, witness: { flow: { from: "a", to: "fd09::1" } } },
      ]);
    },
  );

  it("rolls out a prefix in the three parts of RFC 4192, and can roll each back", () => {
    const outcome = proved(site("fd01::"), site("fd02::"));
    expect(commands(outcome, "a")).toEqual([
      ["ip -6 addr add fd02::2/64 dev e0 preferred_lft 0", expect.stringContaining("tentative")],
      [
        "ip -6 addr change fd02::2/64 dev e0 nodad",
        "ip -6 route replace default via fd02::1 dev e0 metric 1024",
        "ip -6 addr change fd01::2/64 dev e0 preferred_lft 0 nodad",
      ],
      ["ip -6 addr del fd01::2/64 dev e0"],
    ]);
    expect(outcome.phases[0]?.expectedIpv6).toContainEqual(
      expect.objectContaining({ from: "a", to: "fd02::3", after: ["delivered"] }),
    );
    expect(outcome.phases.flatMap(({ expected }) => expected.filter(({ to }) => to.includes(":")))).toEqual(
      [],
    );
    expect(rollbackProblems(outcome)).toEqual([]);
  });

  it("adds IPv6 to hosts that have none", () => {
    const outcome = proved(buildSnapshot({ r: lan(1), a: lan(2), b: lan(3) }), site("fd01::"));
    expect(commands(outcome, "a").flat()).toEqual([
      "ip -6 addr add fd01::2/64 dev e0",
      expect.stringContaining("tentative"),
      "ip -6 route add default via fd01::1 dev e0 metric 1024",
    ]);
  });

  it("renumbers both families at once", () => {
    const moved = (number: number): HostSketch => ({
      links: { e0: { on: "lan", addresses: [`10.0.1.${number}/24`] } },
    });
    const outcome = proved(site("fd01::"), site("fd02::", {}, moved));
    expect(outcome.phases).toHaveLength(3);
    expect(rollbackProblems(outcome)).toEqual([]);
  });

  it("moves a subnet to a VLAN without a gap", () => {
    const tagged = (number: number): HostSketch => ({
      links: {
        e0: { on: "lan" },
        v20: { type: { kind: "vlan", id: 20, lower: linkName("e0") }, addresses: [`10.0.0.${number}/24`] },
      },
    });
    const outcome = proved(site("fd01::"), site("fd01::", {}, tagged, "v20"));
    const during = outcome.phases.flatMap(({ expectedIpv6 = [] }) =>
      expectedIpv6.flatMap((flow) => flow.during),
    );
    expect(new Set(during)).toEqual(new Set(["delivered"]));
    expect(rollbackProblems(outcome)).toEqual([]);
  });

  it("changes a prefix length in a declared gap, because an interface has an address only once", () => {
    const outcome = proved(
      site("fd01::"),
      site("fd01::", { a: ["addr fd01::2/56 dev e0", "route default via fd01::1"] }),
    );
    expect(outcome.change.changes[0]?.operations.map(({ kind }) => kind)).toEqual([
      "cutover-begin",
      "ipv6",
      "ipv6",
      "cutover-end",
    ]);
  });

  it("does not wait for duplicate detection on an address that is handed over", () => {
    const holding = (host: string, number: number): Snapshot =>
      site("fd01::", {
        [host]: [
          `addr fd01::99/64 dev e0 deprecated`,
          `addr fd01::${number}/64 dev e0`,
          "route default via fd01::1",
        ],
      });
    const outcome = proved(holding("a", 2), holding("b", 3));
    expect(commands(outcome, "b").flat()).toContain(
      "ip -6 addr add fd01::99/64 dev e0 preferred_lft 0 nodad",
    );
  });

  it("refuses a target in which a host is left behind", () => {
    const outcome = plan(site("fd01::"), site("fd02::", { b: ["addr fd01::3/64 dev e0"] }));
    expect(outcome).toMatchObject({
      kind: "refused",
      broken: expect.arrayContaining([expect.objectContaining({ from: "a", to: "fd01::3" })]),
    });
  });

  it("has the commands but no proof if the hosts' IPv6 was not read in full", () => {
    const unread = (host: Host): Host =>
      host.ipv6 ? { ...host, ipv6: { ...host.ipv6, unmodelled: [IPV6_NOT_READ] } } : host;
    const outcome = proved(mapHosts(site("fd01::"), unread), mapHosts(site("fd02::"), unread));
    expect(commands(outcome, "a")).toHaveLength(3);
    expect(outcome.phases.filter((phase) => "expectedIpv6" in phase)).toEqual([]);
  });

  it("does not reset the sysctls that the target has not read", () => {
    const unread = (host: Host): Host =>
      host.ipv6 ? { ...host, ipv6: { ...host.ipv6, sysctls: new Map(), unmodelled: [IPV6_NOT_READ] } } : host;
    expect(plan(site("fd01::"), mapHosts(site("fd01::"), unread)).kind).toBe("nothing-to-do");
    const plain = buildSnapshot({ a: lan(2) });
    expect(plan(withIpv6(plain, { a: ["sysctl conf.all.disable_ipv6 1"] }), plain).kind).toBe(
      "nothing-to-do",
    );
  });

  it.each(["accept_ra", "autoconf"])("needs static settings before `%s` is turned off", (key) => {
    const a = ["addr fd01::2/64 dev e0 dynamic", "route default via fe80::1 dev e0 proto ra"];
    const planOff = (...more: readonly string[]): PlanOutcome =>
      plan(site("fd01::", { a }), site("fd01::", { a: [...a, ...more, `sysctl conf.e0.${key} 0`] }));
    expect(planOff()).toMatchObject({ why: expect.stringContaining("no longer renew") });
    expect(planOff("addr fd07::a/64 dev e0", "route default via fd01::1")).toMatchObject({
      why: expect.stringContaining("no longer renew"),
    });
    expect(planOff("addr fd01::a/64 dev e0", "route default via fd01::1").kind).toBe("proved");
  });

  it("leaves new addresses in the target's order, which decides the source", () => {
    const a = [...["2", "a", "b"].map((end) => `addr fd01::${end}/64 dev e0`), "route default via fd01::1"];
    const last = proved(site("fd01::"), site("fd01::", { a })).change.changes[0]?.stages.at(-1);
    expect(fixedIpv6(last).map(({ ip }) => ip)).toEqual(["fd01::b", "fd01::a", "fd01::2"]);
  });

  it("leaves alone what routers hand out", () => {
    const leased = site("fd01::", {
      a: [
        "addr fd01::2/64 dev e0",
        "route default via fd01::1",
        "addr fd09::2/64 dev e0 dynamic",
        "route fd08::/48 via fe80::1 dev e0 proto ra",
      ],
    });
    expect(plan(leased, site("fd01::")).kind).toBe("nothing-to-do");
  });
});

describe("A router whose default route is for one prefix", () => {
  const own = ["addr fd01::1/64 dev e0", "addr fd02::1/64 dev e0", "sysctl conf.all.forwarding 1"];
  const router = (...sources: readonly string[]): Lines => ({
    r: [...own, ...sources.map((from) => `route default from ${from} via fe80::9 dev e0`)],
  });

  it("lets hosts move only within that prefix", () => {
    const move = (from: string): PlanOutcome =>
      plan(site("fd01::", router(from)), site("fd02::", router(from)));
    expect(move("fd00::/8").kind).toBe("proved");
    expect(move("fd01::/64")).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", outsideLoss: "replies" }],
    });
  });

  it("keeps such routes: a plan neither adds nor deletes one", () => {
    const [one, two] = [site("fd01::", router("fd00::/8")), site("fd01::", router("fd00::/8", "fd09::/64"))];
    for (const outcome of [plan(one, two), plan(two, one)])
      expect(outcome).toMatchObject({ why: expect.stringContaining("`default from fd09::/64 via") });
  });
});
