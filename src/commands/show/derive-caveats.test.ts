import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { gapLines, renderPlanVerdict } from "#output/results/index.js";
import { digestOf, type Gap, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { runbookOf, withFiles } from "../../../test/builders/plan-files.js";
import { planBetween } from "../../../test/builders/proved-plan.js";
import { prove } from "../prove/prove.js";
import { completeCaveats } from "./derive-caveats.js";

const sized = (mtu: number): ReturnType<typeof buildSnapshot> =>
  buildSnapshot({
    a: { links: { eth0: { on: "lan", addresses: ["10.0.0.1/24"], mtu } } },
    b: { links: { eth0: { on: "lan", addresses: ["10.0.0.2/24"], mtu: 9000 } } },
  });

const plan = planBetween(sized(9000), sized(1500));
if (plan === null) throw new Error("expected a plan");

const GAP =
  "Open connections to `a` hang on large packets once the MTU shrinks, because their peers keep the old size. New connections work. Restart services with long-lived connections (storage, databases).";
const LINE = `Interrupts: ${GAP} (Phase 1)`;

describe("The gaps of a plan", () => {
  it("appear with its verdict, also in the runbook", () => {
    expect(renderPlanVerdict(plan).split("\n")).toEqual([
      "Proved: 1 host changes in 1 phase, with interruptions.",
      LINE,
      expect.stringContaining("All other traffic"),
    ]);
    expect(runbookOf(plan)).toContain(`with interruptions.\n\n> ${LINE}\n`);
  });

  it("are derived again if the file omits them", () => {
    const { gaps, ...bare } = JSON.parse(renderPlanFile(plan));
    const text = JSON.stringify({ ...bare, digest: digestOf(bare) });
    const read = parsePlanFile(text, "plan.json");
    expect(read.ok && completeCaveats(read.value).gaps).toEqual(gaps);
    expect(withFiles({ "plan.json": text }, (folder) => prove(join(folder, "plan.json")))).toMatchObject({
      value: { reproof: { kind: "proved" }, gaps: [{ cause: "mtu-shrinks", hosts: ["a"] }] },
    });
  });

  it("name a further address of the same host", () => {
    const gaps = (plan.gaps ?? []).flatMap((gap): Gap[] => [gap, { ...gap, addresses: ["fd00::1"] }]);
    expect(gapLines({ gaps })).toEqual([`${GAP} Likewise for fd00::1. (Phase 1)`]);
  });

  it("share a line if one cause occurs in several phases", () => {
    const gaps = (plan.gaps ?? []).flatMap((gap): Gap[] => [gap, { ...gap, hosts: ["b"], phase: 2 }]);
    expect(gapLines({ gaps })).toEqual([`${GAP} Likewise on \`b\`. (Phases 1, 2)`]);
  });
});
