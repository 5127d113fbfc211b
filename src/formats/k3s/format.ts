import { type FormatCode, separatingAliases } from "#formats/editing/index.js";
import { editK3s } from "./edit.js";
import { readK3s } from "./read.js";

/** Its flags are compared, not its lines. */
export const K3S_FORMAT: Omit<FormatCode, "statements"> = {
  read: readK3s,
  edit: separatingAliases(editK3s),
};
