import { type FormatCode, refuseEdits } from "#formats/editing/index.js";
import { readDnsmasq } from "./read.js";
import { parseDnsmasqStatements } from "./statements.js";

export const DNSMASQ_FORMAT: FormatCode = {
  read: readDnsmasq,
  edit: refuseEdits,
  statements: parseDnsmasqStatements,
};
