import { type FormatCode, refuseEdits } from "#formats/editing/index.js";
import { readProxmox } from "./read.js";
import { parseFirewallStatements } from "./statements.js";

export const PROXMOX_FORMAT: FormatCode = {
  read: readProxmox,
  edit: refuseEdits,
  statements: parseFirewallStatements,
};
