import type { GuardedCommands } from "./guarded.js";

/** A file that a change writes to a host, or removes there. */
export interface RequestedFile {
  /** The path on the host. */
  readonly at: string;
  /** Its name in the target's config directory. */
  readonly path: string;
  /** With its secrets. null removes the file. */
  readonly text: string | null;
  /** The current text, if the config directory has a copy. */
  readonly old?: string;
  readonly mode?: string;
  readonly owner?: string;
  /** Not everybody may read its source. */
  readonly isPrivate?: true;
  /** The operator's own command activates it. */
  readonly hasCommand?: boolean;
}

/** What a change file asks of one host besides edits to its configuration. */
export interface RequestedWork extends GuardedCommands {
  readonly files: readonly RequestedFile[];
  /** Proved commands would not put all edits of its config files into effect. */
  readonly isUnproved?: boolean;
}

/** Whether a path on a host is absolute and names one file in one way, without characters that a shell would interpret. */
export function isPlainPath(path: string): boolean {
  return (
    path.length <= 1024 &&
    /^(?:\/(?!\.\.?(?:\/|$))(?! )[\p{L}\p{M}\p{N}_.@:+=, -]{1,255}(?<! ))+$/u.test(path)
  );
}
