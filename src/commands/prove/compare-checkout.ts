import { dirname } from "node:path";
import { attempt, err, type Failure, type Fleet, hasDigest, hostId, ok, type Result } from "#model/index.js";
import {
  comparePlanParts,
  type PartDifference,
  type PlanFile,
  type PlannedText,
  type PlanPart,
  type ReadPlan,
} from "#plan/file/index.js";
import { fleetWithout, type OpenedChange } from "#simulate/boot/index.js";
import {
  findCommit,
  isChangeFile,
  loadFleet,
  locateEnds,
  openTree,
  type PlannedTree,
  placeBeside,
  readGuardedTexts,
  readPlannedTexts,
} from "#workspace/index.js";
import { openEnds } from "./open-ends.js";
import { storeAgain, storeFleet } from "./store-again.js";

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
    return text !== null && hasDigest(text, after);
  };
  const found = attempt(() => ok(files.some(isNew)));
  return found.ok && found.value;
}
