import { readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { makeFolder, replaceFile } from "#apply/prepare/index.js";
import { sha256Of, tryRead } from "#model/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { usageFailure } from "./command-failure.js";
import type { CommandContext } from "./context.js";
import { stateFolder } from "./state-folder.js";

interface Options {
  readonly fleet?: string;
  readonly sshConfig?: string;
  readonly lab?: string;
}

type Notes = Pick<CommandContext, "note">;

/**
 * Remembers the SSH configuration given to `init`, for the working directory's fleet file; null forgets it. An SSH configuration can
 * run commands, and others may edit a fleet file, so this is stored in the user's state directory with a digest of the text.
 */
export function keepSshConfig(file: string | null, context: Notes): void {
  const record = recordOf(FLEET_FILE);
  const text = file === null ? null : readText(file);
  try {
    if (file === null || text === null) rmSync(record, { force: true });
    else {
      makeFolder(dirname(record));
      replaceFile(record, `${sha256Of(text)} ${resolve(file)}`);
      context.note(`Saved \`--ssh-config ${file}\` for later commands.\n`);
    }
  } catch {
    if (file !== null) context.note(`Cannot write \`${record}\`. Pass \`--ssh-config\` to each command.\n`);
  }
}

/** The SSH configuration that `init` saved for a fleet file, with the digest that it had then; null if there is none. */
export function findKeptSshConfig(fleet: string): { readonly file: string; readonly digest: string } | null {
  const [, digest, file] = /^(\S+) (.+)$/s.exec(readText(recordOf(fleet)) ?? "") ?? [];
  return digest === undefined || file === undefined ? null : { file, digest };
}

/** Adds what `init` saved for the fleet file, unless the options already say how to reach hosts. A file that has changed is rejected. */
export function withKeptSshConfig<Given extends Options>(options: Given, context: Notes): Given {
  const { fleet = FLEET_FILE, sshConfig, lab } = options;
  if (sshConfig !== undefined || lab !== undefined || readText(fleet) === null) return options;
  const record = recordOf(fleet);
  const kept = findKeptSshConfig(fleet);
  if (kept === null) return options;
  const { digest, file } = kept;
  const text = readText(file);
  if (text === null || sha256Of(text) !== digest)
    throw usageFailure(
      `The SSH config file given to \`pointsman init\` ${text === null ? "cannot be read" : "has changed"}. No host was contacted.`,
      `Review it, because it can run commands. Then pass it with \`--ssh-config\`; \`pointsman init\` saves it again. To use your default SSH config, delete \`${record}\`.`,
      file,
    );
  context.note(`Using \`--ssh-config ${file}\`.\n`);
  return { ...options, sshConfig: file };
}

/** The dot avoids a clash with fleet directories. */
function recordOf(fleetFile: string): string {
  return join(stateFolder({}), ".ssh-configs", sha256Of(resolve(fleetFile)));
}

function readText(path: string): string | null {
  // A pipe, such as from `<(...)`, can be read only once, if at all.
  return tryRead(() => (statSync(path).isFile() ? readFileSync(path, "utf8") : null));
}
