import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  findInventory,
  openFleetFile,
  removeHost,
  renderGatewayChange,
  renderRepositorySummary,
  type SkippedFile,
  skippedLines,
} from "#hosts/discover/index.js";
import { err, type Failure, ok, type Result, sha256Of, tryRead } from "#model/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { compareCopies } from "./compare-copies.js";
import {
  FILE_FINDINGS,
  findFileFindings,
  findKnownFindings,
  findLastFindings,
  renderFindings,
} from "./findings.js";
import { isSpoilt, problemsOf } from "./fleet-problems.js";
import { EXAMPLE, openFile } from "./init.js";
import { say } from "./messages.js";
import { searchFiles, withMeasured } from "./search-files.js";
import { changesOf, type FleetFile } from "./update-fleet.js";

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
  return existsSync(join(folder, FILE_FINDINGS)) && findLastFindings(folder) === null;
}

/** Discovers the fleet from the config files below a directory. Contacts no host, and writes nothing. */
export function initFromFiles(folder: string, remove: readonly string[] = []): Result<FilesResult, Failure> {
  const opened = openWithout(folder, remove);
  if (!opened.ok) return opened;
  const file = opened.value;
  const search = searchFiles(folder, file);
  if (!search.ok) return search;
  const read = (path: string): string | null => tryRead(() => readFileSync(join(folder, path), "utf8"));
  const stored = findFileFindings(folder);
  const { found, last, repository } = search.value;
  const { skipped } = found;
  const measured = last === null ? null : findKnownFindings(folder);
  if (found.hosts.length === 0 && measured === null)
    return err(say.nothingFound(skippedLines(skipped), findInventory(repository.paths)));
  const fleet = withMeasured(search.value, measured);
  const { text, changes } = file.update(fleet, last);
  const problems = problemsOf(text);
  if (isSpoilt(file.text, text)) return err(say.wouldSpoil(join(folder, FLEET_FILE), problems, true));
  const change = renderGatewayChange(found);
  const isDeleted = last !== null && stored?.digests[EXAMPLE] !== undefined && read(EXAMPLE) === null;
  const examples = change === null || isDeleted ? [] : [{ path: EXAMPLE, text: change }];
  const digests = change === null ? {} : { [EXAMPLE]: sha256Of(change) };
  const all = [
    { path: FLEET_FILE, text },
    ...compareCopies(folder, examples, stored?.digests ?? {}).written,
    { path: FILE_FINDINGS, text: renderFindings({ fleet, digests, states: {}, skipped }) },
  ];
  const files = new Map(all.filter((one) => one.text !== read(one.path)).map((one) => [one.path, one.text]));
  const summary = renderRepositorySummary(found, {
    changes: [...changesOf("removed", remove), ...changes],
    problems,
    written: [...files.keys()],
    hasExample: change !== null,
  });
  return ok({ files, fleetText: text, summary, skipped });
}

/** The fleet file without these hosts. The search takes their absence for an edit, and leaves them out from then on. */
function openWithout(folder: string, names: readonly string[]): Result<FleetFile, Failure> {
  const opened = openFile(folder);
  if (!opened.ok || names.length === 0) return opened;
  const unknown = names.find((name) => !opened.value.known.hosts.some((host) => host.name === name));
  if (unknown !== undefined) return err(say.notInFleet(unknown));
  const comments = findFileFindings(folder)?.fleet.comments ?? [];
  const text = names.reduce((rest, name) => removeHost(rest, name, comments), opened.value.text ?? "");
  const file = openFleetFile(text);
  if (file.ok && !isSpoilt(opened.value.text, text)) return ok({ ...file.value, text });
  return err(say.stillNamed(join(folder, FLEET_FILE), problemsOf(text)));
}
