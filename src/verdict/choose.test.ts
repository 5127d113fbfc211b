import { expect, it } from "vitest";
import { refused, unproved } from "#plan/planner/index.js";
import { choose } from "./choose.js";
import { type Objection, raiseAll, raiseFirst } from "./objection.js";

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

const REFUSAL: Objection<object> = { name: "a refusal", leadsTo: "refused", find: () => refused("") };
const DOUBT: Objection<object> = { name: "a doubt", leadsTo: "unknown", find: () => unproved("") };
const PLAN = { outcome: { kind: "nothing-to-do" } } as const;
const WAIVERS = [
  {},
  { overridesChecks: true },
  { isGuarded: true },
  { overridesChecks: true, isGuarded: true },
];

it.each<Objection<object> & { readonly outcomes: readonly (string | null)[] }>([
  { ...REFUSAL, outcomes: ["refused", "refused", "refused", "refused"] },
  { ...REFUSAL, name: "a check", isCheck: true, outcomes: ["refused", null, "refused", null] },
  { ...DOUBT, outcomes: ["unknown", "unknown", "unknown", "unknown"] },
  { ...DOUBT, name: "a guardable doubt", leadsTo: "guardable", outcomes: ["unknown", "unknown", null, null] },
])("$name stands unless its own option waives it", ({ outcomes, ...row }) => {
  expect(WAIVERS.map((waivers) => raiseFirst([row], PLAN, waivers)?.kind ?? null)).toEqual(outcomes);
  expect(WAIVERS.map((waivers) => raiseAll([row], PLAN, waivers).kind)).toEqual(
    outcomes.map((kind) => kind ?? "nothing-to-do"),
  );
});

it("a refusal wins over a doubt, in either order", () => {
  expect(raiseAll([DOUBT, REFUSAL], PLAN, {}).kind).toBe("refused");
  expect(raiseAll([REFUSAL, DOUBT], PLAN, {}).kind).toBe("refused");
});
