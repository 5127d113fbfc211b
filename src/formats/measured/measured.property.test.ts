import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import type { MeasuredPair, Probe } from "#model/probes/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { parseMeasurement } from "./parse.js";
import { renderMeasurement } from "./render.js";

const probe: fc.Arbitrary<Probe> = fc.oneof(
  fc.constant<Probe>({ kind: "echo" }),
  fc.integer({ min: 28, max: 65535 }).map((bytes): Probe => ({ kind: "full-size", bytes })),
  fc.integer({ min: 1, max: 65535 }).map((port): Probe => ({ kind: "tcp", port })),
);
const pair: fc.Arbitrary<MeasuredPair> = fc.record({
  from: fc.string({ minLength: 1 }).map(hostId),
  to: fc.nat({ max: 2 ** 32 - 1 }).map(ipv4),
  probe,
  observed: fc.constantFrom("delivered", "lost", "not-measured"),
  why: fc.string(),
});

describe("measured.json", () => {
  it("reads back what was written", async () => {
    await fc.assert(
      fc.property(fc.array(pair, { maxLength: 5 }), (pairs) => {
        const measurement = { at: "2026-11-23T03:15:00Z", pairs };
        const text = [...renderMeasurement(measurement)].join("");
        expect(parseMeasurement(text, "measured.json")).toEqual({ ok: true, value: measurement });
      }),
      { numRuns: runs(100) },
    );
  });

  it.each([
    ["", "The measurement is not valid JSON."],
    ["[]", "The measurement is invalid at `the top level`: "],
    [
      '{"version": 1, "at": "2026-11-23T03:15:00Z", "pairs": [{"from": "a", "to": "10.0.0", "probe": "echo", "observed": "lost"}]}',
      "The measurement is invalid at `pairs.0.to`: an IPv4 address such as `10.0.0.1`.",
    ],
    ['{"version": 2, "at": "2026-11-23T03:15:00Z", "pairs": []}', "has format version 2"],
  ])("says what is wrong with it: %s", (text, message) => {
    const reading = parseMeasurement(text, "state/measured.json");
    expect(reading.ok ? "" : reading.error[0]?.message).toContain(message);
    expect(reading.ok ? null : reading.error[0]?.source?.file).toBe("state/measured.json");
  });
});
