import { expect, it } from "vitest";
import { JournalError } from "./journal-error.js";

it.each([
  [Object.assign(new Error(), { code: "ENOSPC" }), " (ENOSPC)"],
  [new Error(), ""],
  [null, ""],
])("A journal's error names the code of the system, if there is one (%#)", (cause, code) => {
  expect(new JournalError("write", "j", cause)).toMatchObject({
    name: "JournalError",
    code: "write",
    canRetry: false,
    message: `Cannot write to the journal \`j\`.${code}`,
  });
});
