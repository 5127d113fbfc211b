import type { PreflightRule } from "./check.js";
import { addressChangesOf, askAll, changedHosts, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * keepalived drops its addresses when its source address is deleted, even if that stays with a different prefix length.
 *
 * @preflightWarning `keepalived`: No address change makes keepalived start an election.
 */
export const keepalived: PreflightRule = {
  name: "keepalived",
  appliesTo: ["proved", "guarded", "rollback"],
  look: (context) =>
    askAll(context, {
      hosts: changedHosts(context).filter((host) => addressChangesOf(context, host).removed.length > 0),
      script: "! grep -qsx keepalived /proc/[0-9]*/comm || echo runs",
      what: "whether keepalived is running",
      neededBy: null,
      kind: "loses an address",
      well: say.keepalivedWell,
      judge: ({ stdout }) => (stdout.trim() === "runs" ? [warning(say.keepalived, say.keepalivedHint)] : []),
    }),
};
