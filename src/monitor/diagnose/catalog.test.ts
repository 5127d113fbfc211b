import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { RULES as CHECKS } from "#checks/index.js";
import { FAULTS, faultIn } from "./catalog/faults.js";
import { RULES } from "./rules/all.js";

it("Each alias is the name of a check", () => {
  const aliases = Object.values(FAULTS).flatMap((entry) => faultIn(entry).checks ?? []);
  expect(aliases.filter((alias) => !CHECKS.some(({ name }) => name === alias))).toEqual([]);
});

it("The manual lists each class with its title, its checks, and whether a paste can show it", () => {
  const page = readFileSync(new URL("../../../docs/faults.md", import.meta.url), "utf8");
  const rows = [...page.matchAll(/^- `(.*?)`: (.*?)(?: \((paste|fleet)\))?\.(?: Check: (.*))?$/gm)];
  expect(
    rows.map(([, name, title, where, checks]) => [
      name,
      title,
      where !== "fleet",
      checks?.match(/[\w-]+/g) ?? [],
    ]),
  ).toEqual(
    Object.entries(FAULTS)
      .map(([name, entry]) => [name, faultIn(entry)] as const)
      .map(([name, { title, checks = [] }]) => [
        name,
        title,
        RULES.some(([fault]) => fault === name),
        checks,
      ]),
  );
});
