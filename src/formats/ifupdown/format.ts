import type { FormatCode } from "#formats/editing/index.js";
import { editIfupdown } from "./edit.js";
import { writeInterfacesLinks } from "./edit-links.js";
import { readIfupdown } from "./read.js";
import { parseInterfacesStatements } from "./statements.js";

export const IFUPDOWN_FORMAT: FormatCode = {
  read: readIfupdown,
  edit: editIfupdown,
  statements: parseInterfacesStatements,
  writeLinks: writeInterfacesLinks,
};
