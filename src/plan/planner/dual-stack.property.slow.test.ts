import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  type Flow,
  type Host,
  mapHosts,
  type Snapshot,
  type StagedHost,
  snapshotIn,
  viewOf,
  withView,
} from "#model/index.js";
import { FAMILIES, familyOf, formatIp, IPV6 } from "#model/ip/index.js";
import { askPhases, findChanges, type PhaseQuestion, stageChange } from "#plan/search/index.js";
import { evaluateOne, ownedAddresses } from "#simulate/dataplane/index.js";
import { filtersOf } from "../../../test/builders/firewall-builder.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { runIpv6, withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { runs } from "../../../test/builders/property-runs.js";
import { randomSource } from "../../../test/lab/random-source.js";
import { fill, some } from "../../../test/netfilter/phrases.js";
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

const MATCH =
  "<!;;> <-s $address/64;-d $address/64;-s $address/127;-s $address;-s $own;-d $own;-s fe80::/10>";
const RULES = [
  `-A <INPUT;FORWARD;OUTPUT> ${MATCH} -j <DROP;DROP;ACCEPT>`,
  `-A <INPUT;OUTPUT> ${MATCH} -p ipv6-icmp -m icmp6 --icmpv6-type <128;129;135;136> -j DROP`,
  "-A <INPUT;FORWARD> -m conntrack --ctstate <INVALID;NEW> -j DROP",
  "-t raw -A PREROUTING ! -d ff00::/8 -m rpfilter --invert -j DROP",
  `-t nat -A POSTROUTING ${MATCH} -j <MASQUERADE;SNAT --to-source $own>`,
  "-t nat -A <PREROUTING;OUTPUT> -d $address -j DNAT --to-destination $address",
];
const SOURCE_ROUTE =
  "route <default;fd00::/8;$address/128> from <$address/128;$own/128;fd11::/64;fd12::/64;fd22::/64> <blackhole;via fe80::1 dev e0>";

/** Gives both ends the same ip6tables rules and source-specific routes. Nodes mostly draw alike, so that they stay in one class. */
function withPolicies(ends: readonly [Snapshot, Snapshot], seed: number): readonly [Snapshot, Snapshot] {
  const views = ends.flatMap((end) => [...snapshotIn(end, IPV6).hosts.values()]);
  const addresses = ownedAddresses(views).map(formatIp);
  const add = (host: Host): Host => {
    const random = randomSource(seed + (seed % 4 === 0 || host.id === "r" ? host.id.charCodeAt(0) : 0));
    const own = ownedAddresses(views.filter(({ id }) => id === host.id)).map(formatIp);
    const draw = (phrase: string): string =>
      fill(random, { addresses, own, links: [], ports: [], macs: [] }, phrase);
    const rules = some(random.between(0, 2), () => draw(random.pick(RULES)));
    const route = draw(
      host.id === "r" ? SOURCE_ROUTE.replace("fe80::1 dev e0", "fe80::9 dev e1") : SOURCE_ROUTE,
    );
    const routed = random.chance(0.3) ? runIpv6(host, route) : host;
    return withView(routed, { ...viewOf(routed, IPV6), ...filtersOf(host, rules, IPV6) });
  };
  return [mapHosts(ends[0], add), mapHosts(ends[1], add)];
}

const changes = fc
  .tuple(fc.tuple(sites, sites), fc.option(fc.nat(), { freq: 4 }))
  .map(([ends, seed]) => (seed === null ? ends : withPolicies(ends, seed)));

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

it("The proof of a dual-stack phase equals brute force, and each counterexample names a state that fails", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(changes, fc.array(fc.nat(7), { minLength: 4, maxLength: 4 }), ([before, after], cuts) => {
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
    { numRuns: runs(400) },
  );
  expect(seen).toEqual(new Set(["proved", "hazard"]));
});
