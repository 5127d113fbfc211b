import type { Activation } from "#model/index.js";
import { fail, inTurn, needs, resetFailed, withLog } from "./shell-lines.js";

const SAVED_UNIT = '"$(cat "$SAVED/unit")"';

interface Server {
  /** Its names on the usual distributions. */
  readonly units: readonly string[];
  /** Rejects faulty files while the server still runs with the old ones. */
  readonly test?: string;
  readonly verb?: "restart" | "reload-or-restart";
}

/** Has a running server read its files again. Its unit is saved, because it may no longer run when the undo needs it. */
export function restartServer(
  tool: Activation["tool"],
  { units, test = "", verb = "restart" }: Server,
): Activation {
  const refusal = units.length > 1 ? `neither the unit ${units.join(" nor ")} is` : `${units[0]} is not`;
  const restart = `systemctl ${verb} ${SAVED_UNIT}`;
  return {
    tool,
    save: `for u in ${units.join(" ")}; do systemctl -q is-active $u && echo $u >"$SAVED/unit" && exit; done; ${fail(`${refusal} running`)}`,
    activate: withLog(inTurn(test, restart), SAVED_UNIT),
    undo: `${resetFailed(SAVED_UNIT)}; ${restart}`,
  };
}

/** chronyd cannot reload, and does not start with a faulty file. */
export const CHRONY = restartServer("chrony", { units: ["chrony", "chronyd"] });

/** A reload keeps the open connections. The unit tests all of its files first. */
export const HAPROXY = restartServer("haproxy", { units: ["haproxy"], verb: "reload-or-restart" });

/** A reload would not change the addresses on which it listens. */
export const UNBOUND = restartServer("unbound", { units: ["unbound"], test: "unbound-checkconf" });

const EXPORTED = "exportfs -s | sort";
const IS_IN_FILES = `cat /etc/exports /etc/exports.d/*.exports 2>/dev/null | grep -qF -- "\${path%%\\\\*}"`;

/**
 * `-r` also ends each export that is in no file, which no undo would bring back. It fails for a missing directory after it has exported
 * the rest, so the undo counts by its effect.
 */
export const EXPORTFS: Activation = {
  tool: "exportfs",
  save: inTurn(
    needs("exportfs"),
    `${EXPORTED} >"$SAVED/exports"`,
    `while read -r path _; do ${IS_IN_FILES} || { echo "$path is exported, but is in no file: add it to /etc/exports first"; exit 1; }; done <"$SAVED/exports"`,
  ),
  activate: "exportfs -ra",
  undo: `exportfs -ra || [ "$(${EXPORTED})" = "$(cat "$SAVED/exports")" ]`,
};
