import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { buildRequirements, type FlowRating, type StrategyMembers } from "./requirements.js";

const WORKS: FlowRating = {
  worksBefore: true,
  worksAfter: true,
  isLostAtBothEnds: false,
  loopsBefore: false,
  exits: null,
  stated: null,
};
const [NODE, DESK, OTHER] = [hostId("node"), hostId("desk"), hostId("other")];
const MEMBERS: StrategyMembers = {
  hosts: new Set([NODE]),
  owners: new Map([[ip("10.0.0.1"), NODE]]),
  podNetworks: [{ address: ip("10.42.0.0"), length: 16 }],
  operator: DESK,
};
const TO_NODE = ip("10.0.0.1");

describe("buildRequirements", () => {
  it("exempts the flows of stopped members", () => {
    const requirementOf = buildRequirements(() => WORKS, "full-stop", MEMBERS)(new Set([NODE]));
    expect(requirementOf({ from: OTHER, to: TO_NODE })).toBe("free");
    expect(requirementOf({ from: NODE, to: TO_NODE })).toBe("free");
  });

  it("keeps the operator's access to each host, whatever is stopped", () => {
    for (const strategy of ["live", "rolling-stop", "full-stop"] as const) {
      const requirementOf = buildRequirements(() => WORKS, strategy, MEMBERS)(new Set([NODE]));
      expect(requirementOf({ from: DESK, to: TO_NODE }), strategy).toBe("delivered");
    }
  });

  it("exempts a member under rolling-stop only while it changes", () => {
    const requirements = buildRequirements(() => WORKS, "rolling-stop", MEMBERS);
    expect(requirements(new Set([NODE]))({ from: OTHER, to: TO_NODE })).toBe("free");
    expect(requirements(new Set([OTHER]))({ from: OTHER, to: TO_NODE })).toBe("delivered");
  });

  it("exempts flows to a stopped member's pods, but not those that it forwards as a router", () => {
    const requirementOf = buildRequirements(
      () => ({ ...WORKS, exits: [NODE] }),
      "rolling-stop",
      MEMBERS,
    )(new Set([NODE]));
    expect(requirementOf({ from: OTHER, to: ip("10.42.0.9") })).toBe("free");
    expect(requirementOf({ from: OTHER, to: ip("203.0.113.9") })).toEqual({ exits: [NODE] });
  });

  it("keeps the connections of pods until their node stops", () => {
    const requirements = buildRequirements(() => WORKS, "rolling-stop", MEMBERS);
    const flow = {
      from: NODE,
      to: ip("10.0.0.2"),
      pod: ip("10.42.0.9"),
      port: { protocol: "tcp", number: 6443 },
    } as const;
    expect([requirements(new Set([OTHER]))(flow), requirements(new Set([NODE]))(flow)]).toEqual([
      "delivered",
      null,
    ]);
  });

  it("requires outbound packets to leave where they do before or after the change", () => {
    const exits = { ...WORKS, worksBefore: false, worksAfter: false, exits: [OTHER] };
    const requirementOf = buildRequirements(() => exits, "live", MEMBERS)(new Set());
    expect(requirementOf({ from: NODE, to: ip("203.0.113.9") })).toEqual({ exits: [OTHER] });
  });
});
