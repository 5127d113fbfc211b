import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { type HostSketch, net } from "../../../../test/builders/fleet-builder.js";
import {
  DEVICE_LINK,
  invariantOf,
  lanOf,
  onLan,
  plannedPhase,
  quorumOf,
  readyWith,
  runBy,
  withFields,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { choosePeers } from "./peers.js";
import type { ReadyPlan } from "./ready-plan.js";

const range = (length: number) => Array.from({ length }, (_, at) => at);
const names = (...numbers: number[]) => numbers.map((at) => `n${at}`);
const plain = (at: number, ...routes: string[]) => onLan(`10.0.0.${at + 100}/24`, ...routes);
const fleet = (sketch: (at: number) => HostSketch = plain, size = 20) =>
  lanOf(Object.fromEntries(range(size).map((at) => [`n${at}`, sketch(at)])));
const routing = (...routes: string[]) => fleet((at) => plain(at, ...(at === 0 ? routes : [])));
const LAN = fleet();

function peersOf(ready: ReadyPlan, host = 0): number[] {
  return [...(choosePeers(ready, {}).get(hostId(`n${host}`)) ?? [])]
    .map((name) => Number(name.slice(1)))
    .sort((a, b) => a - b);
}

/** The peers of `n0` besides itself, its neighbours and the host opposite. */
const added = (ready: ReadyPlan) => peersOf(ready).filter((at) => ![0, 1, 10, 19].includes(at));

it("All pairs are measured in a small fleet or on request, without the wiring", () => {
  expect(peersOf(readyWith([fleet(plain, 16)]))).toEqual(range(16));
  expect(choosePeers(readyWith([LAN]), { allPairs: true }).get(hostId("n0"))?.size).toBe(20);
  expect([...choosePeers(readyWith([lanOf({ a: "", "port:a/e0": "" })]), {}).keys()]).toEqual(["a"]);
});

it("A host of a large fleet probes its neighbours and the host opposite", () => {
  expect([0, 5].map((at) => peersOf(readyWith([LAN]), at))).toEqual([
    [0, 1, 10, 19],
    [4, 5, 6, 15],
  ]);
});

it.each<[string, Partial<PlanFile>, number[]]>([
  ["the operator's host", { operator: "n5" }, [5]],
  ["no operator outside the fleet", { operator: "n99" }, []],
  [
    "the members of its quorum",
    { quorums: [quorumOf({ n0: "10.0.0.100", n7: "10.0.0.107", n99: "10.0.0.9" })] },
    [7],
  ],
  [
    "the hosts that invariants name with it",
    {
      invariants: [
        invariantOf("n0", "n4", "delivered"),
        invariantOf("n6", "n0", "lost"),
        invariantOf("any", "n8", "lost"),
      ],
    },
    [4, 6, 8],
  ],
  [
    "each owner of a named prefix",
    { invariants: [invariantOf("n0", "10.0.0.104/30", "delivered")] },
    [4, 5, 6, 7],
  ],
  [
    "no host for an exemption or a rule about all",
    { invariants: [invariantOf("n0", "n4", "free"), invariantOf("any", "any", "delivered")] },
    [],
  ],
])("It also probes %s", (_, plan, expected) => {
  expect(added(readyWith([LAN], plan))).toEqual(expected);
});

it("A server, and a host that must reach all, probes every host", () => {
  expect(
    peersOf(readyWith([LAN], { clusters: [clusterOf(names(0, 1, 2, 3, 4), names(...range(20).slice(5)))] })),
  ).toEqual(range(20));
  expect(peersOf(readyWith([LAN], { invariants: [invariantOf("n0", "any", "delivered")] }))).toEqual(
    range(20),
  );
});

it("An invariant about more than 20,000 pairs is sampled", () => {
  expect(
    peersOf(readyWith([fleet(plain, 150)], { invariants: [invariantOf("any", "10.0.0.0/24", "delivered")] })),
  ).toEqual([0, 1, 75, 149]);
});

const mesh = (size: number) => range(size).map((at) => `10.9.${at}.0/24 via 10.0.0.${at === 0 ? 105 : at}`);
const withPods = (route: string) =>
  withFields(routing(route), {
    n0: runBy("k3s", { podNetworks: [net("10.42.0.0/16"), net("10.44.0.0/16")] }),
  });
const BEHIND = "10.0.0.112/30 via 10.0.0.105";

it.each<[string, ReadyPlan["states"], number[]]>([
  ["its gateway", [routing(BEHIND), routing(BEHIND)], [5]],
  ["two hosts behind a route that changes", [LAN, routing(BEHIND)], [5, 13, 14]],
  ["both hosts behind a new on-link route", [LAN, routing("10.0.0.112/31 dev e0")], [12, 13]],
  ["one of 16 gateways", [routing(...mesh(16))], [5]],
  [
    "in a mesh only the gateway of a changed route",
    [routing(...mesh(17)), routing(...mesh(17), "10.8.0.0/16 via 10.0.0.107")],
    [7],
  ],
  [
    "in a mesh also the default gateway",
    [fleet((at) => plain(at, ...mesh(17), "default via 10.0.0.107"))],
    [7],
  ],
  ["no gateway to pods", [withPods("10.42.0.0/16 via 10.0.0.105")], []],
  ["the gateway to more than the pods", [withPods("10.42.0.0/15 via 10.0.0.105")], [5]],
  ["the gateway to another network", [withPods("10.43.0.0/16 via 10.0.0.105")], [5]],
  ["no host for a route of the kernel", [routing(`${BEHIND} proto kernel`)], []],
  [
    "no host for an address that all have",
    [fleet((at) => onLan(`10.0.0.${at + 100}/24 172.17.0.1/16`, "default via 172.17.0.1"))],
    [],
  ],
  ["no host for a subnet of its own", [fleet((at) => onLan(`10.0.0.${at + 100}/24 10.1.${at}.1/24`))], []],
])("Its routes add %s", (_, states, expected) => {
  expect(added(readyWith(states))).toEqual(expected);
});

const withLinks = (links: (at: number) => HostSketch["links"]) =>
  fleet((at) => ({ links: { ...plain(at).links, ...((at === 5 || at === 15) && links(at)) } }));

it.each<[string, ReadyPlan]>([
  ["subnet", readyWith([withLinks((at) => ({ e1: { addresses: [`10.1.0.${at}/24`] } }))])],
  ["segment", readyWith([withLinks(() => ({ e1: { on: "storage" } }))])],
  ["lack of a login", readyWith([withLinks(() => DEVICE_LINK)])],
  ["gateway", readyWith([fleet((at) => plain(at, `default via 10.0.0.${at % 10 === 5 ? 1 : 2}`))])],
  [
    "change",
    readyWith([LAN], {
      phases: [plannedPhase({ steps: names(5, 15).map((host) => ({ host, operations: [], revert: [] })) })],
    }),
  ],
])("Two hosts that differ by their %s are a class, which all others probe", (_, ready) => {
  expect(peersOf(ready, 5)).toEqual(range(20));
  expect(peersOf(ready)).toEqual([0, 1, 5, 10, 15, 19]);
});

it("Of many classes, a host probes the next six, and the next host of its class the six after those", () => {
  const classed = (count: number, size: number) =>
    readyWith([fleet((at) => plain(at, `default via 10.0.0.${(at % count) + 1}`), size)]);
  expect(peersOf(classed(20, 20))).toEqual([0, 1, 2, 3, 4, 5, 6, 14, 15, 16, 17, 18, 19]);
  expect(peersOf(classed(30, 31), 30)).toEqual([0, 7, 8, 9, 10, 11, 12, 24, 25, 26, 27, 28, 29, 30]);
});

it("A new default route adds its gateway", () => {
  expect(added(readyWith([LAN, fleet((at) => plain(at, "default via 10.0.0.107"))]))).toEqual([7]);
});
