import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import type { PeerInUse } from "#plan/file/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  changeBy,
  guardedStep,
  hostIn,
  lanOf,
  onLan,
  partOf,
  readyFrom,
  readyWith,
} from "../../../../test/run/run-parts.js";
import type { GateProbe } from "../program/gates.js";
import { excusePeers } from "./excuse-peers.js";
import { findGateProbes } from "./gate-probes.js";
import { probePeers } from "./peer-cells.js";

const behindRouter = (address: string) => onLan(address, "default via 10.0.0.254");
const LAN = lanOf({
  a: behindRouter("10.0.0.1/24"),
  b: behindRouter("10.0.0.2/24"),
  c: behindRouter("10.0.0.3/24"),
  router: {
    links: { ...onLan("10.0.0.254/24").links, e1: { addresses: ["10.20.0.1/24"] } },
    sysctls: { ip_forward: 1 },
  },
  pve: { links: { ...onLan("10.0.0.4/24").links, tap100i0: {} } },
});
const PROGRAM = programWith({ hosts: ["a", "b", "c"].map(hostId) });
const peer = (host: string, address = "10.20.0.5", port = 2049): PeerInUse => ({ host, address, port });

function probeGuardedRun(order: readonly string[], ...peersInUse: PeerInUse[]): GateProbe | null {
  const batches = order.map((host) => [guardedStep(host)]);
  return probePeers(readyWith([LAN], { peersInUse, guarded: { batches } }), PROGRAM);
}

/** Each sender with its controls. */
function gateOf(probe: GateProbe | null, phase: number, failed = ""): readonly string[] | undefined {
  return probe
    ?.expect({ kind: "phase", phase, cells: [] }, ({ from }) => from !== failed)
    .map(({ from, controls }) => `${from} [${controls}]`);
}

describe("The gates test a peer in use", () => {
  const probe = probeGuardedRun(["a", "b"], peer("a"), peer("b"));

  it("from the hosts that have changed, with the others as controls", () => {
    expect(gateOf(probe, 1)).toEqual(["a [b,c]"]);
    expect(gateOf(probe, 2)).toEqual(["b [c]", "a [c]"]);
  });

  it("only with hosts that reached it before the run", () => {
    expect(gateOf(probe, 1, "a")).toEqual([]);
    expect(gateOf(probe, 1, "c")).toEqual(["a [b]"]);
  });

  it.each([
    ["the router before it", "router", "10.20.0.5"],
    ["its own host", "b", "10.0.0.2"],
    ["a hypervisor that may run it", "pve", "10.0.0.77"],
  ])("from unchanged hosts, and without controls, once %s has changed", (_, host, address) => {
    expect(gateOf(probeGuardedRun([host], peer("a", address)), 1)).toEqual(["a []"]);
  });

  it("not at all if nothing on its path changes", () => {
    expect(probeGuardedRun(["router"], peer("a", "10.0.0.77"))?.baseline).toEqual([]);
  });

  it("without giving a control more than eight peers", () => {
    const own = Array.from({ length: 8 }, (_, at) => peer("c", "10.20.0.6", at + 1));
    expect(gateOf(probeGuardedRun(["a"], peer("a"), ...own), 1)).toEqual(["a [b]"]);
  });

  const phases = ["a", "b"].map((host) => [
    partOf(changeBy(hostIn(LAN, host), "route add 10.9.0.0/16 via 10.0.0.254")),
  ]);

  it.each([
    ["live", ["a [c,b]"]],
    ["full-stop", []],
  ] as const)("after the proved phases, and between them as the strategy allows: %s", (strategy, between) => {
    const proved = probePeers(readyFrom(LAN, { strategy, peersInUse: [peer("a")] }, ...phases), PROGRAM);
    expect([gateOf(proved, 1), gateOf(proved, 2)]).toEqual([between, ["a [c]"]]);
  });

  it("unless the operator skips the check", () => {
    const ready = readyFrom(LAN, { peersInUse: [peer("a", "fd00::5")] }, ...phases);
    const targetsOf = (skipped: readonly string[]): readonly string[] =>
      findGateProbes(ready, PROGRAM, { skipped }).flatMap(({ baseline }) => baseline.map(({ to }) => to));
    expect(targetsOf([])).toContain("[fd00::5]:2049");
    expect(targetsOf(["peers"])).not.toContain("[fd00::5]:2049");
  });
});

it.each<[string, Readonly<Record<string, CellReading["observed"]>>, string]>([
  ["is gone if its controls lose it too", { a: "lost", b: "lost" }, "gone"],
  ["is lost if one control still reaches it", { a: "lost", b: "lost", c: "delivered" }, "lost"],
  ["is lost if no control can tell", { a: "lost" }, "lost"],
  ["does not excuse a silent host", { b: "lost", c: "lost" }, "not-measured"],
])("A peer %s", async (_, seen, expected) => {
  const cell: Cell = {
    from: hostId("a"),
    to: "10.20.0.5:2049",
    expected: "delivered",
    controls: ["b", "c"].map(hostId),
  };
  const measure = excusePeers(async (cells) =>
    cells.map((each) => ({ cell: each, observed: seen[each.from] ?? "not-measured", why: "" })),
  );
  expect((await measure([cell])).map(({ isGone, observed }) => (isGone ? "gone" : observed))).toEqual([
    expected,
  ]);
});
