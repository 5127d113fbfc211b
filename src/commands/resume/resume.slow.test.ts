import { appendFileSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { JournalEntry } from "#apply/engine/index.js";
import { type ContinueRequest, openFileJournals } from "#apply/prepare/index.js";
import { exitOfRun } from "#output/terminal/index.js";
import {
  ALL_NEW,
  ALL_OLD,
  BROKEN,
  CHECK_NOTES,
  laterEntries,
  messageOf,
  reportOf,
  Stage,
} from "../../../test/run/apply-stage.js";
import { rollback } from "../rollback/rollback.js";
import { resume } from "./resume.js";

/** A journal that takes nothing after the decision to roll back. */
const BROKEN_AT_ROLLBACK: Pick<ContinueRequest, "openJournal"> = {
  openJournal: async (folder, use) => {
    const journal = await openFileJournals({ now: () => new Date().toISOString() })(folder, use);
    const isDecided = (entry: JournalEntry) => entry.kind === "decision" && entry.decision === "take-back";
    return {
      entries: journal.entries,
      append: async (next) => {
        if (journal.entries().some(isDecided)) throw new Error("the disk has died");
        await journal.append(next);
      },
    };
  },
};

describe("resume and rollback", () => {
  it("bring a run to a consistent end, whichever journal write failed", async () => {
    const ends = new Set<string>();
    for (const entry of await laterEntries()) {
      const stage = new Stage();
      await stage.apply(BROKEN(entry));
      const report = await stage.carryOn(resume);
      const ended = report?.ok === true ? report.value.outcome.kind : messageOf(report);
      expect([ALL_NEW, ALL_OLD], `entry ${entry}: ${ended}`).toContainEqual(stage.now());
      ends.add(ended);
    }
    expect([...ends]).toContain("done");
  });

  it("keep the files to write while refused, and continue once the cause is gone", async () => {
    const ends = new Set<string>();
    for (const entry of await laterEntries()) {
      const stage = new Stage();
      await stage.apply(BROKEN(entry));
      const host = stage.fleet.host("h1");
      const { claim } = host;
      if (claim === null) continue;
      host.claim = "somebody";
      const first = await stage.carryOn(resume);
      if (first?.ok !== true || first.value.outcome.kind !== "refused") continue;
      expect(first.value.notes, `entry ${entry}`).toEqual([]);
      const texts = readdirSync(join(stage.runFolder, "texts")).filter(
        (name) => !name.startsWith("network-"),
      );
      expect(texts, `entry ${entry}`).toHaveLength(1);
      host.claim = claim;
      ends.add(reportOf(await stage.carryOn(resume)).outcome.kind);
    }
    expect([...ends]).toContain("done");
  });

  it("roll back a finished run, including its files", async () => {
    const stage = new Stage();
    reportOf(await stage.apply());
    expect(messageOf(await stage.carryOn(resume))).toMatch(/already ended \(done\)/);
    const first = reportOf(await stage.carryOn(rollback));
    expect([first.outcome.kind, first.notes]).toEqual(["rolled-back", []]);
    expect(stage.now()).toEqual(ALL_OLD);
    const again = reportOf(await stage.carryOn(rollback));
    expect([again.outcome.kind, again.notes]).toEqual([
      "rolled-back",
      ["The run had already ended. No host was changed or tested again."],
    ]);
  });

  it("exit 0 for a rollback that `resume` finishes, and 4 for a change that it undoes", async () => {
    const stage = new Stage();
    reportOf(await stage.apply());
    const cut = reportOf(await stage.carryOn(rollback, BROKEN_AT_ROLLBACK));
    expect([exitOfRun(cut, true), stage.now()]).toEqual([8, ALL_NEW]);
    const finished = reportOf(await stage.carryOn(resume));
    expect([exitOfRun(finished), stage.now()]).toEqual([0, ALL_OLD]);

    const failing = new Stage();
    failing.isLost = () => failing.now().some((each) => each.startsWith("1"));
    await failing.apply(BROKEN_AT_ROLLBACK);
    const undone = reportOf(await failing.carryOn(resume));
    expect([exitOfRun(undone), failing.now()]).toEqual([4, ALL_OLD]);
  });

  describe("ask before a rollback", () => {
    it.each([
      [true, "rolled-back", ALL_OLD],
      [false, "refused", ALL_NEW],
    ])("after the checks of a finished run, and follow the answer %s", async (answer, kind, state) => {
      const stage = new Stage();
      reportOf(await stage.apply());
      const asked: unknown[] = [];
      const mayRollBack: ContinueRequest["mayRollBack"] = async ({ phase, found }) => {
        asked.push([phase, found?.forced, stage.now()]);
        return answer;
      };
      const { outcome } = reportOf(await stage.carryOn(rollback, { mayRollBack }));
      expect([asked, outcome.kind, stage.now()]).toEqual([[[1, [], ALL_NEW]], kind, state]);
      expect(stage.fleet.host("h1").claim).toBeNull();
      expect(reportOf(await stage.carryOn(rollback)).outcome.kind).toBe("rolled-back");
    });

    it("only if no check stops it, and name what is forced", async () => {
      const stage = new Stage();
      reportOf(await stage.apply());
      rmSync(join(stage.runFolder, "plan.json"));
      const asked: unknown[] = [];
      const mayRollBack: ContinueRequest["mayRollBack"] = async ({ found }) => asked.push(found?.forced) > 0;
      expect([reportOf(await stage.carryOn(rollback, { mayRollBack })).outcome.kind, asked]).toEqual([
        "refused",
        [],
      ]);
      reportOf(await stage.carryOn(rollback, { mayRollBack, isForced: true }));
      expect([asked, stage.now()]).toEqual([[[expect.stringContaining("cannot be tested")]], ALL_OLD]);
    });

    it.each([
      [1000, "rolled-back"],
      [3_600_000, "refused"],
    ])("and check again if the answer takes long: %i ms", async (ms, kind) => {
      const stage = new Stage();
      reportOf(await stage.apply());
      const mayRollBack = async (): Promise<boolean> => {
        await stage.fleet.clock.sleep(ms);
        rmSync(join(stage.runFolder, "plan.json"));
        return true;
      };
      expect(reportOf(await stage.carryOn(rollback, { mayRollBack })).outcome.kind).toBe(kind);
    });

    it.each([true, false])("at once if the run is unfinished, and follow the answer %s", async (answer) => {
      const stage = new Stage();
      await stage.apply(BROKEN(CHECK_NOTES + 12));
      rmSync(join(stage.runFolder, "plan.json"));
      const readJournal = (): string => readFileSync(join(stage.runFolder, "journal.ndjson"), "utf8");
      const before = readJournal();
      const asked: unknown[] = [];
      const mayRollBack: ContinueRequest["mayRollBack"] = async ({ found }) => {
        asked.push([found, readJournal() === before]);
        return answer;
      };
      const result = await stage.carryOn(rollback, { mayRollBack });
      expect([asked, result?.ok, readJournal() !== before]).toEqual([[[null, true]], answer, answer]);
    });
  });

  it("truncate a torn journal only on request", async () => {
    const stage = new Stage();
    await stage.apply(BROKEN(CHECK_NOTES + 8));
    appendFileSync(join(stage.runFolder, "journal.ndjson"), '{"kind":"inte');
    expect(messageOf(await stage.carryOn(resume))).toMatch(/^Entry \d+: .*\(13 bytes/);
    const report = reportOf(await stage.carryOn(resume, { repairsJournal: true }));
    expect(["done", "rolled-back"]).toContain(report.outcome.kind);
    expect([ALL_NEW, ALL_OLD]).toContainEqual(stage.now());
  });

  it("must be told how to reach the hosts if the transport had no name", async () => {
    const stage = new Stage();
    reportOf(await stage.apply());
    expect(messageOf(await stage.carryOn(rollback, { reach: null }))).toMatch(
      /connection settings .* missing/,
    );
  });
});
