import { join } from "node:path";
import {
  type DescribedFleet,
  describeFleet,
  describeState,
  type FleetChange,
  type FoundFleet,
  forgetHosts,
  type KnownFleet,
  keepAbsent,
  type OpenFleetFile,
  openFleetFile,
  renderExampleChange,
  stoppedUnitOf,
  withOwnFiles,
} from "#hosts/discover/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { fillFromCopies } from "./fill-from-copies.js";
import type { SearchResult } from "./find-fleet.js";
import type { InitFindings } from "./findings.js";
import { isSpoilt, problemsOf } from "./fleet-problems.js";
import { say } from "./messages.js";
import { nameOf } from "./open-repository.js";
import { removeHosts } from "./remove-hosts.js";
import { withMeasured } from "./search-files.js";
import { setSilentHostsAside } from "./silent-hosts.js";

/** A directory's fleet file. */
export interface FleetFile extends OpenFleetFile {
  /** null: there is none yet. */
  readonly text: string | null;
}

interface UpdateRequest {
  readonly folder: string;
  readonly file: FleetFile;
  readonly found: SearchResult;
  readonly last: InitFindings | null;
  readonly remove: readonly string[];
  /** The SSH destinations that the operator has typed. Their hosts are added even if they were removed before. */
  readonly typed: readonly string[];
}

/** The fleet file after a search. */
export interface UpdatedFleet {
  readonly text: string;
  /** The names of its hosts. */
  readonly listed: readonly string[];
  readonly removedHosts: readonly string[];
  /** The search result, without what it says about removed hosts that did not answer. */
  readonly found: SearchResult;
  /** Its fleet as it was described. */
  readonly fleet: FoundFleet;
  readonly described: DescribedFleet;
  readonly states: InitFindings["states"];
  /** The same with what only the operator's files describe; null unless the fleet came from those. */
  readonly combined: Pick<InitFindings, "fleet" | "skipped"> | null;
  /** The SSH destinations of the hosts that are down. */
  readonly down: readonly string[];
  /** The text of the example change file. */
  readonly example: string;
  readonly summary: {
    readonly known: KnownFleet["clusters"];
    readonly changes: readonly FleetChange[];
    readonly hints: readonly string[];
    readonly removals: readonly string[];
    readonly keptCopies: readonly string[];
    readonly problems: readonly string[];
  };
}

/** Removes the hosts that are gone, then merges the findings into what is left. Fails rather than make the file invalid. */
export function updateFleet(request: UpdateRequest): Result<UpdatedFleet, Failure> {
  const { folder, remove: asked } = request;
  const path = join(folder, FLEET_FILE);
  const old = withNewNames(request.file, request.found.renamed ?? new Map());
  const { last, lastOfSearch } = forgetTyped(request, old.known);
  const removed = removeHosts({
    text: old.text ?? "",
    known: old.known,
    found: request.found.fleet,
    last,
    asked,
  });
  const opened = openFleetFile(removed.text);
  if (!opened.ok) return err(say.stillNamed(path, problemsOf(removed.text)));
  const file = opened.value;
  const { known } = file;
  const all = withoutSilent(request.found, old.known, removed.names);
  const found = { ...all, fleet: withOwnFiles(all.fleet, all.own?.hosts ?? [], known) };
  const { fleet: answered, hints, down } = setSilentHostsAside(found, known);
  const { fleet, keptCopies } = fillFromCopies(folder, answered);
  const fresh = describeFleet(fleet, known, file.name ?? nameOf(folder));
  const stopped = fleet.hosts.flatMap((host) =>
    stoppedUnitOf(host, known.clusters) === null ? [] : [host.id],
  );
  const { described, absent } = keepAbsent(fresh, last?.fleet ?? null, known, stopped);
  // A host's data survives a run in which it does not answer.
  const states = {
    ...last?.states,
    ...Object.fromEntries(fleet.hosts.map((host) => [host.id, describeState(host)])),
  };
  const search = found.own?.search ?? null;
  const whole = search === null ? described : withMeasured(search, { fleet: described, states });
  const { text, changes } = file.update(whole, lastOfSearch ?? last?.fleet ?? null);
  const problems = problemsOf(text);
  if (isSpoilt(old.text, text))
    return err(asked.length > 0 ? say.stillNamed(path, problems) : say.wouldSpoil(path, problems));
  const updated = openFleetFile(text);
  const missing = absent.filter((name) => name !== known.operator);
  const noted = [...changesOf("removed", removed.names), ...changes, ...changesOf("missing", missing)];
  return ok({
    text,
    listed: updated.ok ? updated.value.known.hosts.map(({ name }) => name) : [],
    removedHosts: removed.names,
    found,
    fleet,
    described,
    states,
    combined: search && { fleet: whole, skipped: search.found.skipped },
    down,
    example: renderExampleChange(found.fleet, fresh.tree),
    summary: {
      known: known.clusters,
      changes: old.known.hosts.length === 0 ? [] : noted,
      hints,
      removals: removed.notes,
      keptCopies,
      problems,
    },
  });
}

/** The earlier findings, from hosts and from files, without the hosts that the operator has typed and that the file lacks. */
function forgetTyped({ found, typed, last }: UpdateRequest, known: KnownFleet) {
  const ids = found.fleet.hosts
    .filter(({ id, ssh }) => typed.includes(ssh ?? id) && known.hosts.every(({ name }) => name !== id))
    .map(({ id }) => id);
  const ofSearch = found.own?.search?.last;
  return {
    last: last && { ...last, fleet: forgetHosts(last.fleet, ids) },
    lastOfSearch: ofSearch && forgetHosts(ofSearch, ids),
  };
}

/** Replaces names everywhere, as the operator would. The merge then knows these hosts by their MAC addresses. */
function withNewNames(file: FleetFile, renamed: ReadonlyMap<string, string>): FleetFile {
  if (file.text === null || renamed.size === 0) return file;
  const text = file.text.replaceAll(/[\w-]+/g, (word) => renamed.get(word) ?? word);
  const opened = openFleetFile(text);
  return opened.ok ? { ...opened.value, text } : file;
}

/** A removed host that still answers stays in the findings, so that later runs take its absence from the file for an edit. */
function withoutSilent(found: SearchResult, known: KnownFleet, removed: readonly string[]): SearchResult {
  const destinations = known.hosts.flatMap(({ name, ssh }) => (removed.includes(name) ? (ssh ?? name) : []));
  const wasDevice = (id: string): boolean =>
    known.hosts.some(({ name, isDevice }) => name === id && isDevice);
  const devices = found.fleet.devices.filter(({ id }) => !removed.includes(id) || wasDevice(id));
  return {
    ...found,
    fleet: { ...found.fleet, devices },
    silent: found.silent.filter(({ name }) => !destinations.includes(name)),
  };
}

/** The same change for each of these hosts. */
export function changesOf(kind: FleetChange["kind"], hosts: readonly string[]): readonly FleetChange[] {
  return hosts.map((host) => ({ kind, path: ["hosts", host], from: "", to: "" }));
}
