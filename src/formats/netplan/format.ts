import { type FormatCode, separatingAliases } from "#formats/editing/index.js";
import { editNetplan } from "./edit.js";
import { writeNetplanLinks } from "./edit-links.js";
import { readNetplan } from "./read.js";
import { parseNetplanStatements } from "./statements.js";

export const NETPLAN_FORMAT: FormatCode = {
  read: readNetplan,
  edit: separatingAliases(editNetplan),
  statements: parseNetplanStatements,
  writeLinks: writeNetplanLinks,
};
