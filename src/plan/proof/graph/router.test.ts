import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { stagesOf } from "../../../../test/builders/routed-variants.js";
import { buildRouter, cellOf, differInRoutesAlone, portOf, restage } from "./router.js";
import type { Treatment } from "./treatment.js";

const [E1, E2] = [linkName("e1"), linkName("e2")];

it("A router without stages is settled, and neither learns, validates nor recalls", () => {
  expect(buildRouter(3)).toMatchObject({
    host: 3,
    isSettled: true,
    isLearner: false,
    isValidating: false,
    hasRecalled: false,
  });
});

it.each([
  ["- | route blackhole B", false, {}],
  ["icmp_echo_ignore_all 1", true, {}],
  ["mtu e2 1400", true, {}],
  ["mtu e1 9000 | - | mtu e1 1400", true, { leastMtu: 1400, mostMtu: 9000 }],
  ["- | ip_forward 0", true, { mayNotForward: true }],
  ["ip_forward 0", true, { mayForward: false, mayNotForward: true }],
])("The stages `%s` change more than treatments: %s; an existing port gets %j", (text, isChanged, traits) => {
  const router = buildRouter(1);
  restage(router, stagesOf("r: -"));
  const port = portOf(router, E1);
  expect(restage(router, stagesOf(`r: ${text}`))).toBe(isChanged);
  expect(port).toMatchObject({
    mayForward: true,
    mayNotForward: false,
    leastMtu: 1500,
    mostMtu: 1500,
    ...traits,
  });
  expect(portOf(router, E1) === port).toBe(true);
});

describe("A cell", () => {
  const exit = (link: typeof E1) => ({ link, nextHop: ip("10.0.0.2"), source: ip("10.0.0.1") });
  const treatment = (kind: Treatment["kind"], refusing: Treatment["refusing"] = []): Treatment => ({
    name: `${kind} ${refusing}`,
    kind,
    exits: kind === "out" ? [exit(E1)] : [],
    sources: [],
    refusing,
  });
  const [out, drop] = [treatment("out"), treatment("drop")];

  it.each([
    ["out", {}],
    ["odd", { isOdd: true }],
    ["own", { mayBeOwn: true }],
    ["drop", { mayDrop: true }],
  ] as const)("of one stage that forwards and one of kind `%s` has %j", (kind, flags) => {
    expect(cellOf(buildRouter(0), [out, treatment(kind)], null)).toMatchObject({
      isOdd: false,
      mayBeOwn: false,
      mayDrop: false,
      isRecalled: false,
      refusing: null,
      edges: [exit(E1)],
      ...flags,
    });
  });

  it("adds each recalled exit once", () => {
    expect(cellOf(buildRouter(0), [out], [exit(E2), exit(E1)])).toMatchObject({
      isRecalled: true,
      edges: [exit(E1), exit(E2)],
    });
  });

  it("is shared by equal sets of treatments with equal recalled exits", () => {
    const router = buildRouter(0);
    const cells = [
      ...[[out], [out, out], [out, drop], [drop, out]].map((all) => cellOf(router, all, null)),
      ...[[], [exit(E2)], [exit(E2)]].map((recalled) => cellOf(router, [out], recalled)),
    ];
    expect(cells.map((cell) => cells.indexOf(cell))).toEqual([0, 0, 2, 2, 4, 5, 5]);
  });

  it("shares its table of refusing links with cells of the same lists, as thousands of own addresses do", () => {
    const [both, one] = [[E1, E2], [E2]];
    const [first, again, other] = [
      [both, one],
      [both, one],
      [both, []],
    ].map(
      (lists) =>
        cellOf(
          buildRouter(0),
          lists.map((list) => treatment("own", list)),
          null,
        ).refusing,
    );
    expect(again).toBe(first);
    expect([first, other].map((table) => Object.fromEntries(table ?? []))).toEqual([
      { e1: false, e2: true },
      { e1: false, e2: false },
    ]);
  });
});

it.each([
  ["- | -", true],
  ["- | route blackhole B | route B via 10.0.1.3 table 7", true],
  ["- | - | mtu e1 1400", false],
  ["- | cutover", false],
  ["cutover | -", false],
  ["- | route local B dev lo table 7", false],
  ["- | route B dev e1 table local", false],
])("The stages `%s` differ in routes to other hosts alone: %s", (text, expected) => {
  expect(differInRoutesAlone(stagesOf(`r: ${text}`))).toBe(expected);
});
