import { describe, expect, it } from "vitest";
import {
  type RunPolicy,
  type RunProgram,
  renderEntry,
  sealEntry,
  verifyJournal,
} from "#apply/engine/index.js";
import type { Operation } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  changeBy,
  hostIn,
  partOf,
  quorumOf,
  readyFrom,
  runPhases,
  USUAL_GATE,
} from "../../../../test/run/run-parts.js";
import { clusterOf, programOf, readyBetween } from "../../../../test/run/sketched-run.js";
import { shortenIfLight } from "./light-change.js";

const link = (on: string, ...addresses: string[]) => ({ on, addresses });

/** The server `s` and the agent `near` share a subnet. The agent `far` is behind the router. */
function network(changed: Readonly<Record<string, HostSketch>> = {}) {
  const host = (name: string, subnet: number, number: number): HostSketch => ({
    links: { e0: link(`net${subnet}`, `10.0.${subnet}.${number}/24`) },
    routes: [`default via 10.0.${subnet}.1`],
    ...changed[name],
  });
  const links = {
    e0: link("net0", "10.0.0.1/24", "10.0.0.2/24"),
    e1: link("net1", "10.0.1.1/24", "10.0.1.2/24"),
  };
  const r = { links, sysctls: { ip_forward: 1 } };
  return buildSnapshot({ r, s: host("s", 0, 10), near: host("near", 0, 11), far: host("far", 1, 12) });
}

function build(changed: Record<string, HostSketch>, policy: Partial<RunPolicy> = {}): RunProgram {
  const clusters = [clusterOf(["s"], ["near", "far"])];
  return programOf(readyBetween(network(), network(changed), { clusters }), policy);
}

const GATEWAY = { routes: ["default via 10.0.0.2"] };

describe("A change", () => {
  it.each<[string, Record<string, HostSketch>]>([
    ["a gateway that does not lead to a server", { near: GATEWAY }],
    ["a route out of the cluster", { s: { routes: ["default via 10.0.0.1", "10.8.0.0/16 via 10.0.0.2"] } }],
  ])("of %s is light, with the usual rollback timer", (_, changed) => {
    expect(build(changed)).toMatchObject({
      light: { endsWatchEarly: true },
      phases: [{ gate: { consecutive: 3, settleSeconds: 1 } }],
      policy: { deadlineSeconds: 200 },
    });
  });

  it.each<[string, Record<string, HostSketch>]>([
    ["an agent's way to its server", { far: { routes: ["default via 10.0.1.2"] } }],
    ["a server's way to its agent", { s: GATEWAY }],
    [
      "a route in another table",
      { near: { routes: ["default via 10.0.0.1", "default via 10.0.0.2 table 100"] } },
    ],
    ["a prefix length", { near: { links: { e0: link("net0", "10.0.0.11/25") } } }],
    ["ARP settings", { near: { sysctls: { "conf.e0.proxy_arp": 1 } } }],
  ])("of %s keeps the full waits", (_, changed) => {
    const { light, phases, policy } = build(changed);
    expect([light, phases[0]?.gate.settleSeconds, policy.logWatchSeconds]).toEqual([undefined, 5, 120]);
  });

  it("is not light in a run that does more, or moves a path to a virtual address", () => {
    const ready = readyBetween(network(), network({ near: GATEWAY }));
    const { light: _, ...program } = programOf(ready);
    const plans: readonly Partial<PlanFile>[] = [
      {},
      { strategy: "full-stop" },
      { guarded: { batches: [] } },
      { quorums: [{ ...quorumOf({ s: "10.0.0.10" }), movesIn: 1 }] },
    ];
    const isLight = (more: Partial<PlanFile>) =>
      shortenIfLight(program, { ...ready, plan: { ...ready.plan, ...more } }, {}).light;
    expect(plans.filter(isLight)).toEqual([{}]);
    expect(shortenIfLight({ ...program, movingAddresses: ["10.0.1.99"] }, ready, {}).light).toBeUndefined();
  });

  it("that is light can be read back from its journal", () => {
    const entry = sealEntry(null, { kind: "begin", by: "me", program: build({ near: GATEWAY }) }, "");
    expect(verifyJournal(renderEntry(entry))).toEqual({ ok: true, value: [entry] });
  });

  it("keeps a log watch that the operator has set, even to the default", () => {
    expect(build({ near: GATEWAY }, { logWatchSeconds: 120 }).light).toEqual({ endsWatchEarly: false });
  });
});

describe("A change of routes", () => {
  const lan = withIpv6(network(), { near: ["addr fd00::2/64 dev e0", "route default via fd00::1"] });
  const gateway = "route replace default via 10.0.0.2 dev e0";
  const program = programWith({ phases: runPhases({}, { gate: { ...USUAL_GATE, settleSeconds: 9 } }) });

  it.each<[string, Operation | string, string[], boolean]>([
    ["with a flush of neighbours", { kind: "neighbour-flush", link: null }, [], true],
    ["with a flush of the route cache", { kind: "route-cache-flush" }, [], true],
    ["in both families", "-6 route replace default via fd00::9 dev e0", [], true],
    [
      "to a virtual IPv6 address",
      "-6 route replace default via fd00::9 dev e0",
      ["10.0.0.99", "fd09::1"],
      false,
    ],
    ["with an MTU", "link set e0 mtu 1400", [], false],
  ])("%s is light only if nothing can fail late", (_, operation, movingAddresses, isLight) => {
    const steps = [
      changeBy(hostIn(lan, "near"), gateway, operation),
      changeBy(hostIn(lan, "far"), { kind: "route-cache-flush" }),
    ].map((each) => partOf(each));
    const { phases } = shortenIfLight({ ...program, movingAddresses }, readyFrom(lan, {}, steps), {});
    expect(phases.map(({ gate }) => gate.settleSeconds)).toEqual([isLight ? 1 : 5, 9]);
  });

  it("to a member of corosync is not light", () => {
    const ready = readyFrom(lan, { quorums: [quorumOf({ far: "10.0.1.12" })] }, [
      partOf(changeBy(hostIn(lan, "near"), gateway)),
    ]);
    expect(shortenIfLight(program, ready, {})).toEqual(program);
  });
});
