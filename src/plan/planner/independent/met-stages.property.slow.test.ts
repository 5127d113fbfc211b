import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Family, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { type PhaseProblem, provePhase } from "#plan/proof/index.js";
import { allowedStages, wholeStages } from "#plan/search/index.js";
import { buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import { stagedIn } from "../one-family.js";
import { findIdleHosts } from "./idle-hosts.js";
import { findMetStages } from "./met-stages.js";

/** Arguments of `ip`. `V` is the number of a VLAN, `W` that of another, and `H` that of the host. */
const CREATE = ["link add link e0 name vV type vlan id 1V", "link set vV up", "addr add 10.V.0.H/24 dev vV"];
const NARROW = [
  ["route add 10.7.0.0/24 via 10.0.0.2"],
  ["route add 10.7.0.0/28 via 10.0.0.1"],
  ["route add blackhole 10.8.0.0/24"],
  ["route add 10.8.0.0/24 via 10.V.0.1"],
  ["link set vV down", "link set vV up"],
  ["addr add 10.V.0.9/24 dev vV", "addr del 10.V.0.9/24 dev vV"],
  ["neigh flush dev vV"],
  ["link del vV"],
];
const ENTANGLING = [
  ["addr add 10.W.0.9/24 dev vV"],
  ["route add 10.W.0.0/28 via 10.V.0.3"],
  ["route add 10.V.0.0/28 via 10.0.0.3 src 10.W.0.H"],
  ["route add 10.0.0.0/28 dev vV"],
  ["route add blackhole 10.0.0.2/31"],
];

const vlan = fc.constantFrom("1", "2");
const commands = linesOf([...NARROW, ...NARROW, ...ENTANGLING], 2);

function linesOf(groups: readonly (readonly string[])[], maxLength: number): fc.Arbitrary<readonly string[]> {
  return fc
    .array(fc.tuple(fc.constantFrom(...groups), vlan, vlan), { maxLength })
    .map((all) => all.flatMap(([lines, own, other]) => fill(lines, own, other)));
}

function fill(lines: readonly string[], own: string, other = own): readonly string[] {
  return lines.map((line) => line.replaceAll("V", own).replaceAll("W", other));
}

/** 10.1.0.3/24 becomes fd00:1::3/120. */
function inFamily(text: string, family: Family): string {
  if (family === IPV4) return text;
  return text
    .replace(/10\.(\d)\.0\.(\d)/g, "fd00:$1::$2")
    .replace(/\/(\d+)/, (_, length) => `/${96 + Number(length)}`)
    .replace(/^(route|neigh)/, "-6 $1")
    .replace(/^addr add.*/, "$& nodad");
}

/** One phase on three routers that share a segment and two VLANs. */
function buildPhase(
  lines: readonly (readonly string[])[],
  family: Family,
  sysctls: Readonly<Record<string, number>>,
  before: readonly (readonly string[])[] = [],
) {
  const router = (address: string): HostSketch => ({
    links: { e0: { on: "lan", addresses: [address], ipv6: [inFamily(address, IPV6)] } },
    sysctls: { ip_forward: 1, "conf.all.accept_redirects": 1, ...sysctls },
  });
  const bare = buildSnapshot({
    a: router("10.0.0.1/24"),
    b: router("10.0.0.2/24"),
    c: router("10.0.0.3/24"),
  });
  const site = withIpv6(bare, {});
  const own = (some: readonly string[], at: number): readonly string[] =>
    some.map((line) => inFamily(line.replaceAll("H", String(at + 1)), family));
  const setUp = [...fill(CREATE, "1"), ...fill(CREATE, "2"), "route add default via 10.0.0.3 metric 2000"];
  const hosts = [...site.hosts.values()].flatMap((host, at) =>
    runIpLines(host, own([...setUp, ...(before[at] ?? [])], at)).stages.slice(-1),
  );
  const changes = hosts.map((host, at) => runIpLines(host, own(lines[at] ?? [], at)));
  const steps = changes.map(({ host, operations }) => ({ host, fromStage: 0, toStage: operations.length }));
  return {
    hosts: stagedIn(allowedStages({ hosts, changes }, [{ steps }], 0), family),
    whole: stagedIn(wholeStages({ hosts, changes }), family),
    segments: site.segments,
  };
}

type Phase = ReturnType<typeof buildPhase>;

/** Proves the phase in all stages and in those that each flow meets, and counts the walks of both. */
function expectSameVerdicts(
  phase: Phase,
  outside: readonly Ip[],
  walks: { short: number; full: number },
): void {
  const prove = (more: Pick<PhaseProblem, "stagesFor">) =>
    provePhase({ ...phase, ...more, outside, demandOf: () => "any", labels: new Map(), maxWalks: 1e6 });
  const [short, full] = [prove({ stagesFor: findMetStages(phase.hosts, findIdleHosts(phase)) }), prove({})];
  expect(full.kind).toBe("proved");
  expect(short.kind === "proved" && short.flows).toEqual(full.kind === "proved" && full.flows);
  walks.short += short.effort.walks;
  walks.full += full.effort.walks;
}

it.each([IPV4, IPV6])(
  "The proof of $name finds the same verdicts without the hosts that a flow cannot meet",
  async (family) => {
    const walks = { short: 0, full: 0 };
    const outside = ["10.7.0.9", "10.8.0.9"].map((text) => ip(inFamily(text, family)));
    await fc.assert(
      fc.property(fc.tuple(commands, commands, commands), fc.nat(2), (lines, filter) =>
        expectSameVerdicts(buildPhase(lines, family, { "conf.all.rp_filter": filter }), outside, walks),
      ),
      { numRuns: runs(80) },
    );
    expect(walks.short).toBeLessThan(walks.full);
  },
);

const LENGTHS = ["16", "22", "25", "30", "32"].flatMap((length) => [
  [`addr add 10.V.0.H/${length} brd + dev vV`, "addr del 10.V.0.H/24 dev vV"],
  [`addr add 10.V.0.H/${length} dev vV`],
]);
/** What may make a length matter. */
const SURROUNDINGS = [
  ["addr add 10.V.0.1H/24 dev vV"],
  ["addr add 10.V.1.H/24 dev vV"],
  ["addr add 10.V.1.H/24 dev vW"],
  ["addr add 10.V.0.127/24 dev vV"],
  ["route add 10.V.0.0/23 via 10.0.0.3"],
  ["route add 10.V.0.0/24 via 10.0.0.3 metric 9"],
  ["route add 10.7.0.0/24 via 10.V.1.1 dev vV onlink"],
  ["route add 10.V.1.0/24 via 10.V.0.3"],
  ["rule add pref 9 lookup main suppress_prefixlength 23", "rule add pref 10 to 10.V.0.0/16 prohibit"],
];

it("The proof finds the same verdicts without the changes of a prefix length that a flow cannot meet", async () => {
  const walks = { short: 0, full: 0 };
  const outside = ["10.1.0.77", "10.1.0.200", "10.1.0.255", "10.1.1.9", "10.2.3.255", "10.7.0.9"].map(ip);
  const [before, changes] = [linesOf(SURROUNDINGS, 1), linesOf(LENGTHS, 2)];
  const sysctls = fc.record({
    "conf.all.rp_filter": fc.nat(2),
    "conf.all.arp_ignore": fc.nat(2),
    "conf.all.arp_announce": fc.nat(2),
    "conf.all.promote_secondaries": fc.nat(1),
  });
  await fc.assert(
    fc.property(
      fc.tuple(changes, changes, changes),
      fc.tuple(before, before, before),
      sysctls,
      (lines, more, set) => expectSameVerdicts(buildPhase(lines, IPV4, set, more), outside, walks),
    ),
    { numRuns: runs(80) },
  );
  expect(walks.short).toBeLessThan(walks.full);
});
