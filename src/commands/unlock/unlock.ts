import { type Courier, HostClient, type HostProgram, type Journal } from "#apply/engine/index.js";
import {
  attemptRun,
  buildCourier,
  DEFAULT_POLICY,
  fetchRun,
  hostsOfRun,
  type NamedReach,
  openFileJournals,
  openHosts,
  type RecordedRun,
  type RunSelection,
  readHostProgram,
  readRun,
  stateFoldersOf,
  whoRunsThis,
  withFleetLock,
  withSharedLogins,
} from "#apply/prepare/index.js";
import { closeAfter, openReachTo } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import {
  err,
  type Failure,
  failure,
  type HostId,
  type HostReach,
  loginsOf,
  ok,
  type Result,
  STATE_FOLDER,
} from "#model/index.js";
import { loadFleet, seenFromHere } from "#workspace/index.js";

/** What `unlock` is asked to do. */
export interface UnlockRequest extends RunSelection {
  readonly run: string;
  /** null: as the run was started. */
  readonly reach: NamedReach | null;
  /** How the fleet's hosts are reached if the run's journal is not here. */
  readonly reachOfFleet: () => NamedReach;
}

/** The result for one host. */
export interface UnlockedHost {
  readonly host: HostId;
  /** Why it may still be locked; null if it is not. */
  readonly problem: string | null;
  readonly wasLocked: boolean;
  /** The unfinished changes that stay as they are. */
  readonly abandoned: readonly string[];
}

type Unlocked = Result<readonly UnlockedHost[], Failure>;

const AT_ONCE = 16;

/**
 * Gives up a run that can be neither finished nor rolled back, so that another can start. Changes no network and no config file. Works
 * without the run's journal. Refuses while one of its rollback timers is running.
 */
export function unlock(request: UnlockRequest): Promise<Unlocked> {
  return attemptRun(() => withSharedLogins(request, findAndUnlock));
}

async function findAndUnlock(request: UnlockRequest): Promise<Unlocked> {
  const folder = await fetchRun(request, false);
  if (!folder.ok) return unlockFleet(request, folder.error);
  return withFleetLock(request.stateFolder, folder.value, async () => {
    const run = readRun(folder.value);
    return run.ok ? unlockRecorded(run.value, request) : unlockFleet(request, run.error);
  });
}

async function unlockRecorded(run: RecordedRun, request: UnlockRequest): Promise<Unlocked> {
  const reached = hostsOfRun(run, request);
  if (!reached.ok) return reached;
  // Unlocking takes no command from the run, and is the way out for a host whose copy differs.
  const { admit, ...unguarded } = reached.value.request;
  const { fleet } = reached.value;
  const hosts = run.program.hosts.filter(
    (host) => host !== unguarded.elsewhere && (!admit || !fleet || loginsOf(fleet).includes(host)),
  );
  return closeAfter(openHosts(unguarded), async ({ reach, hostProgram }) => {
    const result = await unlockHosts(request.run, { hosts, reach, hostProgram });
    if (!result.ok || !run.summary.canResume) return result;
    const journal = await openFileJournals({ now: () => new Date().toISOString() })(
      run.folder.path,
      "continue",
    );
    await record(journal, run, result.value);
    const unlocked = result.value.flatMap(({ host, wasLocked }) => (wasLocked ? host : []));
    const courier = buildCourier(run.folder, journal, run.program);
    await inParallel(
      openClients(request.run, { hosts: unlocked, reach, hostProgram }, courier),
      AT_ONCE,
      share,
    );
    return result;
  });
}

/** The fleet's history then shows that the run was given up. */
async function share(client: HostClient): Promise<void> {
  await client.observe();
  await client.share();
  await client.renew();
}

/** A run that had reached its end, and only kept a lock, is not given up. */
async function record(
  journal: Journal,
  { folder, summary }: RecordedRun,
  hosts: readonly UnlockedHost[],
): Promise<void> {
  const free = hosts.filter(({ problem }) => problem === null).map(({ host }) => host);
  if (free.length === 0) return;
  const round = { verb: "unclaim", record: folder.runId } as const;
  await journal.append({ kind: "intent", ...round, hosts: free });
  await journal.append({
    kind: "result",
    ...round,
    hosts: free.map((host) => ({ host, result: "done", note: "" })),
  });
  const { ended } = summary;
  const outcome = ended === null || ended.kind === "left" ? ({ kind: "left", armed: [] } as const) : ended;
  // While a host is out of reach and no record was abandoned, the run can still be finished or rolled back.
  const isGivenUp = free.length === hosts.length || hosts.some(({ abandoned }) => abandoned.length > 0);
  if (isGivenUp && ["left", "unknown", "rollback-incomplete"].includes(outcome.kind))
    await journal.append({ kind: "note", what: "unlocked", detail: whoRunsThis() });
  await journal.append({ kind: "end", outcome });
}

async function unlockFleet(request: UnlockRequest, noJournal: Failure): Promise<Unlocked> {
  const file = request.fleetPath ?? request.defaultFleetPath;
  if (file === undefined)
    return err({ ...noJournal, hint: "To unlock its hosts anyway, pass `--fleet FILE`." });
  const loaded = loadFleet(file);
  if (!loaded.ok) return loaded;
  const way = request.reach ?? request.reachOfFleet();
  const fleet = seenFromHere(loaded.value.fleet, way);
  const folders = stateFoldersOf(fleet.hosts.map(({ id, os }) => ({ name: id, os })));
  const hostProgram = { ...readHostProgram(), folderOf: (host: HostId) => folders.get(host) ?? STATE_FOLDER };
  const opened = openReachTo(fleet, way.kind === "lab" ? way : { ...way, acceptsNewHostKeys: false });
  return closeAfter(opened, (reach) =>
    unlockHosts(request.run, { hosts: loginsOf(fleet), reach, hostProgram }),
  );
}

interface Hosts {
  readonly hosts: readonly HostId[];
  readonly reach: HostReach;
  readonly hostProgram: HostProgram;
}

function openClients(
  run: string,
  { hosts, reach, hostProgram }: Hosts,
  courier?: Courier,
): readonly HostClient[] {
  const { requestTimeoutMs } = DEFAULT_POLICY;
  // Only a controller of the run may replace the older host program that it has left.
  const speaker = { run, controller: "unlock", predecessors: "any", courier } as const;
  return hosts.map((host) => new HostClient({ host, reach, hostProgram, requestTimeoutMs, speaker }));
}

async function unlockHosts(run: string, hosts: Hosts): Promise<Unlocked> {
  const clients = openClients(run, hosts);
  try {
    const seen = await inParallel(clients, AT_ONCE, (client) => inspect(client, run));
    const timed = seen.find(({ secondsLeft }) => secondsLeft !== null);
    if (timed === undefined) return ok(await inParallel(seen, AT_ONCE, (each) => unlockHost(each, run)));
    const message = `A rollback timer of run ${run} is still running on \`${timed.client.host}\`, for ${timed.secondsLeft} s. Nothing was changed.`;
    return err(failure("refused", message, { hint: `Wait for it, or run \`pointsman rollback ${run}\`.` }));
  } finally {
    await Promise.all(clients.map((client) => client.renew()));
  }
}

interface Seen {
  readonly client: HostClient;
  readonly problem: string | null;
  /** The run has a lock or a record there. */
  readonly isUsed: boolean;
  /** Of its longest rollback timer; null if none is running. */
  readonly secondsLeft: number | null;
}

async function inspect(client: HostClient, run: string): Promise<Seen> {
  const status = await client.observe();
  if (status.kind !== "done") return { client, problem: status.why, isUsed: false, secondsLeft: null };
  const records = status.value.records.filter(({ id }) => id.startsWith(`${run}-`));
  const timers = records.flatMap(({ secondsLeft }) => secondsLeft ?? []);
  return {
    client,
    problem: null,
    isUsed: status.value.claim === run || records.length > 0,
    secondsLeft: timers.length === 0 ? null : Math.max(0, ...timers),
  };
}

async function unlockHost({ client, problem, isUsed }: Seen, run: string): Promise<UnlockedHost> {
  const untouched = { host: client.host, problem, wasLocked: false, abandoned: [] };
  if (!isUsed) return untouched;
  const installed = await client.install();
  const reply = installed.kind === "done" ? await client.look(["unlock", run]) : installed;
  if (reply.kind !== "done") return { ...untouched, problem: reply.why };
  const abandoned = [...reply.value.matchAll(/^abandoned (\S+)$/gm)].map(([, id = ""]) => id);
  return { ...untouched, wasLocked: abandoned.length > 0 || /^unclaimed /m.test(reply.value), abandoned };
}
