import fc from "fast-check";
import { expect, it } from "vitest";
import { type Flow, type Host, type Snapshot, type StagedHost, snapshotIn, viewOf } from "#model/index.js";
import { FAMILIES, familyOf } from "#model/ip/index.js";
import { askPhases, findChanges, type PhaseQuestion, stageChange } from "#plan/search/index.js";
import { evaluateOne, ownedAddresses } from "#simulate/dataplane/index.js";
import { buildSnapshot } from "../../../test/fleet-builder.js";
import { withIpv6 } from "../../../test/ipv6-builder.js";
import { runs } from "../../../test/property-runs.js";
import { buildProve } from "./proof.js";
import { rateMeasured } from "./rate-measured.js";

const node = fc.record({
  subnets: fc.subarray([1, 2], { minLength: 1 }),
  gateway: fc.constantFrom("global", "link-local", "link-local", "none"),
  isDeprecated: fc.boolean(),
  hasRoute: fc.boolean(),
});

/** Two similar nodes and a third behind a router, each with one or both of its LAN's subnets. */
const sites = fc
  .record({ near: node, far: node, subnets: fc.subarray([1, 2], { minLength: 1 }) })
  .map(({ near, far, subnets }) => {
    const nodes = [
      ["a", 1, 2, near],
      ["b", 1, 3, near],
      ["c", 2, 2, far],
    ] as const;
    const plain = buildSnapshot({
      r: {
        links: {
          e1: { on: "lan1", addresses: ["10.1.0.1/24"] },
          e2: { on: "lan2", addresses: ["10.2.0.1/24"] },
        },
        sysctls: { ip_forward: 1, "conf.all.forwarding": 1, "conf.default.forwarding": 1 },
      },
      ...Object.fromEntries(
        nodes.map(([id, lan, number, { hasRoute }]) => [
          id,
          {
            links: { e0: { on: `lan${lan}`, addresses: [`10.${lan}.0.${number}/24`] } },
            routes: [`${hasRoute ? "10.0.0.0/8" : "default"} via 10.${lan}.0.1`],
          },
        ]),
      ),
    });
    return withIpv6(plain, {
      r: [
        "sysctl conf.all.forwarding 1",
        ...["fe80::1/64 dev e1", "fe80::1/64 dev e2", "fd21::1/64 dev e2", "fd22::1/64 dev e2"].map(
          (text) => `addr ${text}`,
        ),
        ...subnets.map((subnet) => `addr fd1${subnet}::1/64 dev e1`),
      ],
      ...Object.fromEntries(
        nodes.map(([id, lan, number, own]) => [
          id,
          [
            ...own.subnets.map(
              (subnet) =>
                `addr fd${lan}${subnet}::${number}/64 dev e0${own.isDeprecated && subnet === 2 ? " deprecated" : ""}`,
            ),
            ...(own.gateway === "none"
              ? []
              : [
                  `route default via ${own.gateway === "global" ? `fd${lan}${own.subnets[0]}::1` : "fe80::1"} dev e0`,
                ]),
          ],
        ]),
      ),
    });
  });

function statesOf(hosts: readonly StagedHost[]): readonly (readonly Host[])[] {
  return hosts.reduce<readonly (readonly Host[])[]>(
    (all, { stages }) => all.flatMap((state) => stages.map((stage) => [...state, stage])),
    [[]],
  );
}

function fails(state: Snapshot, { from, to }: Flow): boolean {
  return evaluateOne(snapshotIn(state, familyOf(to)), from, to).verdict !== "delivered";
}

function isSafeByBruteForce({ hosts, whole, segments, demandOf }: PhaseQuestion): boolean {
  const stages = whole.flatMap((host) => host.stages);
  const targets = FAMILIES.flatMap((family) => ownedAddresses(stages.map((stage) => viewOf(stage, family))));
  const flows = hosts
    .flatMap(({ id: from }) => targets.map((to) => ({ from, to })))
    .filter((flow) => demandOf(flow) !== null);
  return statesOf(hosts).every((state) => {
    const snapshot = { hosts: new Map(state.map((host) => [host.id, host])), segments };
    return !flows.some((flow) => fails(snapshot, flow));
  });
}

it("The proof of a dual-stack phase equals brute force, and each counterexample names a state that fails", () => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(sites, sites, fc.array(fc.nat(7), { minLength: 4, maxLength: 4 }), (before, after, cuts) => {
      const found = findChanges(before, after);
      if (found.kind !== "found") throw new Error(JSON.stringify(found));
      const asked = {
        before,
        after,
        changes: found.changes,
        clusters: [],
        invariants: [],
        strategy: "live",
      } as const;
      const rated = rateMeasured(asked);
      const steps = found.changes.map(({ host, operations: { length } }, place) => {
        const fromStage = (cuts[place] ?? 0) % length;
        return { host, fromStage, toStage: Math.min(length, fromStage + 2) };
      });
      const lead = steps.map(({ host, fromStage }) => ({ host, fromStage: 0, toStage: fromStage }));
      const all = askPhases(stageChange(asked, rated.rate), [{ steps: lead }, { steps }])(1);
      const demandOf = (flow: Flow): "delivered" | null =>
        !flow.follows && all.demandOf(flow) === "delivered" ? "delivered" : null;
      const answer = buildProve(rated)({ ...all, demandOf });
      // Brute force has no caches.
      fc.pre(answer.kind !== "hazard" || answer.witness.memories.length === 0);
      seen.add(answer.kind);
      expect(answer.kind).toBe(isSafeByBruteForce({ ...all, demandOf }) ? "proved" : "hazard");
      if (answer.kind !== "hazard") return;
      const state = [...answer.witness.state().histories.values()].flatMap((history) => history.slice(-1));
      expect(
        fails({ ...before, hosts: new Map(state.map((host) => [host.id, host])) }, answer.witness.flow),
      ).toBe(true);
    }),
    { numRuns: runs(300) },
  );
  expect(seen).toEqual(new Set(["proved", "hazard"]));
});
