import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { describeDifference } from "#model/difference/index.js";
import { allowedStages, TEMPORARY_KINDS, type TemporaryKind } from "#plan/search/index.js";
import { allStates, buildEvaluator } from "../../../test/builders/brute-force.js";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type RandomChange, randomChange, ringChange } from "../../../test/builders/random-change.js";
import { stageHosts } from "./change-to-rate.js";
import { findPlan } from "./find-plan.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { PlanOutcome } from "./plan-outcome.js";

const RUNS = runs(20);
/** The maximum number of states of one phase to check individually. */
const MAX_STATES = 400;

function planLive(change: RandomChange, helpers: readonly TemporaryKind[]): PlanOutcome {
  return findPlan({ ...change, clusters: [], invariants: [], strategies: ["live"], helpers });
}

/**
 * A ring of four routers, each with a leaf network, reverses direction. Routers with a route per leaf reverse one leaf at a time. The
 * others have a single route, whose destinations need conflicting orders. The leaves fill that route, so it leads nowhere else.
 */
const turningRing: fc.Arbitrary<RandomChange> = fc
  .array(fc.constantFrom(false, false, true), { minLength: 4, maxLength: 4 })
  .map((precise) => ({ before: buildRing(precise, false), after: buildRing(precise, true) }));

function buildRing(precise: readonly boolean[], isTurned: boolean): RandomChange["before"] {
  const router = (own: number): HostSketch => {
    const [back, on] = [(own + 3) % 4, (own + 1) % 4];
    const next = isTurned ? `10.0.${back}.${back + 1} dev e1` : `10.0.${own}.${on + 1} dev e0`;
    const others = [0, 1, 2, 3].filter((leaf) => leaf !== own).map((leaf) => `10.1.0.${leaf * 64}/26`);
    const links = [on, (own + 2) % 4].map((link) => `10.0.${link}.0/24 via 10.0.${own}.${on + 1} dev e0`);
    return {
      links: {
        e0: { on: `s${own}`, addresses: [`10.0.${own}.${own + 1}/24`] },
        e1: { on: `s${back}`, addresses: [`10.0.${back}.${own + 1}/24`] },
        leaf: { on: `leaf${own}`, addresses: [`10.1.0.${own * 64 + 1}/26`] },
      },
      routes: [
        ...links,
        ...(precise[own] === true ? others : ["10.1.0.0/24"]).map((to) => `${to} via ${next}`),
      ],
      sysctls: { ip_forward: 1 },
    };
  };
  return buildSnapshot(Object.fromEntries([0, 1, 2, 3].map((own) => [`r${own}`, router(own)])));
}

/** Reversing rings are the changes that need temporary settings. */
const changes = fc.oneof({ weight: 4, arbitrary: turningRing }, ringChange(5), randomChange(3));

type Proved = Extract<PlanOutcome, { readonly kind: "proved" }>;

/** Describes the first bad state found by brute force, or null. */
function findBadState({ before }: RandomChange, { change, phases }: Proved): string | null {
  const staged = stageHosts(before, change.changes);
  const { segments } = before;
  const evaluator = buildEvaluator({ staged, segments, outside: findOutsideAddresses(staged) });
  const staging = { hosts: [...before.hosts.values()], changes: change.changes };
  for (const index of phases.keys()) {
    for (const state of allStates(allowedStages(staging, phases, index)).slice(0, MAX_STATES)) {
      const problem = evaluator(state);
      if (problem !== null) return `phase ${index + 1}: ${problem}`;
    }
  }
  return null;
}

/** The phases that remove a temporary setting, and those in which a host does anything else. */
function phasesOf({ change, phases }: Proved): { readonly firstBack: number; readonly lastOwn: number } {
  let [firstBack, lastOwn] = [Number.POSITIVE_INFINITY, -1];
  for (const [index, { steps }] of phases.entries()) {
    for (const { host, fromStage, toStage } of steps) {
      const own = change.changes.find((each) => each.host === host);
      for (let operation = fromStage; operation < toStage; operation += 1) {
        const covers = ({ from, to }: { readonly from: number; readonly to: number }): boolean =>
          operation >= from && operation < to;
        const isBack = own?.helpers?.some(({ unmade }) => covers(unmade)) === true;
        const isTemporarySetting = isBack || own?.helpers?.some(({ made }) => covers(made)) === true;
        if (isBack) firstBack = Math.min(firstBack, index);
        if (!isTemporarySetting) lastOwn = index;
      }
    }
  }
  return { firstBack, lastOwn };
}

describe("Plans with temporary settings against brute force over all states", () => {
  it("are made only if no plain order works, keep every flow in every state, and remove the settings at the end", async () => {
    const seen = { impossible: 0, helped: 0 };
    await fc.assert(
      fc.property(changes, (change) => {
        const plain = planLive(change, []);
        if (plain.kind !== "impossible" && plain.kind !== "proved") return;
        const outcome = planLive(change, TEMPORARY_KINDS);
        if (plain.kind === "proved") {
          expect(outcome).toMatchObject({ kind: "proved", helpers: [] });
          return;
        }
        seen.impossible += 1;
        if (outcome.kind !== "proved") return;
        if (outcome.helpers.length > 0) seen.helped += 1;
        expect(outcome.helpers).not.toEqual([]);
        expect(findBadState(change, outcome)).toBeNull();
        const { firstBack, lastOwn } = phasesOf(outcome);
        expect(firstBack).toBeGreaterThan(lastOwn);
        for (const { host, stages } of outcome.change.changes) {
          const [end, target] = [stages.at(-1), change.after.hosts.get(host)];
          if (end !== undefined && target !== undefined) expect(describeDifference(end, target)).toEqual([]);
        }
      }),
      { numRuns: RUNS },
    );
    expect(seen.helped).toBeGreaterThan(0);
  });
});
