import { firewallPattern } from "#model/software/index.js";

/** How the names of other software's tables start. */
export const FOREIGN_RULES = { tables: firewallPattern("tables") } as const;
