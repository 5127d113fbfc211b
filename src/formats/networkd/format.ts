import type { FormatCode } from "#formats/editing/index.js";
import { editNetworkd } from "./edit.js";
import { writeNetworkdLinks } from "./edit-links.js";
import { readNetworkd } from "./read.js";
import { parseNetworkdStatements } from "./statements.js";

export const NETWORKD_FORMAT: FormatCode = {
  read: readNetworkd,
  edit: editNetworkd,
  statements: parseNetworkdStatements,
  writeLinks: writeNetworkdLinks,
};
