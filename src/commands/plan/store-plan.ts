import { basename } from "node:path";
import type { Finding } from "#checks/index.js";
import type { Source } from "#model/index.js";
import { buildPlanFile, type PlanFile } from "#plan/file/index.js";
import { findLooseFiles, listCoveredManifests } from "#plan/guarded/index.js";
import { planIntent } from "#plan/planner/index.js";
import {
  findGaps,
  findRespeltGaps,
  findSpeakerGaps,
  findUnreadFiles,
  foreseeReturn,
} from "#plan/review/index.js";
import { choosePeersInUse, listClients } from "#plan/safety/index.js";
import { listUses } from "#plan/uses/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import type { DecidedChange } from "#verdict/index.js";
import { findMissedFiles, hasFile, type StoredParts } from "#verdict/index.js";
import { readPackageVersion } from "#workspace/index.js";
import { buildNaming, type InputNaming } from "./name-inputs.js";
import type { PlanSetup } from "./plan-request.js";

/** The name of a start or target that was not read from a file. */
export const IN_MEMORY = "a network in memory";

/** The plan file of a result; null if there is no plan. */
export function fileOf(
  request: PlanSetup,
  { outcome, change, assumptions, caveats, checked }: Omit<DecidedChange, "file">,
  { files, whole = change, guarded = [], guardedGaps = [] }: StoredParts,
): PlanFile | null {
  if (!hasFile(outcome)) return null;
  const { before, quorums } = change;
  const { before: start, after: target } = whole;
  const naming = namingOf(request, change);
  const ends = describeEnds(change);
  const clusters = ends.fleet?.clusters ?? [];
  const down = foreseeReturn(whole, checked.newFindings, findMissedFiles(request, whole));
  const isProved = outcome.kind === "proved";
  const steps = isProved ? { ...outcome, ...outcome.change, clusters, files, guarded } : null;
  const gaps =
    steps === null
      ? []
      : [...findGaps(steps), ...findRespeltGaps(steps, change), ...findSpeakerGaps(steps, before)];
  const allGaps = [...gaps, ...guardedGaps];
  const stopsNodes = isProved && outcome.strategy !== "live";
  const uses = listUses(change, planIntent(change));
  return buildPlanFile(outcome, {
    ...ends,
    fleet: ends.fleet && { ...ends.fleet, assumptions: ends.fleet.assumptions.map(naming.reword) },
    version: request.version ?? readPackageVersion(),
    ...naming.names,
    ...(request.nix === "never" && { readWith: { ...naming.names.readWith, noNix: true } }),
    ...request.names,
    ...(request.commits === undefined ? {} : { commits: request.commits }),
    assumptions: assumptions.map(naming.reword),
    caveats,
    down,
    quorums,
    gaps,
    peersInUse: choosePeersInUse({
      ...ends,
      uses,
      quorums,
      start: before,
      stopsNodes,
      guarded,
      gaps: allGaps,
      down,
    }),
    clientsInUse: listClients(uses),
    findings: checked.newFindings.map((each) =>
      storeFinding({ ...each, message: naming.reword(each.message) }, target),
    ),
    unmended: findUnfixed(checked),
    files,
    guarded,
    guardedGaps,
    vrrp: target.vrrp,
    unreadFiles: findUnreadFiles(whole, [
      ...(guarded.length === 0 ? [] : listGuardedPaths(whole)),
      ...guarded.flatMap((step) => step.files.flatMap(({ source }) => source?.path ?? [])),
      ...[...files, ...down.flatMap((host) => host.files)].map(({ path }) => path),
      ...down.flatMap((host) => host.guardedFiles ?? []),
      ...listCoveredManifests(whole),
      ...[start, target].flatMap((end) => ownFleets(naming, end)),
    ]),
  });
}

function listGuardedPaths(change: OpenedChange): readonly string[] {
  const requested = [...change.requested.values()].map(({ files }) => files);
  return [...requested, ...findLooseFiles(change, "none").values()].flat().map(({ path }) => path);
}

/** The fleet file at the top of both config directories, if each side is read with its own. */
function ownFleets({ names }: InputNaming, { fleet }: Network): readonly string[] {
  const file = fleet?.hosts[0]?.source.file;
  return names.readWith === undefined || file === undefined ? [] : [basename(file)];
}

function findUnfixed({ findings, newFindings }: DecidedChange["checked"]): readonly string[] {
  const brought = new Set(newFindings);
  return findings.flatMap((each) => (each.severity === "error" && !brought.has(each) ? [each.rule] : []));
}

/** The parts of a plan file that describe its two networks, regardless of the steps between them. */
export function describeEnds(
  change: OpenedChange,
): Pick<Parameters<typeof buildPlanFile>[1], "fleet" | "before" | "after"> {
  const { before, after } = change;
  const fleet = after.fleet ?? before.fleet;
  return {
    fleet: fleet === null ? null : { ...fleet, ...planIntent(change) },
    ...{ before: before.snapshot, after: after.snapshot },
  };
}

/** How the plan file of a request names its inputs. */
export function namingOf({ inputs }: PlanSetup, { liveStart }: OpenedChange): InputNaming {
  if (inputs !== undefined) return buildNaming(inputs, liveStart ?? undefined);
  const names = { from: IN_MEMORY, to: IN_MEMORY, ...(liveStart && { snapshot: liveStart }) };
  return { names, place: (same) => same, reword: (same) => same };
}

/** A finding for the target as stored in a plan file. Its location is part of the digest, so it omits the checkout's path. */
function storeFinding(
  { severity, rule, host, message, source }: Finding,
  target: Network,
): NonNullable<PlanFile["findings"]>[number] {
  const file = source === null ? null : findPathInTree(source, target);
  const place = source === null || file === null ? null : { file, line: source.line, column: source.column };
  return { severity, rule, host, message, source: place };
}

/** The inverse of `placeOf`: the path suffix that maps to this location. Null for collected state and for a change file. */
function findPathInTree(placed: Source, { fleet, tree, placeOf }: Network): string | null {
  if (placed.file === fleet?.hosts[0]?.source.file) return basename(placed.file);
  const names = placed.file.replace(/ \(edited\)$/, "").split("/");
  const path = names
    .map((_, index) => names.slice(index).join("/"))
    .findLast((file) => !/^(?:\.\.)?\//.test(file) && placeOf({ ...placed, file }).file === placed.file);
  return path === undefined || (tree?.read(path) ?? null) === null ? null : path;
}
