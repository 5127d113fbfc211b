import type { FormatCode } from "#formats/editing/index.js";
import { editRouteros } from "./edit.js";
import { readRouteros } from "./read.js";
import { parseExportStatements } from "./statements.js";

export const ROUTEROS_FORMAT: FormatCode = {
  read: readRouteros,
  edit: editRouteros,
  statements: parseExportStatements,
};
