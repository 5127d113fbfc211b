import type { Activation } from "#model/index.js";
import { hasNoNewWarnings, inTurn, saveWarnings } from "./shell-lines.js";

const FAILED_UNITS = "systemctl list-units --state=failed,auto-restart --plain --no-legend | cut -d ' ' -f 1";
const OLD_SYSTEM = '"$(cat "$SAVED/system")"';

/**
 * Activates the system `$SYSTEM` without making it the boot default. The undo activates the profile, because after a proved change
 * /run/current-system has an outdated network until the next boot.
 */
export const NIXOS_ACTIVATION: Activation = {
  tool: "nixos",
  save: inTurn('readlink -e /nix/var/nix/profiles/system >"$SAVED/system"', saveWarnings(FAILED_UNITS)),
  activate: switchTo('"$SYSTEM"', `${FAILED_UNITS} | grep -q .`, hasNoNewWarnings(FAILED_UNITS)),
  undo: switchTo(OLD_SYSTEM),
};

/** The program exits 4 if any unit has failed, even one that failed long before (switch-to-configuration-ng, main.rs). */
function switchTo(system: string, ...excuses: readonly string[]): string {
  const excused = inTurn("[ $? = 4 ]", `[ /run/current-system -ef ${system} ]`, ...excuses);
  return `${system}/bin/switch-to-configuration test || { ${excused}; }`;
}
