import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { buildWorld, ownedAddresses, type Verdict } from "#simulate/dataplane/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { stagedNetwork } from "../../../test/builders/random-network.js";
import { enumerateFlow } from "./enumerate.js";
import { isDeliveredByUnion } from "./union-graph.js";

const RUNS = runs(150);

describe("isDeliveredByUnion against the enumeration of all states", () => {
  it("never certifies a flow that some state does not deliver, and certifies many", () => {
    let certified = 0;
    fc.assert(
      fc.property(stagedNetwork(5, 3), ({ hosts, segments }) => {
        const world = buildWorld(hosts, segments);
        for (const to of ownedAddresses(hosts.flatMap(({ stages }) => stages))) {
          for (const host of hosts.keys()) {
            if (!isDeliveredByUnion(world, { host, to }, { left: 1e6 })) continue;
            certified += 1;
            const verdicts = new Set<Verdict>();
            enumerateFlow(world, { host, to }, { left: 1e7 }, ({ verdict }) => {
              verdicts.add(verdict);
              return false;
            });
            expect([...verdicts], `${host} to ${to}`).toEqual(["delivered"]);
          }
        }
      }),
      { numRuns: RUNS },
    );
    // 150 runs certify about 190 flows, give or take 36. A third is far below random variation, and far above zero.
    expect(certified).toBeGreaterThan(RUNS / 3);
  });
});
