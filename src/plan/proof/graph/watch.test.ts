import { expect, it } from "vitest";
import type { FlowKey } from "#simulate/dataplane/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { A_TO_B, vary } from "../../../../test/builders/routed-variants.js";
import { openBounds } from "./bounds.js";
import { Watch } from "./watch.js";

const KEYS: readonly FlowKey[] = [{ host: 0, to: ip("10.0.1.2") }, A_TO_B, { ...A_TO_B, size: 100 }];

it("A watch reports each changed flow once, and all flows if the graphs are new or missing", () => {
  const [watch, one, other] = [new Watch(KEYS), vary("").segments, vary("").segments];
  const steps = [
    ["", one, "0,1,2: delivered,delivered,"],
    ["s: route blackhole B", one, "1: delivered,lost,"],
    ["s: route blackhole B", one, ": delivered,lost,"],
    ["", one, "1: delivered,delivered,"],
    ["x: route blackhole B", one, ": delivered,delivered,"],
    ["b: route blackhole A", other, "0,1,2: delivered,lost-reply,"],
    ["x: conf.e1.proxy_arp 1", other, "0,1,2: ,,"],
    ["x: conf.e1.proxy_arp 1", other, "0,1,2: ,,"],
  ] as const;
  for (const [text, segments, expected] of steps) {
    const changed = watch.update(openBounds(vary(text), segments));
    expect(`${changed}: ${KEYS.map((_, place) => watch.at(place)?.verdicts)}`).toBe(expected);
  }
});

it("A watch does not mistake another flow in new graphs for its own in the old ones", () => {
  const [watch, old, usual] = [new Watch([A_TO_B]), vary(""), vary("")];
  watch.update(openBounds(old, old.segments));
  const bounds = openBounds(usual, usual.segments);
  bounds?.of({ ...A_TO_B, host: 4 });
  watch.update(bounds);
  expect(watch.update(openBounds(vary("x: route blackhole B"), usual.segments))).toEqual([]);
});
