import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Host, Snapshot, StagedHost } from "#model/index.js";
import {
  type HostChange,
  type PhaseCounterexample,
  type PhaseQuestion,
  type Prove,
  planChange,
} from "#plan/search/index.js";
import { buildEvaluator, followHosts, hasSafeOrder } from "../../../test/builders/brute-force.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type StagedNetwork, stagedNetwork } from "../../../test/builders/random-network.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import { buildProve } from "./proof.js";
import { rateFlows } from "./rate-flows.js";

const RUNS = runs(150);

/** Hosts whose stages share nothing with each other: harder than any change that operations make. */
function search(network: StagedNetwork): ReturnType<typeof planChange> {
  const changes = network.hosts.filter(({ stages }) => stages.length > 1).map(changeOf);
  const end = (pick: (stages: readonly Host[]) => Host | undefined): Snapshot => ({
    hosts: new Map(
      network.hosts.flatMap(({ id, stages }) => [[id, pick(stages) ?? stages[0]] as [typeof id, Host]]),
    ),
    segments: network.segments,
  });
  const before = end((stages) => stages[0]);
  const after = end((stages) => stages.at(-1));
  const rated = rateFlows({ before, after, changes, clusters: [], invariants: [] });
  const prove = withoutMemories(buildProve(rated));
  return planChange({ before, changes, clusters: [], rate: rated.rate, strategies: ["live"], prove });
}

/** These stages create more cache entries than brute force can track, so hosts remember nothing here. */
function withoutMemories<P, W extends PhaseCounterexample>(prove: Prove<P, W>): Prove<P, W> {
  const forget = (hosts: PhaseQuestion["hosts"]): PhaseQuestion["hosts"] =>
    hosts.map(({ id, stages }) => ({ id, stages }));
  return (question) => prove({ ...question, hosts: forget(question.hosts), whole: forget(question.whole) });
}

/** Only the number of operations matters: the stages are given. */
function changeOf({ id, stages }: StagedHost): HostChange {
  return {
    host: id,
    stages,
    operations: stages.slice(1).map(() => ({ kind: "neighbour-flush", link: null })),
  };
}

describe("The search against brute force over all orders", () => {
  it("finds phases of good states if there is a safe order, and says impossible if there is none", async () => {
    const seen = { proved: 0, severalPhases: 0, impossible: 0, "gave-up": 0, unknown: 0 };
    await fc.assert(
      fc.property(stagedNetwork(4, 3), (network) => {
        const found = search(network)[0]?.search;
        const evaluated = { staged: network.hosts, segments: network.segments };
        const evaluator = followHosts(
          buildEvaluator({ ...evaluated, outside: findOutsideAddresses(network.hosts) }),
          evaluated,
        );
        // A flow that loops after the change but not before is refused before any search.
        fc.pre(evaluator(network.hosts.map(({ id, stages }) => ({ id, stages: stages.slice(-1) }))) === null);
        seen[found?.kind ?? "unknown"] += 1;
        if (found?.kind === "gave-up") return;
        expect(found?.kind).toBe(hasSafeOrder(network.hosts, evaluator) ? "proved" : "impossible");
        if (found?.kind === "proved" && found.phases.length > 1) seen.severalPhases += 1;
      }),
      { numRuns: RUNS * 4 },
    );
    expect(seen.severalPhases).toBeGreaterThan(0);
    expect(seen.impossible).toBeGreaterThan(0);
    expect(seen["gave-up"]).toBe(0);
    expect(seen.unknown).toBe(0);
  });
});
