import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hostId, type Invariant, type Snapshot } from "#model/index.js";
import { parseIpPrefix } from "#model/ip/index.js";
import { askPhases, findChanges, stageChange } from "#plan/search/index.js";
import { ownedAddresses } from "#simulate/dataplane/index.js";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { runs } from "../../../test/builders/property-runs.js";
import { findBrokenFlows } from "./broken-flows.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { buildProve } from "./proof.js";
import { rateFlows } from "./rate-flows.js";

const NODES = [1, 2, 3, 4, 5];

/** `N` is the number of the node. The later ones overlap another node's network, or each other. */
const USUAL = "172.16.N.0/24 via 10.0.0.2";
const ODD = [
  "172.16.N.0/24 via 10.0.0.1",
  "172.16.N.0/25 via 10.0.0.2",
  "172.16.N.7/32 via 10.0.0.2",
  "blackhole 172.16.N.0/24",
  "172.17.N.0/24 via 10.0.0.2",
  "198.51.N.0/24 via 10.0.0.2",
  "172.16.1.0/24 via 10.0.0.2",
  "172.16.0.0/22 via 10.0.0.2",
  "10.0.0.1N/32 via 10.0.0.2",
  "10.1.0.0/24 via 10.0.0.2",
];
const OF_ROUTER = ["172.16.0.0/16 via 10.0.0.1", "172.16.2.0/24 via 10.0.0.1", "172.16.2.0/23 via 10.0.0.13"];

function buildSite(routeOf: (node: number) => string | null, ofRouter: readonly string[]): Snapshot {
  const nodes = NODES.map((node): [string, HostSketch] => [
    `n${node}`,
    {
      links: { e0: { on: "lan", addresses: [`10.0.0.1${node}/24`] } },
      routes: ["default via 10.0.0.1", routeOf(node)?.replace("N", String(node)) ?? []].flat(),
    },
  ]);
  const links = {
    e0: { on: "lan", addresses: ["10.0.0.1/24"] },
    e1: { on: "far", addresses: ["10.1.0.1/24"] },
  };
  return buildSnapshot({
    r1: { links, sysctls: { ip_forward: 1 } },
    r2: {
      links: { e0: { on: "lan", addresses: ["10.0.0.2/24"] } },
      routes: ofRouter,
      sysctls: { ip_forward: 1 },
    },
    ...Object.fromEntries(nodes),
  });
}

/** All that the planner concludes about each flow, when every host moves in one phase. */
function conclude(change: ChangeToRate) {
  const rated = rateFlows(change);
  const steps = change.changes.map(({ host, operations }) => ({
    host,
    fromStage: 0,
    toStage: operations.length,
  }));
  const question = askPhases(stageChange({ ...change, strategy: "live" }, rated.rate), [{ steps }])(0);
  const answer = buildProve(rated)(question);
  const targets = [...ownedAddresses(change.before.hosts.values()), ...rated.outside];
  const flows = [...change.before.hosts.keys()].flatMap((from) => targets.map((to) => ({ from, to })));
  return {
    classes: new Set(rated.labels.values()).size,
    found: {
      isBroken: findBrokenFlows(rated, change.after).length > 0,
      answer: answer.kind,
      ends: flows.map(rated.verdicts),
      during: flows.map((flow) => answer.kind === "proved" && answer.proof.lookup(flow)?.verdicts),
    },
  };
}

function requireReach(text: string): readonly Invariant[] {
  const prefix = parseIpPrefix(text);
  const from = { kind: "host", host: hostId("n1") } as const;
  return prefix === null
    ? []
    : [
        {
          from,
          to: { kind: "prefix", prefix },
          expect: "delivered",
          why: "backups",
          source: { file: "pointsman.yaml", line: 1, column: 1 },
        },
      ];
}

it("Exchanging nodes together with the networks that only they route to changes no result", async () => {
  let folded = 0;
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom(...NODES), fc.constantFrom(...ODD)), { maxLength: 2 }),
      fc.subarray(OF_ROUTER, { maxLength: 1 }),
      fc.constantFrom("", "", "172.16.4.0/24"),
      fc.boolean(),
      (odd, ofRouter, named, isAdded) => {
        const bare = buildSite(() => null, ofRouter);
        const routed = buildSite((node) => new Map(odd).get(node) ?? USUAL, ofRouter);
        const [before, after] = isAdded ? [bare, routed] : [routed, bare];
        const found = findChanges(before, after);
        const changes = found.kind === "found" ? found.changes : [];
        const change = { before, after, changes, clusters: [], invariants: requireReach(named) };
        const [short, full] = [
          conclude(change),
          conclude({ ...change, unlike: new Set(before.hosts.keys()) }),
        ];
        expect(changes).toHaveLength(NODES.length);
        expect(short.found).toEqual(full.found);
        if (short.classes < full.classes) folded += 1;
      },
    ),
    { numRuns: runs(120) },
  );
  expect(folded).toBeGreaterThan(runs(120) / 3);
});
