import { expect, it } from "vitest";
import { choose } from "./choose.js";

it.each([
  ["optional", "guarded", "guarded", "guarded"],
  ["optional", "refused", "refused", "refused"],
  ["optional", "unguardable", "proved", "proved"],
  ["optional", "idle", "proved", "proved"],
  ["required", "guarded", "guarded", "guarded"],
  ["required", "refused", "refused", "refused"],
  ["required", "unguardable", "unknown", "unknown"],
  ["required", "idle", "proved", "proved"],
  ["unknown", "guarded", "unknown", "guarded"],
  ["unknown", "refused", "unknown", "refused"],
  ["unknown", "unguardable", "unknown", "unknown"],
  ["unknown", "idle", "unknown", "unknown"],
] as const)(
  "a rest that is %s, with steps that are %s, is %s, and %s with --guarded",
  (rest, guarding, plain, guarded) => {
    expect(choose({ rest, guarding, mayGuard: false })).toBe(plain);
    expect(choose({ rest, guarding, mayGuard: true })).toBe(guarded);
  },
);
