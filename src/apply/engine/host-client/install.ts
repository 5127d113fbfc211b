import type { CommandWords } from "#model/index.js";
import type { HostProgram, ProgramFile } from "../ports/ports.js";

/** What the program on a host says about itself. */
interface InstalledProgram {
  /** Ends with a digest of the whole file. */
  readonly version: string;
  /** In the order of the file; null for an earlier release, whose program has the work of all scripts built in. */
  readonly scripts: readonly string[] | null;
}

/** What is sent to a host. The digest is that of the file afterwards. */
interface ProgramUpload extends ProgramFile {
  /** Whether the text only follows the installed one. That changes nothing for a run that is using it. */
  readonly isAddition: boolean;
}

/**
 * Installs its standard input as `$1/pointsman-host`, after the present one if there is a `$3`, if the SHA-256 of the result is `$2`. It
 * is written in full under another name and renamed, so that a partial script is never run (rename(2)).
 */
const INSTALL = `
folder=$1 wanted=$2
umask 077
mkdir -p "$folder" || { echo why "the directory $folder cannot be created"; exit 4; }
new=$folder/.pointsman-host.$$
cat \${3:+"$folder/pointsman-host"} - > "$new" || { rm -f "$new"; echo why "$new cannot be written"; exit 4; }
if [ "$(sha256sum < "$new" | cut -d' ' -f1)" != "$wanted" ]; then rm -f "$new"; echo why "the uploaded host program is corrupt, or sha256sum is missing"; exit 4; fi
sync -d "$new" 2>/dev/null || sync
mv "$new" "$folder/pointsman-host" || { rm -f "$new"; echo why "$folder/pointsman-host cannot be installed"; exit 4; }
sync -d "$folder" "$folder/.." 2>/dev/null || sync
`;

/** Reads the answer to `version`. */
export function parseVersion(stdout: string): InstalledProgram {
  const [version = "", second = ""] = stdout.trim().split("\n");
  const [key, ...scripts] = second.split(" ");
  return { version, scripts: key === "scripts" ? scripts : null };
}

/** The first line that a program with this text answers to `version`. */
export function versionOf({ sha256 }: ProgramFile): string {
  return `pointsman-host 2 ${sha256.slice(0, 12)}`;
}

/**
 * What a host needs to have this program with these scripts; null if nothing. A host never loses a script, because the rollback of an
 * earlier run may need it without a controller. So it gets all if it does not say which it has.
 */
export function chooseUpload(
  program: HostProgram,
  installed: InstalledProgram | "missing" | null,
  scripts: readonly string[],
): ProgramUpload | null {
  const [version, held] = installed === "missing" ? [null, []] : [installed?.version, installed?.scripts];
  const withHeld = (more: readonly string[]): ProgramFile =>
    (held && program.withScripts?.([...held, ...more])) ?? program;
  const [present, wanted] = [withHeld([]), withHeld(scripts)];
  if (version === versionOf(wanted)) return null;
  const isAddition = version === versionOf(present);
  return { text: wanted.text.slice(isAddition ? present.text.length : 0), sha256: wanted.sha256, isAddition };
}

/** The command that takes the upload's text as its input. */
export function installWords(folder: string, { sha256, isAddition }: ProgramUpload): CommandWords {
  return ["sh", "-c", INSTALL, "pointsman-install", folder, sha256, ...(isAddition ? ["add"] : [])];
}
