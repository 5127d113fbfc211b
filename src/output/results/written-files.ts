import type { ChangedFile } from "#plan/file/index.js";
import type { PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";

const MAX_LISTED = 12;
const DIGEST_DIGITS = 12;

/** The files that a plan writes, as a block of its text; none where it writes none. */
export function listWrittenFiles({ files = [] }: PlanView, style: TextStyle): readonly string[] {
  if (files.length === 0) return [];
  const more = files.length - MAX_LISTED;
  const lines = [
    style.bold(`Files to write (${files.length}):`),
    ...files.slice(0, MAX_LISTED).map((file) => `  - ${describeFile(file)}`),
    ...(more > 0 ? [`  - and ${more} more; \`--json\` lists all`] : []),
    "  Each is written whole, and only its network is judged. `pointsman report --plan FILE --fleet FILE` shows the diffs.",
  ];
  return [lines.join("\n")];
}

function describeFile({ host, path, at, before, after }: ChangedFile): string {
  const text =
    after === null ? "removed" : `${before === null ? "new, " : ""}sha256:${after.slice(0, DIGEST_DIGITS)}`;
  return `${host}: ${at ?? path} (${text})`;
}
