import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { makeScratch } from "../run/incident-plan.js";
import { randomSites } from "./random-sites.js";
import { compareRecording, record } from "./recording.js";

const SEED = Number(process.env["POINTSMAN_CAMPAIGN_SEED"] ?? 1);
const SITES = Number(process.env["POINTSMAN_SITES"] ?? 40);
const scratch = makeScratch();
afterAll(scratch.remove);

it(`The model agrees with the kernel on ${SITES} sites with bonds and VLANs (seed ${SEED})`, () => {
  const folder = process.env["POINTSMAN_RECORDINGS"] ?? scratch.path;
  const path = join(folder, `${SEED}-${SITES}.json.gz`);
  mkdirSync(folder, { recursive: true });
  if (!existsSync(path)) record(randomSites(SEED, SITES), path);
  const views = compareRecording(path);
  for (const [view, tally] of Object.entries(views)) {
    const counts = Object.entries(tally).map(([kind, cells]) => `${cells.length} ${kind}`);
    process.stdout.write(`${view}: ${counts.join(", ")}\n`);
  }
  const { collected, unobserved } = views;
  expect([collected.wrong, unobserved.wrong]).toEqual([[], []]);
  expect(collected.unknown.length / Object.values(collected).flat().length).toBeLessThanOrEqual(0.02);
}, 3_600_000);
