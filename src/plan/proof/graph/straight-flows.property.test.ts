import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Segment, StagedHost } from "#model/index.js";
import { buildWorld, evaluateFlow, type FlowResult } from "#simulate/dataplane/index.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { buildStaged, stagedNetwork } from "../../../../test/builders/random-network.js";
import { reroutedNetwork } from "../../../../test/builders/rerouted-network.js";
import { buildStraightEvaluator } from "./straight-flows.js";

describe("buildStraightEvaluator", () => {
  it("returns the same verdicts, paths, drops and redirects as the walks", async () => {
    const rerouted = fc.noBias(fc.nat()).map((seed) => {
      const { whole: hosts, segments } = reroutedNetwork(seed);
      return { hosts, segments };
    });
    let read = 0;
    await fc.assert(
      fc.property(fc.oneof(rerouted, stagedNetwork(5, 3)), (network) => {
        read += compare(network, [...network.hosts.keys()]).length;
      }),
      { numRuns: runs(100) },
    );
    expect(read).toBeGreaterThan(0);
  });

  it("lets a packet make 64 hops and no more", () => {
    const row = Array.from({ length: 67 }, (_, at) => ({
      links: {
        left: { on: `s${at}`, addresses: [`10.0.${at}.2/24`] },
        right: { on: `s${at + 1}`, addresses: [`10.0.${at + 1}.1/24`] },
      },
      routes: [
        `10.0.0.0/24 via 10.0.${at}.1 metric 1`,
        `default via 10.0.${at + 1}.2`,
        `10.0.1.0/24 via 10.0.${at}.1 metric 1`,
      ],
      sysctls: { ip_forward: 1 },
    }));
    const flows = compare(buildStaged(row.map((host) => [host])), [0]);
    expect(flows.filter(({ hops }) => hops[0]?.rule === "TTL").map(({ to }) => to)).toEqual([
      "10.0.65.2",
      "10.0.66.1",
      "10.0.66.2",
      "10.0.67.1",
    ]);
  });
});

/** Compares the flows of some senders in the last state, and returns those that were read from the graphs. */
function compare(
  { hosts, segments }: { readonly hosts: readonly StagedHost[]; readonly segments: readonly Segment[] },
  senders: readonly number[],
): readonly FlowResult[] {
  const world = buildWorld(
    hosts.map(({ id, stages }) => ({ id, stages: stages.slice(-1) })),
    segments,
  );
  const keys = senders.flatMap((host) => [...world.owners.keys()].map((to) => ({ host, to })));
  const flows = keys.map(buildStraightEvaluator(world, segments));
  const walked = keys.map((key) => evaluateFlow(world, key, true));
  expect(flows.map(summarise)).toEqual(walked.map(summarise));
  return flows.filter(({ hops }, at) => hops.length !== walked[at]?.hops.length);
}

function summarise({ hops, findings, ...rest }: FlowResult): string {
  const drop = hops.findLast(({ decision }) => decision === "drop");
  return JSON.stringify([rest, drop, findings.filter((finding) => finding.includes("redirect"))]);
}
