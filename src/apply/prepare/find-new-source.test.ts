import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { nameTarget } from "#model/probes/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { findNewSource } from "./find-new-source.js";

const at = (address: string) => ({ links: { e0: { on: "lan", addresses: [address] } } });
const network = (own: string) => buildSnapshot({ a: at(own), b: at("10.0.0.2/24") });
const NAS = "10.0.0.50:2049";

const [OLD, NEW] = [network("10.0.0.1/24"), network("10.0.0.11/24")];

const cellOf = ([from, to]: readonly [string, string]) => ({
  from: hostId(from),
  to,
  expected: "delivered" as const,
});

function causeOf(...lost: readonly (readonly [string, string])[]) {
  const cells = lost.map(cellOf);
  return findNewSource(cells, { program: { baseline: cells, phases: [] }, states: [OLD, NEW], phase: 1 });
}

describe("A new source address", () => {
  it("is named with the old one if a machine without a login no longer answers", () => {
    expect(causeOf(["a", NAS])).toMatchObject({
      class: "new-source-address",
      hosts: ["a"],
      summary: expect.stringContaining(
        "`10.0.0.50:2049` now comes from `10.0.0.11`, and no longer from `10.0.0.1`",
      ),
    });
  });

  it.each<[string, (readonly [string, string])[]]>([
    [
      "a host that has kept its address fails too",
      [
        ["a", NAS],
        ["b", NAS],
      ],
    ],
    [
      "a host of the fleet is lost too",
      [
        ["a", NAS],
        ["a", "10.0.0.2"],
      ],
    ],
    ["there is no route", [["a", "10.9.0.1"]]],
    ["the probe has no fixed address", [["a", nameTarget("own-dns", "any")]]],
    ["nothing is lost", []],
  ])("is not blamed if %s", (_, lost) => {
    expect(causeOf(...lost)).toBeNull();
  });

  it.each([
    ["is blamed if the probe passed before the run", { passes: true, tested: false, middle: NEW }, true],
    ["is blamed if it last passed from the old address", { passes: true, tested: true, middle: OLD }, true],
    ["is not blamed if it has passed from the new one", { passes: true, tested: true, middle: NEW }, false],
    ["is not blamed if it has never passed", { passes: false, tested: false, middle: OLD }, false],
  ])("%s", (_, { passes, tested, middle }, isBlamed) => {
    const lost = [cellOf(["a", NAS])];
    const phases = [{ expected: tested ? lost : [] }, { expected: lost }];
    const program = { baseline: [], passedBefore: passes ? [`a ${NAS}`] : [], phases };
    expect(findNewSource(lost, { program, states: [OLD, middle, NEW], phase: 2 }) !== null).toBe(isBlamed);
  });
});
