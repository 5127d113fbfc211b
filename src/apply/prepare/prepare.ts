import { resolve } from "node:path";
import { filesOf, type RunProgram } from "#apply/engine/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import {
  type Cluster,
  type ConfigurationTree,
  err,
  type Failure,
  type Fleet,
  type HostId,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { operatorOf, type PlanFile, wholeClustersOf } from "#plan/file/index.js";
import {
  findCommit,
  isChangeFile,
  isThisMachine,
  loadFleet,
  locateEnds,
  openPlannedTree,
  type PlannedTree,
  placeOfTree,
  readOldTexts,
} from "#workspace/index.js";
import { checkWindow } from "./check-window.js";
import { buildCheckoutNote, type CheckoutNote } from "./checkout-note.js";
import type { AbsentHost } from "./health/down-nodes.js";
import { say } from "./messages.js";
import {
  detoursOf,
  findMovingHosts,
  findOtherAddresses,
  type HostsRequest,
  openHosts,
} from "./open-hosts.js";
import { PREFLIGHT_CHECKS } from "./preflight/preflight.js";
import { buildRunProgram, fleetHosts } from "./program/build-run-program.js";
import { findUnbuilt } from "./program/find-persist.js";
import { DEFAULT_POLICY } from "./program/policy.js";
import { type ReadyPlan, readReadyPlan } from "./program/ready-plan.js";
import { ETCD_SNAPSHOT } from "./program/snapshot-savers.js";
import { stateFoldersOf } from "./program/state-folders.js";
import { locate, type Whereabouts } from "./reach-copy.js";
import type { ApplyRequest, RunReach } from "./request.js";
import { newRunId } from "./run-id.js";
import { buildSystems } from "./systems/build-systems.js";
import { say as sayOfSystems } from "./systems/messages.js";
import { STORE_PATH } from "./systems/store-path.js";

/** A run that is ready except for its hosts. */
export interface PreparedRun {
  readonly ready: ReadyPlan;
  readonly fleet: Fleet | null;
  readonly clusters: readonly Cluster[];
  readonly program: RunProgram;
  readonly hosts: HostsRequest;
  /** The old texts of the plan's files, by their digests. */
  readonly oldTexts: ReadonlyMap<string, string>;
  /** A local directory with the files to be written; null if there are none or the plan names a commit. */
  readonly configurationFolder: string | null;
  readonly checkout: CheckoutNote | null;
  /** Makes the program of the same run for fewer hosts. */
  readonly buildAgain?: (ready: ReadyPlan, fleet: Fleet | null) => Result<RunProgram, Failure>;
  /** The hosts that the run does without because they do not answer. */
  readonly down?: readonly AbsentHost[];
}

/** Reads and proves the plan, builds the NixOS systems that it needs, and makes its program. A host is asked only to build. */
export async function prepareRun(request: ApplyRequest): Promise<Result<PreparedRun, Failure>> {
  const checks = checkSkipped(request.skippedChecks);
  if (!checks.ok) return checks;
  const ready = readAllowedPlan(request);
  if (!ready.ok) return ready;
  const fleet = readFleet(request.fleetPath);
  if (!fleet.ok) return fleet;
  const isTheirs = checkFleet(ready.value, fleet.value, request.fleetPath);
  if (!isTheirs.ok) return isTheirs;
  const named = checkSystems(ready.value, request.systems);
  if (!named.ok) return named;
  const { plan } = ready.value;
  const located = locateEnds(plan, request.fleetPath, { isAnywhere: true });
  const to = request.configuration ?? located.to;
  const planned = { ...located, to, start: ready.value.states[0] };
  const hosts = hostsRequest(request, ready.value, fleet.value);
  const systems = await findSystems(request, ready.value, planned, hosts);
  if (!systems.ok) return systems;
  const build = programBuilder(request, planned, systems.value, hosts.thisMachine);
  const program = build(ready.value, fleet.value);
  if (!program.ok) return program;
  const window = checkWindow(request.window, program.value, request.clock.now());
  if (!window.ok) return window;
  const writes = program.value.phases.some(({ steps }) =>
    steps.some((step) => step.persist.length + filesOf(step).length > 0),
  );
  return ok({
    ready: ready.value,
    fleet: fleet.value,
    clusters: fleet.value?.clusters ?? wholeClustersOf(plan),
    program: program.value,
    buildAgain: build,
    hosts: { ...hosts, program: program.value, requestTimeoutMs: program.value.policy.requestTimeoutMs },
    oldTexts: writes ? readOldTexts(plan, planned) : new Map(),
    checkout: program.value.policy.persist === "never" ? null : buildCheckoutNote(planned),
    configurationFolder:
      writes && ![plan.from, to].some((end) => end.startsWith("git:")) && !isChangeFile(planned)
        ? resolve(placeOfTree(located.fleetFile, to))
        : null,
  });
}

function readAllowedPlan({ planPath, digest, guarded }: ApplyRequest): Result<ReadyPlan, Failure> {
  const ready = readReadyPlan(planPath, digest);
  const isUnasked = ready.ok && ready.value.plan.result === "guarded" && guarded !== true;
  return isUnasked ? err(say.guardedUnasked(planPath)) : ready;
}

function programBuilder(
  request: ApplyRequest,
  planned: PlannedTree,
  systems: ReadonlyMap<string, string>,
  thisMachine: HostId | null,
): NonNullable<PreparedRun["buildAgain"]> {
  const runId = newRunId(request.clock.now());
  return (ready, fleet) =>
    buildRunProgram(ready, {
      runId,
      fleet,
      thisMachine,
      policy: request.policy,
      openTree: (): Result<ConfigurationTree, Failure> => openPlannedTree(planned),
      readOldTexts: () => readOldTexts(ready.plan, planned),
      systems,
      skipsSnapshot: request.skippedChecks.includes(ETCD_SNAPSHOT),
    });
}

function readFleet(path: string | null): Result<Fleet | null, Failure> {
  if (path === null) return ok(null);
  const loaded = loadFleet(path);
  return loaded.ok ? ok(loaded.value.fleet) : loaded;
}

function checkSkipped(names: readonly string[]): Result<null, Failure> {
  const unknown = names.find((name) => !PREFLIGHT_CHECKS.includes(name));
  return unknown === undefined ? ok(null) : err(say.unknownCheck(unknown, PREFLIGHT_CHECKS));
}

/** A plan from snapshots knows no fleet; another fleet's file would lead to other hosts of the same names. */
function checkFleet({ plan }: ReadyPlan, fleet: Fleet | null, path: string | null): Result<null, Failure> {
  const isTheirs = fleet === null || plan.fleet === "" || fleet.name === plan.fleet;
  return isTheirs ? ok(null) : err(say.otherFleet(plan.fleet, fleet.name, path));
}

/** The systems that the operator named, and those that are built. A lab does not boot a flake's systems: `lab build` makes them. */
async function findSystems(
  request: ApplyRequest,
  ready: ReadyPlan,
  planned: PlannedTree,
  reached: HostsRequest,
): Promise<Result<ReadonlyMap<string, string>, Failure>> {
  const { systems, policy, reach, buildWith, tell = () => undefined } = request;
  const hosts = policy.persist === "never" ? [] : findUnbuilt(ready, systems);
  if (hosts.length === 0 || (reach.kind === "lab" && buildWith === undefined)) return ok(systems);
  const files = ready.plan.files.filter(
    ({ host, dialect }) => dialect === "nixos" && hosts.some((id) => id === host),
  );
  const base = isChangeFile(planned) ? planned.from : planned.to;
  const [commit, head] = [base, "git:HEAD"].map((name) => findCommit(planned.fleetFile, name));
  if (commit && commit !== head) tell(sayOfSystems.otherCommit(commit));
  const built = await closeAfter(openHosts(reached), (opened) => {
    const { sessionOf, pipeTo = async () => err("no stream to the host") } = opened;
    return buildSystems({ hosts, planned, files, buildWith: buildWith ?? null, tell, sessionOf, pipeTo });
  });
  return built.ok ? ok(new Map<string, string>([...systems, ...built.value])) : built;
}

function checkSystems(ready: ReadyPlan, systems: ReadonlyMap<string, string>): Result<null, Failure> {
  const known = new Set<string>(fleetHosts(ready));
  for (const [host, path] of systems) {
    if (!known.has(host)) return err(say.systemOfNoHost(host));
    if (!STORE_PATH.test(path)) return err(say.noSystem(host, path));
  }
  return ok(null);
}

function hostsRequest(
  { reach, ...request }: ApplyRequest,
  { plan, states }: ReadyPlan,
  fleet: Fleet | null,
): HostsRequest {
  const named =
    fleet === null
      ? [...plan.hosts, ...(plan.down ?? []).map(({ host, ssh }) => ({ name: host, os: "", ssh }))]
      : fleet.hosts.map(({ id, os, ssh }) => ({ name: id, os, ssh }));
  const located = fleet === null ? locateByPlan(plan, reach, states[0]) : locate(fleet, reach, states[0]);
  return {
    reach,
    destinations: new Map(named.flatMap(({ name, ssh }) => (ssh === null ? [] : [[name, ssh] as const]))),
    ...located,
    addressesOf: (host) => findOtherAddresses(plan, states, host),
    movingHosts: findMovingHosts(plan, states),
    detours: detoursOf(plan, states, { ...request, ...located }),
    requestTimeoutMs: DEFAULT_POLICY.requestTimeoutMs,
    stateFolders: stateFoldersOf(named),
  };
}

/** Without a fleet file there are no `macs` to go by. */
function locateByPlan(plan: PlanFile, reach: RunReach, start: Snapshot): Whereabouts {
  const operator = operatorOf(plan);
  if (operator === null || reach.kind !== "ssh" || isThisMachine(operator, () => start))
    return { thisMachine: operator };
  const { ssh, role } = plan.hosts.find(({ name }) => name === operator) ?? {};
  return { thisMachine: null, elsewhere: ssh === null && role === "other" ? operator : undefined };
}
