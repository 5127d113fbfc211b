import { InputError } from "#model/index.js";
import { decodeHostFile } from "./decode-text.js";
import { MAX_CONFIGURATION_BYTES } from "./folder-tree.js";
import { askGit } from "./git-command.js";
import { say } from "./messages.js";

/** The maximum amount of text that is prefetched in one batch. */
const MAX_AHEAD_BYTES = 64 * 1024 * 1024;

/**
 * Returns the text of objects in a repository. On the first request, one `git cat-file --batch` fetches all expected objects that fit
 * in memory; an object too large for a configuration file is never prefetched.
 */
export function readBlobs(
  folder: string,
  expected: readonly { readonly object: string; readonly bytes: number }[],
): (object: string) => string {
  let known: Map<string, string> | null = null;
  return (object) => {
    known ??= fetchBlobs(folder, chooseAhead(expected));
    const text = known.get(object) ?? fetchBlobs(folder, [object]).get(object);
    if (text === undefined) throw new InputError(say.gitFailed(folder, `object ${object} is missing`));
    known.set(object, text);
    return text;
  };
}

function chooseAhead(
  expected: readonly { readonly object: string; readonly bytes: number }[],
): readonly string[] {
  let left = MAX_AHEAD_BYTES;
  const chosen = new Set<string>();
  for (const { object, bytes } of expected) {
    if (bytes > MAX_CONFIGURATION_BYTES || bytes > left) continue;
    left -= bytes;
    chosen.add(object);
  }
  return [...chosen];
}

/** `OBJECT blob SIZE<newline>CONTENT<newline>` for each, or `OBJECT missing<newline>`; git-cat-file(1). */
function fetchBlobs(folder: string, objects: readonly string[]): Map<string, string> {
  const found = new Map<string, string>();
  if (objects.length === 0) return found;
  const answer = askGit(folder, ["cat-file", "--batch"], `${objects.join("\n")}\n`);
  if (!answer.isDone) throw new InputError(say.gitFailed(folder, answer.complaint));
  const { output } = answer;
  for (let at = 0; at < output.length;) {
    const end = output.indexOf(0x0a, at);
    if (end < 0) break;
    const [object = "", type, size] = output.toString("latin1", at, end).split(" ");
    at = end + 1;
    if (type !== "blob") continue;
    found.set(object, decodeHostFile(output.subarray(at, at + Number(size))));
    at += Number(size) + 1;
  }
  return found;
}
