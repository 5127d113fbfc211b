import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";

const SCRIPT = packagePath("host/read/files.sh");
const READING_MS = 30_000;

/** The texts of files on a host, with their secrets; null for one that does not exist. Those that cannot be read as text are left out. */
export async function readFiles(
  sessionOf: SessionOf,
  host: HostId,
  paths: readonly string[],
): Promise<ReadonlyMap<string, string | null>> {
  if (paths.length === 0) return new Map();
  const script = `${TOOL_PATH}\n${readFileSync(SCRIPT, "utf8")}`;
  const answer = await askHost(sessionOf, host, { script, words: paths, timeoutMs: READING_MS });
  return answer.ok ? parseFiles(answer.value.stdout, paths) : new Map();
}

/** Parses the output of `host/read/files.sh`. An answer that was cut short says nothing. */
export function parseFiles(output: string, paths: readonly string[]): ReadonlyMap<string, string | null> {
  const answers: { readonly word: string; readonly lines: string[] }[] = [];
  for (const line of output.replace(/\n$/, "").split("\n")) {
    if (line === "" || line.startsWith(" ")) answers.at(-1)?.lines.push(line.slice(1));
    else answers.push({ word: line, lines: [] });
  }
  if (answers.length !== paths.length + 1 || answers.at(-1)?.word !== "end") return new Map();
  return new Map(
    paths.flatMap((path, index): readonly (readonly [string, string | null])[] => {
      const { word, lines = [] } = answers[index] ?? {};
      const text = lines.join("\n");
      if (word === "absent") return [[path, null]];
      return word === "file" && !/[\0\ufffd]/.test(text) ? [[path, text]] : [];
    }),
  );
}
