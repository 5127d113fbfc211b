import { expect, it } from "vitest";
import { buildCheckInput, runChecks } from "#checks/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { refuseTakenAddresses } from "./taken-addresses.js";

type Caches = Readonly<Partial<Record<"a" | "b" | "far", readonly string[]>>>;

function network(caches: Caches, ...more: readonly string[]): Network {
  const host = (on: string, addresses: readonly string[], neighbours: readonly string[] = []) => ({
    links: { eth0: { on, addresses } },
    neighbours,
  });
  const snapshot = buildSnapshot({
    a: host("main", ["10.0.0.1/24", ...more], caches.a),
    b: host("main", ["10.0.0.2/24"], caches.b),
    far: host("other", ["10.0.0.3/24"], caches.far),
  });
  const unread = {
    fleet: null,
    configurations: new Map(),
    tree: null,
    issues: [],
    damage: [],
    assumptions: [],
  };
  return { ...unread, snapshot, placeOf: (source) => source };
}

const entry = (last: number, mac = "02:99:00:00:00:60", state = "reachable"): string =>
  `10.0.0.${last} lladdr ${mac} dev eth0 nud ${state}`;

it.each<[string, Caches, readonly string[]]>([
  ["its own cache has it", { a: [entry(60)] }, ["10.0.0.60"]],
  ["two caches have it", { a: [entry(60)], b: [entry(60, undefined, "stale")] }, ["10.0.0.60"]],
  ["another host's cache has it", { b: [entry(60)] }, ["10.0.0.60"]],
  ["the caches have other addresses", { a: [entry(61)] }, []],
  ["its owner has stopped answering", { a: [entry(60, undefined, "failed")] }, []],
  ["the cache is on another segment", { far: [entry(60)] }, []],
  ["a proxy answers for it", { b: [60, 70, 80, 90].map((last) => entry(last)) }, []],
])("A host takes an address, and %s", (_, caches, subjects) => {
  const ends = { before: network(caches), after: network(caches, "10.0.0.60/24") };
  expect(refuseTakenAddresses(ends).flatMap((each) => each.subjects)).toEqual(subjects);
  const findings = runChecks(buildCheckInput({ ...ends.after, booted: null, today: ends.before.snapshot }));
  expect(findings.map(({ rule }) => rule)).not.toContain("neighbour-not-owner");
});
