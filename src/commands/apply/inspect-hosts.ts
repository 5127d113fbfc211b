import type { PreflightCheck } from "#apply/engine/index.js";
import {
  type ApplyRequest,
  checkLiveState,
  evaluateLiveFilters,
  findRecentTraces,
  findRunAtWork,
  fitFiles,
  fitToAddresses,
  fitToConnections,
  inspectBefore,
  listRuns,
  type OpenedHosts,
  type PreparedRun,
  readConnections,
  say,
  surveyQuorums,
} from "#apply/prepare/index.js";
import { err, type Failure, ok, type Result, type Snapshot } from "#model/index.js";

/** A run under the hosts' current firewall rules, with the results of its checks. */
export interface Looked {
  readonly prepared: PreparedRun;
  readonly checks: readonly PreflightCheck[];
  readonly live: Snapshot;
  /** The names of the request, and those that the operator has accepted since. */
  readonly accepted: readonly string[];
}

/** Inspects the hosts, and again with each set of stops that the operator accepts. No name is asked about twice. */
export async function inspectAndAsk(
  request: ApplyRequest,
  prepared: PreparedRun,
  hosts: OpenedHosts,
): Promise<Result<Looked, Failure>> {
  const looked = await inspectAround(request, prepared, hosts);
  if (looked.ok) return looked;
  const { accepted = [], mayAccept } = request;
  const { waivable = [] } = looked.error;
  const names = waivable.flatMap((stop) => stop.names);
  const isNew = names.length > 0 && !names.some((name) => accepted.includes(name));
  if (!isNew || (await mayAccept?.(waivable)) !== true) return looked;
  return inspectAndAsk({ ...request, accepted: [...accepted, ...names] }, prepared, hosts);
}

/** If another run holds one of the hosts, it may be the cause of any problem, so that run is reported instead. */
async function inspectAround(
  request: ApplyRequest,
  prepared: PreparedRun,
  hosts: OpenedHosts,
): Promise<Result<Looked, Failure>> {
  const looked = await inspection(request, prepared, hosts);
  if (looked.ok) return looked;
  const other = await findRunAtWork(prepared.program.hosts, hosts, request.stateFolder);
  return other === null ? looked : err(say.claimed(other.host, other.run, other.holder));
}

async function inspection(
  request: ApplyRequest,
  given: PreparedRun,
  hosts: OpenedHosts,
): Promise<Result<Looked, Failure>> {
  const { program, ready } = given;
  request.tell?.(say.inspectsHosts(program.hosts.length));
  const fits = await checkLiveState(program, ready, hosts);
  if (!fits.ok) return fits;
  const evaluated = evaluateLiveFilters(given, fits.value.snapshot);
  if (!evaluated.ok) return evaluated;
  const { ofFirewalls = [], ...underRules } = evaluated.value;
  const [files, used] = await Promise.all([
    fitFiles(underRules.program, hosts.sessionOf, given.oldTexts),
    surveyConnections(request, { ...given, ...underRules }, fits.value.snapshot, hosts),
  ]);
  if (!files.ok) return files;
  const quorums = await surveyQuorums({
    ready,
    program: files.value.program,
    files: fits.value.files,
    sessionOf: hosts.sessionOf,
  });
  const { skippedChecks: skipped, accepted = [], clock } = request;
  const probed = fitToAddresses({ ready, program: quorums.program }, fits.value.snapshot, {
    skipped,
    accepted: [...accepted, ...(given.fleet?.accept ?? [])],
  });
  const prepared = { ...given, ready: used?.ready ?? underRules.ready, program: probed.program };
  request.tell?.(say.inspectionsBefore());
  const checks = await inspectBefore(
    {
      ...prepared,
      skipped,
      accepted,
      newAddresses: probed.newAddresses,
      ofFirewalls,
      ofQuorums: quorums.findings,
      ofConnections: used?.findings,
      live: fits.value.snapshot,
      now: clock.now,
      sleep: clock.sleep,
      tell: request.tell,
    },
    hosts,
  );
  if (!checks.ok) return checks;
  return ok({
    prepared,
    checks: [...checks.value, ...files.value.checks],
    live: fits.value.snapshot,
    accepted,
  });
}

/** null for a plan without steps, and for a fix: in an outage, the hosts' tables do not show what works. */
async function surveyConnections(
  { stateFolder, accepted = [] }: ApplyRequest,
  { ready, program, fleet }: Pick<PreparedRun, "ready" | "program" | "fleet">,
  live: Snapshot,
  { sessionOf, thisMachine }: OpenedHosts,
): Promise<ReturnType<typeof fitToConnections> | null> {
  if (program.fix !== undefined || program.phases.length === 0) return null;
  const recentRuns = findRecentTraces(listRuns(stateFolder, program.fleet));
  const traffic = await readConnections(sessionOf, live, { recentRuns });
  return fitToConnections(ready, {
    live,
    traffic,
    thisMachine,
    accepted: [...accepted, ...(fleet?.accept ?? [])],
  });
}
