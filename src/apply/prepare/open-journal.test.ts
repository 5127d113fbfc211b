import { expect, it } from "vitest";
import { begun, did } from "../../../test/builders/run-examples.js";
import { scratchWith, UNATTENDED } from "../../../test/run/scratch-run.js";
import { JOURNAL, openFileJournals, withNotes } from "./open-journal.js";

it("Notes follow the first entry of a journal, once", async () => {
  const written = withNotes(await openFileJournals(UNATTENDED.clock)(scratchWith(), "fresh"), [
    { what: "workloads", detail: "" },
  ]);
  for (const entry of [begun(), ...did("arm", "r", "n1")]) await written.append(entry);
  expect(written.entries().map(({ kind }) => kind)).toEqual(["begin", "note", "intent", "result"]);
});

it("A damaged journal is not continued", async () => {
  await expect(
    openFileJournals(UNATTENDED.clock)(scratchWith({ [JOURNAL]: "{\n" }), "continue"),
  ).rejects.toMatchObject({ code: "changed" });
});
