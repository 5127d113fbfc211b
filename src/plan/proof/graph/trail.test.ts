import { expect, it } from "vitest";
import type { Ip } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { A_TO_B, present, vary } from "../../../../test/builders/routed-variants.js";
import { Graphs } from "./graphs.js";
import { Reading, Trail } from "./trail.js";

function read(text: string, stage: Trail["stage"], source: Ip | null = ip("10.0.1.1")) {
  const graphs = new Graphs(vary(text));
  const trail = new Trail(graphs, stage);
  return {
    trail,
    reading: new Reading(trail, A_TO_B.to, source),
    at: (host: number) => present(graphs.routers[host]),
  };
}

it("A reading lists each host once, and marks nothing on a plain path", () => {
  const { trail, reading, at } = read("", null);
  for (const host of [1, 2, 1, 0]) reading.cellAt(at(host));
  expect(reading.hosts).toEqual([1, 2, 0]);
  expect(trail.readings.indexOf(reading)).toBe(0);
  expect([trail.isOdd, trail.isStale, trail.isRecalled, trail.isHandedBack]).not.toContain(true);
});

it.each([
  [null, { mayDrop: true, isOdd: true, edges: 1, readers: 1, senders: 1 }],
  ["first", { mayDrop: true, isOdd: false, edges: 0, readers: 0, senders: 0 }],
  ["last", { mayDrop: false, isOdd: false, edges: 1, readers: 0, senders: 0 }],
] as const)(
  "A reading in stage %s sees that stage, and is watched only if it sees all",
  (stage, expected) => {
    const { trail, reading, at } = read("r: route blackhole B | filter | -", stage);
    const { mayDrop, edges } = reading.cellAt(at(1));
    const [readers, senders] = [reading.to.readers.length, reading.source?.senders.length];
    expect({ mayDrop, isOdd: trail.isOdd, edges: edges.length, readers, senders }).toEqual(expected);
  },
);

it("A reading in one stage uses the graph's cell for a host that has no other", () => {
  const { reading, at } = read("", "last");
  expect(reading.cellAt(at(1)) === reading.to.cells[1]).toBe(true);
});

it.each([
  [ip("10.0.1.1"), new Map([["e2", true]])],
  [null, null],
])("A reading knows which links refuse its source only if it has one (%#)", (source, expected) => {
  const { trail, reading, at } = read("r: conf.all.rp_filter 1", null, source);
  expect([reading.refusingAt(at(1)), reading.source === null, trail.isOdd]).toEqual([
    expected,
    source === null,
    false,
  ]);
});
