import { existsSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { type CollectReach, closeAfter, renderWiring } from "#hosts/collect/index.js";
import {
  compareStates,
  copyOf,
  describeFleet,
  describeState,
  type FleetChange,
  keepAbsent,
  type OpenFleetFile,
  openFleetFile,
  parseDestination,
  renderExampleChange,
  renderSummary,
  type SilentHost,
  type SshDestination,
  stoppedUnitOf,
} from "#hosts/discover/index.js";
import {
  err,
  type Failure,
  hostId,
  ok,
  type Result,
  type Segment,
  segmentId,
  sha256Of,
} from "#model/index.js";
import { FLEET_FILE, newSnapshotFolder, readNamedFile } from "#workspace/index.js";
import { type CopiedFile, compareCopies } from "./compare-copies.js";
import { buildIsExported } from "./exported-routers.js";
import { fillFromCopies } from "./fill-from-copies.js";
import { findFleet, type SearchResult } from "./find-fleet.js";
import { findLastFindings, renderFindings } from "./findings.js";
import { isSpoilt, problemsOf } from "./fleet-problems.js";
import { openLogins } from "./logins.js";
import { say } from "./messages.js";
import { setSilentHostsAside } from "./silent-hosts.js";

/** What `init` is asked to do. */
export interface InitRequest {
  /** The hosts as the user names them. If empty, those in the existing fleet file. */
  readonly hosts: readonly string[];
  /** The working directory, in which the fleet file exists or is created. */
  readonly folder: string;
  readonly reach: CollectReach;
  readonly now: Date;
  /** Reports progress. */
  readonly note: (text: string) => void;
}

/** The files to write and the messages to print. */
export interface InitResult {
  /** By path relative to the working directory. */
  readonly files: ReadonlyMap<string, string>;
  /** Copies of files that their hosts do not have any more. */
  readonly removed: readonly string[];
  readonly summary: string;
  /** The snapshot directory, relative to the working directory. */
  readonly snapshot: string;
  /** Whether each host that was named answered. */
  readonly isWhole: boolean;
  /** The reason for each host that did not answer. */
  readonly silences: readonly string[];
  /** The same with names and codes. */
  readonly silent: readonly SilentHost[];
}

/** The name of the example change file. */
export const EXAMPLE = "change.example.yaml";

/**
 * Discovers the fleet from its hosts. Returns the fleet file, copies of their configuration files without secrets, an example change
 * file and a snapshot. Writes nothing. Fails if no host answers.
 */
export async function initFleet(request: InitRequest): Promise<Result<InitResult, Failure>> {
  const opened = openFile(request.folder);
  if (!opened.ok) return opened;
  const file = opened.value;
  const seeds = findSeeds(request.hosts, file);
  if (!seeds.ok) return seeds;
  return closeAfter(openLogins(request.reach), async (logins) => {
    const { note } = request;
    const isExported = buildIsExported(request.folder, file.known);
    const found = await findFleet({ logins, seeds: seeds.value, known: file.known, isExported, note });
    return found.fleet.hosts.length === 0
      ? err(say.nobodyAnswered(found.silent))
      : write(request, file, found);
  });
}

interface FleetFile extends OpenFleetFile {
  /** null: there is none yet. */
  readonly text: string | null;
}

/** Opens a directory's fleet file, which need not exist yet. */
export function openFile(folder: string): Result<FleetFile, Failure> {
  const path = join(folder, FLEET_FILE);
  const text = existsSync(path) ? readNamedFile(path, "fleet file") : ok(null);
  if (!text.ok) return text;
  const file = openFleetFile(text.value);
  return file.ok ? ok({ ...file.value, text: text.value }) : err(say.badFleetFile(path, file.error));
}

/** The hosts that the user named, without duplicates, then those already in the fleet file. */
function findSeeds(
  names: readonly string[],
  { known }: OpenFleetFile,
): Result<readonly SshDestination[], Failure> {
  // The operator's own machine is found by its address, without a login.
  const isHere = (name: string): boolean => name === known.operator;
  const ofFile = known.hosts.flatMap(({ ssh, name, isDevice }) =>
    isDevice || (ssh === null && isHere(name)) ? [] : [ssh ?? name],
  );
  const seeds = new Map<string, SshDestination>();
  for (const name of [...names, ...ofFile]) {
    const destination = parseDestination(name);
    if (destination === null) return err(say.noDestination(name));
    const key = `${destination.host} ${destination.port}`.toLowerCase();
    if (!seeds.has(key)) seeds.set(key, destination);
  }
  return seeds.size === 0 ? err(say.noHosts()) : ok([...seeds.values()]);
}

/** Builds the files and messages for a search result. */
export function write(
  { folder, now }: Pick<InitRequest, "folder" | "now">,
  file: FleetFile,
  found: SearchResult,
): Result<InitResult, Failure> {
  const last = findLastFindings(folder)?.findings ?? null;
  const { fleet: answered, hints } = setSilentHostsAside(found, file.known);
  const { fleet, keptCopies } = fillFromCopies(folder, answered);
  const fresh = describeFleet(fleet, file.known, file.name ?? nameOf(folder));
  const { clusters } = file.known;
  const stopped = fleet.hosts.flatMap((host) => (stoppedUnitOf(host, clusters) === null ? [] : [host.id]));
  const { described, absent } = keepAbsent(fresh, last?.fleet ?? null, file.known, stopped);
  const { text, changes } = file.update(described, last?.fleet ?? null);
  const problems = problemsOf(text);
  if (isSpoilt(file.text, text)) return err(say.wouldSpoil(join(folder, FLEET_FILE), problems));
  const copies = copyFiles(found);
  const known = last?.digests ?? {};
  const comparable = Object.fromEntries(Object.entries(known).filter(([path]) => !keptCopies.includes(path)));
  const { written, removed, notes } = compareCopies(folder, copies, comparable);
  const example = { path: EXAMPLE, text: renderExampleChange(found.fleet, fresh.tree) };
  const snapshot = newSnapshotFolder(FLEET_FILE, now.getTime());
  const state = renderState(found, text);
  // A host's data survives a run in which it does not answer.
  const digests = Object.fromEntries([
    ...Object.entries(known).filter(([path]) => !removed.includes(path)),
    ...[...copies, example].map((one) => [one.path, sha256Of(one.text)] as const),
  ]);
  const seen = Object.fromEntries(fleet.hosts.map((host) => [host.id, describeState(host)]));
  const states = { ...last?.states, ...seen };
  const files = new Map([
    [FLEET_FILE, text],
    ...[...written, ...compareCopies(folder, [example], known).written].map(
      (copy) => [copy.path, copy.text] as const,
    ),
    ...[...state].map(([path, content]) => [`${snapshot}/${path}`, content] as const),
    [`${snapshot}/found.json`, renderFindings({ fleet: described, digests, states })],
  ]);
  const summary = renderSummary({
    found: fleet,
    described,
    known: clusters,
    changes: file.known.hosts.length === 0 ? [] : [...changes, ...absent.map(asMissing)],
    silent: found.silent,
    hints,
    keptCopies,
    hasUnasked: fleet.devices.some(({ isAskedNext }) => isAskedNext),
    copies: notes,
    states: compareStates(last?.states ?? {}, states),
    isFirst: last === null,
    problems,
    snapshot,
  });
  const { silent } = found;
  const silences = silent.map(({ why }) => why);
  return ok({ files, removed, summary, snapshot, isWhole: silences.length === 0, silences, silent });
}

function asMissing(host: string): FleetChange {
  return { kind: "missing", path: ["hosts", host], from: "", to: "" };
}

/** The directory's name, if it is a valid fleet name. */
export function nameOf(folder: string): string {
  const name = basename(resolve(folder))
    .replaceAll(/[^A-Za-z0-9_.-]+/g, "-")
    .replace(/^[^A-Za-z0-9]+/, "");
  return /[A-Za-z]/.test(name) ? name.slice(0, 63) : "home";
}

function copyFiles({ fleet }: SearchResult): readonly CopiedFile[] {
  return fleet.hosts.flatMap(({ id, survey }) =>
    [...survey.files].map(([path, text]) => ({ path: copyOf(id, path), text })),
  );
}

/**
 * The snapshot of the discovered hosts, with the wiring from the updated fleet file. A listed host that did not answer gets a directory
 * that records this. Devices have no state of their own and no port.
 */
function renderState({ states, silent }: SearchResult, fleetText: string): ReadonlyMap<string, string> {
  const opened = openFleetFile(fleetText);
  const known = opened.ok ? opened.value.known : { hosts: [], segments: new Map<string, Segment["ports"]>() };
  const missing = known.hosts.filter(({ name, isDevice }) => !isDevice && !states.has(hostId(name)));
  const segments = [...known.segments].map(
    ([name, ports]): Segment => ({
      id: segmentId(name),
      ports: ports.filter(({ host }) => states.has(host)),
    }),
  );
  return new Map([
    ["wiring.json", renderWiring(segments)],
    ...[...states].flatMap(([host, files]) =>
      [...files].map(([name, text]) => [`hosts/${host}/${name}`, text] as const),
    ),
    ...missing.map(({ name, ssh }) => {
      const why = silent.find((one) => one.name === (ssh ?? name))?.why ?? "it did not answer";
      return [`hosts/${name}/not-reached.txt`, `${why}\n`] as const;
    }),
  ]);
}
