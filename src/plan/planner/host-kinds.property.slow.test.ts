import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Flow, hostId, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { askPhases, findChanges, type Phase, stageChange } from "#plan/search/index.js";
import { ownedAddresses } from "#simulate/dataplane/index.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type VariedChange, variedChange } from "../../../test/builders/varied-fleet.js";
import { findBrokenFlows } from "./broken-flows.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { keepFilters } from "./keep-filters.js";
import { buildProve } from "./proof.js";
import { type RatedChange, rateFlows } from "./rate-flows.js";

function toRate({ before, after: target }: Pick<VariedChange, "before" | "after">): ChangeToRate {
  const after = keepFilters(before, target);
  const found = findChanges(before, after);
  const changes = found.kind === "found" ? found.changes : [];
  return { before, after, changes, clusters: [], invariants: [], operator: hostId("desk") };
}

/** A rating in which no host stands for another, and no result is shared. */
function rateEachHost(change: ChangeToRate): RatedChange {
  const rated = rateFlows({ ...change, unlike: new Set(change.before.hosts.keys()) });
  return { ...rated, alike: { ...rated.alike, crowd: null } };
}

/** Every second kind of host moves in a second phase. */
function splitInTwo({ changes }: ChangeToRate, { labels }: RatedChange): readonly Phase[] {
  const kinds = [...new Set(labels.values())];
  const steps = changes.map(({ host, operations }) => ({ host, fromStage: 0, toStage: operations.length }));
  return [0, 1].map((turn) => ({
    steps: steps.filter(({ host }) => kinds.indexOf(labels.get(host) ?? "") % 2 === turn),
  }));
}

/** All that the planner concludes about each flow. */
function conclude(change: ChangeToRate, rated: RatedChange, phases: readonly Phase[]) {
  const ask = askPhases(stageChange({ ...change, strategy: "live" }, rated.rate), phases);
  const targets = [...ownedAddresses(change.before.hosts.values()), ...rated.outside];
  const flows = [...change.before.hosts.keys()]
    .flatMap((from) => targets.map((to): Flow => ({ from, to })))
    .flatMap((flow) => [flow, ...(rated.connectionsOf?.(flow) ?? []).map((each) => ({ ...flow, ...each }))]);
  // Without requirements, the proof goes on to the verdicts of all flows.
  const demandOf = () => "any" as const;
  const during = phases.map((_, at) => buildProve(rated)({ ...ask(at), demandOf }));
  return {
    isBroken: findBrokenFlows(rated, change.after).length > 0,
    answers: phases.map((_, at) => buildProve(rated)(ask(at)).kind),
    ends: flows.map((flow) => [flow, rated.verdicts(flow)]),
    during: flows.map((flow) => [
      flow,
      during.map((each) => each.kind === "proved" && each.proof.lookup(flow)?.verdicts),
    ]),
  };
}

it("The proof for hosts that differ a little gives every flow the results of a proof for each host", async () => {
  let folded = 0;
  await fc.assert(
    fc.property(variedChange(7), (ends) => {
      const change = toRate(ends);
      const [short, full] = [rateFlows(change), rateEachHost(change)];
      const phases = splitInTwo(change, short);
      expect(conclude(change, short, phases)).toEqual(conclude(change, full, phases));
      if (short.kinds.length < full.kinds.length) folded += 1;
    }),
    { numRuns: runs(40) },
  );
  expect(folded).toBeGreaterThan(runs(40) / 2);
});

describe("Two hosts that get a new gateway", () => {
  const site = (gateway: string, one: string, other: string): Snapshot =>
    fleet(
      "gw: lan on=lan 10.1.0.1/24 10.1.0.2/24",
      `a: e0 on=lan 10.1.0.11/24; route default via ${gateway}; ${one}`,
      `b: en7 on=lan 10.1.0.12/24; route default via ${gateway}; ${other}`,
    );
  const areAlike = (one: string, other: string): boolean => {
    const { labels } = rateFlows(
      toRate({ before: site("10.1.0.1", one, other), after: site("10.1.0.2", one, other) }),
    );
    return labels.get(hostId("a")) === labels.get(hostId("b"));
  };

  it.each([
    ["the names of their NICs", "", ""],
    ["the name in a sysctl", "sysctl conf.e0.rp_filter=1", "sysctl conf.en7.rp_filter=1"],
    ["a route to another site", "route 10.200.0.0/24 via 10.1.0.1", ""],
    ["an unrelated port", "-A INPUT -p tcp --dport 81 -j DROP", "-A INPUT -p tcp --dport 82 -j DROP"],
  ])("are of one kind despite %s", (_, one, other) => {
    expect(areAlike(one, other)).toBe(true);
  });

  it.each([
    ["a sysctl that names one's NIC", "sysctl conf.e0.rp_filter=1", "sysctl conf.e0.rp_filter=1"],
    ["a firewall that names one's NIC", "-A INPUT -i e0 -j DROP", "-A INPUT -i e0 -j DROP"],
    ["a wildcard that fits one's NIC", "-A INPUT -i en+ -j DROP", "-A INPUT -i en+ -j DROP"],
    ["a policy rule that names one's NIC", "rule 9 iif=e0 blackhole", "rule 9 iif=e0 blackhole"],
    ["a route to a host", "route 10.1.0.0/25 via 10.1.0.1", ""],
  ])("are told apart by %s", (_, one, other) => {
    expect(areAlike(one, other)).toBe(false);
  });
});

describe("The work of a proof", () => {
  const site = (more: (n: number) => string): Snapshot =>
    fleet(
      "gw: lan on=lan 10.1.0.1/24 10.1.0.2/24",
      "desk: e0 on=lan 10.1.0.9/24",
      ...[1, 2, 3, 4, 5, 6].map(
        (n) => `h${n}: e0 on=lan 10.1.0.1${n}/24; route default via 10.1.0.1; ${more(n)}`,
      ),
    );
  const route = (n: number): string => (n === 1 ? "route 10.250.0.0/16 via 10.1.0.2" : "");

  it("tells hosts with a storage NIC from others only for flows into its network", () => {
    const countToLan = (side: (n: number) => string): number => {
      const { kinds } = rateFlows(
        toRate({ before: site(side), after: site((n) => `${side(n)}; ${route(n)}`) }),
      );
      return kinds.filter(({ flow }) => formatIp(flow.to).startsWith("10.1.")).length;
    };
    const storage = (n: number): string => (n > 3 ? `e1 on=storage 172.20.0.${n}/24` : "");
    const routed = (n: number): string => (n > 3 ? `${storage(n)}; route 10.9.0.0/24 via 172.20.0.9` : "");
    expect(countToLan(storage)).toBe(countToLan(() => ""));
    expect(countToLan(routed)).toBeGreaterThan(countToLan(storage));
  });

  it("leaves out the flows between hosts that do not change", () => {
    // With firewalls, no graph settles a flow.
    const rule = "-A INPUT -p tcp --dport 81 -j DROP";
    const change = toRate({ before: site(() => rule), after: site((n) => `${rule}; ${route(n)}`) });
    const rated = rateFlows(change);
    const steps = [{ host: hostId("h1"), fromStage: 0, toStage: 1 }];
    const question = askPhases(stageChange({ ...change, strategy: "live" }, rated.rate), [{ steps }])(0);
    const walksOf = (proving: RatedChange): number => {
      const answer = buildProve(proving)(question);
      return answer.kind === "proved" ? answer.proof.effort.walks : Number.NaN;
    };
    expect(walksOf(rated)).toBeLessThan(
      walksOf({ ...rated, start: { ...rated.start, resultOf: () => null } }),
    );
  });
});
