import type { Activation } from "#model/index.js";
import { shellCommand, shellQuote } from "#model/text/index.js";
import { type ActivatedFile, writtenPaths } from "./activated-file.js";
import { hasNoNewWarnings, inTurn, saveWarnings } from "./shell-lines.js";

/** A daemon that skips bad lines and reports success. */
interface LenientDaemon {
  readonly unit: string;
  readonly files: readonly ActivatedFile[];
  /** A part of its warnings that name no file. */
  readonly text?: string;
}

const NOW = "date +@%s.%6N";

/**
 * Fails the activation if the daemon logs a warning that the old files did not cause. Their warnings are those of this boot, or those
 * since the last undo, which has loaded them again after a rejected attempt.
 */
export function withoutNewWarnings(
  { save = "", activate, undo, ...rest }: Activation,
  { unit, files, text }: LenientDaemon,
): Activation {
  const texts = [...writtenPaths(files), ...(text === undefined ? [] : [text])];
  const undone = `/run/pointsman-undone-${unit}`;
  const log = `journalctl -b -u ${unit} -p warning -o cat -S "$start" | grep -F ${asPatterns(texts)}`;
  const comparable = "sed -E 's/:[0-9]+: /: /; s/line [0-9]+/line/; s/^<[a-z]+> +\\[[0-9.]+] //'";
  const kept = files.flatMap(matchKeptLines);
  const ofNewLines = kept.length === 0 ? log : `${log} | grep -vE ${shellQuote(kept.join("|"))}`;
  const marked = `${NOW} >${undone}; ${undo}`;
  if (texts.length === 0) return { ...rest, save, activate, undo: marked };
  return {
    ...rest,
    save: inTurn(
      `{ ${save}; }`,
      `start=$(cat ${undone} 2>/dev/null || echo @0)`,
      saveWarnings(`${log} | ${comparable}`),
    ),
    activate: inTurn(
      `start=$(${NOW})`,
      activate,
      "journalctl --sync",
      hasNoNewWarnings(`${ofNewLines} | ${comparable}`),
    ),
    undo: marked,
  };
}

function asPatterns(texts: readonly string[]): string {
  return shellCommand(texts.flatMap((text) => ["-e", text]));
}

/** Matches systemd's warnings about lines that the old file had in the same section. The journal may no longer reach back to them. */
function matchKeptLines({ at, before, after }: ActivatedFile): readonly string[] {
  if (!at.startsWith("/etc/systemd/")) return [];
  const old = new Set(withSections(before));
  const kept = withSections(after).flatMap((line, index) => (old.has(line) ? [index + 1] : []));
  return before && kept.length > 0 ? [`^${at.replace(/[^\w/-]/g, ".")}:(${kept.join("|")}): `] : [];
}

function withSections(text: ActivatedFile["before"]): readonly string[] {
  let section = "";
  return (text ?? "").split("\n").map((line) => {
    if (line.trimStart().startsWith("[")) section = line;
    return `${section} ${line}`;
  });
}
