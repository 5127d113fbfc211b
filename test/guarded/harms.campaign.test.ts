import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { JournalEntry } from "#apply/engine/index.js";
import { randomOf } from "../lab-operations/random-operations.js";
import { buildPointsman } from "../repository/built.js";
import { HARMS } from "./harms.js";
import { GuardedSite } from "./site.js";
import { tryHarm, tryKilled, tryRebooted } from "./trials.js";

const SEED = Number(process.env["POINTSMAN_LAB_SEED"] ?? 1);
const LABEL = process.env["POINTSMAN_LAB_LABEL"] ?? "harms";

/** Tests are listed before any journal exists. Those beyond its end are skipped, and a longer journal fails. */
const MOST_ENTRIES = 40;

const FAULTS = [
  ["the controller killed", tryKilled],
  ["the host rebooted", tryRebooted],
] as const;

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
  let known: readonly JournalEntry[] | undefined;
  const journal = async () => (known ??= await tryHarm(site, harm));
  const random = randomOf(SEED + index);

  it("stops at the first host, and names the cause", async () => {
    expect((await journal()).length - 1).toBeLessThanOrEqual(MOST_ENTRIES);
  });

  for (const [fault, tryFault] of FAULTS) {
    if (index < 2)
      for (let entry = 1; entry <= MOST_ENTRIES; entry += 1)
        it(`is rolled back with ${fault} after entry ${entry}`, async ({ skip }) => {
          skip(entry >= (await journal()).length, "the run has ended by then");
          await site.plan(harm);
          await tryFault(site, entry);
        });
    else {
      const share = random();
      it(`is rolled back with ${fault} while its timer runs`, async () => {
        const entry = chooseWhileArmed(await journal(), share);
        process.stdout.write(`${harm.name}: ${fault} after entry ${entry}\n`);
        await site.plan(harm);
        await tryFault(site, entry);
      });
    }
  }
});

/** The number of an entry from the timer's start to the decision to roll back. */
function chooseWhileArmed(journal: readonly JournalEntry[], share: number): number {
  const armed = journal.find((entry) => entry.kind === "result" && entry.verb === "arm");
  const decided = journal.find(({ kind }) => kind === "decision");
  if (armed === undefined || decided === undefined) throw new Error("The run has armed or decided nothing.");
  return armed.seq + Math.floor(share * (decided.seq - armed.seq + 1));
}
