import { describe, expect, it } from "vitest";
import { type Flow, isExcused, protectedFlows } from "./flows.js";
import type { Plan } from "./plan-file.js";

const ping: Flow = { from: "a", to: "b", address: "10.0.0.2", version: 4, probe: "small" };
const open: Flow = { ...ping, probe: "open", source: "10.0.0.1" };
const guest: Flow = { ...ping, from: "b/tap1", to: "neighbour-1", address: "192.168.1.1" };
const service: Flow = { ...ping, from: "b", to: "services", address: "10.43.0.1", probe: "route" };

function planWith(rest: Partial<Plan>): Plan {
  const phaseOf = (host: string) => ({ steps: [{ host, operations: [], revert: [] }], expected: [] });
  return {
    ...{
      result: "proved",
      strategy: "live",
      operator: null,
      caveats: [],
      gaps: [],
      ipv6: [],
      switchSteps: [],
    },
    clusters: [{ servers: ["b"], agents: ["c"] }],
    phases: ["c", "b", "c"].map(phaseOf),
    ...rest,
  };
}

function excusedPhases(flow: Flow, rest: Partial<Plan>): readonly number[] {
  return [1, 2, 3].filter((phase) => isExcused(flow, planWith(rest), phase));
}

describe("The checker protects", () => {
  it("a host at whichever address it has, and an open connection at its own", () => {
    const kept = protectedFlows([ping, open], { freed: [] }, new Map([["b", ["10.1.0.2"]]]));
    expect(kept).toEqual([{ ...ping, address: null }, open]);
  });

  it("the guests of a hypervisor whose own flows are exempted", () => {
    const freed = [
      { from: "any", to: "b" },
      { from: "b", to: "any" },
    ];
    expect(protectedFlows([ping, open, guest], { freed }, new Map())).toEqual([guest]);
  });

  it("the route to Services of a node that may lose the internet", () => {
    const outward = { ...ping, from: "b", to: "internet", address: "203.0.113.9" };
    const freed = [{ from: "b", to: "197.30.184.81/32" }];
    expect(protectedFlows([outward, service], { freed }, new Map())).toEqual([service]);
  });
});

describe("A loss is excused", () => {
  const gap = { cause: "any", hosts: ["b"], addresses: [], phase: 2, seconds: 1 };

  it("by an interruption in its phase, and for good if it does not end", () => {
    expect(excusedPhases(ping, { gaps: [{ ...gap, kind: "interruption" }] })).toEqual([2]);
    expect(excusedPhases(ping, { gaps: [{ ...gap, kind: "interruption", seconds: null }] })).toEqual([2, 3]);
    expect(excusedPhases(ping, { gaps: [{ ...gap, kind: "interruption", hosts: ["c"] }] })).toEqual([]);
  });

  it("by a gap for open connections only for those of its addresses", () => {
    const gaps = (address: string): Plan["gaps"] => [
      { ...gap, kind: "open-connections", addresses: [address] },
    ];
    expect(excusedPhases(open, { gaps: gaps("10.0.0.2") })).toEqual([2, 3]);
    expect(excusedPhases(open, { gaps: gaps("10.0.0.9") })).toEqual([]);
    expect(excusedPhases(ping, { gaps: gaps("10.0.0.2") })).toEqual([]);
  });

  it("by a gap of guests only for guests", () => {
    const gaps = [{ ...gap, kind: "interruption" as const, cause: "guests-cut-off" }];
    expect([guest, ping].map((flow) => excusedPhases(flow, { gaps }))).toEqual([[2], []]);
  });

  it("while a rolling stop has stopped the host, but not for the operator", () => {
    expect(excusedPhases(ping, { strategy: "rolling-stop" })).toEqual([2]);
    expect(excusedPhases(ping, { strategy: "rolling-stop", operator: "a" })).toEqual([]);
  });
});
