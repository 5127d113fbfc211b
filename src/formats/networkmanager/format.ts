import type { FormatCode } from "#formats/editing/index.js";
import { editNetworkManager } from "./edit.js";
import { writeKeyfileLinks } from "./edit-links.js";
import { readNetworkManager } from "./read.js";
import { parseKeyfileStatements } from "./statements.js";

export const NETWORKMANAGER_FORMAT: FormatCode = {
  read: readNetworkManager,
  edit: editNetworkManager,
  statements: parseKeyfileStatements,
  writeLinks: writeKeyfileLinks,
};
