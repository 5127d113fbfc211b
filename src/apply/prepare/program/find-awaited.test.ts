import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { findStages } from "#plan/story/index.js";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { activationBy, PLAN_FIX } from "../../../../test/run/run-parts.js";
import { clusterOf, programOf, readyBetween } from "../../../../test/run/sketched-run.js";
import { withAwaited, withAwaitedTunnels } from "./find-awaited.js";
import type { ReadyPlan } from "./ready-plan.js";

const at = (...addresses: string[]): HostSketch => ({ links: { e0: { on: "lan", addresses } } });
const USUAL = { a: at("10.0.0.1/24"), b: at("10.0.0.2/24") };
const ROUTED = { a: { ...USUAL.a, routes: ["10.8.0.0/16 via 10.0.0.2"] } };
const LEARNT = "10.9.0.0/16 via 10.0.0.9 proto bgp";

type Hosts = Readonly<Record<string, HostSketch>>;

function plan(after: Hosts, before: Hosts = {}, stated: Partial<PlanFile> = {}) {
  const start = { ...USUAL, ...before };
  return readyBetween(buildSnapshot(start), buildSnapshot({ ...start, ...after }), stated);
}

function listAwaited({ phases }: RunProgram): readonly string[] {
  const all = phases.flatMap(
    ({ awaited }) => awaited?.map(({ kind, hosts }) => `${kind} ${hosts}`) ?? "anything",
  );
  return [...new Set(all)];
}

function settlesInEstimate({ plan, ends, steps }: ReadyPlan): boolean {
  const [none, long] = [0, 100].map((settleSeconds) => {
    const gate = { consecutive: 3, settleSeconds, timeoutSeconds: 120 };
    const stages = findStages({ ...plan, ends, phases: steps.map((own) => ({ steps: own, gate })) });
    return stages.reduce((sum, { seconds }) => sum + seconds, 0);
  });
  return none !== long;
}

describe("The gates of a run wait", () => {
  const spare = { a: at("10.0.0.1/24", "10.0.0.9/24") };
  const mtu = (name: "a" | "b") => ({ links: { e0: { ...USUAL[name].links?.["e0"], mtu: 9000 } } });

  it.each([
    ["for nothing after a route", plan(ROUTED), []],
    ["for nothing after a new address", plan(spare), []],
    ["for nothing after the removal of one", plan(USUAL, spare), []],
    [
      "for the pod network if a node loses one",
      plan(USUAL, spare, { clusters: [clusterOf(["a"], [])] }),
      ["pod-network a"],
    ],
    [
      "for old ARP entries of an address that moves",
      plan({ ...USUAL, b: at("10.0.0.2/24", "10.0.0.9/24") }, spare),
      ["arp-entry b"],
    ],
    ["for resized links", plan({ a: mtu("a"), b: mtu("b") }), ["link a,b"]],
    [
      "for a host's own routing daemon",
      plan(
        { a: { ...USUAL.a, routes: [LEARNT, ...ROUTED.a.routes] } },
        { a: { ...USUAL.a, routes: [LEARNT] } },
      ),
      ["routing-daemon a"],
    ],
    ["not for that of another host", plan(ROUTED, { b: { ...USUAL.b, routes: [LEARNT] } }), []],
    [
      "for a session whose address goes",
      plan({ a: USUAL.a }, { ...spare, b: { ...USUAL.b, routes: [LEARNT] } }),
      ["routing-daemon a"],
    ],
    ["for a broken network to recover", plan(ROUTED, {}, { fix: PLAN_FIX }), ["repair a"]],
  ])("%s", (_, ready, expected) => {
    expect(listAwaited(programOf(ready))).toEqual(expected);
    // The time that the plan states lets the same gates settle.
    expect(settlesInEstimate(ready)).toBe(expected.length > 0);
  });

  it.each([
    ["netplan", "a", ["activation a"]],
    ["sysctl", "a", []],
    ["ufw", "a", ["pod-network a"]],
    ["firewalld", "a", ["pod-network a"]],
    ["firewalld", "b", []],
  ] as const)("after an activation of %s on `a`, if the node is `%s`, for %j", (tool, node, expected) => {
    const ready = plan(ROUTED, {}, { clusters: [clusterOf([node], [])] });
    const program = programOf(ready);
    const guarded = { files: [], activations: [activationBy(tool)], checks: [], timeoutSeconds: 60 };
    const phases = program.phases.map((phase) => ({
      ...phase,
      steps: phase.steps.map((step) => ({ ...step, guarded })),
    }));
    expect(listAwaited(withAwaited({ ...program, phases }, ready))).toEqual(expected);
  });
});

it.each([
  ["tailscale0", ["100.64.0.1/32", "100.64.0.2/32"]],
  ["flannel-wg", undefined],
  ["e1", undefined],
])("The networks behind `%s` that a VPN may have to find again are %j", (link, expected) => {
  const links = { ...USUAL.a.links, [link]: { addresses: ["100.64.0.1/32"] } };
  const live = buildSnapshot({ a: { links, routes: [`100.64.0.2/32 dev ${link} table 52`] } });
  const { phases } = withAwaitedTunnels(programOf(plan(ROUTED)), [live]);
  expect(phases.map(({ awaited }) => awaited?.find(({ kind }) => kind === "tunnel")?.networks)).toEqual([
    expected,
  ]);
});
