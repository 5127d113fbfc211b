import type { FormatCode } from "#formats/editing/index.js";
import { editSysctls } from "./edit.js";
import { parseSysctlStatements, readSysctlFiles } from "./read.js";

export const SYSCTL_FORMAT: FormatCode = {
  read: readSysctlFiles,
  edit: editSysctls,
  statements: parseSysctlStatements,
};
