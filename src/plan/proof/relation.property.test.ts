import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { UnknownFilter } from "#model/index.js";
import {
  buildChooser,
  buildWorld,
  describeQuestion,
  type FlowKey,
  type FlowOutcome,
  ownedAddresses,
  startWalk,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { allStates } from "../../../test/builders/brute-force.js";
import { routedNetwork, type StagedNetwork, stagedNetwork } from "../../../test/builders/random-network.js";
import { provePhase } from "./index.js";

const RUNS = Number(process.env["PROVE_RUNS"] ?? 20);

const FILTER: UnknownFilter = {
  issue: { code: "test", severity: "unmodelled", message: "rules", source: null, hint: "" },
  seesBridged: true,
};

/** Firewall behaviour: a number for each query, equal for equal queries. */
type Filters = (question: string) => "pass" | "drop" | "masquerade";

function hashed(seed: number): Filters {
  return (question) => {
    let hash = seed;
    for (const letter of question) hash = Math.imul(hash ^ letter.charCodeAt(0), 0x01000193);
    const roll = ((hash ^ (hash >>> 15)) >>> 0) % 100;
    if (roll < 8) return "drop";
    return roll < 30 ? "masquerade" : "pass";
  };
}

/** All possible outcomes of a flow, with the queries made on the path. */
function waysOf(world: World, key: FlowKey): readonly FlowOutcome[] {
  const ways: FlowOutcome[] = [];
  const chooser = buildChooser();
  do ways.push(walkFlow(startWalk(world, chooser, false), { ...key, followsFilters: true }));
  while (chooser.advance());
  return ways;
}

/** Whether a flow arrives with these filters, whatever the kernel chooses. */
function arrives(ways: readonly FlowOutcome[], filters: Filters): boolean {
  const own = ways.map((way) => outcomeOf(way, filters)).filter((outcome) => outcome !== "other");
  if (own.length === 0) throw new Error("expected a way for every filter");
  return own.every((outcome) => outcome === "arrived");
}

/** `other`: the firewalls behave differently from what this outcome assumed. */
function outcomeOf({ verdict, questions }: FlowOutcome, filters: Filters): "arrived" | "lost" | "other" {
  const passes = new Set(questions.map(({ host, carrying }) => `${host} ${carrying}`));
  let isDropped = false;
  for (const question of questions) {
    const isBoth = passes.has(`${question.host} request`) && passes.has(`${question.host} reply`);
    const text = describeQuestion(question);
    // At the first packet, it is not yet known whether a reply will pass.
    const isTranslated = question.offered !== null && filters(`nat ${text}`) === "masquerade";
    if (question.isTranslated !== isTranslated) return "other";
    isDropped ||= filters(`${text} ${isBoth}`) === "drop";
  }
  return verdict === "delivered" && !isDropped ? "arrived" : "lost";
}

function withFilters({ hosts, segments }: StagedNetwork, which: number): StagedNetwork {
  const filtered = hosts.map(({ id, stages }, index) => ({
    id,
    stages: (which >> index) % 2 === 1 ? stages.map((stage) => ({ ...stage, filter: FILTER })) : stages,
  }));
  return { hosts: filtered, segments };
}

describe("The proof of flows that meet unknown firewalls", () => {
  it("holds in every state for every firewall with which the flow works now", async () => {
    const seen = { proved: 0, asked: 0 };
    await fc.assert(
      fc.property(
        fc.oneof(routedNetwork(4), stagedNetwork(3, 2)),
        fc.nat(31),
        fc.array(fc.nat(), { minLength: 6, maxLength: 6 }),
        (plain, which, seeds) => {
          const network = withFilters(plain, which);
          const labels = new Map(network.hosts.map(({ id }) => [id, id]));
          const proof = provePhase({ ...network, demandOf: () => "any", labels, maxWalks: 1e6 });
          if (proof.kind !== "proved") return;
          const worlds = allStates(network.hosts).map((state) => buildWorld(state, network.segments));
          for (const [host, { id }] of network.hosts.entries()) {
            for (const to of ownedAddresses(network.hosts.flatMap(({ stages }) => stages))) {
              const verdicts = proof.lookup({ from: id, to })?.verdicts ?? [];
              if (verdicts.join() !== "delivered") continue;
              seen.proved += 1;
              const states = worlds.map((world) => waysOf(world, { host, to }));
              for (const filters of seeds.map(hashed)) {
                const [now, ...others] = states.map((ways) => arrives(ways, filters));
                if (now !== true) continue;
                seen.asked += 1;
                expect(others, `${id} to ${to}`).not.toContain(false);
              }
            }
          }
        },
      ),
      { numRuns: RUNS },
    );
    expect(seen.proved).toBeGreaterThan(RUNS);
    expect(seen.asked).toBeGreaterThan(RUNS);
  });
});
