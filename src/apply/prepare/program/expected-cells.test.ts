import { expect, it } from "vitest";
import { hostId, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import {
  asNames,
  DEVICE_LINK,
  lanOf,
  onLan,
  plannedPhase,
  readyWith,
  runBy,
  withFields,
} from "../../../../test/run/run-parts.js";
import { choosePairs, expectCells } from "./expected-cells.js";
import { choosePeers, type GatePeers } from "./peers.js";
import type { ReadyPlan } from "./ready-plan.js";

const LAN = lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24" });

function pairsOf(states: ReadyPlan["states"], stated: Partial<PlanFile> = {}, peers?: GatePeers): string[] {
  const ready = readyWith(states, stated);
  return choosePairs(ready.plan, states, peers ?? choosePeers(ready, {})).map(
    ({ from, to }) => `${from} ${formatIp(to)}`,
  );
}

it("Hosts with a login probe old and new addresses, but none that is lent or behind a device", () => {
  const others = {
    r: { links: { ...onLan("10.0.0.9/24").links, wan: { addresses: ["192.0.2.1/24"] }, ...DEVICE_LINK } },
    "port:a/e0": {},
  };
  const probes = [
    { host: "a", link: "e0", to: "10.0.0.7", isTemporary: true as const, peer: null, bytes: null },
  ];
  expect(
    pairsOf([lanOf({ a: "10.0.0.2/24", ...others }), lanOf({ a: "10.0.0.1/24 10.0.0.7/24", ...others })], {
      switchSteps: [{ need: "vlan", beforePhase: 1, segment: "lan", ports: [], probes }],
    }),
  ).toEqual(["a 10.0.0.1", "a 10.0.0.2", "a 10.0.0.9"]);
});

it("Only proved and static IPv6 is probed, from the hosts that have some", () => {
  const six = withIpv6(lanOf({ a: "fd00::1/64", b: "" }), { b: ["addr fd00::2/64 dynamic dev e0"] });
  expect(pairsOf([six])).toEqual([]);
  expect(pairsOf([six], { phases: [plannedPhase({ expectedIpv6: [] })] })).toEqual(["a fd00::1"]);
});

it.each([
  [10, 1],
  [20, 2],
])("Of %i kinds of flows of one host, one in %i is probed", (length, step) => {
  const all = Array.from({ length }, (_, at) => `10.0.0.${at + 1}`);
  const phases = [plannedPhase({ expected: all.map((to) => ({ from: "a", to, during: [], after: [] })) })];
  expect(pairsOf([lanOf({ a: all.map((to) => `${to}/24`).join(" ") })], { phases }, new Map())).toEqual(
    all.filter((_, at) => at % step === 0).map((to) => `a ${to}`),
  );
});

it("The end of a tunnel is not probed while its backend is replaced", () => {
  const state = lanOf({
    a: { links: { ...onLan("10.0.0.1/24").links, "flannel.1": { addresses: ["10.42.0.0/32"] } } },
  });
  expect(pairsOf([state])).toEqual(["a 10.0.0.1", "a 10.42.0.0"]);
  expect(
    pairsOf([
      withFields(state, {
        a: runBy("k3s", { settings: { kind: "backend", backend: "vxlan", isAgent: false } }),
      }),
    ]),
  ).toEqual(["a 10.0.0.1"]);
});

it.each<[string, Snapshot, string[]]>([
  ["a reply", LAN, ["a 10.0.0.2"]],
  ["a loss if the reply has no route", lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/32" }), ["a 10.0.0.2 lost"]],
  [
    "nothing if either of two hosts may answer",
    lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24", c: onLan("10.0.0.2/24", "blackhole 10.0.0.1/32 table 255") }),
    ["a 10.0.0.2 any"],
  ],
  [
    "nothing of a host that is not modelled",
    withFields(LAN, {
      b: { unmodelled: [{ code: "t/x", severity: "unmodelled", message: "", source: null, hint: "" }] },
    }),
    ["a 10.0.0.2 any"],
  ],
  ["no probe from a missing host", lanOf({ b: "10.0.0.2/24" }), []],
])("A gate expects %s", (_, state, expected) => {
  expect(asNames(expectCells(state, [{ from: hostId("a"), to: ip("10.0.0.2") }]))).toEqual(expected);
});
