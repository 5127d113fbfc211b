import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { MeasuredPair, Probe } from "#model/probes/index.js";
import { ip, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { measuredDiffers } from "./measured-differs.js";

const node = (number: number, on = "main"): SnapshotSketch[string] => ({
  links: { e0: { on, addresses: [`10.0.0.${number}/24`] } },
});
const snapshot: SnapshotSketch = { a: node(1), b: node(2), c: node(3), nas: node(7, "loft") };

const pair = (
  from: string,
  to: string,
  observed: MeasuredPair["observed"],
  probe: Probe = PING,
): MeasuredPair => ({
  from: hostId(from),
  to: ip(to),
  probe,
  observed,
  why: observed === "lost" ? "no reply" : "",
});
const PING: Probe = { kind: "echo" };

const find = (...pairs: readonly MeasuredPair[]) =>
  runRule(measuredDiffers, { snapshot, measurement: { at: "2026-12-23T12:00:00Z", pairs } });

describe("measured-differs", () => {
  it("names the host that the lost flows have in common", () => {
    const found = find(
      pair("a", "10.0.0.3", "lost"),
      pair("b", "10.0.0.3", "lost"),
      pair("a", "10.0.0.2", "delivered"),
    );
    expect(lines(found)).toEqual([
      "warning c: Measurement shows 2 flows from or to `c` as lost, but the model predicts them to be delivered.",
    ]);
    expect(found[0]?.evidence).toEqual([
      "measured at 2026-12-23T12:00:00Z",
      "`a` to `10.0.0.3` (`c`): lost, no reply",
      "`b` to `10.0.0.3` (`c`): lost, no reply",
    ]);
  });

  it("names flows that work but have no path in the model", () => {
    expect(lines(find(pair("a", "10.0.0.7", "delivered")))).toEqual([
      "warning nas: Measurement shows 1 flow from or to `nas` as delivered, but the model predicts it to be lost.",
    ]);
  });

  it("ignores agreement, and anything unmeasured, unmodelled or unowned", () => {
    const found = find(
      pair("a", "10.0.0.7", "lost"),
      pair("a", "10.0.0.2", "not-measured"),
      pair("a", "10.0.0.2", "lost", { kind: "tcp", port: 6443 }),
      pair("a", "10.0.0.9", "delivered"),
      pair("stranger", "10.0.0.2", "lost"),
      pair("a", "10.0.0.2", "lost", { kind: "full-size", bytes: 9000 }),
    );
    expect(found).toEqual([]);
    const listening = pair("a", "10.0.0.2", "delivered", { kind: "tcp", port: 22 });
    expect(find(pair("a", "10.0.0.2", "lost"), listening)).toEqual([]);
    expect(runRule(measuredDiffers, { snapshot })).toEqual([]);
  });
});
