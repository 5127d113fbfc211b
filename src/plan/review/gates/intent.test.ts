import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { invariantsOf } from "#plan/file/index.js";
import { invariantOf, lanOf, onLan, planWith } from "../../../../test/run/run-parts.js";
import { mayStop, readInvariants } from "./intent.js";

const STATE = lanOf({
  b: { links: { ...onLan("10.0.0.2/24 fd00::2/64").links, cni0: { addresses: ["10.42.2.1/24"] } } },
});

it.each([
  ["a", "b", "10.0.0.2", true],
  ["a", "b", "fd00::2", true],
  ["a", "b", "10.42.2.9", true],
  ["a", "b", "10.0.0.9", false],
  ["a", "b", "", false],
  ["c", "b", "10.0.0.2", false],
  ["any", "any", "", true],
  ["any", "10.9.0.0/16", "10.9.0.1", true],
  ["any", "10.9.0.0/16", "10.8.0.1", false],
  ["any", "0.0.0.0/0", "", false],
])("An invariant from %s to %s covers `a` to `%s`: %s", (from, to, address, covers) => {
  const invariants = invariantsOf(planWith({ invariants: [invariantOf(from, to, "free")] }));
  expect(readInvariants(invariants, STATE)(hostId("a"), address)).toBe(covers ? "free" : undefined);
});

it("Only traffic that is free or lost may stop", () => {
  expect(([undefined, "delivered", "free", "lost"] as const).filter(mayStop)).toEqual(["free", "lost"]);
});
