import {
  hasGuardedSteps,
  type Journal,
  type PreflightCheck,
  type RunEvent,
  type RunOutcome,
  type RunPorts,
  type RunProgram,
  type RunReport,
  statusOf,
} from "#apply/engine/index.js";
import type { Cluster, Fleet, Snapshot } from "#model/index.js";
import { listAccepted } from "#plan/file/index.js";
import { buildAuditPort } from "./audit-port.js";
import { readFetchNote } from "./copies/fetch-note.js";
import { buildCourier } from "./courier.js";
import { healthFor } from "./fix-run.js";
import { GateEvidence } from "./gate-evidence.js";
import { buildGuardedPorts } from "./guarded/guarded-ports.js";
import type { HealthBaseline } from "./health/baseline.js";
import { watchHealth } from "./health/cluster-health.js";
import type { AbsentHost } from "./health/down-nodes.js";
import { askHeartbeats } from "./health/heartbeats.js";
import { commandHooks, HOOK_SECONDS } from "./hooks/command-hooks.js";
import { Webhook } from "./hooks/webhook.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { findStarted } from "./program/time-limits.js";
import { healthWith, watchQuorums } from "./quorums/watch-quorums.js";
import { receiveRequests } from "./received-control.js";
import { watchRenewals } from "./renewals/renewal-ports.js";
import type { RunSurroundings } from "./request.js";
import { readPlanOfRun } from "./run-hosts.js";
import { readStartNote } from "./start-note.js";
import { eventWriter } from "./store/event-file.js";
import { forgetTexts, keptText, type RunFolder } from "./store/run-folder.js";
import { newController, whoRunsThis } from "./who.js";
import { findWorkLeft } from "./work-left.js";

/** A run that has all it needs. */
export interface ReadyRun {
  readonly folder: RunFolder;
  readonly program: RunProgram;
  readonly hosts: OpenedHosts;
  readonly clusters: readonly Cluster[];
  /** What was noted of the clusters before anything changed; null: it is lost. */
  readonly baseline: HealthBaseline | null;
  /** The hosts that the run does without. */
  readonly down?: readonly AbsentHost[] | undefined;
  /** The hosts just before the run; missing if it is continued. */
  readonly live?: Snapshot;
  /** Missing or null: only the plan is known. */
  readonly fleet?: Fleet | null;
  readonly journal: Journal;
  readonly checks: readonly PreflightCheck[];
}

/** Gives the rollout its ports, runs it, and reports. Texts that may contain secrets are discarded once nothing is left to write. */
export async function carryOut(
  run: ReadyRun,
  surroundings: RunSurroundings,
  work: (ports: RunPorts) => Promise<RunOutcome>,
): Promise<RunReport> {
  const notes: string[] = [];
  const { program, folder, journal } = run;
  const webhook =
    surroundings.webhook === null
      ? null
      : new Webhook({
          url: surroundings.webhook,
          run: program.runId,
          fleet: program.fleet,
          entries: () => journal.entries(),
          onFailure: (what) => notes.push(what),
        });
  const keepEvent = eventWriter(folder);
  const evidence = new GateEvidence(run);
  const emit = (event: RunEvent): void => {
    keepEvent(event);
    evidence.follow(event);
    surroundings.emit(event);
    webhook?.tell(event);
  };
  const ended = new AbortController();
  const ports = { ...portsOf(run, { ...surroundings, emit }, ended.signal), keepEvidence: evidence.keep };
  const outcome = await work(ports)
    .finally(() => ended.abort())
    .catch(async (bug: unknown) => {
      await webhook?.settle(surroundings.emit);
      throw bug;
    });
  if (endsWhole(statusOf(journal.entries())?.ended ?? null)) forgetTexts(folder);
  await webhook?.settle(surroundings.emit);
  const read = outcome.kind === "done" ? readPlanOfRun(folder) : null;
  const workLeft = read === null ? [] : findWorkLeft(read.plan.caveats ?? [], read);
  const forOwners =
    read?.plan.caveats?.flatMap(({ kind, message }) => (kind === "owner" ? message : [])) ?? [];
  const lostLogins = run.hosts.lostLogins?.();
  const likelyCause = evidence.findCause();
  return {
    runId: program.runId,
    folder: folder.path,
    outcome,
    program,
    checks: run.checks,
    entries: journal.entries(),
    notes,
    ...(likelyCause && { likelyCause }),
    ...(workLeft.length === 0 ? {} : { workLeft }),
    ...(forOwners.length === 0 ? {} : { forOwners }),
    ...(lostLogins !== undefined && lostLogins.size > 0 && { lostLogins }),
    ...(outcome.kind === "refused" && { logins: run.hosts.failedLogins?.() ?? [] }),
  };
}

function portsOf(run: ReadyRun, surroundings: RunSurroundings, ended: AbortSignal): RunPorts {
  const { program, folder, hosts, journal } = run;
  const { sessionOf, lostLogins } = hosts;
  const { services } = program;
  const by = whoRunsThis();
  const hasRestarts = program.phases.some(({ turns }) => turns !== undefined);
  const health = watchHealth({
    clusters: run.clusters,
    sessionOf,
    lostLogins,
    services,
    hasRestarts,
    down: run.down,
    baseline: run.baseline,
  });
  const quorums = program.quorums && watchQuorums(program.quorums, sessionOf);
  const read = readPlanOfRun(folder);
  const { skippedChecks: skipped = [], accepted: byRun = [] } = readStartNote(folder) ?? {};
  const accepted = [...byRun, ...(read === null ? [] : listAccepted(read.plan))];
  return {
    ...(read &&
      program.phases.some(hasGuardedSteps) &&
      buildGuardedPorts({ ...run, read, skipped, accepted })),
    audit: buildAuditPort({ ...run, read, accepted }),
    ...(read && program.fix === undefined && { renewals: watchRenewals({ ...run, read, accepted }) }),
    reach: hosts.reach,
    journal,
    courier: buildCourier(folder, journal, program),
    isFetched: readFetchNote(folder) !== null,
    measure: hosts.measure,
    lostLogins,
    health: healthWith(quorums, healthFor(program, health.measure)),
    heartbeats: (options) => askHeartbeats({ ...run, sessionOf, started: findStarted(program) }, options),
    ...(quorums && { quorums }),
    clock: surroundings.clock,
    control: receiveRequests(surroundings.control, { folder, journal, clock: surroundings.clock, ended }),
    hooks: commandHooks({
      commands: surroundings.hooks,
      runId: program.runId,
      timeoutMs: (program.policy.hookSeconds ?? HOOK_SECONDS) * 1000,
      note: (what, detail) => noteQuietly(journal, what, detail),
    }),
    emit: surroundings.emit,
    hostProgram: hosts.hostProgram,
    by,
    controller: newController(by),
    persistText: async (sha256) => keptText(folder, sha256),
  };
}

/** If the journal cannot be written, the run finds out with its own next entry. */
async function noteQuietly(journal: Journal, what: string, detail: string): Promise<void> {
  try {
    await journal.append({ kind: "note", what, detail });
  } catch {
    // See above.
  }
}

/** Whether nothing is left for a later controller to write; a refused attempt to continue leaves all of it. */
function endsWhole(ended: RunOutcome | null): boolean {
  const kind = ended?.kind;
  return kind === "done" || kind === "rolled-back" || kind === "kept" || kind === "refused";
}
