import { basename, join, resolve } from "node:path";
import {
  type DescribedFleet,
  describeFleet,
  type FleetChange,
  type FoundFleet,
  type KnownFleet,
  keepAbsent,
  type OpenFleetFile,
  openFleetFile,
  renderExampleChange,
  stoppedUnitOf,
} from "#hosts/discover/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { fillFromCopies } from "./fill-from-copies.js";
import type { SearchResult } from "./find-fleet.js";
import type { InitFindings } from "./findings.js";
import { isSpoilt, problemsOf } from "./fleet-problems.js";
import { say } from "./messages.js";
import { removeHosts } from "./remove-hosts.js";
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
  const { folder, file: old, last, remove: asked } = request;
  const path = join(folder, FLEET_FILE);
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
  const found = withoutSilent(request.found, old.known, removed.names);
  const { fleet: answered, hints, down } = setSilentHostsAside(found, known);
  const { fleet, keptCopies } = fillFromCopies(folder, answered);
  const fresh = describeFleet(fleet, known, file.name ?? nameOf(folder));
  const stopped = fleet.hosts.flatMap((host) =>
    stoppedUnitOf(host, known.clusters) === null ? [] : [host.id],
  );
  const { described, absent } = keepAbsent(fresh, last?.fleet ?? null, known, stopped);
  const { text, changes } = file.update(described, last?.fleet ?? null);
  const problems = problemsOf(text);
  if (isSpoilt(old.text, text))
    return err(asked.length > 0 ? say.stillNamed(path, problems) : say.wouldSpoil(path, problems));
  const updated = openFleetFile(text);
  const all = [...changesOf("removed", removed.names), ...changes, ...changesOf("missing", absent)];
  return ok({
    text,
    listed: updated.ok ? updated.value.known.hosts.map(({ name }) => name) : [],
    removedHosts: removed.names,
    found,
    fleet,
    described,
    down,
    example: renderExampleChange(found.fleet, fresh.tree),
    summary: {
      known: known.clusters,
      changes: old.known.hosts.length === 0 ? [] : all,
      hints,
      removals: removed.notes,
      keptCopies,
      problems,
    },
  });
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

function changesOf(kind: FleetChange["kind"], hosts: readonly string[]): readonly FleetChange[] {
  return hosts.map((host) => ({ kind, path: ["hosts", host], from: "", to: "" }));
}

/** The directory's name, if it is a valid fleet name. */
export function nameOf(folder: string): string {
  const name = basename(resolve(folder))
    .replaceAll(/[^A-Za-z0-9_.-]+/g, "-")
    .replace(/^[^A-Za-z0-9]+/, "");
  return /[A-Za-z]/.test(name) ? name.slice(0, 63) : "home";
}
