import type { HostId } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat, GuardedStep } from "#plan/file/index.js";
import {
  findLooseFiles,
  type GuardedChange,
  placeLooseFiles,
  refuseFile,
  refuseHost,
} from "#plan/guarded/index.js";
import { about, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { listWaived, type Objected, type ObjectionRow, raise, UNOPPOSED } from "./objection.js";
import type { VerdictOptions } from "./request.js";

/** The changed files of hosts that only a guarded step could write, and the objections to a plan without them. */
interface LooseFiles extends Pick<Objected, "objections"> {
  /** Without those that are waived. */
  readonly loose: GuardedChange["loose"];
}

/** The kind of the objection to such a file. */
export const UNMODELLED_FILE = "unmodelled-file";

const TO_FILES: readonly ObjectionRow<Record<"known" | "others", readonly string[]>>[] = [
  /**
   * @objection `unmodelled-file:FILE`: A file changes that is not modelled, but that a known tool loads. Pass
   * `--guarded`.
   */
  { name: UNMODELLED_FILE, leadsTo: "guardable", find: ({ known }) => known.map(doubtFile) },
  /** @accept `unmodelled-file:FILE`: A file changes that no known tool loads. The plan then leaves it out. */
  { name: UNMODELLED_FILE, leadsTo: "guardable", isCheck: true, find: ({ others }) => others.map(doubtFile) },
];

/**
 * A file without a known tool can be waived, and the plan then leaves it out. One that only one side has may just be ignored by git, or
 * left out of a copy, so it counts only if guarding is asked for.
 */
export function weighLooseFiles(request: VerdictOptions, ends: OpenedChange): LooseFiles {
  const all = findLooseFiles(ends, request.guarded === true ? "all" : "edited");
  if (all.size === 0) return { loose: all, objections: [] };
  const known = [...placeLooseFiles(ends, "none").keys()];
  const paths = new Set([...all.values()].flat().map(({ path }) => path));
  const others = [...paths].filter((path) => !known.includes(path));
  const { objections } = raise(TO_FILES, { known, others, ...UNOPPOSED }, request);
  const waived = new Set(listWaived({ objections }).map(({ name }) => name));
  const kept = [...all]
    .map(
      ([host, files]) =>
        [host, files.filter(({ path }) => !waived.has(`${UNMODELLED_FILE}:${path}`))] as const,
    )
    .filter(([, files]) => files.length > 0);
  return { loose: new Map(kept), objections };
}

function doubtFile(path: string): UnknownOutcome {
  return about([path], unproved(`The changes to \`${path}\` are not modelled.`));
}

/** The paths of those files, for each host that is down or left out and has some. */
export function findMissedFiles(
  request: VerdictOptions,
  { down }: OpenedChange,
): ReadonlyMap<HostId, readonly string[]> {
  if (down === null) return new Map();
  const missed = [...weighLooseFiles(request, down.whole).loose].filter(([host]) =>
    down.hosts.includes(host),
  );
  return new Map(missed.map(([host, files]) => [host, files.map(({ path }) => path)]));
}

/** Names the changed files of hosts that do not stop a plan, and that it does not write either. */
export function findUnwrittenFiles(
  ends: OpenedChange,
  steps: readonly GuardedStep[] = [],
): readonly Caveat[] {
  const written = new Set(steps.flatMap(({ host, files }) => files.map(({ at }) => `${host} ${at}`)));
  const placed = [...placeLooseFiles(ends, "all")].filter(
    ([, places]) => !places.some(({ host, at }) => written.has(`${host} ${at}`)),
  );
  const paths = placed.map(([path]) => path);
  if (paths.length === 0) return [];
  const hosts = new Map(ends.after.fleet?.hosts.map((host) => [host.id, host]));
  // The files may be too large to read, and their places decide first.
  const [obstacle] = placed.flatMap(([path, places]) =>
    places.flatMap(({ host: id, at }) => {
      const host = hosts.get(id);
      return (host && (refuseHost(host) ?? refuseFile(host, { at, path, text: null }))) ?? [];
    }),
  );
  const advice = obstacle ? `${obstacle.message} ${obstacle.hint}` : "To include them, pass `--guarded`.";
  const message = `The plan leaves out the changes to ${fewQuoted(paths)}, which are not modelled. ${advice}`;
  return [{ kind: "request", message, notCovered: fewQuoted(paths) }];
}
