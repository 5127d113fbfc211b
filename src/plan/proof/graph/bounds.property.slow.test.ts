import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Ip } from "#model/ip/index.js";
import {
  buildWorld,
  type FlowKey,
  sortVerdicts,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { routedNetwork, stagedNetwork } from "../../../../test/builders/random-network.js";
import { reroutedNetwork } from "../../../../test/builders/rerouted-network.js";
import { enumerateFlow } from "../enumerate.js";
import { openBounds } from "./bounds.js";
import { narrowWorld } from "./narrow-world.js";
import { isShownByEnds, type OverApproximation } from "./over-approximation.js";

/** Networks that together cover every case that the test requires. */
const SEEDS: [number][] = [[4], [7]];

describe("the graphs' over-approximations against the enumeration of all states and caches", () => {
  it("contain every verdict and exit, for small and full-size packets, in successive phases", async () => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(fc.noBias(fc.nat()), (seed) => {
        const { segments, whole, phases, targets } = reroutedNetwork(seed);
        for (const hosts of [whole, ...phases, ...phases.slice(1, 2)]) {
          const view = { world: buildWorld(hosts, segments), hosts };
          const [kept, fresh] = [openBounds(view, segments), openBounds(view, [...segments])];
          for (const key of keysOf(view.world, targets)) {
            const [overApproximation, again] = [kept?.of(key), fresh?.of(key)];
            expect(summarise(overApproximation), JSON.stringify(key)).toBe(summarise(again));
            if (overApproximation != null)
              for (const what of check(view.world, key, overApproximation)) seen.add(what);
          }
        }
      }),
      { numRuns: SEEDS.length + Math.floor(runs(100) / 7), examples: SEEDS },
    );
    expect([...seen].sort()).toEqual([
      "circle",
      "full-size",
      "narrowed",
      "old neighbour",
      "old redirect",
      "path MTU",
      "several verdicts",
    ]);
  });

  it("do so in networks of bridges, proxies and shared addresses", async () => {
    let bounded = 0;
    await fc.assert(
      fc.property(fc.oneof(stagedNetwork(5, 3), routedNetwork(6)), ({ hosts, segments }) => {
        const world = buildWorld(hosts, segments);
        const bounds = openBounds({ world, hosts }, segments);
        for (const key of keysOf(world, [...world.owners.keys()])) {
          const overApproximation = bounds?.of(key);
          if (overApproximation?.verdicts == null) continue;
          check(world, key, overApproximation);
          bounded += 1;
        }
      }),
      { numRuns: runs(60) },
    );
    expect(bounded).toBeGreaterThan(runs(60));
  });
});

function keysOf(world: World, targets: readonly Ip[]): readonly FlowKey[] {
  return [...world.hosts.keys()].flatMap((host) =>
    targets.flatMap((to): readonly FlowKey[] => [
      { host, to },
      { host, to, size: "full" },
    ]),
  );
}

function summarise(overApproximation: OverApproximation | null | undefined): string {
  return overApproximation?.verdicts == null
    ? ""
    : `${overApproximation.verdicts} ${overApproximation.exits.toSorted()}`;
}

/** Compares an over-approximation with all walks, and returns the cases that they covered. */
function check(world: World, key: FlowKey, overApproximation: OverApproximation): readonly string[] {
  const { verdicts, exits, trail } = overApproximation;
  if (verdicts === null) return [];
  const all = walkAll(world, key);
  const beyond = [
    ...all.verdicts.filter((verdict) => !verdicts.includes(verdict)),
    ...all.exits.filter(
      (exit) => key.size === undefined && !verdicts.includes("loop") && !exits.includes(exit),
    ),
  ];
  if (beyond.length > 0) expect(beyond, JSON.stringify(key)).toEqual([]);
  if (verdicts.includes("loop")) return ["circle"];
  if (isShownByEnds(overApproximation)) expect(verdicts, JSON.stringify(key)).toEqual(all.verdicts);
  const narrow = narrowWorld(world, trail);
  const some = narrow.hosts.some((host, at) => host.stages.length !== world.hosts[at]?.stages.length)
    ? walkAll(narrow, key)
    : all;
  if (some !== all)
    expect([some.verdicts, some.exits], JSON.stringify(key)).toEqual([all.verdicts, all.exits]);
  return [
    ...all.met,
    ...(some.walks < all.walks ? ["narrowed"] : []),
    ...(all.verdicts.length > 1 ? ["several verdicts"] : []),
    ...(key.size === "full" && String(verdicts) === "delivered" ? ["full-size"] : []),
  ];
}

function walkAll(world: World, key: FlowKey) {
  const [verdicts, exits, met] = [new Set<Verdict>(), new Set<number>(), new Set<string>()];
  const budget = { left: 1e7 };
  enumerateFlow(world, key, budget, ({ verdict, path }, walk) => {
    verdicts.add(verdict);
    if (verdict !== "loop") exits.add(path.at(-1) ?? key.host);
    for (const memory of walk.recalled.values()) if (memory !== null) met.add(`old ${memory.entry.kind}`);
    if ([...walk.findings].some((finding) => finding.includes("path MTU"))) met.add("path MTU");
    return false;
  });
  return { verdicts: sortVerdicts(verdicts), exits: [...exits].sort(), met, walks: 1e7 - budget.left };
}
