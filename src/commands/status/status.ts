import type { HostNow, RunStatus } from "#apply/engine/index.js";
import {
  attemptRun,
  controllerOf,
  fetchRun,
  hostsOfRun,
  isElsewhere,
  openHosts,
  type RecordedRun,
  readRun,
  type StatusRequest,
  selectRun,
  withSharedLogins,
} from "#apply/prepare/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { type Failure, ok, type Result } from "#model/index.js";

const AT_ONCE = 16;

/** The status of a run, from its journal and, if requested, from its hosts. They also supply a run that began elsewhere. */
export function runStatus(request: StatusRequest): Promise<Result<RunStatus, Failure>> {
  return attemptRun(() => withSharedLogins(request, readStatus));
}

async function readStatus(request: StatusRequest): Promise<Result<RunStatus, Failure>> {
  const folder = request.asksHosts ? await fetchRun(request, false) : selectRun(request);
  if (!folder.ok) return folder;
  const run = readRun(folder.value);
  if (!run.ok) return run;
  const hosts = request.asksHosts ? await askHosts(run.value, request) : ok({ hosts: [] });
  if (!hosts.ok) return hosts;
  const { program, entries, summary } = run.value;
  return ok({
    runId: folder.value.runId,
    folder: folder.value.path,
    program,
    entries,
    outcome: summary.ended,
    controller: controllerOf(request.stateFolder, folder.value),
    ...(isElsewhere(folder.value, entries.length) && { isElsewhere: true as const }),
    ...hosts.value,
  });
}

async function askHosts(
  run: RecordedRun,
  request: StatusRequest,
): Promise<Result<Pick<RunStatus, "hosts" | "lostLogins">, Failure>> {
  const reached = hostsOfRun(run, request);
  if (!reached.ok) return reached;
  return closeAfter(openHosts(reached.value.request), async (hosts) => {
    const answers = await inParallel(run.program.hosts, AT_ONCE, async (host): Promise<HostNow> => {
      const status = await hosts.statusOf(host);
      return status.ok ? { host, status: status.value, why: "" } : { host, status: null, why: status.error };
    });
    return ok({ hosts: answers, lostLogins: hosts.lostLogins?.() });
  });
}
