import type { FormatCode } from "#formats/editing/index.js";
import { editNixos } from "./edit.js";
import { writeNixosLinks } from "./edit-links.js";
import { readNixos } from "./read.js";

/** Its merged options are compared, not its files: see `listNixosStatements`. */
export const NIXOS_FORMAT: Omit<FormatCode, "statements"> = {
  read: readNixos,
  edit: editNixos,
  writeLinks: writeNixosLinks,
};
