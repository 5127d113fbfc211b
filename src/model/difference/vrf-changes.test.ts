import { describe, expect, it } from "vitest";
import type { Host } from "#model/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { findDifference } from "./difference.js";

function host(table: number, e0: { readonly master?: string; readonly mtu?: number }): Host {
  return buildHost("a", { links: { red: { type: { kind: "vrf", table } }, e0 } });
}

describe("findDifference beside VRFs", () => {
  const before = host(7, { master: "red" });

  it.each([
    [host(7, {}), "moving `e0` into or out of VRF `red` is not supported"],
    [host(8, { master: "red" }), "creating or deleting VRF `red`, or changing its table, is not supported"],
  ])("refuses a change of a VRF or its ports (%#)", (after, why) => {
    expect(findDifference(before, after)).toEqual({ kind: "not-found", remaining: [why], refusal: null });
  });

  it("changes a port that stays in its VRF", () => {
    expect(findDifference(before, host(7, { master: "red", mtu: 1400 }))).toMatchObject({
      operations: [{ kind: "link-mtu", link: "e0", mtu: 1400 }],
    });
  });
});
