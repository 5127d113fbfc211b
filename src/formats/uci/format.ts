import type { FormatCode } from "#formats/editing/index.js";
import { editUci } from "./edit.js";
import { writeUciLinks } from "./edit-links.js";
import { readUci } from "./read.js";
import { parseUciStatements } from "./statements.js";

export const UCI_FORMAT: FormatCode = {
  read: readUci,
  edit: editUci,
  statements: parseUciStatements,
  writeLinks: writeUciLinks,
};
