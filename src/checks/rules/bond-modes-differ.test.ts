import { describe, expect, it } from "vitest";
import type { HostSketch, LinkSketch, SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { runRule } from "../../../test/builders/rule-case.js";
import { bondModesDiffer } from "./bond-modes-differ.js";

function bonded(mode: string, second = "s", more: LinkSketch = {}): HostSketch {
  const port = (on: string): LinkSketch => ({ on, master: "bond0", ...more });
  return { links: { bond0: { type: { kind: "bond", mode } }, e0: port("s"), e1: port(second) } };
}

const ACTIVE = { bondState: "active" } as const;

describe("bond-modes-differ", () => {
  it.each<[string, number, SnapshotSketch]>([
    ["two cables", 1, { a: bonded("802.3ad", "t"), b: bonded("active-backup", "t") }],
    ["one segment for both", 1, { a: bonded("802.3ad"), b: bonded("balance-xor") }],
    ["two static modes", 0, { a: bonded("balance-rr"), b: bonded("balance-xor") }],
    ["a LAN", 0, { a: bonded("802.3ad"), b: bonded("balance-xor"), c: { links: { e0: { on: "s" } } } }],
    [
      "LACP that has a partner",
      0,
      { a: bonded("802.3ad", "s", ACTIVE), b: bonded("balance-xor", "s", ACTIVE) },
    ],
  ])("with %s has %i findings", (_, count, snapshot) => {
    expect(runRule(bondModesDiffer, { snapshot })).toHaveLength(count);
  });
});
