import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { lockFolderOf, lockHolder, makeFolder, replaceFile, unlessMissing } from "#apply/prepare/index.js";
import { type Failure, InputError } from "#model/index.js";
import {
  type Baseline,
  formatShard,
  parseBaseline,
  parseMemory,
  parseSilence,
  renderBaseline,
  renderMemory,
  renderSilence,
  type Shard,
  type Silence,
  type WatchMemory,
} from "#monitor/watch/index.js";
import { say } from "./messages.js";

/** The files of a watch: `<state>/<fleet>/watch/`. A shard has a subdirectory, and shares only the silences. A damaged file throws an `InputError`; a disk failure throws its own error. */
export class WatchFolder {
  readonly path: string;
  readonly events: string;
  readonly lock: string;
  readonly #root: string;
  readonly #baseline: string;
  readonly #memory: string;
  readonly #silences: string;

  constructor(stateFolder: string, fleet: string, shard?: Shard) {
    this.#root = join(dirname(lockFolderOf(stateFolder, fleet)), "watch");
    this.path = shard === undefined ? this.#root : join(this.#root, `shard-${shard.index}-of-${shard.count}`);
    this.events = join(this.path, "events.ndjson");
    this.lock = join(this.path, "lock");
    this.#baseline = join(this.path, "wanted.json");
    this.#memory = join(this.path, "memory.json");
    this.#silences = join(this.#root, "silences");
  }

  /** The shards that have used this state directory. */
  listShards(): readonly (Shard & { readonly isRunning: boolean })[] {
    return (unlessMissing(() => readdirSync(this.#root)) ?? []).flatMap((name) => {
      const [, index, count] = /^shard-(\d+)-of-(\d+)$/.exec(name)?.map(Number) ?? [];
      if (index === undefined || count === undefined) return [];
      return { index, count, isRunning: lockHolder(join(this.#root, name, "lock")) !== null };
    });
  }

  /** A failure if `--shard` was forgotten: shards are running, and nothing reads these files. */
  checkShard(): Failure | null {
    if (this.path !== this.#root || lockHolder(this.lock) !== null) return null;
    const running = this.listShards().filter(({ isRunning }) => isRunning);
    return running.length === 0 ? null : say.otherShards(running.map(formatShard));
  }

  /** A string that changes whenever the baseline is written; null if there is no baseline. */
  wantedStamp(): string | null {
    const stat = statSync(this.#baseline, { throwIfNoEntry: false });
    return stat === undefined ? null : `${stat.ino} ${stat.mtimeMs} ${stat.size}`;
  }

  readWanted(): Baseline | null {
    return readWhole(this.#baseline, parseBaseline, say.damagedWanted);
  }

  writeWanted(baseline: Baseline): void {
    write(this.#baseline, renderBaseline(baseline));
  }

  readMemory(): WatchMemory | null {
    return readWhole(this.#memory, parseMemory, say.damagedMemory);
  }

  writeMemory(memory: WatchMemory): void {
    write(this.#memory, renderMemory(memory));
  }

  /** Returns the active silences. Invalid files are ignored. */
  readSilences(nowMs: number): readonly Silence[] {
    return this.#silenceFiles().flatMap(({ silence }) =>
      silence !== null && silence.untilMs > nowMs ? [silence] : [],
    );
  }

  /** Each has a file of its own, so that two people can add one at the same time. */
  addSilence(silence: Silence): void {
    write(join(this.#silences, `${silence.id}.json`), renderSilence(silence));
  }

  /** Removes the silences that expire by that time. */
  removeSilences(untilMs: number): void {
    for (const { path, silence } of this.#silenceFiles())
      if (silence !== null && silence.untilMs <= untilMs) rmSync(path, { force: true });
  }

  #silenceFiles(): readonly { readonly path: string; readonly silence: Silence | null }[] {
    if (statSync(this.#silences, { throwIfNoEntry: false }) === undefined) return [];
    return readdirSync(this.#silences)
      .filter((name) => name.endsWith(".json"))
      .map((name) => join(this.#silences, name))
      .map((path) => ({ path, silence: parseSilence(textOf(path) ?? "") }));
  }
}

function readWhole<T>(
  path: string,
  parse: (text: string) => T | null,
  damaged: (path: string) => Failure,
): T | null {
  const text = textOf(path);
  const read = text === null ? null : parse(text);
  if (text !== null && read === null) throw new InputError(damaged(path));
  return read;
}

function textOf(path: string): string | null {
  return unlessMissing(() => readFileSync(path, "utf8"));
}

function write(path: string, text: string): void {
  makeFolder(dirname(path));
  replaceFile(path, text);
}
