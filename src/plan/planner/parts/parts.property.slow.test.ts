import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { changeSchema } from "#formats/change/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { storedPlan } from "../../../../test/builders/control-plane.js";
import {
  buildSiteFiles,
  EVERYDAY_CHANGES,
  type EverydayChange,
  editEntries,
  planEntries,
} from "../../../../test/builders/everyday-changes.js";
import { runs } from "../../../../test/builders/property-runs.js";

const change = fc.constantFrom(...(Object.keys(EVERYDAY_CHANGES) as EverydayChange[]));
const site = fc.record({
  distribution: fc.constantFrom("k3s", "kubeadm"),
  nodes: fc.integer({ min: 4, max: 6 }),
});

/** Only a full stop lowers the MTU of k3s, and no plan may take the gateway away. */
const HARMFUL = ["hosts: all, segment: lan, mtu: 1400", "hosts: role=node, gateway: none"];

function isLive(planned: PlanResult | null): boolean {
  const { result, strategy } = planned?.file ?? {};
  return (result === "proved" || result === "guarded") && (strategy ?? "live") === "live";
}

describe("Everyday changes", () => {
  it("use every key of the change file", () => {
    const text = Object.values(EVERYDAY_CHANGES).flat().join();
    const keys = changeSchema.shape.changes.element.keyof().options;
    expect(keys.filter((key) => !text.includes(`${key}: `))).toEqual([]);
  });

  it("that keep the cluster running one after the other do so as one change", async () => {
    await fc.assert(
      fc.property(site, change, change, (given, first, second) => {
        const files = buildSiteFiles(given);
        const [one, other] = [EVERYDAY_CHANGES[first], EVERYDAY_CHANGES[second]];
        // A change file refuses entries that contradict each other, and takes `rename` and `vip` only by themselves.
        const both = planEntries(files, [...one, ...other]);
        fc.pre(both !== null);
        if (isLive(both)) return reprovePlan(storedPlan(both)).kind === "proved";
        const between = isLive(planEntries(files, one)) ? editEntries(files, one) : null;
        return between === null || !isLive(planEntries(between, other));
      }),
      { numRuns: runs(6), endOnFailure: true },
    );
  });

  it("get the same verdict and strategy with more nodes of the same kind", async () => {
    const entries = fc.oneof(
      { weight: 5, arbitrary: change.map((name): readonly string[] => EVERYDAY_CHANGES[name]) },
      fc.subarray(HARMFUL, { minLength: 1, maxLength: 1 }),
    );
    const changes = fc.array(entries, { minLength: 1, maxLength: 2 }).map((all) => all.flat());
    await fc.assert(
      fc.property(site, fc.integer({ min: 3, max: 20 }), changes, (given, more, all) => {
        const [few, many] = [given.nodes, given.nodes + more].map((nodes) => {
          const planned = planEntries(buildSiteFiles({ ...given, nodes }), all);
          return [planned?.outcome.kind, planned?.file?.strategy];
        });
        expect(many).toEqual(few);
      }),
      { numRuns: runs(4), endOnFailure: true },
    );
  });
});
