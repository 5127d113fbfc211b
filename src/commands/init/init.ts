import { existsSync } from "node:fs";
import { join } from "node:path";
import { findRecentTraces, listOwnRuns } from "#apply/prepare/index.js";
import { type CollectReach, closeAfter, renderWiring } from "#hosts/collect/index.js";
import {
  compareStates,
  copyOf,
  type OpenFleetFile,
  openFleetFile,
  parseDestination,
  renderSummary,
  type SilentHost,
  type SshDestination,
} from "#hosts/discover/index.js";
import {
  err,
  type Failure,
  type HostId,
  hostId,
  ok,
  type Result,
  type Segment,
  segmentId,
  sha256Of,
} from "#model/index.js";
import {
  FLEET_FILE,
  loadFleet,
  newSnapshotFolder,
  readNamedFile,
  SHARED_FINDINGS,
  seenFromHere,
} from "#workspace/index.js";
import { listPrivateCopies } from "./close-copies.js";
import { type ComparedCopies, compareCopies } from "./compare-copies.js";
import { buildIsExported } from "./exported-routers.js";
import { findFleet, type SearchResult } from "./find-fleet.js";
import {
  FILE_FINDINGS,
  findFileFindings,
  findKnownFindings,
  type InitFindings,
  renderFindings,
} from "./findings.js";
import { ignoreSnapshots } from "./ignore-snapshots.js";
import { inheritHeld } from "./inherit-held.js";
import { HERE, openLogins } from "./logins.js";
import { say } from "./messages.js";
import { findOwnHosts } from "./search-files.js";
import { type FleetFile, type UpdatedFleet, updateFleet } from "./update-fleet.js";

/** What `init` is asked to do. */
export interface InitRequest {
  /** The hosts as the user names them. If empty, those in the existing fleet file. */
  readonly hosts: readonly string[];
  /** The names that new hosts get, by SSH destination. Others get their own. */
  readonly names?: ReadonlyMap<string, string>;
  /** The names of the hosts to remove from the fleet file. */
  readonly remove?: readonly string[];
  /** The working directory, in which the fleet file exists or is created. */
  readonly folder: string;
  readonly reach: CollectReach;
  /** The directory with the journals of earlier runs. With it, the SSH sessions that those have cut are not taken for open. */
  readonly stateFolder?: string;
  readonly now: Date;
  /** Reports progress. */
  readonly note: (text: string) => void;
}

/** The files to write and the messages to print. */
export interface InitResult {
  /** By path relative to the working directory. */
  readonly files: ReadonlyMap<string, string>;
  /** The copies of files that other users of their hosts cannot read, also those that need not be written. */
  readonly privateFiles: readonly string[];
  /** Copies of files that their hosts do not have any more. */
  readonly removed: readonly string[];
  readonly summary: string;
  /** The snapshot directory, relative to the working directory. */
  readonly snapshot: string;
  /** Whether each host answered, but for those of the fleet file that are down and were not named. */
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
  const { remove = [] } = request;
  const unknown = remove.find((name) => !file.known.hosts.some((host) => host.name === name));
  if (unknown !== undefined) return err(say.notInFleet(unknown));
  const { here, elsewhere } = findLocalHosts(request);
  const staying = file.known.hosts.filter(({ name }) => !remove.includes(name) && name !== elsewhere);
  const seeds = findSeeds(request.hosts, staying, here);
  if (!seeds.ok) return seeds;
  return closeAfter(openLogins(request.reach), async (logins) => {
    const { note, stateFolder } = request;
    const names = new Map([...(request.names ?? []), [HERE.ssh, here ?? ""]]);
    const runs = stateFolder === undefined ? [] : listOwnRuns(stateFolder, join(request.folder, FLEET_FILE));
    const isExported = buildIsExported(request.folder, file.known);
    const found = await findFleet({
      logins,
      seeds: seeds.value,
      names,
      known: file.known,
      isExported,
      // The hosts have no names yet, by which a run lists its peers.
      traces: { ...findRecentTraces(runs), peers: [] },
      note,
      findOwnHosts: (hasNixos) => findOwnHosts(request.folder, file, hasNixos),
    });
    return found.fleet.hosts.length === 0
      ? err(say.nobodyAnswered(found.silent))
      : write(request, file, { ...found, elsewhere });
  });
}

/** Opens a directory's fleet file, which need not exist yet. */
export function openFile(folder: string): Result<FleetFile, Failure> {
  const path = join(folder, FLEET_FILE);
  const text = existsSync(path) ? readNamedFile(path, "fleet file") : ok(null);
  if (!text.ok) return text;
  const file = openFleetFile(text.value);
  return file.ok ? ok({ ...file.value, text: text.value }) : err(say.badFleetFile(path, file.error));
}

/** The host of the fleet file that this machine is, and a workstation that it is not. A lab's hosts are all reached by name. */
function findLocalHosts({ folder, reach }: InitRequest): Record<"here" | "elsewhere", HostId | undefined> {
  const loaded = reach.kind === "ssh" ? loadFleet(join(folder, FLEET_FILE)) : null;
  const { hosts = [], thisMachine } = loaded?.ok ? seenFromHere(loaded.value.fleet, reach) : {};
  return {
    here: hosts.find(({ id, ssh }) => id === thisMachine && ssh === null)?.id,
    elsewhere: hosts.find(({ isElsewhere }) => isElsewhere)?.id,
  };
}

/** The hosts that the user named, without duplicates, then those already in the fleet file. `here` needs no login. */
function findSeeds(
  names: readonly string[],
  listed: OpenFleetFile["known"]["hosts"],
  here: HostId | undefined,
): Result<readonly SshDestination[], Failure> {
  const ofFile = listed.flatMap(({ ssh, name, isDevice }) =>
    isDevice || name === here ? [] : (ssh ?? name),
  );
  const seeds = new Map<string, SshDestination>();
  for (const name of [...names, ...ofFile]) {
    const destination = parseDestination(name);
    if (destination === null) return err(say.noDestination(name));
    const key = `${destination.host} ${destination.port}`.toLowerCase();
    if (!seeds.has(key)) seeds.set(key, destination);
  }
  if (listed.some(({ name }) => name === here)) seeds.set(HERE.host, HERE);
  return seeds.size === 0 ? err(say.noHosts()) : ok([...seeds.values()]);
}

/** Builds the files and messages for a search result. */
export function write(
  request: Pick<InitRequest, "folder" | "now" | "remove"> & Partial<Pick<InitRequest, "hosts" | "names">>,
  file: FleetFile,
  all: SearchResult,
): Result<InitResult, Failure> {
  const { folder } = request;
  const last = findKnownFindings(folder);
  const named = (request.hosts ?? []).flatMap((name) => parseDestination(name)?.ssh ?? []);
  // An inventory may still list a host that the operator has removed.
  const typed = named.filter((ssh) => request.names?.has(ssh) !== true);
  const updated = updateFleet({ folder, file, found: all, last, remove: request.remove ?? [], typed });
  if (!updated.ok) return updated;
  const { found, fleet, text, described, example, states, combined } = updated.value;
  const copies = updateCopies(folder, updated.value, last?.digests ?? {});
  const snapshot = newSnapshotFolder(FLEET_FILE, request.now.getTime());
  const findings = { fleet: described, digests: { ...copies.digests, [EXAMPLE]: sha256Of(example) }, states };
  const examples = compareCopies(folder, [{ path: EXAMPLE, text: example }], last?.digests ?? {}).written;
  const state = [...renderState(found, text), ...inheritHeld(folder, found.fleet.hosts)];
  const files = new Map([
    [FLEET_FILE, text],
    ...[...copies.written, ...examples].map((copy) => [copy.path, copy.text] as const),
    // An operator who deletes the rule wants to commit snapshots.
    ...(existsSync(join(folder, SHARED_FINDINGS)) ? [] : ignoreSnapshots(folder, last === null)),
    [SHARED_FINDINGS, renderFindings({ ...findings, states: {} })],
    ...(combined === null
      ? []
      : [
          [
            FILE_FINDINGS,
            renderFindings({ digests: {}, ...findFileFindings(folder), states: {}, ...combined }),
          ] as const,
        ]),
    ...state.map(([path, content]) => [`${snapshot}/${path}`, content] as const),
    [`${snapshot}/found.json`, renderFindings(findings)],
  ]);
  const { silent } = found;
  const summary = renderSummary({
    ...updated.value.summary,
    found: fleet,
    described,
    silent,
    hasUnasked: fleet.devices.some(({ isAskedNext }) => isAskedNext),
    copies: copies.notes,
    states: compareStates(last?.states ?? {}, states),
    isFirst: last === null,
    snapshot,
  });
  const isWhole = silent.every(({ name }) => updated.value.down.includes(name) && !named.includes(name));
  const silences = silent.map(({ why }) => why);
  const privateFiles = listPrivateCopies(found.fleet.hosts.map(({ id, survey }) => [id, survey]));
  return ok({ files, privateFiles, removed: copies.removed, summary, snapshot, isWhole, silences, silent });
}

/** What happens to the copies of the hosts' files, and the digests to compare them with next time. */
function updateCopies(
  folder: string,
  { found, removedHosts, listed, summary }: UpdatedFleet,
  known: InitFindings["digests"],
): ComparedCopies & Pick<InitFindings, "digests"> {
  const copies = found.fleet.hosts
    .filter(({ id }) => listed.includes(id))
    .flatMap(({ id, survey }) =>
      [...survey.files].flatMap(([at, text]) => {
        const path = copyOf(id, at);
        // A copy that exists stays, because a commit that deletes it would ask for the host's file to go too.
        return survey.stock?.get(at) === "unchanged" && !existsSync(join(folder, path)) ? [] : { path, text };
      }),
    );
  const comparable = Object.entries(known).filter(([path]) => !summary.keptCopies.includes(path));
  const compared = compareCopies(folder, copies, Object.fromEntries(comparable), removedHosts);
  const digests = Object.fromEntries([
    ...Object.entries(known).filter(([path]) => !compared.removed.includes(path)),
    ...copies.map(({ path, text }) => [path, sha256Of(text)] as const),
  ]);
  return { ...compared, digests };
}

/**
 * The snapshot of the discovered hosts, with the wiring from the updated fleet file. A listed host that did not answer gets a directory
 * that records this. Devices have no state of their own and no port.
 */
function renderState(
  { states, silent, elsewhere }: SearchResult,
  fleetText: string,
): ReadonlyMap<string, string> {
  const opened = openFleetFile(fleetText);
  const known = opened.ok ? opened.value.known : { hosts: [], segments: new Map<string, Segment["ports"]>() };
  const missing = known.hosts.filter(
    ({ name, isDevice }) => !isDevice && name !== elsewhere && !states.has(hostId(name)),
  );
  const segments = [...known.segments].map(
    ([name, ports]): Segment => ({
      id: segmentId(name),
      ports: ports.filter(({ host }) => states.has(host)),
    }),
  );
  const listed = [...states].filter(([host]) => known.hosts.some(({ name }) => name === host));
  return new Map([
    ["wiring.json", renderWiring(segments)],
    ...listed.flatMap(([host, files]) =>
      [...files].map(([name, text]) => [`hosts/${host}/${name}`, text] as const),
    ),
    ...missing.map(({ name, ssh }) => {
      const why = silent.find((one) => one.name === (ssh ?? name))?.why ?? "it did not answer";
      return [`hosts/${name}/not-reached.txt`, `${why}\n`] as const;
    }),
  ]);
}
