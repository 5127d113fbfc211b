import { dirname, join } from "node:path";
import { distinctBy, type FileTexts } from "#model/index.js";
import { type CommandContext, orFail } from "#output/terminal/index.js";
import type { PlanFile } from "#plan/file/index.js";
import {
  FLEET_FILE,
  type FleetSource,
  findCommit,
  listConfigFiles,
  listSourceFiles,
  loadSnapshot,
  namePlace,
  openEdits,
  openTree,
  openWholeNetwork,
  realPlace,
} from "#workspace/index.js";
import { listNewChangeFiles } from "../plan/change-files.js";
import { nixOf } from "../plan/change-option.js";
import type { PlanOptions } from "../plan/plan-options.js";
import { openFleets, type ReviewedFleets } from "./open-fleets.js";
import { listChangedPaths, refuseOutside } from "./refuse-outside.js";
import { checkOnly, failedPart, isIdle, planPart, type ReviewPart } from "./review-part.js";

/** The options of `review`. */
export interface ReviewOptions
  extends Pick<
    PlanOptions,
    | "fleet"
    | "from"
    | "to"
    | "snapshot"
    | "nix"
    | "strategy"
    | "helpers"
    | "guarded"
    | "leaveOut"
    | "allowGuarded"
    | "accept"
    | "verbose"
  > {
  readonly change?: readonly string[];
  readonly output: string;
}

/** What a pull request changes, as plans that are to be applied in this order. */
export interface Review {
  /** null if they cannot be read. */
  readonly fleets: ReviewedFleets | null;
  /** Only the last can fail. */
  readonly parts: readonly ReviewPart[];
  /** The change files that were not planned, because a part before them fails. */
  readonly unplanned: readonly string[];
  /** The files that differ, and that no plan has read. */
  readonly unread?: PlanFile["unreadFiles"];
}

/** The two sides of a pull request. */
interface PullRequest {
  readonly fleets: ReviewedFleets;
  readonly from: string;
  readonly to: string;
  readonly options: ReviewOptions;
  readonly context: CommandContext;
}

/** Plans the edited config files, and then each new change file on top of what comes before it. Contacts no host, and writes nothing. */
export async function review(base: string, options: ReviewOptions, context: CommandContext): Promise<Review> {
  const file = options.fleet ?? FLEET_FILE;
  const revision = base.startsWith("git:") ? base : `git:${base}`;
  try {
    orFail(openTree(file, revision));
    const id = `${findCommit(file, revision)?.slice(0, 12)}`;
    const [commit, folder] = [`git:${id}`, dirname(file)];
    refuseOutside(folder, listChangedPaths(file, id));
    const fleets = openFleets(options.fleet, commit);
    const found = listNewChangeFiles(file, commit, folder).map(({ change }) => change);
    refuseOutside(folder, [...listConfigFiles(file, null), ...found.flatMap(listSourceFiles)]);
    const changes = distinctBy([...(options.change ?? []), ...found], realPlace);
    const { from = commit, to = folder } = options;
    return await planInOrder({ fleets, from, to, options, context }, changes);
  } catch (error) {
    return { fleets: null, parts: [failedPart(null, error)], unplanned: [] };
  }
}

async function planInOrder(request: PullRequest, changes: readonly string[]): Promise<Review> {
  const { fleets, from, to } = request;
  const { files, isOnlyFirst } = await planConfigFiles(request, changes[0]);
  const parts = isOnlyFirst ? [] : [files];
  const unplanned = [...changes];
  let texts: FileTexts = new Map();
  for (const change of changes) {
    if (parts.some(({ code }) => code !== 0)) break;
    unplanned.shift();
    // A snapshot shows the hosts before the first plan that changes them.
    const isFirst = parts.every(isIdle);
    const standIn = { loaded: fleets.head, ...(texts.size > 0 && { texts }) };
    const start = { ...sourceOf(request, parts.length === 0 ? from : to), standIn };
    parts.push(await planFrom(request, start, { change }, isFirst));
    if (unplanned.length > 0) texts = new Map([...texts, ...findEdits(request, start, change)]);
  }
  const busy = parts.filter((part) => !isIdle(part));
  const unread = withoutPlanned(files.made?.file.unreadFiles, request, changes);
  return { fleets, parts: busy.length > 0 ? busy : parts.slice(0, 1), unplanned, unread };
}

/**
 * If the config files differ only by what `edit --write` made of the first change file, or not at all, that file is planned from the base.
 * It says more than its edits do: what a new router forwards, and which commands to run.
 */
async function planConfigFiles(
  request: PullRequest,
  first: string | undefined,
): Promise<{ readonly files: ReviewPart; readonly isOnlyFirst: boolean }> {
  const { fleets, from, to } = request;
  const start = { ...sourceOf(request, from), standIn: { loaded: fleets.base } };
  const old = openWholeNetwork(start);
  if (!old.ok && request.options.from === undefined) {
    const target = { ...sourceOf(request, to), standIn: { loaded: fleets.head } };
    return { files: checkOnly(target, old.error), isOnlyFirst: false };
  }
  if (first !== undefined) {
    const target = orFail(openTree(fleets.file, to));
    const edits = findEdits(request, { ...start, standIn: { loaded: fleets.head } }, first);
    const texts = new Map([...edits].filter(([path, text]) => target.read(path) === text));
    const rest = await planFrom(
      request,
      { ...start, standIn: { loaded: fleets.base, texts } },
      { to },
      false,
    );
    if (isIdle(rest)) return { files: rest, isOnlyFirst: true };
  }
  return { files: await planFrom(request, start, { to }, true), isOnlyFirst: false };
}

function sourceOf({ fleets, options }: PullRequest, tree: string) {
  return { kind: "fleet", file: fleets.file, tree, nix: nixOf({ nix: options.nix ?? true }) } as const;
}

type Start = FleetSource & { readonly tree: string; readonly standIn: NonNullable<FleetSource["standIn"]> };

function planFrom(
  { fleets, options, context }: PullRequest,
  { tree, standIn }: Start,
  target: { readonly to: string } | { readonly change: string },
  mayUseSnapshot: boolean,
): Promise<ReviewPart> {
  const { change: _, to: __, output: ___, snapshot, ...choices } = options;
  const hasOwnFleets = "to" in target && fleets.state === "edited";
  const planning = {
    ...{ ...choices, fleet: fleets.file, from: tree, ...target },
    ...(mayUseSnapshot && snapshot !== undefined && { snapshot }),
    ...(hasOwnFleets && ({ ownFleets: true } as const)),
    standIns: { from: standIn, to: { loaded: fleets.head } },
  };
  return planPart(planning, context);
}

/** Empty if the edits cannot be made. The plan of that change file says why. */
function findEdits({ options }: PullRequest, from: Start, change: string): FileTexts {
  const { snapshot, leaveOut } = options;
  const live =
    snapshot === undefined ? {} : { live: orFail(loadSnapshot(snapshot)).snapshot, directory: snapshot };
  const edited = openEdits({ from, change, isPlanned: true, leaveOut, ...live });
  const files = edited.ok ? edited.value.files : [];
  return new Map(files.map(({ path, after, status }) => [path, status === "deleted" ? null : after]));
}

function withoutPlanned(
  unread: PlanFile["unreadFiles"],
  { fleets: { file }, options }: PullRequest,
  changes: readonly string[],
): PlanFile["unreadFiles"] {
  if (unread === undefined) return undefined;
  const read = [
    file,
    join(options.output, ".gitignore"),
    ...changes,
    ...changes.flatMap(listSourceFiles),
  ].map((path) => namePlace(dirname(file), path));
  const paths = unread.paths.filter((path) => !read.includes(path));
  const count = unread.count - unread.paths.length + paths.length;
  return count === 0 ? undefined : { count, paths };
}
