import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Flow, HostId, Requirement, StagedHost } from "#model/index.js";
import {
  buildWorld,
  evaluateExits,
  evaluateFlow,
  type FlowKey,
  sortVerdicts,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { OUTSIDE, type Rerouted, reroutedNetwork } from "../../../test/builders/rerouted-network.js";
import { foreseeHazards, provePhase } from "./index.js";

/** A flow with its outcome in each state of the fleet, each as a separate world. */
interface Evaluated {
  readonly flow: Flow;
  readonly key: FlowKey;
  readonly states: readonly Outcome[];
}

interface Outcome {
  readonly stages: readonly number[];
  readonly verdicts: readonly Verdict[];
  readonly exits: readonly (HostId | "self")[];
}

/** Networks that together contain every kind of hazard. */
const SEEDS: [number][] = [[4], [8], [13], [17], [20]];

describe("the proof of routed networks against brute force over all states", () => {
  it("finds every flow's verdicts, and a hazard if and only if a state violates its requirement", async () => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(fc.noBias(fc.nat()), (seed) => {
        const network = reroutedNetwork(seed);
        const flows = bruteForce(network);
        const kept = flows.filter(
          (evaluated) => !evaluated.states.some((outcome) => breaks(outcome, requirementOf(evaluated))),
        );
        const proof = prove(network, kept);
        if (proof.kind !== "proved") throw new Error(`expected a proof, found ${proof.kind}`);
        const verdicts = kept.map(({ states }) =>
          sortVerdicts(states.flatMap((outcome) => outcome.verdicts)),
        );
        expect(kept.map(({ flow }) => proof.lookup(flow)?.verdicts)).toEqual(verdicts);
        for (const evaluated of flows.filter((each) => !kept.includes(each))) {
          expect(prove(network, [...kept, evaluated]).kind, JSON.stringify(evaluated.flow)).toBe("hazard");
          const requirement = requirementOf(evaluated);
          seen.add(evaluated.flow.size ?? (typeof requirement === "string" ? requirement : "exits"));
        }
      }),
      { numRuns: SEEDS.length + Math.floor(runs(100) / 7), examples: SEEDS },
    );
    expect([...seen].sort()).toEqual(["delivered", "exits", "free", "full"]);
  });

  it("predicts only stages that break a flow whenever they coincide", async () => {
    let foreseen = 0;
    await fc.assert(
      fc.property(fc.noBias(fc.nat()), (seed) => {
        const network = reroutedNetwork(seed);
        const { whole: hosts, segments } = network;
        const flows = bruteForce(network).filter(({ key }) => key.size === undefined);
        for (const ranges of foreseeHazards({
          hosts,
          segments,
          kinds: flows,
          demandOf: requirementsOf(flows),
        })) {
          const meet = ({ stages }: Outcome): boolean =>
            ranges.every(({ host, from, to }) => {
              const stage = stages[hosts.findIndex(({ id }) => id === host)] ?? -1;
              return from <= stage && stage <= to;
            });
          const isBroken = (evaluated: Evaluated): boolean =>
            evaluated.states.filter(meet).every((outcome) => breaks(outcome, requirementOf(evaluated)));
          expect(flows.some(isBroken), JSON.stringify(ranges)).toBe(true);
          foreseen += 1;
        }
      }),
      { numRuns: SEEDS.length + Math.floor(runs(100) / 7), examples: SEEDS },
    );
    expect(foreseen).toBeGreaterThan(0);
  });
});

function prove(
  { whole: hosts, segments }: Rerouted,
  flows: readonly Evaluated[],
): ReturnType<typeof provePhase> {
  const labels = new Map(hosts.map(({ id }) => [id, id]));
  const requirements = requirementsOf(flows);
  // A full-size flow is checked only together with its small one.
  const asked = (flow: Flow): Requirement | null =>
    requirements(flow) ?? (flow.size === undefined ? "any" : null);
  return provePhase({
    hosts,
    segments,
    labels,
    demandOf: asked,
    outside: [OUTSIDE],
    isSized: true,
    maxWalks: 1e7,
  });
}

function requirementsOf(flows: readonly Evaluated[]): (flow: Flow) => Requirement | null {
  const nameOf = ({ from, to, size }: Flow): string => `${from} ${to} ${size}`;
  const requirements = new Map(flows.map((evaluated) => [nameOf(evaluated.flow), requirementOf(evaluated)]));
  return (flow) => requirements.get(nameOf(flow)) ?? null;
}

/** The first state's outcome must be preserved. For every other host, packets to the outside only must not loop. */
function requirementOf({ key, states: [first] }: Evaluated): Requirement {
  if (first === undefined || first.verdicts.includes("loop")) return "any";
  if (key.to === OUTSIDE) return key.host % 2 === 0 ? { exits: first.exits } : "free";
  return String(first.verdicts) === "delivered" ? "delivered" : "free";
}

function breaks({ verdicts, exits }: Outcome, requirement: Requirement): boolean {
  if (requirement === "any") return false;
  if (verdicts.includes("loop")) return true;
  if (typeof requirement !== "string") return exits.some((exit) => !requirement.exits.includes(exit));
  return requirement === "delivered" && String(verdicts) !== "delivered";
}

function bruteForce({ whole, segments, targets }: Rerouted): readonly Evaluated[] {
  const worlds = combine(whole).map((stages): readonly [readonly number[], World] => {
    const hosts = whole.map(({ id, stages: all }, host) => ({
      id,
      stages: all.slice(stages[host]).slice(0, 1),
    }));
    return [stages, buildWorld(hosts, segments)];
  });
  const evaluate = (flow: Flow, key: FlowKey): Evaluated => ({
    flow,
    key,
    states: worlds.map(([stages, world]) => ({
      stages,
      verdicts: evaluateFlow(world, key, false).verdicts,
      exits: key.to === OUTSIDE ? evaluateExits(world, key) : [],
    })),
  });
  return whole.flatMap(({ id: from }, host) =>
    targets.flatMap((to) => [
      evaluate({ from, to }, { host, to }),
      ...(to === OUTSIDE ? [] : [evaluate({ from, to, size: "full" }, { host, to, size: "full" })]),
    ]),
  );
}

function combine(hosts: readonly StagedHost[]): readonly (readonly number[])[] {
  return hosts.reduce<readonly (readonly number[])[]>(
    (states, { stages }) => states.flatMap((state) => stages.map((_, stage) => [...state, stage])),
    [[]],
  );
}
