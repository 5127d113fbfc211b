import { describe, expect, it } from "vitest";
import { type Host, hostId } from "#model/index.js";
import { buildHost, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { findOtherTreatment } from "./any-path.js";

const link = (...addresses: string[]): NonNullable<HostSketch["links"]> => ({
  e0: { on: "main", addresses },
});
const NOW: HostSketch = { links: link("10.0.0.1/24"), routes: ["default via 10.0.0.8"] };

function other(then: HostSketch, to: string): string | null {
  const stages: readonly Host[] = [NOW, then].map((sketch) => buildHost("a", sketch));
  const resting = buildHost("b", { links: link("10.0.0.2/24") });
  const staged = [
    { id: hostId("a"), stages },
    { id: hostId("b"), stages: [resting] },
  ];
  return findOtherTreatment(staged)({ from: hostId("b"), to: ip(to) });
}

describe("findOtherTreatment", () => {
  it.each<[string, HostSketch, string, string | null]>([
    ["a host that stays as it is", NOW, "10.0.0.7", null],
    [
      "another gateway, for a flow on the segment",
      { ...NOW, routes: ["default via 10.0.0.9"] },
      "10.0.0.7",
      null,
    ],
    [
      "another gateway, for a flow that goes by it",
      { ...NOW, routes: ["default via 10.0.0.9"] },
      "10.9.0.7",
      "a",
    ],
    ["another prefix length", { ...NOW, links: link("10.0.0.1/20") }, "10.0.0.7", null],
    ["a prefix that now covers the destination", { ...NOW, links: link("10.0.0.1/20") }, "10.0.8.7", "a"],
    ["one more address", { ...NOW, links: link("10.0.0.1/24", "10.0.0.5/24") }, "10.0.0.7", "a"],
    ["another setting", { ...NOW, sysctls: { ip_forward: 1 } }, "10.0.0.7", "a"],
  ])("evaluates %s", (_, then, to, found) => {
    expect(other(then, to)).toBe(found);
  });

  it.each([
    ["10.9.0.0/24", "a"],
    ["10.8.0.0/24", null],
  ])("follows a rule for marked packets into a table whose route to %s changes", (network, found) => {
    const { rules } = buildHost("a", NOW);
    const action = { kind: "lookup", table: 7, suppressPrefixLength: null } as const;
    const marked = rules
      .slice(0, 1)
      .map((rule) => ({ ...rule, priority: 9, mark: { value: 1, mask: 1 }, action }));
    const stages = ["10.0.0.8", "10.0.0.9"].map((gateway) =>
      buildHost("a", { ...NOW, routes: [`${network} via ${gateway} table 7`], rules: [...rules, ...marked] }),
    );
    expect(findOtherTreatment([{ id: hostId("a"), stages }])({ from: hostId("a"), to: ip("10.9.0.7") })).toBe(
      found,
    );
  });
});
