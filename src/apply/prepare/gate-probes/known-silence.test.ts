import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { spareKnownSilence } from "./known-silence.js";

const CLOSED: Cell = { from: hostId("h1"), to: "10.0.0.9", expected: "lost" };
const UNCHANGED = { isRepeated: true, isUnchanged: true };

/** A network that gives these results to one measurement after the other, and then delivers everything. */
function openNetwork(...results: readonly CellReading["observed"][]) {
  const clock = { nowMs: 0 };
  const left = [...results];
  const measure = spareKnownSilence(
    async (cells) => {
      const observed = left.shift() ?? "delivered";
      return cells.map((cell) => ({ cell, observed, why: "" }));
    },
    () => clock.nowMs,
  );
  const observe = async (cell: Cell, options = UNCHANGED) =>
    (await measure([cell], options)).map(({ observed }) => observed);
  return { clock, observe };
}

describe("A probe that must fail", () => {
  it("is not sent again while no step has come between", async () => {
    const { observe } = openNetwork("lost");
    await observe(CLOSED);
    expect(await observe(CLOSED)).toEqual(["lost"]);
  });

  it("is sent again after a step", async () => {
    const { observe } = openNetwork("lost");
    await observe(CLOSED);
    expect(await observe(CLOSED, { ...UNCHANGED, isUnchanged: false })).toEqual(["delivered"]);
    expect(await observe(CLOSED)).toEqual(["delivered"]);
  });

  it("is sent again 10 s after it was last sent", async () => {
    const { clock, observe } = openNetwork("lost");
    await observe(CLOSED);
    clock.nowMs = 9000;
    expect(await observe(CLOSED)).toEqual(["lost"]);
    clock.nowMs = 10_000;
    expect(await observe(CLOSED)).toEqual(["delivered"]);
  });

  it("is sent again if it could not be sent", async () => {
    const { observe } = openNetwork("not-measured");
    await observe(CLOSED);
    expect(await observe(CLOSED)).toEqual(["delivered"]);
  });

  it("says nothing about the same probe from another host", async () => {
    const { observe } = openNetwork("lost");
    await observe(CLOSED);
    expect(await observe({ ...CLOSED, from: hostId("h2") })).toEqual(["delivered"]);
  });
});

it.each(["delivered", "any"] as const)(
  "A lost probe that is expected as %s is sent again",
  async (expected) => {
    const { observe } = openNetwork("lost");
    await observe({ ...CLOSED, expected });
    expect(await observe({ ...CLOSED, expected })).toEqual(["delivered"]);
  },
);
