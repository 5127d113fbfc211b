import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { findChanges, type HostChange, isWiringHost, joinWiring, resolveWiring } from "#plan/search/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type WiringChange, wiringChange } from "../../../test/builders/random-wiring.js";
import {
  buildWiringEvaluator,
  hasSafeWiringOrder,
  wiringStates,
} from "../../../test/builders/wiring-brute-force.js";
import { findPlan } from "./find-plan.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { PlanOutcome } from "./plan-outcome.js";

const RUNS = runs(150);

function plan({ before, after }: WiringChange): PlanOutcome {
  return findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"], helpers: [] });
}

/** Brute force checks each state with empty caches, so it misses failures caused only by stale entries. */
function restsOnCaches({ tried }: Extract<PlanOutcome, { readonly kind: "impossible" }>): boolean {
  return tried.some(({ witnesses }) => witnesses.some(({ memories }) => memories.length > 0));
}

/** The plan may have reordered a host's operations. No wiring is taken from it. */
function ownSteps({ change }: Extract<PlanOutcome, { readonly kind: "proved" }>): readonly HostChange[] {
  return change.changes.filter(({ host }) => !isWiringHost(host));
}

/** The steps of the hosts as they are tried at first. */
function ownChanges({ before, after }: WiringChange): readonly HostChange[] {
  const found = findChanges(before, { hosts: after.hosts, segments: before.segments });
  return found.kind === "found" ? found.changes : [];
}

describe("A rewiring plan against brute force over all orders of ports, cables and operations", () => {
  it("has phases of good states if there is a safe order, and is impossible if there is none", async () => {
    const seen: Record<string, number> = {};
    await fc.assert(
      fc.property(wiringChange, (change) => {
        const found = plan(change);
        seen[`${change.kind} ${found.kind}`] = (seen[`${change.kind} ${found.kind}`] ?? 0) + 1;
        if (found.kind !== "proved" && found.kind !== "impossible") return;
        const changes = found.kind === "proved" ? ownSteps(found) : ownChanges(change);
        const states = wiringStates(change, changes);
        const hosts = [...change.before.hosts.values(), ...changes.flatMap(({ stages }) => stages)];
        const staged = [...change.before.hosts.values()].map((host) => ({
          id: host.id,
          stages: changes.find((each) => each.host === host.id)?.stages ?? [host],
        }));
        const last = states.networkAt(states.movers.map(({ stages }) => stages - 1));
        const evaluator = buildWiringEvaluator(change, {
          last,
          hosts,
          outside: findOutsideAddresses(staged),
        });
        const hasOrder = hasSafeWiringOrder(states, evaluator);
        if (found.kind === "proved" || !restsOnCaches(found)) {
          expect(found.kind).toBe(hasOrder ? "proved" : "impossible");
        }
      }),
      { numRuns: RUNS * 2 },
    );
    for (const kind of ["moves", "join"]) expect(seen[`${kind} proved`], kind).toBeGreaterThan(0);
    expect((seen["cut proved"] ?? 0) + (seen["cut impossible"] ?? 0)).toBeGreaterThan(0);
  });
});

describe("joinWiring", () => {
  it("preserves the wiring of both networks once its parts are resolved", async () => {
    await fc.assert(
      fc.property(wiringChange, ({ before, after }) => {
        const joined = joinWiring(before, after);
        for (const [end, plain] of [
          [joined.before, before],
          [joined.after, after],
        ] as const) {
          expect(partition(resolveWiring(end))).toEqual(partition(plain));
        }
        const added = [...joined.before.hosts.keys()].filter((host) => !before.hosts.has(host));
        expect(added.every(isWiringHost)).toBe(true);
      }),
      { numRuns: RUNS },
    );
  });
});

/** Which ports can reach each other, regardless of segment names. */
function partition({ segments }: WiringChange["before"]): readonly string[] {
  return segments
    .filter(({ ports }) => ports.length > 0)
    .map(({ ports }) =>
      ports
        .map(({ host, link }) => `${host} ${link}`)
        .sort()
        .join(),
    )
    .sort();
}
