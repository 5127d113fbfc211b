import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Flow, hostId, type Snapshot } from "#model/index.js";
import { askPhases, findChanges, stageChange } from "#plan/search/index.js";
import { ownedAddresses } from "#simulate/dataplane/index.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type VariedChange, variedChange } from "../../../test/builders/varied-fleet.js";
import { findBrokenFlows } from "./broken-flows.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { keepFilters } from "./keep-filters.js";
import { buildProve } from "./proof.js";
import { type RatedChange, rateFlows } from "./rate-flows.js";

function toRate({ before, after: target }: VariedChange): ChangeToRate {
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

/** All that the planner concludes about each flow, when every host moves in one phase. */
function conclude(change: ChangeToRate, rated: RatedChange) {
  const steps = change.changes.map(({ host, operations }) => ({
    host,
    fromStage: 0,
    toStage: operations.length,
  }));
  const question = askPhases(stageChange({ ...change, strategy: "live" }, rated.rate), [{ steps }])(0);
  const targets = [...ownedAddresses(change.before.hosts.values()), ...rated.outside];
  const flows = [...change.before.hosts.keys()]
    .flatMap((from) => targets.map((to): Flow => ({ from, to })))
    .flatMap((flow) => [flow, ...(rated.connectionsOf?.(flow) ?? []).map((each) => ({ ...flow, ...each }))]);
  // Without requirements, the proof goes on to the verdicts of all flows.
  const free = buildProve(rated)({ ...question, demandOf: () => "any" });
  return {
    isBroken: findBrokenFlows(rated, change.after).length > 0,
    answer: buildProve(rated)(question).kind,
    ends: flows.map((flow) => [flow, rated.verdicts(flow)]),
    during: flows.map((flow) => [flow, free.kind === "proved" && free.proof.lookup(flow)?.verdicts]),
  };
}

it("The proof for hosts that differ a little gives every flow the results of a proof for each host", () => {
  let folded = 0;
  fc.assert(
    fc.property(variedChange(7), (ends) => {
      const change = toRate(ends);
      const [short, full] = [rateFlows(change), rateEachHost(change)];
      expect(conclude(change, short)).toEqual(conclude(change, full));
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
