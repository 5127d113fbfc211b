import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseIpCommand } from "#formats/commands/index.js";
import { hostId, mapHosts, type Snapshot, type StagedHost, tryOperation } from "#model/index.js";
import { type Family, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { allowedStages, findChanges, wholeStages } from "#plan/search/index.js";
import {
  buildChooser,
  buildWorld,
  narrow,
  ownedAddresses,
  startWalk,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { allStates, buildEvaluator } from "../../../../test/builders/brute-force.js";
import { filtersOf } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { stageHosts } from "../change-to-rate.js";
import { findPlan } from "../find-plan.js";
import { stagedIn } from "../one-family.js";
import { findOutsideAddresses } from "../outside-addresses.js";
import { joinStages, numberJoined } from "./join-stages.js";

/** The arguments of `ip route append`, by host. */
type Routes = Readonly<Record<string, readonly string[]>>;

/** 10.1.2.3/24 becomes fd00:1:2::3/48. */
function inFamily(text: string, family: Family): string {
  if (family === IPV4) return text;
  return text
    .replace(/10\.(\d+)\.(\d+)\.(\d+)/g, "fd00:$1:$2::$3")
    .replace(/\/(\d+)/, (_, length) => `/${2 * length}`);
}

/** Four routers on one segment. `c` and `d` each have an address outside its subnet. */
function site(routes: Routes, family: Family = IPV4, sysctls: HostSketch["sysctls"] = {}): Snapshot {
  const router = (...addresses: readonly string[]): HostSketch => ({
    links: {
      e0: {
        on: "lan",
        addresses,
        ...(family === IPV6 && { ipv6: addresses.map((each) => inFamily(each, family)) }),
      },
    },
    sysctls: { ip_forward: 1, "conf.all.accept_redirects": 1, ...sysctls },
  });
  const bare = buildSnapshot({
    a: router("10.0.0.1/24"),
    b: router("10.0.0.2/24"),
    c: router("10.0.0.3/24", "10.1.1.3/32"),
    d: router("10.0.0.4/24", "10.1.3.4/32"),
  });
  const forwards = ["sysctl conf.all.forwarding 1"];
  return mapHosts(family === IPV4 ? bare : withIpv6(bare, { a: forwards, b: forwards }), (host) =>
    (routes[host.id] ?? []).reduce((now, route) => {
      const read = parseIpCommand(
        `ip ${family === IPV4 ? "-4" : "-6"} route append ${inFamily(route, family)}`.split(" "),
      );
      if (!read.ok) throw new RangeError(route);
      return read.value.reduce(tryOperation, now);
    }, host),
  );
}

function many(count: number, router: number): readonly string[] {
  return Array.from({ length: count }, (_, n) => `10.2.${n}.0/24 via 10.0.0.${router}`);
}

/** The second of two phases; in the first, `a` runs `cut` commands. */
function secondPhase(before: Snapshot, after: Snapshot, cut = 0, family: Family = IPV4) {
  const found = findChanges(before, after);
  if (found.kind !== "found") return null;
  const staging = { hosts: [...before.hosts.values()], changes: found.changes };
  const steps = found.changes.map(({ host, operations }) => ({
    host,
    fromStage: 0,
    toStage: operations.length,
  }));
  const phases = [{ steps: [{ host: hostId("a"), fromStage: 0, toStage: cut }] }, { steps }];
  return {
    hosts: stagedIn(allowedStages(staging, phases, 1), family),
    whole: stagedIn(wholeStages(staging), family),
  };
}

/** All ways of all hosts' flows to an address while `a` is in one stage, with whatever the caches hold. */
function waysTo(to: Ip, hosts: readonly StagedHost[], stage: number, { segments }: Snapshot): string {
  const world = buildWorld(
    hosts.map((host, at) => (at === 0 ? narrow(host, stage, stage) : host)),
    segments,
  );
  const ways = new Set<string>();
  for (const host of hosts.keys()) {
    const chooser = buildChooser();
    do {
      const { verdict, path, back } = walkFlow(startWalk(world, chooser, false), { host, to });
      ways.add(`${host}: ${verdict} ${path} and ${back}`);
    } while (chooser.advance());
  }
  return [...ways].sort().join("\n");
}

/** Compares every stage of `a` with the one that stands for it, and returns how many remain. */
function expectSameWays(
  phase: ReturnType<typeof secondPhase>,
  network: Snapshot,
  targets: readonly Ip[],
): number {
  const joined = phase && joinStages({ ...phase, segments: network.segments });
  const [own, fewer, joining] = [phase?.hosts[0], joined?.hosts[0], joined?.joinings.get(hostId("a"))];
  if (!phase || !joined || !own?.way || !fewer?.way || !joining)
    throw new RangeError("expected joined routes");
  for (const to of targets) {
    const ways = fewer.stages.map((_, stage) => waysTo(to, joined.hosts, stage, network));
    const first = fewer.way.left.length;
    const { real, joined: numbered } = numberJoined(joining, to);
    const numbers = real.slice(own.way.left.length);
    expect(numbers.map((number) => ways[numbered.lastIndexOf(number) - first])).toEqual(
      numbers.map((_, stage) => waysTo(to, phase.hosts, stage, network)),
    );
  }
  return fewer.stages.length;
}

/** These overlap, hold the addresses of `c` and `d`, and may lead to a next hop that only another of them reaches. */
const tangled = fc.array(
  fc
    .tuple(
      fc.constantFrom(
        "10.1.0.0/16",
        "10.1.1.0/24",
        "10.1.2.0/24",
        "10.1.3.0/24",
        "10.2.0.0/16",
        "10.2.3.0/24",
      ),
      fc.constantFrom(
        "via 10.0.0.2",
        "via 10.0.0.3",
        "via 10.0.0.4",
        "via 10.1.1.3",
        "dev e0",
        "dev e0",
        "blackhole",
      ),
      fc.integer({ min: 1, max: 3 }),
    )
    .map(([to, way, metric]) => `${way === "blackhole" ? `${way} ${to}` : `${to} ${way}`} metric ${metric}`),
  { maxLength: 6 },
);

const BEHIND_A = { c: ["10.0.0.0/8 via 10.0.0.1 src 10.1.1.3"], d: ["10.0.0.0/8 via 10.0.0.1 src 10.1.3.4"] };

describe("joinStages against brute force over all stages", () => {
  it.each([IPV4, IPV6])(
    "leaves out only stages that no $name flow can tell from one that remains",
    async (family) => {
      const routers = fc.constantFrom([0, 2], [2, 0], [2, 3]);
      await fc.assert(
        fc.property(
          fc.tuple(tangled, tangled, tangled),
          routers,
          fc.nat(8),
          fc.nat(2),
          (own, ends, cut, filter) => {
            const end = (at: 0 | 1): Snapshot =>
              site(
                { ...BEHIND_A, a: [...own[at], ...(ends[at] ? many(16, ends[at]) : [])], b: own[2] },
                family,
                { "conf.all.rp_filter": filter },
              );
            const before = end(0);
            const phase = secondPhase(before, end(1), cut, family);
            fc.pre(phase !== null);
            const targets = ["10.1.1.3", "10.1.3.4", "10.1.2.9", "10.2.3.9"].map((to) =>
              ip(inFamily(to, family)),
            );
            expect(expectSameWays(phase, before, targets)).toBeLessThan(phase?.hosts[0]?.stages.length ?? 0);
          },
        ),
        { numRuns: runs(8) },
      );
    },
  );

  it("keeps the stages around the routes of a request and its reply", () => {
    const before = site(BEHIND_A);
    const after = site({
      ...BEHIND_A,
      a: ["10.1.1.0/24 via 10.0.0.3", "10.1.3.0/24 via 10.0.0.4", ...many(16, 2)],
    });
    expect(
      expectSameWays(secondPhase(before, after), before, ownedAddresses([...before.hosts.values()])),
    ).toBe(4);
  });

  it("keeps the stages around the route to an address that NAT gives a packet", () => {
    const rules = [
      "-t nat -A OUTPUT -j OUT",
      "-t nat -A OUT -d 10.2.3.9/32 -j DNAT --to-destination 10.2.8.9",
    ];
    const end = (a: readonly string[]): Snapshot =>
      mapHosts(site({ a }), (host) => ({ ...host, ...filtersOf(host, rules) }));
    expect(expectSameWays(secondPhase(end([]), end(many(20, 2))), end([]), [ip("10.2.3.9")])).toBe(4);
  });

  it("keeps the stage after the first route to a gateway, if redirects are accepted only to gateways", () => {
    const end = (a: readonly string[]): Snapshot =>
      site({ a: ["default via 10.0.0.3", ...a], c: ["default via 10.0.0.2"] }, IPV4, {
        "conf.all.shared_media": 0,
        "conf.e0.shared_media": 0,
      });
    expect(expectSameWays(secondPhase(end([]), end(many(20, 2))), end([]), [ip("10.9.0.9")])).toBe(3);
  });
});

describe("findPlan with many routes", () => {
  const plan = (before: Snapshot, after: Snapshot) => {
    const outcome = findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
    if (outcome.kind !== "proved") throw new RangeError(outcome.kind);
    return outcome;
  };

  it("counts all states, but walks each flow only a few times", () => {
    const [phase] = plan(site({}, IPV6), site({ a: many(50, 4), b: many(50, 3) }, IPV6)).phases;
    expect(phase?.effort.states).toBe(String(51 * 51));
    expect(phase?.effort.walks).toBeLessThan(4 * (phase?.effort.flows ?? 0));
  });

  it("orders the hosts if one route among many would loop", () => {
    const before = site({ a: many(16, 3), b: many(16, 3).with(9, "10.2.9.0/24 via 10.0.0.1") });
    const { phases, change } = plan(before, site({ a: many(16, 2), b: many(16, 4) }));
    const staged = stageHosts(before, change.changes);
    const evaluator = buildEvaluator({
      staged,
      segments: before.segments,
      outside: findOutsideAddresses(staged).slice(8, 11),
    });
    const staging = { hosts: [...before.hosts.values()], changes: change.changes };
    const states = phases.flatMap((_, index) => allStates(allowedStages(staging, phases, index)));
    expect(phases.length).toBeGreaterThan(1);
    expect(states.flatMap((state) => evaluator(state) ?? [])).toEqual([]);
  });
});
