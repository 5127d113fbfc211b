import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildSnapshot } from "../../test/builders/fleet-builder.js";
import { readMeasured } from "./read-measured.js";

const SNAPSHOT = buildSnapshot({
  a: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] } } },
  b: { links: { e0: { on: "main", addresses: ["10.0.0.2/24"] } } },
});

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), "measured-")), "20261223T120000Z");
  mkdirSync(folder);
});
afterEach(() => rmSync(join(folder, ".."), { recursive: true, force: true }));

function read(text: string): readonly string[] {
  writeFileSync(join(folder, "measured.json"), text);
  const { measurement, issues } = readMeasured(folder, SNAPSHOT);
  return measurement === null ? issues.map(({ message }) => message) : [`taken: ${measurement.pairs.length}`];
}

const measured = (at: string, from: string, ...to: string[]): string =>
  JSON.stringify({
    version: 1,
    at,
    pairs: to.map((address) => ({ from, to: address, probe: "echo", observed: "delivered" })),
  });

describe("readMeasured", () => {
  it("accepts a measurement of the state that it is stored with", () => {
    expect(read(measured("2026-12-23T12:00:05Z", "a", "10.0.0.1", "10.0.0.2"))).toEqual(["taken: 2"]);
  });

  it("reports nothing if nothing was measured", () => {
    expect(readMeasured(folder, SNAPSHOT)).toEqual({ measurement: null, issues: [] });
  });

  it.each([
    ["it is older than the snapshot", measured("2026-12-23T11:59:59Z", "a", "10.0.0.1")],
    ["`z` was measured, but is not in the snapshot", measured("2026-12-23T12:00:05Z", "z", "10.0.0.1")],
    ["the addresses of `a` have changed", measured("2026-12-23T12:00:05Z", "a", "10.0.0.5", "10.0.0.2")],
  ])("ignores a measurement of a different state: %s", (why, text) => {
    const at = /"at":"([^"]+)"/.exec(text)?.[1];
    expect(read(text)).toEqual([`Ignoring the measurement from ${at}: ${why}.`]);
  });

  it("leaves a damaged one out, and says so", () => {
    expect(read("{")).toEqual(["Ignoring the measurement. The measurement is not valid JSON."]);
  });
});
