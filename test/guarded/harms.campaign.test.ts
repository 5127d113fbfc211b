import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { randomOf } from "../lab-operations/random-operations.js";
import { buildPointsman } from "../repository/built.js";
import { HARMS } from "./harms.js";
import { GuardedSite } from "./site.js";
import { tryHarm, tryKilled, tryRebooted } from "./trials.js";

const SEED = Number(process.env["POINTSMAN_LAB_SEED"] ?? 1);
const LABEL = process.env["POINTSMAN_LAB_LABEL"] ?? "harms";

/** How many entries the journals of the first two changes have before `end`. */
const ENTRIES = [28, 29];

/** The others are hit between the timer's start and the rollback. */
const [ARMED, ROLLING_BACK] = [15, 20];

let site: GuardedSite;
let isUp = false;

beforeAll(buildPointsman);
beforeEach(async () => {
  if (isUp) return;
  site = new GuardedSite(LABEL);
  isUp = true;
  await site.open();
});
// A failed trial may leave anything behind.
afterEach(({ task }) => (task.result?.state === "fail" ? remove() : undefined));
afterAll(remove);

async function remove(): Promise<void> {
  if (isUp) await site.remove();
  isUp = false;
}

describe.each(HARMS.map((harm, index) => [harm.name, harm, index] as const))("%s", (_, harm, index) => {
  const all = Array.from({ length: ENTRIES[index] ?? 0 }, (_, place) => place + 1);
  const random = randomOf(SEED + index);
  const entries = (): readonly number[] =>
    all.length > 0 ? all : [ARMED + Math.floor(random() * (ROLLING_BACK - ARMED + 1))];

  it("stops at the first host, and names the cause", async () => {
    const written = await tryHarm(site, harm);
    if (all.length > 0) expect(written).toBe(all.length + 1);
  });

  it.each(entries())("is rolled back with the controller killed after entry %i", async (entry) => {
    await site.plan(harm);
    await tryKilled(site, entry);
  });

  it.each(entries())("is rolled back with the host rebooted after entry %i", async (entry) => {
    await site.plan(harm);
    await tryRebooted(site, entry);
  });
});
