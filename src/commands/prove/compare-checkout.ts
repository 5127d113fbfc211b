import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { maskAsConfig, maskForReview } from "#formats/secrets/index.js";
import {
  attempt,
  err,
  type Failure,
  type Fleet,
  hostId,
  ok,
  type Result,
  type Snapshot,
  sha256Of,
} from "#model/index.js";
import {
  buildPlanFile,
  comparePlanParts,
  findChangedFiles,
  findSnapshotName,
  guessOverrides,
  listAccepted,
  listLoadingHosts,
  type PartDifference,
  type PlanFile,
  type PlannedText,
  type PlanPart,
  type ReadPlan,
} from "#plan/file/index.js";
import { prepareChange } from "#plan/planner/index.js";
import {
  alignIpv6,
  changeBetween,
  findOtherHosts,
  fleetWithout,
  type Network,
  type OpenedChange,
} from "#simulate/boot/index.js";
import { acceptFlows } from "#verdict/index.js";
import {
  changeLive,
  edit,
  findCommit,
  isChangeFile,
  leaveOut,
  loadFleet,
  loadLive,
  locateEnds,
  openNetwork,
  openTree,
  openWholeNetwork,
  type PlannedTree,
  placeBeside,
  readGuardedTexts,
  readPlannedTexts,
} from "#workspace/index.js";
import { plan as planAgain } from "../plan/plan.js";
import { asSources } from "../plan/plan-request.js";
import { describeEnds } from "../plan/store-plan.js";

/** Whether a plan matches the fleet in a checkout. */
export interface FleetFit {
  readonly compared: readonly PlanPart[];
  /** Empty if everything that was compared matches. */
  readonly differences: readonly PartDifference[];
  /** Why the networks were not compared; null if they were. */
  readonly notCompared: string | null;
  /** The commit that is checked out; null outside a repository. */
  readonly commit: string | null;
}

/** `texts`: the files that the plan writes; null if the checkout differs too much to locate them. */
export interface Comparison {
  readonly texts: readonly PlannedText[] | null;
  readonly fit: FleetFit;
}

/** Compares a plan with the checkout of a fleet file. With `ignoresSsh`, changed SSH destinations do not count. */
export function compareCheckout(
  read: ReadPlan,
  fleetFile: string,
  { ignoresSsh = false } = {},
): Result<Comparison, Failure> {
  const { plan } = read;
  const planned = locateEnds(plan, fleetFile);
  const loaded = loadFleet(fleetFile);
  if (!loaded.ok) return loaded;
  const commit = findCommit(fleetFile, "git:HEAD");
  const { toFleet } = plan.readWith ?? {};
  const target = toFleet === undefined ? loaded : loadFleet(placeBeside(fleetFile, toFleet));
  if (!target.ok) return target;
  const { fleet } = target.value;
  if (plan.fleet === "" || (plan.fix !== undefined && plan.files.length === 0)) {
    const notCompared =
      plan.fleet === "" ? "the plan was made without a fleet file" : "this fix changes no files";
    return ok({ texts: [], fit: { compared: [], differences: [], notCompared, commit } });
  }
  if (fleet.name !== plan.fleet) {
    const differences = [{ part: "fleet", names: [plan.fleet, fleet.name] }] as const;
    const notCompared = "the plan is for a different fleet";
    return ok({ texts: null, fit: { compared: ["fleet"], differences, notCompared, commit } });
  }
  const fit = { ...compareInputs(read, fleet, planned, ignoresSsh), commit };
  const texts = readPlannedTexts(plan, fleetFile, read.before);
  if (texts.ok) return ok({ texts: texts.value, fit });
  // The plan's commit lacks the files of a host that has joined since.
  return fit.notCompared === null && fit.differences.length > 0 ? ok({ texts: null, fit }) : texts;
}

function compareInputs(
  read: ReadPlan,
  fleet: Fleet,
  planned: PlannedTree,
  ignoresSsh: boolean,
): Omit<FleetFit, "commit"> {
  const { plan } = read;
  const ends = openCompared(plan, planned);
  const down = new Set(plan.down?.map(({ host }) => hostId(host)));
  const compared = ends.ok ? ALL_PARTS : OF_FLEET_FILE;
  const again = ends.ok ? storeAgain(plan, ends.value) : storeFleet(read, fleetWithout(fleet, down), planned);
  const found = ignoresSsh
    ? comparePlanParts(withoutSsh(plan), withoutSsh(again), compared)
    : comparePlanParts(plan, again, compared);
  const differences = found.length === 0 && ends.ok ? compareWorkingFiles(plan, planned) : found;
  if (ends.ok) return { compared, differences, notCompared: null };
  const names = readGuardedTexts(plan, planned.fleetFile, read.before).stale;
  const ofSources = names.length === 0 ? [] : [{ part: "files", names } as const];
  return { compared, differences: [...differences, ...ofSources], notCompared: ends.error };
}

function withoutSsh(plan: PlanFile): PlanFile {
  return { ...plan, hosts: plan.hosts.map((host) => ({ ...host, ssh: null })) };
}

const OF_FLEET_FILE: readonly PlanPart[] = ["fleet", "invariants"];
const STATED_ROUTER = /^router-\d+(?:\.\d+){3}/;
const ALL_PARTS: readonly PlanPart[] = [...OF_FLEET_FILE, "start", "target", "files"];

/**
 * A change file that edits a revision is compared with the working files, since the revision does not show the fleet's current state.
 * If the working files already contain the edits, only the revision can provide the start.
 */
function openCompared(plan: PlanFile, planned: PlannedTree): Result<OpenedChange, string> {
  const isRevision = planned.from.startsWith("git:");
  const working = isRevision && isChangeFile(planned) ? dirname(planned.fleetFile) : planned.from;
  const start = [working, planned.from].find((from) => !hasNewTexts(plan, { ...planned, from }));
  if (start === undefined) return err("the checkout already has the new files, and no longer the old ones");
  return openEnds(plan, { ...planned, from: start });
}

/**
 * Two revisions always match their plan. The working files, which show the fleet's current state, must yield the network of one of
 * them.
 */
function compareWorkingFiles(plan: PlanFile, planned: PlannedTree): readonly PartDifference[] {
  if (![planned.from, planned.to].every((end) => end.startsWith("git:"))) return [];
  const working = dirname(planned.fleetFile);
  const compare = (part: PlanPart, tree: PlannedTree): readonly PartDifference[] => {
    const ends = openEnds(plan, tree);
    return ends.ok
      ? comparePlanParts(plan, storeAgain(plan, ends.value), [part])
      : [{ part, names: [working] }];
  };
  const target = compare("target", { ...planned, to: working });
  if (target.length === 0) return [];
  const start = compare("start", { ...planned, from: working });
  return start.length === 0 ? [] : [...start, ...target];
}

function hasNewTexts({ files }: PlanFile, { fleetFile, from }: PlannedTree): boolean {
  const tree = openTree(fleetFile, from);
  const isNew = ({ path, before, after }: PlanFile["files"][number]): boolean => {
    const text = tree.ok && before !== null && before !== after ? tree.value.read(path) : null;
    return text !== null && sha256Of(text) === after;
  };
  const found = attempt(() => ok(files.some(isNew)));
  return found.ok && found.value;
}

/** Older plans have no place for the files of a k3s directory. */
function storeAgain(plan: PlanFile, ends: OpenedChange): PlanFile {
  const again = makeAgain(plan, ends);
  const unplaced = plan.files.flatMap(({ dialect, at, path }) =>
    dialect === "k3s" && at === null ? path : [],
  );
  const files = again.files.map((file) => (unplaced.includes(file.path) ? { ...file, at: null } : file));
  return { ...again, files };
}

/** Only the search can tell which part of a change is proved, so a guarded plan is made again. */
function makeAgain(plan: PlanFile, ends: OpenedChange): PlanFile {
  const { guarded, strategy, readWith, tool } = plan;
  const accepted = listAccepted(plan);
  if (guarded === undefined) return storeEnds(acceptFlows(ends, accepted));
  // The diffs are compared too, and these releases masked every file like a config file.
  const mask = ["0.1.0", "0.2.0"].includes(tool.version) ? maskAsConfig : maskForReview;
  const isOverridden = plan.waived?.some((each) => each.isOverridden) === true;
  for (const overridesChecks of guessOverrides(plan) ?? [isOverridden]) {
    const again = planAgain(
      {
        ...asSources(ends),
        nix: readWith?.noNix && "never",
        guarded: true,
        strategy: strategy ?? "auto",
        overridesChecks,
        accepted,
      },
      mask,
    );
    if (again.ok && again.value.file !== null) return again.value.file;
  }
  return storeEnds(acceptFlows(ends, accepted));
}

/** If hosts are added or removed, a plan has the target on both sides, and the files of the remaining hosts. */
function storeEnds(ends: OpenedChange): PlanFile {
  const others = findOtherHosts(ends);
  const change = prepareChange(others?.staying ?? ends);
  const described = describeEnds(others === null ? change : { ...ends, before: ends.after });
  return store({ ...described, files: findChangedFiles(change) });
}

/** The fleet file with the plan's own networks, from which the implicit invariants are derived. */
function storeFleet(read: ReadPlan, fleet: Fleet, { fleetFile, from, nix = "auto" }: PlannedTree): PlanFile {
  const files = openNetwork({ kind: "fleet", file: fleetFile, tree: from, nix });
  const configurations = files.ok ? files.value.configurations : new Map();
  const rest = { tree: null, issues: [], damage: [], assumptions: [] };
  const networkOf = (snapshot: Snapshot): Network => ({
    ...{ snapshot, fleet, configurations, ...rest },
    placeOf: (source) => source,
  });
  const ends = changeBetween(networkOf(read.before), networkOf(read.after));
  const stored = store(describeEnds(acceptFlows(ends, listAccepted(read.plan))));
  // No fleet file has the routers that a change file adds.
  const stated = read.plan.hosts.filter(
    ({ name, device }) =>
      device === true && STATED_ROUTER.test(name) && !fleet.hosts.some(({ id }) => id === name),
  );
  return { ...stored, hosts: [...stored.hosts, ...stated] };
}

function store(
  context: ReturnType<typeof describeEnds> & Pick<Parameters<typeof buildPlanFile>[1], "files">,
): PlanFile {
  const unnamed = { version: "", from: "", to: "", assumptions: [] };
  return buildPlanFile({ kind: "nothing-to-do" }, { ...context, ...unnamed });
}

/** Reads both networks of a plan from a checkout, as `plan` did; the error says in words why they cannot be read. */
function openEnds(plan: PlanFile, planned: PlannedTree): Result<OpenedChange, string> {
  if (plan.readWith?.snapshots === true) return err("the plan was made from two snapshots");
  const name = findSnapshotName(plan);
  if (name === null) {
    const whole = openFiles(plan, planned, undefined);
    const ends = inWords(whole.ok ? leaveOut(whole.value, planned.leaveOut) : whole);
    return ends.ok ? ok(alignIpv6(ends.value)) : ends;
  }
  const directory = placeBeside(planned.fleetFile, name);
  if (!existsSync(directory))
    return err(`the plan starts from the snapshot \`${name}\`, which is not in the checkout`);
  const collected = openNetwork({ kind: "snapshot", directory });
  if (!collected.ok) return inWords(collected);
  const whole = openFiles(plan, planned, collected.value.snapshot);
  const files = whole.ok ? leaveOut(whole.value, planned.leaveOut) : whole;
  if (!files.ok) return inWords(files);
  const loading = listLoadingHosts(plan);
  if (loading.length > 0) return inWords(loadLive(directory, files.value, loading));
  return inWords(changeLive(directory, files.value, collected));
}

function inWords(ends: Result<OpenedChange, Failure>): Result<OpenedChange, string> {
  return ends.ok ? ends : err(`the checkout cannot be read. ${ends.error.message.replace(/\.$/, "")}`);
}

function openFiles(
  { readWith = {} }: PlanFile,
  planned: PlannedTree,
  state: Snapshot | undefined,
): Result<OpenedChange, Failure> {
  const { fleetFile: file, from, to, nix = "auto" } = planned;
  const source = {
    kind: "fleet",
    nix,
    isInTree: readWith.ownFleets === true,
    ...(state && { state }),
  } as const;
  if (isChangeFile(planned)) {
    const edited = edit({
      overridesChecks: true,
      from: { ...source, file, tree: from },
      change: to,
      leaveOut: planned.leaveOut,
      ...(state && { live: state }),
    });
    if (!edited.ok) return edited;
    const { before, after, details } = edited.value;
    return ok({ ...details, before, after: after ?? before });
  }
  const toFleet = readWith.toFleet === undefined ? file : placeBeside(file, readWith.toFleet);
  const before = openWholeNetwork({ ...source, file, tree: from });
  if (!before.ok) return before;
  const after = openWholeNetwork({ ...source, file: toFleet, tree: to });
  return after.ok ? ok(changeBetween(before.value, after.value)) : after;
}
