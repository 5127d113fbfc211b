import { type FormatCode, refuseEdits } from "#formats/editing/index.js";
import { parseRoutingStatements, readRouting } from "./read.js";

export const ROUTING_FORMAT: FormatCode = {
  read: readRouting,
  edit: refuseEdits,
  statements: parseRoutingStatements,
};
