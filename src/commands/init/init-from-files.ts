import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  describeRepository,
  findInventory,
  renderGatewayChange,
  renderRepositorySummary,
  type SkippedFile,
  skippedLines,
} from "#hosts/discover/index.js";
import { err, type Failure, ok, type Result, sha256Of, tryRead } from "#model/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { compareCopies } from "./compare-copies.js";
import { findLastFindings, parseFindings, renderFindings } from "./findings.js";
import { isSpoilt, problemsOf } from "./fleet-problems.js";
import { EXAMPLE, openFile } from "./init.js";
import { say } from "./messages.js";
import { openRepository } from "./open-repository.js";
import { nameOf } from "./update-fleet.js";

/** The findings of the last search of the files. There is no snapshot to keep them in. */
const FINDINGS = ".pointsman-init.json";

/** The result of a search of the files. */
export interface FilesResult {
  /** Those that are new or differ, by path relative to the working directory. */
  readonly files: ReadonlyMap<string, string>;
  readonly fleetText: string;
  readonly summary: string;
  readonly skipped: readonly SkippedFile[];
}

/** Whether `init` without hosts searches the files: the directory has no fleet, or one that came from them. */
export function isFleetOfFiles(folder: string): boolean {
  const file = openFile(folder);
  if (!file.ok || file.value.isFromFiles || file.value.known.hosts.length === 0) return true;
  return existsSync(join(folder, FINDINGS)) && findLastFindings(folder) === null;
}

/** Discovers the fleet from the config files below a directory. Contacts no host, and writes nothing. */
export function initFromFiles(folder: string): Result<FilesResult, Failure> {
  const opened = openFile(folder);
  if (!opened.ok) return opened;
  const file = opened.value;
  const repository = openRepository(folder, file.name ?? nameOf(folder));
  if (!repository.ok) return repository;
  const read = (path: string): string | null => tryRead(() => readFileSync(join(folder, path), "utf8"));
  const stored = parseFindings(read(FINDINGS) ?? "");
  const last = stored === null || file.known.hosts.length === 0 ? null : { skipped: [], ...stored };
  const found = describeRepository(repository.value, file.known, last);
  const { fleet, skipped } = found;
  if (found.hosts.length === 0)
    return err(say.nothingFound(skippedLines(skipped), findInventory(repository.value.paths)));
  const { text, changes } = file.update(fleet, last?.fleet ?? null);
  const problems = problemsOf(text);
  if (isSpoilt(file.text, text)) return err(say.wouldSpoil(join(folder, FLEET_FILE), problems, true));
  const change = renderGatewayChange(found);
  const isDeleted = last?.digests[EXAMPLE] !== undefined && read(EXAMPLE) === null;
  const examples = change === null || isDeleted ? [] : [{ path: EXAMPLE, text: change }];
  const digests = change === null ? {} : { [EXAMPLE]: sha256Of(change) };
  const all = [
    { path: FLEET_FILE, text },
    ...compareCopies(folder, examples, stored?.digests ?? {}).written,
    { path: FINDINGS, text: renderFindings({ fleet, digests, states: {}, skipped }) },
  ];
  const files = new Map(all.filter((one) => one.text !== read(one.path)).map((one) => [one.path, one.text]));
  const summary = renderRepositorySummary(found, {
    changes,
    problems,
    written: [...files.keys()],
    hasExample: change !== null,
  });
  return ok({ files, fleetText: text, summary, skipped });
}
