import { parseDestination } from "#hosts/discover/index.js";
import {
  type Cluster,
  err,
  type Failure,
  type Fleet,
  type HostId,
  hostId,
  ok,
  type Result,
} from "#model/index.js";
import { parsePlanFile, type ReadPlan, wholeClustersOf } from "#plan/file/index.js";
import { loadFleet } from "#workspace/index.js";
import { isCopy } from "./copies/fetch-note.js";
import { say as sayOfCopies } from "./copies/messages.js";
import { say } from "./messages.js";
import { detoursOf, findMovingHosts, findOtherAddresses, type HostsRequest } from "./open-hosts.js";
import { locate, reachCopy, type Whereabouts } from "./reach-copy.js";
import type { RunReach } from "./request.js";
import type { RecordedRun } from "./select-run.js";
import { readStartNote, type StartNote } from "./start-note.js";
import { type RunFolder, readRunFile } from "./store/run-folder.js";

/** How the hosts of a run that began are reached, and what runs on them. */
export interface RunHosts {
  readonly request: HostsRequest;
  readonly clusters: readonly Cluster[];
  /** null if its file is gone. */
  readonly fleet: Fleet | null;
}

/** Uses the settings recorded when the run was started; those given now take precedence. A run from elsewhere has only those. */
export function hostsOfRun(run: RecordedRun, given: GivenReach): Result<RunHosts, Failure> {
  const { folder, program } = run;
  const note = readStartNote(folder);
  const reach = given.reach ?? note?.reach ?? null;
  if (reach === null) return err(say.noStart(program.runId));
  const fleet = readFleet(given.fleetPath, note);
  if (!fleet.ok) return fleet;
  const plan = readPlanOfRun(folder);
  if (isCopy(folder)) return hostsOfCopy(run, fleet.value, { reach, plan, logins: given.logins });
  const own = fleet.value?.name === program.fleet ? fleet.value : null;
  const located = locateAgain(note, own, reach);
  const addressesOf = (host: HostId): readonly string[] =>
    plan === null ? [] : findOtherAddresses(plan.plan, [plan.before, plan.after], host);
  return ok({
    request: {
      reach,
      logins: given.logins,
      destinations:
        given.fleetPath === null
          ? followFleet(destinationsOf(null, note), own, addressesOf)
          : destinationsOf(fleet.value, note),
      formerDestinations: destinationsOf(null, note),
      ...located,
      addressesOf,
      movingHosts: plan === null ? [] : findMovingHosts(plan.plan, [plan.before, plan.after]),
      detours: plan === null ? undefined : detoursOf(plan.plan, [plan.before, plan.after], located),
      requestTimeoutMs: program.policy.requestTimeoutMs,
      stateFolders: new Map((program.stateFolders ?? []).map(({ host, folder: own }) => [host, own])),
    },
    fleet: fleet.value,
    clusters: fleet.value?.clusters ?? (plan === null ? [] : wholeClustersOf(plan.plan)),
  });
}

/**
 * The run's directory may have been copied to another machine. Only a MAC address shows that, since the run itself may have changed the
 * address by which this one was known.
 */
function locateAgain(note: StartNote | null, fleet: Fleet | null, reach: RunReach): Whereabouts {
  const noted = note?.thisMachine ? hostId(note.thisMachine) : null;
  const isOpen = fleet === null || fleet.hosts.some(({ id, macs }) => id === noted && macs.size === 0);
  return isOpen ? { thisMachine: noted } : locate(fleet, reach);
}

function hostsOfCopy(
  run: RecordedRun,
  fleet: Fleet | null,
  { logins, ...way }: Pick<HostsRequest, "reach" | "logins"> & { readonly plan: ReadPlan | null },
): Result<RunHosts, Failure> {
  if (fleet?.name !== run.program.fleet) return err(sayOfCopies.noFleet(run.program.runId));
  return ok({ request: { ...reachCopy(run, { ...way, fleet }), logins }, fleet, clusters: fleet.clusters });
}

interface GivenReach extends Pick<HostsRequest, "logins"> {
  readonly reach: RunReach | null;
  readonly fleetPath: string | null;
}

/** A recorded fleet file may be gone by now: only one that is named now must exist. */
function readFleet(path: string | null, note: StartNote | null): Result<Fleet | null, Failure> {
  const wanted = path ?? note?.fleetPath ?? null;
  if (wanted === null) return ok(null);
  const loaded = loadFleet(wanted);
  if (loaded.ok) return ok(loaded.value.fleet);
  return path === null ? ok(null) : loaded;
}

function destinationsOf(fleet: Fleet | null, note: StartNote | null): ReadonlyMap<string, string> {
  if (fleet === null) return new Map(Object.entries(note?.destinations ?? {}));
  return new Map(fleet.hosts.flatMap(({ id, ssh }) => (ssh === null ? [] : [[id, ssh] as const])));
}

/**
 * A later run may have given a host an address that this one does not know. The fleet file then has the only way there. Addresses of the
 * run's own plan are tried anyway, under the host key that the run has used.
 */
function followFleet(
  noted: ReadonlyMap<string, string>,
  fleet: Fleet | null,
  addressesOf: (host: HostId) => readonly string[],
): ReadonlyMap<string, string> {
  const moved = (fleet?.hosts ?? []).flatMap(({ id, ssh }) =>
    ssh === null || !noted.has(id) || addressesOf(id).includes(parseDestination(ssh)?.host ?? "")
      ? []
      : [[id, ssh] as const],
  );
  return new Map([...noted, ...moved]);
}

/** The end of a run needs its plan several times. */
let lastRead: { readonly text: string; readonly plan: ReadPlan | null } | undefined;

/** The copy of the plan that a run keeps; null where it is lost or damaged. */
export function readPlanOfRun(folder: RunFolder): ReadPlan | null {
  const text = readRunFile(folder, "plan.json");
  if (text === null) return null;
  if (lastRead?.text !== text) {
    const read = parsePlanFile(text, "plan.json");
    lastRead = { text, plan: read.ok ? read.value : null };
  }
  return lastRead.plan;
}
