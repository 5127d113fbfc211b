import { describe, expect, it } from "vitest";
import {
  type RunPolicy,
  type RunProgram,
  renderEntry,
  sealEntry,
  verifyJournal,
} from "#apply/engine/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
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
import { fitWaits } from "./fit-waits.js";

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
  it.each<[string, Record<string, HostSketch>, number, true | undefined]>([
    ["a gateway", { near: GATEWAY }, 1, true],
    ["a server's way to its agent", { s: GATEWAY }, 1, true],
    [
      "a route in another table",
      { near: { routes: ["default via 10.0.0.1", "default via 10.0.0.2 table 100"] } },
      1,
      undefined,
    ],
    ["ARP settings", { near: { sysctls: { "conf.e0.proxy_arp": 1 } } }, 1, undefined],
    ["a node's prefix length", { near: { links: { e0: link("net0", "10.0.0.11/25") } } }, 5, undefined],
  ])("of %s settles only as long as it may go on, and watches no logs", (_, changed, seconds, isOfRoutes) => {
    const program = build(changed);
    const longest = Math.max(...program.phases.map(({ gate }) => gate.settleSeconds));
    expect([longest, program.isOfRoutes, program.unseenHarm]).toEqual([seconds, isOfRoutes, undefined]);
    expect(program.policy).toMatchObject({ deadlineSeconds: 200, logWatchSeconds: 0, readsLogs: true });
  });

  it("is not of routes alone in a run that does more", () => {
    const ready = readyBetween(network(), network({ near: GATEWAY }));
    const plans: readonly Partial<PlanFile>[] = [
      {},
      { strategy: "full-stop" },
      { guarded: { batches: [] } },
      { quorums: [{ ...quorumOf({ s: "10.0.0.10" }), movesIn: 1 }] },
    ];
    const isOfRoutes = (more: Partial<PlanFile>) =>
      fitWaits(programWith({}), { ...ready, plan: { ...ready.plan, ...more } }).isOfRoutes;
    expect(plans.filter(isOfRoutes)).toEqual([{}]);
  });

  it("can be read back from its journal, also as release 0.4.0 wrote it", () => {
    for (const more of [{ unseenHarm: "firewall" }, { light: { endsWatchEarly: true } }] as const) {
      const program = { ...build({ near: GATEWAY }), ...more };
      const entry = sealEntry(null, { kind: "begin", by: "me", program }, "");
      expect(verifyJournal(renderEntry(entry))).toEqual({ ok: true, value: [entry] });
    }
  });

  it("reads no logs if the operator says so", () => {
    expect(build({ near: GATEWAY }, { logWatchSeconds: 0 }).policy.readsLogs).toBeUndefined();
  });
});

describe("A gate", () => {
  const phases = runPhases({ awaited: [] }, { awaited: [], gate: { ...USUAL_GATE, settleSeconds: 9 } }, {});

  it.each<[string, Partial<PlanFile>, number[]]>([
    ["briefly if nothing is on its way, unless its plan sets a time", {}, [1, 9, 5]],
    ["in full under corosync", { quorums: [quorumOf({ far: "10.0.1.12" })] }, [5, 9, 5]],
  ])("settles %s", (_, plan, seconds) => {
    const fitted = fitWaits(programWith({ phases }), readyFrom(network(), plan, []));
    expect(fitted.phases.map(({ gate }) => gate.settleSeconds)).toEqual(seconds);
  });
});

describe("A router without a login", () => {
  const clusters = [clusterOf(["s"], ["near", "far"])];
  const links = { e0: link("net0", "10.0.0.11/24"), e1: link("net0") };
  const lan = network({ near: { links } });
  const moveTo = (gateway: string) => [
    "address del 10.0.0.11/24 dev e0",
    "address add 10.0.0.11/24 dev e1",
    `route replace default via ${gateway} dev e1`,
  ];

  it.each<[string, string, string[], RunProgram["unseenHarm"]]>([
    ["between an agent and its server", "far", ["route replace default via 10.0.1.9 dev e0"], "firewall"],
    ["between a server and its agent", "s", ["route replace default via 10.0.0.9 dev e0"], "firewall"],
    ["only on the way out of the cluster", "near", ["route replace default via 10.0.0.9 dev e0"], undefined],
    ["beside an address that moves", "near", moveTo("10.0.0.9"), "arp-entry"],
    ["nowhere near that address", "near", moveTo("10.0.0.1"), undefined],
  ])("that is %s", (_, host, operations, harm) => {
    const steps = [partOf(changeBy(hostIn(lan, host), ...operations))];
    expect(fitWaits(programWith({}), readyFrom(lan, { clusters }, steps)).unseenHarm).toBe(harm);
    expect(fitWaits(programWith({}), readyFrom(lan, { clusters: [] }, steps)).unseenHarm).toBeUndefined();
  });
});
