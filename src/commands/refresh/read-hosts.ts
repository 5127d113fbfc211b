import {
  askClaim,
  controllerOf,
  findRecentTraces,
  type HostsRequest,
  type OpenedHosts,
  openHosts,
  type RunFolder,
  say as sayOfRun,
} from "#apply/prepare/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import type { HostSurvey } from "#hosts/discover/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { err, type Failure, type Fleet, type HostId, ok, type Result } from "#model/index.js";
import { type FilesRequest, type RecordedFiles, recordFiles } from "../checkout/record-files.js";
import { surveyHosts } from "../checkout/refresh-snapshot.js";
import { type CollectResult, collectFrom } from "../collect/collect.js";
import { say } from "./messages.js";

/** Which hosts are read, and how. */
export interface ReadingRequest {
  readonly fleet: Fleet;
  readonly hosts: HostsRequest;
  /** The hosts that are searched for new config files. */
  readonly copied: readonly HostId[];
  /** The checkout whose files are read on the hosts too; null for a lab's copy of the fleet. */
  readonly files: Pick<FilesRequest, "fleetFile" | "earlier"> | null;
  readonly stateFolder: string;
  /** The fleet's runs, oldest first. */
  readonly runs: readonly RunFolder[];
}

/** The live state of a fleet, and the config files of the hosts that have copies. */
export interface HostsReading {
  readonly collected: CollectResult;
  readonly surveys: ReadonlyMap<HostId, HostSurvey>;
  readonly held: RecordedFiles;
}

/** Reads the hosts as `collect` and `init` do. Fails unless a plan can start from the result. Writes nothing, here or on the hosts. */
export function readHosts(request: ReadingRequest): Promise<Result<HostsReading, Failure>> {
  return closeAfter(openHosts(request.hosts), async (opened) => {
    const collected = await collectFrom(request.fleet, opened.sessionOf, findRecentTraces(request.runs));
    const read = collected.hosts.flatMap(({ host, outcome }) => (outcome === "whole" ? [host] : []));
    // A host that is down is left to the plan, which knows whether the change needs it.
    const unread = collected.hosts.filter(({ outcome }) => outcome === "partly" || read.length === 0);
    if (unread.length > 0) return err(say.notRead(unread));
    if (collected.unreadable !== null) return err(collected.unreadable);
    const lock = await findLock(request, read, opened);
    if (lock !== null) return err(lock);
    const copied = request.copied.filter((host) => read.includes(host));
    const { fleet, files } = request;
    const { sessionOf } = opened;
    const surveys = await surveyHosts(sessionOf, copied);
    const held =
      files === null
        ? { files: [], unread: [] }
        : await recordFiles({ ...files, fleet, sessionOf, hosts: read, surveys });
    return ok({ collected, surveys, held });
  });
}

/** Hosts in the middle of a run may hold a change that their timers are about to revert. */
async function findLock(
  { stateFolder, runs }: ReadingRequest,
  hosts: readonly HostId[],
  { sessionOf, hostProgram }: OpenedHosts,
): Promise<Failure | null> {
  const claims = await inParallel(hosts, 16, async (host) => {
    const run = await askClaim(sessionOf, host, hostProgram.folderOf?.(host));
    return run === null ? [] : [{ host, run }];
  });
  const [claim] = claims.flat();
  if (claim === undefined) return null;
  const isLeft = runs.some((run) => run.runId === claim.run && controllerOf(stateFolder, run) === null);
  return isLeft ? sayOfRun.leftBehind(claim) : sayOfRun.claimed(claim.host, claim.run);
}
