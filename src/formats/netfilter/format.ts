import { type FormatCode, refuseEdits } from "#formats/editing/index.js";
import { parseLineStatements } from "#formats/reading/index.js";
import { readSavedRules } from "./read-saved-rules.js";

export const NETFILTER_FORMAT: FormatCode = {
  read: readSavedRules,
  edit: refuseEdits,
  statements: parseLineStatements,
};
