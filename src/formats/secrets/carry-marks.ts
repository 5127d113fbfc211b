import { maskSecrets } from "./mask.js";
import { matchCopy } from "./place-secrets.js";
import { SECRET_MARK } from "./spans.js";

/** Stands for a secret, to see whether it would be masked. */
const SAMPLE = "hush4711";

/**
 * Masks in a text the values that an operator has masked by hand in other versions of that file. Returns null if a value of the first
 * version is not found, because it may then be on any line.
 */
export function carryMarks(path: string, text: string, versions: readonly string[]): string | null {
  const [own = [], ...others] = versions.map((version) => listMarkedByHand(path, version));
  const marked = [own, ...others].flat();
  if (marked.length === 0) return text;
  const open = new Set(versions[0]?.split("\n"));
  const lines = text
    .split("\n")
    .map((line) => (open.has(line) ? line : (marked.find((each) => matchCopy(path, line, each)) ?? line)));
  return lines.filter((line) => marked.includes(line)).length < own.length ? null : lines.join("\n");
}

/**
 * The lines whose mark the operator has put there. Each mark is replaced by a sample, and the text is masked again. A
 * mark that comes back is the program's own. Where it does not, the program would leave the real secret readable.
 */
function listMarkedByHand(path: string, text: string): readonly string[] {
  if (!text.includes(SECRET_MARK)) return [];
  const again = maskSecrets(path, text.replaceAll(SECRET_MARK, SAMPLE)).split("\n");
  return text.split("\n").filter((line, index) => line.includes(SECRET_MARK) && line !== again[index]);
}
