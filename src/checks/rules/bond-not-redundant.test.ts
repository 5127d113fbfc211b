import { describe, expect, it } from "vitest";
import { buildSnapshot, type LinkSketch, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { bondNotRedundant } from "./bond-not-redundant.js";

const PORT: LinkSketch = { master: "bond0" };

function site(e1: LinkSketch | null): SnapshotSketch {
  const bond0: LinkSketch = { type: { kind: "bond", mode: "active-backup" } };
  return { a: { links: { bond0, e0: PORT, ...(e1 && { e1 }) } } };
}

describe("bond-not-redundant", () => {
  const booted = buildSnapshot(site(PORT));

  it.each<[string, LinkSketch | null]>([
    ["is down", { ...PORT, isUp: false, hasCarrier: false }],
    ["has no carrier", { ...PORT, hasCarrier: false }],
    ["is not in the bond", {}],
    ["does not exist", null],
  ])("names a port that %s", (state, e1) => {
    expect(lines(runRule(bondNotRedundant, { snapshot: site(e1), booted }))).toEqual([
      `warning a: \`bond0\` on \`a\` can use 1 of its 2 ports, because \`e1\` ${state}.`,
    ]);
  });

  it("needs no config files for a port that is in the bond", () => {
    expect(runRule(bondNotRedundant, { snapshot: site({ ...PORT, hasCarrier: false }) })).toHaveLength(1);
  });

  it("accepts two working ports, and a bond that has only one by design", () => {
    expect(runRule(bondNotRedundant, { snapshot: site(PORT), booted })).toEqual([]);
    expect(runRule(bondNotRedundant, { snapshot: site({}), booted: buildSnapshot(site({})) })).toEqual([]);
  });
});
