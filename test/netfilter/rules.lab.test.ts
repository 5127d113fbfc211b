import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { familyOf } from "#model/ip/index.js";
import { ip } from "../builders/fleet-builder.js";
import { canBuildNamespaces } from "../lab/laboratory.js";
import { compareRow } from "./compare.js";
import { randomDualRow, randomRow } from "./random-row.js";
import { rowSchema } from "./row.js";
import { differs, PATIENCE, shrink } from "./shrink.js";

/** POINTSMAN_LAB_RULES_ROWS and POINTSMAN_LAB_RULES_SEED set the run's length and seed; a row has a hundred flows. */
const ROWS = process.env["POINTSMAN_LAB_RULES_ROWS"];
const RUNS = [
  { family: "IPv4", draw: randomRow, rows: Number(ROWS ?? 10) },
  { family: "IPv6", draw: randomDualRow, rows: Number(ROWS ?? 4) },
];
const SEED = Number(process.env["POINTSMAN_LAB_RULES_SEED"] ?? 1);
const CASES = fileURLToPath(new URL("cases", import.meta.url));

// Without root test/lab/campaign.lab.test.ts fails and says why: one failure is enough.
describe.runIf(canBuildNamespaces())("The kernel", () => {
  it.each(RUNS)(
    "does with random $family rules what the simulator says",
    { timeout: Number(ROWS ?? 10) * 60_000 },
    async ({ family, draw, rows }) => {
      const counts = {
        same: 0,
        among: 0,
        open: 0,
        differs: 0,
        late: 0,
        delivered: 0,
        translated: 0,
        lines: 0,
        refused: 0,
      };
      const kept: string[] = [];
      for (let seed = SEED; seed < SEED + rows; seed++) {
        const row = draw(seed);
        const { flows, refused } = await compareRow(row);
        const odd = flows.filter(({ result }) => result === "differs").map(({ flow }) => flow);
        const isReal = odd.length > 0 && (await differs({ ...row, flows: odd }));
        for (const { flow, kernel, result } of flows.filter(
          (each) => familyOf(ip(each.flow.to)).name === family,
        )) {
          counts[result === "differs" && !isReal ? "late" : result] += 1;
          counts.delivered += Number(kernel.startsWith("delivered"));
          counts.translated += Number(kernel.includes(">") && !kernel.includes(`> ${flow.to}`));
        }
        counts.lines += row.hosts.flatMap(({ tables }) => tables.flatMap(({ lines }) => lines)).length;
        counts.refused += refused.length;
        if (!isReal) continue;
        const file = join(CASES, `${family}-seed-${seed}.json`);
        writeFileSync(file, JSON.stringify(await shrink({ ...row, flows: odd.slice(0, 3) })));
        kept.push(file);
      }
      console.log(`Random ${family} rules, seeds from ${SEED}: ${JSON.stringify(counts)}`);
      expect(kept).toEqual([]);
      // A simulator that allowed everything would agree too, and so would rules that dropped everything or were never loaded.
      expect(counts.same / rows).toBeGreaterThan(75);
      expect(counts.delivered / rows).toBeGreaterThan(25);
      expect(counts.translated).toBeGreaterThan(0);
      expect(counts.refused / counts.lines).toBeLessThan(0.05);
    },
  );

  it.each(readdirSync(CASES))("agrees where the two once differed: %s", async (name) => {
    const row = rowSchema.parse(JSON.parse(readFileSync(join(CASES, name), "utf8")));
    const { flows } = await compareRow(row, PATIENCE);
    expect(flows.filter(({ result }) => result === "differs")).toEqual([]);
  });
});
