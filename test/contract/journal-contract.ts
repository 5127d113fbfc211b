import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Journal, type NewJournalEntry, renderEntry, verifyJournal } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { programWith, RUN } from "../builders/run-examples.js";

/** A journal under test, and the same journal reopened by a later controller. */
export interface JournalUnderTest {
  readonly journal: Journal;
  readonly reopen: () => Promise<Journal>;
  readonly remove: () => void;
}

/** The beginning of a run without phases. */
export const BEGIN: NewJournalEntry = {
  kind: "begin",
  by: "ops@desk",
  program: programWith({ runId: RUN, fleet: "home", hosts: [hostId("n1")] }),
};

/** Any later entry. */
export function note(detail: string): NewJournalEntry {
  return { kind: "note", what: "test", detail };
}

/** The contract for every run journal, whatever its storage. */
export function describeJournal(name: string, make: () => Promise<JournalUnderTest>): void {
  describe(`The journal: ${name}`, () => {
    let under: JournalUnderTest;
    beforeEach(async () => {
      under = await make();
    });
    afterEach(() => under.remove());

    it("begins empty", () => {
      expect(under.journal.entries()).toEqual([]);
    });

    it("gives each entry its place in the chain once it is written", async () => {
      await under.journal.append(BEGIN);
      await under.journal.append(note("one"));
      const entries = under.journal.entries();
      expect(entries.map(({ seq, kind }) => [seq, kind])).toEqual([
        [1, "begin"],
        [2, "note"],
      ]);
      expect(entries[1]?.previous).toBe(entries[0]?.hash);
      expect(verifyJournal(entries.map(renderEntry).join(""))).toEqual({ ok: true, value: entries });
    });

    it("keeps the order of entries that were given without waiting", async () => {
      await under.journal.append(BEGIN);
      await Promise.all(Array.from({ length: 50 }, (_, index) => under.journal.append(note(String(index)))));
      const details = under.journal.entries().flatMap((entry) => (entry.kind === "note" ? entry.detail : []));
      expect(details).toEqual(Array.from({ length: 50 }, (_, index) => String(index)));
    });

    it("reads the same for a later controller, which continues from its end", async () => {
      await under.journal.append(BEGIN);
      await under.journal.append(note("ümlaut \u2028 \u0000 and \n lines"));
      const again = await under.reopen();
      expect(again.entries()).toEqual(under.journal.entries());
      await again.append(note("later"));
      expect(again.entries().map(({ seq }) => seq)).toEqual([1, 2, 3]);
      expect((await under.reopen()).entries()).toEqual(again.entries());
    });
  });
}
