import { shellCommand, shellQuote } from "#model/text/index.js";
import type { ActivatedFile } from "./activated-file.js";

/** Runs commands until one fails. Empty ones are left out. */
export function inTurn(...commands: readonly string[]): string {
  return commands.filter((command) => command !== "").join(" && ");
}

/** Ends the line with a reason. */
export function fail(reason: string): string {
  return `{ echo ${shellQuote(reason)}; exit 1; }`;
}

/** Fails unless a program is installed. The shell says which one it did not find. */
export function needs(program: string): string {
  return `hash ${program}`;
}

/** Fails unless a unit runs. */
export function needsRunning(unit: string): string {
  return `systemctl -q is-active ${unit} || ${fail(`${unit} is not running`)}`;
}

/** Stores whether a unit is running and enabled, for {@link WAS_RUNNING} and {@link restoreEnabled}. Fails if it cannot be started. */
export function saveUnit(unit: string): string {
  const refusal = fail(`the unit ${unit} is masked, missing or invalid`);
  return inTurn(
    `systemctl show -p ActiveState,UnitFileState,LoadState ${unit} >"$SAVED/unit"`,
    `if grep -qE '^LoadState=(masked|not-found|bad|error)' "$SAVED/unit"; then ${refusal}; fi`,
  );
}

/** Tests whether the saved unit was running. */
export const WAS_RUNNING = 'grep -q =active "$SAVED/unit"';

/** Undoes what `confirm` has done to the saved unit. */
export function restoreEnabled(unit: string, confirmed: "enable" | "disable"): string {
  return confirmed === "enable"
    ? `if grep -qE '=disabled|-runtime' "$SAVED/unit"; then systemctl disable ${unit}; fi`
    : `if grep -q '=enabled$' "$SAVED/unit"; then systemctl enable ${unit}; fi`;
}

/** A unit that has failed too often refuses to start, even with its old files. */
export function resetFailed(unit: string): string {
  return `systemctl reset-failed ${unit} 2>/dev/null`;
}

/** Fails if a tool rejects a file that the change leaves as it is, because it would reject the new files too. */
export function needsOthersAccepted(test: string, files: readonly ActivatedFile[]): string {
  const names = shellCommand(files.flatMap(({ at }) => ["-e", at.slice(at.lastIndexOf("/") + 1)]));
  // The lines after the first may quote a password.
  const refusal = `{ echo "the present files are invalid: $(grep -m 1 -iE 'error|invalid' ${REJECTED})"; exit 1; }`;
  return `if ${test} >${REJECTED} 2>&1; then rm ${REJECTED}; else grep -qF ${names} ${REJECTED} || ${refusal}; fi`;
}

const REJECTED = '"$SAVED/rejected"';

/** An undo cannot load old files that {@link needsOthersAccepted} found invalid. The host still restores the saved state. */
export function unlessRejected(undo: string): string {
  return `{ ${undo} || [ -e ${REJECTED} ]; }`;
}

/** Shows the end of a unit's log if the command fails, because systemctl only says that it did. */
export function withLog(command: string, unit: string): string {
  return `${command} || { journalctl -u ${unit} -o cat -n 10; exit 1; }`;
}

/** Stores what a tool says about the old files. The first line is there because busybox grep matches everything with an empty list. */
export function saveWarnings(command: string): string {
  return `{ echo old; ${command} || :; } >"$SAVED/warnings"`;
}

/** Fails if the tool has more to say about the new files. */
export function hasNoNewWarnings(command: string): string {
  return `! ${command} | grep -vxFf "$SAVED/warnings"`;
}
