import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { renderPlanFile } from "#plan/file/index.js";
import { planFiles, withFiles } from "../../../test/builders/plan-files.js";
import { findFleetOfPlan } from "./fleet-of-plan.js";

const fleet = (name: string): string =>
  `version: 1\nname: ${name}\nhosts: { n1: { role: node, configuration: [{ ifupdown: n1 }] } }\nsegments: { lan: { ports: [{ host: n1, link: eth0 }] } }\n`;
const interfaces = (length: number): string =>
  `auto eth0\niface eth0 inet static\n  address 10.0.0.1/${length}\n`;

it("uses the directory's fleet file only for a plan of the same fleet", () => {
  const { file } = planFiles({
    "pointsman.yaml": fleet("home"),
    "before/n1": interfaces(24),
    "after/n1": interfaces(23),
  });
  if (file === null) throw new Error("no plan");
  const found = (name: string | null): string | null =>
    withFiles({ "x.txt": "", ...(name === null ? {} : { "pointsman.yaml": fleet(name) }) }, (folder) => {
      writeFileSync(join(folder, "plan.json"), renderPlanFile(file));
      return findFleetOfPlan(folder, join(folder, "plan.json"))?.slice(folder.length) ?? null;
    });
  expect([found("home"), found("work"), found(null)]).toEqual(["/pointsman.yaml", null, null]);
});
