import {
  combineFindings,
  type DescribedFleet,
  type DescribedRepository,
  describeRepository,
  type OpenFleetFile,
  type ReadCandidate,
  type Repository,
  readNixosHosts,
} from "#hosts/discover/index.js";
import { type Failure, ok, type Result } from "#model/index.js";
import { findFileFindings, findKnownFindings, type InitFindings } from "./findings.js";
import { nameOf, openRepository } from "./open-repository.js";

/** What the operator's own config files describe. */
export interface FileSearch {
  readonly repository: Repository;
  readonly found: DescribedRepository;
  /** What `init` last wrote into the fleet file, by a run of either kind. */
  readonly last: DescribedFleet | null;
}

/** Searches the config files below a directory, but for the copies that `init` has made. */
export function searchFiles(folder: string, file: OpenFleetFile): Result<FileSearch, Failure> {
  const opened = openOwnFiles(folder, file);
  if (!opened.ok) return opened;
  const repository = opened.value;
  const stored = findFileFindings(folder);
  const earlier = file.known.hosts.length === 0 ? null : (stored ?? findKnownFindings(folder));
  const last = earlier && { fleet: earlier.fleet, skipped: stored === null ? null : (stored.skipped ?? []) };
  return ok({
    repository,
    found: describeRepository(repository, file.known, last),
    last: last?.fleet ?? null,
  });
}

function openOwnFiles(folder: string, file: OpenFleetFile): Result<Repository, Failure> {
  const opened = openRepository(folder, file.name ?? nameOf(folder));
  if (!opened.ok) return opened;
  const copies = findKnownFindings(folder)?.digests ?? {};
  return ok({ ...opened.value, paths: opened.value.paths.filter((path) => !(path in copies)) });
}

/** What a run over SSH takes from the working directory. */
export interface OwnHosts {
  /** null unless the fleet has come from the files before. */
  readonly search: FileSearch | null;
  /** The hosts that the files describe. */
  readonly hosts: readonly ReadCandidate[];
}

/** A fleet that came from files goes on following them. Any other looks only for the modules of its NixOS hosts. */
export function findOwnHosts(folder: string, file: OpenFleetFile, hasNixos: boolean): OwnHosts {
  const isFromFiles = file.known.hosts.length > 0 && findFileFindings(folder) !== null;
  const searched = isFromFiles ? searchFiles(folder, file) : null;
  if (searched?.ok) {
    const { found, repository } = searched.value;
    const skipped = hasNixos
      ? readNixosHosts(repository).filter((one) => !found.hosts.some((host) => isSameHost(host, one)))
      : [];
    return { search: searched.value, hosts: [...found.hosts, ...skipped] };
  }
  const opened = hasNixos ? openOwnFiles(folder, file) : null;
  return { search: null, hosts: opened?.ok ? readNixosHosts(opened.value) : [] };
}

function isSameHost(one: ReadCandidate, other: ReadCandidate): boolean {
  return one.name === other.name || (one.path === other.path && one.hostName === other.hostName);
}

/** The fleet as the files describe it, corrected by what was measured. */
export function withMeasured(
  { repository, found }: FileSearch,
  measured: Pick<InitFindings, "fleet" | "states"> | null,
): DescribedFleet {
  return measured === null ? found.fleet : combineFindings(found, measured, repository.tree);
}
