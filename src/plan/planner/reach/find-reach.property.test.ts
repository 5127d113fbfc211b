import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Flow, Host, Segment, StagedHost } from "#model/index.js";
import { buildChooser, buildWorld, ownedAddresses, startWalk, walkFlow } from "#simulate/dataplane/index.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { randomChange } from "../../../../test/builders/random-change.js";
import { reroutedNetwork } from "../../../../test/builders/rerouted-network.js";
import { stageWithTarget } from "../change-to-rate.js";
import { findReach } from "./find-reach.js";

interface Staged {
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
}

const ofTwoStates = randomChange(2).map(
  (ends): Staged => ({ hosts: stageWithTarget({ ...ends, changes: [] }), segments: ends.before.segments }),
);

/** Only two hosts change, or hardly any flow would be left alone. */
const ofManyStages = fc.tuple(fc.nat(), fc.nat(4)).map(([seed, first]): Staged => {
  const { whole, segments } = reroutedNetwork(seed);
  const hosts = whole.map(({ id, stages }, at) => ({
    id,
    stages: at === first || at === first + 1 ? stages : stages.slice(0, 1),
  }));
  return { hosts, segments };
});

/** Hides what an unchanged host does with packets, as an unread module would. */
function hide(hosts: readonly StagedHost[], hidden: number): readonly StagedHost[] {
  const doubt = {
    code: "nixos/unread",
    severity: "unmodelled",
    message: "Not read.",
    hint: "",
    source: null,
  } as const;
  const blur = (host: Host): Host => ({ ...host, unmodelled: [doubt] });
  return hosts.map((host, at) => (at === hidden ? { ...host, stages: host.stages.map(blur) } : host));
}

function listOutcomes({ hosts, segments }: Staged): (flow: Flow) => readonly string[] {
  const world = buildWorld(hosts, segments);
  return ({ from, to }) => {
    const found = new Set<string>();
    const chooser = buildChooser();
    do {
      const key = { host: world.indexOf.get(from) ?? 0, to };
      const { verdict, path, back } = walkFlow(startWalk(world, chooser, false), key);
      found.add(`${verdict} ${path} ${back}`);
    } while (chooser.advance());
    return [...found].sort();
  };
}

it("A flow that a change cannot reach takes the same paths in every state, whatever an unread host does with it", async () => {
  const counts = { none: 0, tunnel: 0, flow: 0 };
  await fc.assert(
    fc.property(fc.oneof(ofTwoStates, ofManyStages), fc.nat(5), ({ hosts, segments }, hidden) => {
      const start = hosts.map(({ id, stages }) => ({ id, stages: stages.slice(0, 1) }));
      const [now, always] = [start, hosts].map((some) => listOutcomes({ hosts: some, segments }));
      const reachOf = findReach(hide(hosts, hidden), segments);
      for (const { id: from } of hosts)
        for (const to of ownedAddresses(start.flatMap(({ stages }) => stages))) {
          const flow = { from, to };
          const { kind } = reachOf(flow);
          counts[kind] += 1;
          if (kind === "none") expect(always?.(flow), `${from} to ${to}`).toEqual(now?.(flow));
        }
    }),
    { numRuns: runs(400) },
  );
  expect(Math.min(counts.none, counts.flow)).toBeGreaterThan(100);
});
