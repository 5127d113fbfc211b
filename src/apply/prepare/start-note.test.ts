import { expect, it } from "vitest";
import { scratchRun } from "../../../test/run/scratch-run.js";
import { HEALTH_NOTE, readHealthNote } from "./start-note.js";

it("The health of an older run is read with no other servers, and a damaged one not at all", () => {
  const note = { members: ["a"], clocks: { a: 1 }, units: {}, kubernetes: {} };
  expect(
    [JSON.stringify(note), "{}"].map((text) => readHealthNote(scratchRun({ [HEALTH_NOTE]: text }))),
  ).toEqual([{ ...note, others: [] }, null]);
});
