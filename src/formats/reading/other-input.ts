import {
  attempt,
  err,
  type Failure,
  InputError,
  type Issue,
  type NotRead,
  notRead,
  ok,
  type Result,
} from "#model/index.js";
import { startOf } from "./issues.js";

/**
 * Opens a file or directory of another program, which the fleet file does not list. If that fails, the input counts as not read. One
 * that is too large throws an `InputError`, as a config file does.
 */
export function openInput<T>(what: NotRead, path: string, open: () => T): Result<T, Issue> {
  const opened = attempt(() => ok(open()));
  if (opened.ok) return opened;
  if (isTooLarge(opened.error)) throw new InputError(opened.error);
  return err(notRead(what, startOf(path), "the file cannot be opened", opened.error.hint));
}

/** Whether input was rejected for its size. */
export function isTooLarge({ topic }: Failure): boolean {
  return topic === "an-input-is-too-large";
}

/** Whether a text is not yet what its program gets: it has a variable or a masked part, or is encrypted. So it is not damaged. */
export function isPlaceholderText(text: string): boolean {
  return /\{\{|\{%|\$\{|<%|\$ANSIBLE_VAULT|\0GITCRYPT|ENC\[|secret-not-copied/.test(text);
}
