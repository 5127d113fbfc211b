import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { HostId, StagedHost } from "#model/index.js";
import { type Ip, ipv4 } from "#model/ip/index.js";
import {
  buildWorld,
  classifyHosts,
  evaluateFlow,
  ownedAddresses,
  type Verdict,
} from "#simulate/dataplane/index.js";

import { allStates } from "../../../test/builders/brute-force.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type StagedNetwork, stagedNetwork } from "../../../test/builders/random-network.js";
import { symmetricNetwork } from "../../../test/builders/symmetric-network.js";
import { type PhaseProof, provePhase } from "./index.js";

const RUNS = runs(150);

/** Unowned addresses: one outside all networks, and one among each node's pods. */
function outsideOf({ hosts }: StagedNetwork): readonly Ip[] {
  return [ipv4(0x09090909), ...hosts.map((_, node) => ipv4(0x0a2a0000 + node * 256 + 77))];
}

function prove(network: StagedNetwork, labels: ReadonlyMap<HostId, string>): PhaseProof {
  return provePhase({
    ...network,
    outside: outsideOf(network),
    demandOf: () => "any",
    labels,
    maxWalks: 1e7,
  });
}

/** The verdicts of every flow to every owned and outside address. */
function verdictsOf(
  network: StagedNetwork,
  labels: ReadonlyMap<HostId, string>,
): ReadonlyMap<string, readonly Verdict[]> {
  const proof = prove(network, labels);
  expect(proof.kind).toBe("proved");
  const targets = [...ownedAddresses(network.hosts.flatMap(({ stages }) => stages)), ...outsideOf(network)];
  return new Map(
    network.hosts.flatMap(({ id }) =>
      targets.map((to) => [
        `${id} ${to}`,
        proof.kind === "proved" ? (proof.lookup({ from: id, to })?.verdicts ?? []) : [],
      ]),
    ),
  );
}

function apart({ hosts }: StagedNetwork): ReadonlyMap<HostId, string> {
  return new Map(hosts.map(({ id }) => [id, id]));
}

describe("The proof with equivalent hosts folded", () => {
  it("matches the unfolded proof for every flow", async () => {
    const seen = { folded: 0, meshes: 0 };
    await fc.assert(
      fc.property(fc.oneof(symmetricNetwork(5, 2), stagedNetwork(5, 3)), (network) => {
        const { names } = classifyHosts(network.hosts, network.segments);
        if (new Set(names).size < names.length) {
          seen.folded += 1;
          if (network.hosts.some(({ stages }) => (stages[0]?.fdb.length ?? 0) > 1)) seen.meshes += 1;
        }
        expect(verdictsOf(network, new Map())).toEqual(verdictsOf(network, apart(network)));
      }),
      { numRuns: RUNS },
    );
    expect(seen.folded).toBeGreaterThan(0);
    expect(seen.meshes).toBeGreaterThan(0);
  });

  it("matches brute force for every flow", async () => {
    await fc.assert(
      fc.property(symmetricNetwork(4, 2), (network) => {
        const folded = verdictsOf(network, new Map());
        const expected = bruteForce(network);
        for (const [flow, verdicts] of expected) expect(new Set(folded.get(flow)), flow).toEqual(verdicts);
      }),
      { numRuns: Math.ceil(RUNS / 3) },
    );
  });
});

function bruteForce(network: StagedNetwork): ReadonlyMap<string, ReadonlySet<Verdict>> {
  const targets = [...ownedAddresses(network.hosts.flatMap(({ stages }) => stages)), ...outsideOf(network)];
  const seen = new Map<string, Set<Verdict>>();
  for (const state of allStates(network.hosts)) evaluateState(network, state, { targets, seen });
  return seen;
}

function evaluateState(
  { segments }: StagedNetwork,
  state: readonly StagedHost[],
  { targets, seen }: { readonly targets: readonly Ip[]; readonly seen: Map<string, Set<Verdict>> },
): void {
  const world = buildWorld(state, segments);
  for (const [host, { id }] of state.entries()) {
    for (const to of targets) {
      const key = `${id} ${to}`;
      const known = seen.get(key) ?? new Set<Verdict>();
      seen.set(key, known);
      for (const verdict of evaluateFlow(world, { host, to }, false).verdicts) known.add(verdict);
    }
  }
}
