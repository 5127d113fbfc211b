import { expect, it } from "vitest";
import { RULES as CHECKS } from "#checks/index.js";
import { FAULTS, faultIn } from "./catalog/faults.js";

it("Each alias is the name of a check", () => {
  const aliases = Object.values(FAULTS).flatMap((entry) => faultIn(entry).checks ?? []);
  expect(aliases.filter((alias) => !CHECKS.some(({ name }) => name === alias))).toEqual([]);
});
