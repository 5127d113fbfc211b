import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import type { HostSketch, LinkSketch, SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { runRule } from "../../../test/builders/rule-case.js";
import { bondCablesDiffer } from "./bond-cables-differ.js";

function vlan(lower: string, number: number): LinkSketch {
  return { type: { kind: "vlan", id: 20, lower: linkName(lower) }, addresses: [`10.20.0.${number}/24`] };
}

function bonded(mode: string, number = 1): HostSketch {
  const e0: LinkSketch = { on: "c0", master: "bond0", bondState: "active" };
  const e1: LinkSketch = { on: "c1", master: "bond0", bondState: "backup" };
  return { links: { bond0: { type: { kind: "bond", mode } }, e0, e1, v20: vlan("bond0", number) } };
}

/** The switch port of the second cable has these tags. */
function site(mode: string, ...tags: readonly number[]): SnapshotSketch {
  const trunk = (tagged: readonly number[] = [20, 30]) => ({
    bridgeVlans: { pvid: 1, untagged: [1], tagged },
  });
  const links = {
    br0: { type: { kind: "bridge", isVlanAware: true }, ...trunk() },
    p0: { on: "c0", master: "br0", ...trunk() },
    p1: { on: "c1", master: "br0", ...trunk(tags) },
    v20: vlan("br0", 2),
  } as const;
  return { a: bonded(mode), sw: { links } };
}

describe("bond-cables-differ", () => {
  it.each(["active-backup", "balance-tlb", "balance-alb", "balance-rr"])(
    "names the port that lacks a VLAN in mode %s",
    (mode) => {
      expect(runRule(bondCablesDiffer, { snapshot: site(mode, 30) })).toMatchObject([
        { host: "a", subject: "e1", message: expect.stringContaining("VLAN 20") },
      ]);
    },
  );

  it.each<[string, SnapshotSketch]>([
    ["a port that lacks an unused VLAN", site("balance-tlb", 20)],
    ["two bonds that face each other", { a: bonded("active-backup"), b: bonded("active-backup", 2) }],
  ])("accepts %s", (_, snapshot) => {
    expect(runRule(bondCablesDiffer, { snapshot })).toEqual([]);
  });
});
