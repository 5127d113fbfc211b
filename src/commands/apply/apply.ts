import { resolve } from "node:path";
import {
  filesOf,
  type JournalNote,
  type PreflightCheck,
  type RunProgram,
  type RunReport,
  runProgram,
  textOf,
} from "#apply/engine/index.js";
import {
  type ApplyRequest,
  attemptRun,
  CHECKOUT_NOTE,
  carryOut,
  checkStops,
  checkWindow,
  copySystem,
  createRunFolder,
  ETCD_SNAPSHOT,
  excuseBaseline,
  fitGates,
  fitTimeLimits,
  fitToDownHosts,
  fitToOutage,
  HEALTH_NOTE,
  keepText,
  listNodeAddresses,
  listUntestedAtBoot,
  type NamedReach,
  noteDownHosts,
  type OpenedHosts,
  openFileJournals,
  openHosts,
  type PreparedRun,
  prepareRun,
  type RunFolder,
  renderStartNote,
  START_NOTE,
  saveSnapshots,
  say,
  watchHealth,
  withFleetLock,
  withNotes,
  withStateFolders,
} from "#apply/prepare/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import { type Failure, ok, type Result, sha256Of } from "#model/index.js";
import { few } from "#model/text/index.js";
import { summarizePlan, viewPlan } from "#output/results/index.js";
import { describeCheckout } from "#workspace/index.js";
import { checkApproved } from "./check-approved.js";
import { inspectAndAsk, type Looked } from "./inspect-hosts.js";

/**
 * Applies a plan to its hosts, all or nothing: proves it again, takes the fleet lock, compares the live state with the plan, runs the
 * pre-flight checks and starts the rollout. If the run cannot start, the result is a failure and nothing has changed. Otherwise the
 * report describes the run and its outcome.
 */
export function apply(request: ApplyRequest): Promise<Result<RunReport, Failure>> {
  return attemptRun(async () => {
    const fits = checkApproved(request);
    if (!fits.ok) return fits;
    const prepared = await prepareRun(request.isCheck ? { ...request, window: null } : request);
    if (!prepared.ok) return prepared;
    const { program, ready } = prepared.value;
    const stops = checkStops(ready.plan, request);
    if (!stops.ok) return stops;
    return withFleetLock(request.stateFolder, program, () =>
      closeAfter(openHosts(prepared.value.hosts), (hosts) => applyOpened(request, prepared.value, hosts)),
    );
  });
}

/** How long an inspection of the hosts stays valid. They may be changed from elsewhere while the operator decides. */
const FRESH_MS = 60_000;

async function applyOpened(
  request: ApplyRequest,
  whole: PreparedRun,
  hosts: OpenedHosts,
): Promise<Result<RunReport, Failure>> {
  const running = await fitToDownHosts(whole, hosts);
  if (!running.ok) return running;
  const given = running.value;
  for (const { detail } of noteDownHosts(given)) request.tell?.(detail);
  const placed = withStateFolders(await fitToOutage(given, hosts, request.tell), hosts.hostProgram);
  const program = await fitTimeLimits(placed, request.policy, hosts.sessionOf);
  const prepared = { ...given, program };
  const { clock } = request;
  const looked = await inspectAndAsk(request, prepared, hosts);
  if (!looked.ok) return looked;
  if (request.isCheck) return endCheck(request, looked.value, hosts);
  const askedMs = clock.monotonicMs();
  const mayBegin = request.mayBegin === undefined || (await request.mayBegin(program, looked.value.checks));
  if (!mayBegin) return ok(notBegun(prepared, looked.value.checks));
  const copied = await copySystems(request, program, hosts);
  if (!copied.ok) return copied;
  const isFresh = clock.monotonicMs() - askedMs < FRESH_MS;
  const { accepted } = looked.value;
  const again = isFresh ? looked : await inspectAndAsk({ ...request, accepted }, prepared, hosts);
  if (!again.ok) return again;
  // The inspection and the prompt may have taken a long time.
  const window = checkWindow(request.window, program, clock.now());
  if (!window.ok) return window;
  return begin({ ...request, accepted: again.value.accepted }, again.value, hosts);
}

/** Preparing the gates is the last thing that can stop a run before it locks the hosts. */
async function endCheck(
  request: ApplyRequest,
  looked: Looked,
  hosts: OpenedHosts,
): Promise<Result<RunReport, Failure>> {
  const { prepared, checks, live } = looked;
  const fitted = await fitGates(prepared, live, hosts, request.skippedChecks);
  if (!fitted.ok) return fitted;
  await request.mayBegin?.(prepared.program, checks);
  return ok(notBegun(prepared, checks));
}

/** Runs before the window because it may be slow. It does not change any host's network. */
async function copySystems(
  { tell = () => undefined }: ApplyRequest,
  { phases }: RunProgram,
  { sessionOf, pipeTo }: OpenedHosts,
): Promise<Result<null, Failure>> {
  if (pipeTo === undefined) return ok(null);
  for (const { host, persist } of phases.flatMap(({ steps }) => steps)) {
    for (const item of persist) {
      if (item.kind !== "nixos-system") continue;
      const copied = await copySystem({ host, system: item.system, sessionOf, pipeTo, tell });
      if (!copied.ok) return copied;
    }
  }
  return ok(null);
}

async function begin(
  request: ApplyRequest,
  looked: Looked,
  hosts: OpenedHosts,
): Promise<Result<RunReport, Failure>> {
  const { prepared, checks, live } = looked;
  const { clusters, down } = prepared;
  const { sessionOf } = hosts;
  const fitted = await fitGates(prepared, live, hosts, request.skippedChecks);
  if (!fitted.ok) return fitted;
  const { program: probed } = fitted.value;
  const waived = checks.flatMap(({ waivers = [] }) => waivers);
  const saved = request.skippedChecks.includes(ETCD_SNAPSHOT)
    ? ok([])
    : await saveSnapshots(probed, hosts, waived);
  if (!saved.ok) return saved;
  const isOff = checks.some(
    ({ name, outcome, waivers }) => name === "baseline" && (outcome === "warning" || waivers !== undefined),
  );
  const { program, notes } =
    isOff || request.skippedChecks.includes("baseline")
      ? await excuseBaseline(probed, hosts.measure)
      : { program: probed, notes: [] };
  const health = watchHealth({ clusters, down, sessionOf, services: program.services, baseline: null });
  const baseline = await health.takeBaseline(listNodeAddresses(prepared.ready));
  const folder = createRunFolder(
    request.stateFolder,
    program,
    new Map([
      ["plan.json", prepared.ready.text],
      [START_NOTE, startNoteOf(request, prepared)],
      ...(prepared.checkout === null
        ? []
        : [[CHECKOUT_NOTE, `${JSON.stringify(prepared.checkout, null, 1)}\n`] as const]),
      [HEALTH_NOTE, `${JSON.stringify(baseline)}\n`],
    ]),
  );
  keepTexts(folder, prepared);
  const journal = await (request.openJournal ?? openFileJournals(request.clock))(folder.path, "fresh");
  const run = {
    folder,
    program,
    hosts,
    clusters,
    down,
    baseline,
    live,
    fleet: prepared.fleet,
    checks,
    journal: withNotes(journal, [
      ...checks.flatMap((check) => noteOf(check, request.skippedChecks)),
      ...saved.value,
      ...noteDownHosts(prepared),
      ...noteOfUnwritten(prepared),
      ...noteOfUntested(program),
      ...fitted.value.notes,
      ...notes,
    ]),
  };
  return ok(await carryOut(run, request, (ports) => runProgram(program, ports)));
}

function keepTexts(folder: RunFolder, { program }: PreparedRun): void {
  for (const text of new Set(program.phases.flatMap(({ steps }) => steps.flatMap(filesOf)).map(textOf)))
    if (text !== null) keepText(folder, sha256Of(text), text);
}

function startNoteOf(request: ApplyRequest, { hosts, fleet, ready }: PreparedRun): string {
  const { fleetPath, reach, skippedChecks } = request;
  const accepted = [...(request.accepted ?? []), ...(fleet?.accept ?? [])];
  return renderStartNote({
    schemaVersion: 1,
    fleetPath: fleetPath === null ? null : resolve(fleetPath),
    reach: absoluteReach(reach),
    destinations: Object.fromEntries(hosts.destinations),
    thisMachine: hosts.thisMachine,
    ...(accepted.length > 0 && { accepted }),
    ...(skippedChecks.length > 0 && { skippedChecks: [...skippedChecks] }),
    about: {
      change: ready.plan.to,
      summary: summarizePlan(viewPlan(ready.plan, ready)),
      commit: fleetPath === null ? null : describeCheckout(fleetPath),
    },
  });
}

/** The run may be resumed from another directory. A transport supplied by the caller has no name. */
function absoluteReach(reach: ApplyRequest["reach"]): NamedReach | null {
  if (reach.kind === "open") return null;
  if (reach.kind === "lab" || reach.configFile === null) return reach;
  return { kind: "ssh", configFile: resolve(reach.configFile) };
}

/** The journal records checks that found a problem and checks that the operator skipped. */
function noteOf(
  { name, outcome, detail }: PreflightCheck,
  skipped: readonly string[],
): readonly JournalNote[] {
  const isTold = outcome === "warning" || outcome === "failed" || skipped.includes(name);
  return isTold ? [{ what: `check ${name}: ${outcome}`, detail, data: { kind: "check" } }] : [];
}

/** Files are written with the steps of their hosts, so a plan without steps leaves them as they are. */
function noteOfUnwritten({ program, ready }: PreparedRun): readonly JournalNote[] {
  const names = ready.plan.files.map(({ host, at, path }) => `\`${at ?? path}\` on \`${host}\``);
  if (program.phases.length > 0 || names.length === 0) return [];
  const detail = `${names.join(", ")}. Edit them on the hosts, then run \`pointsman init\`.`;
  return [{ what: "files-not-written", detail }];
}

/** No gate can see what such a file does. */
function noteOfUntested({ phases, boots }: RunProgram): readonly JournalNote[] {
  const names = listUntestedAtBoot(phases, boots).map(({ host, path }) => `\`${path}\` on \`${host}\``);
  if (names.length === 0) return [];
  const detail = `Not tested, because only a boot reads such files: ${few(names)}. \`apply --reboot\` tests them under a timer.`;
  return [{ what: "boot-untested", detail }];
}

function notBegun({ program }: PreparedRun, checks: readonly PreflightCheck[]): RunReport {
  return {
    runId: program.runId,
    folder: "",
    outcome: { kind: "refused", ...say.notBegun },
    program,
    checks,
    entries: [],
    notes: [],
  };
}
