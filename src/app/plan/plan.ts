import { findOtherHosts, forgetLeaving, type Network, noteMoves, type OtherHosts } from "#derive/index.js";
import { type Failure, ok, type Result } from "#model/index.js";
import { findPinCaveats } from "#pins/index.js";
import type { HelperKind, Strategy } from "#plan/index.js";
import {
  buildPlanFile,
  type Caveat,
  type ChangedFile,
  changesIpv6,
  findChangedFiles,
  findHostIpv6,
  type PlanFile,
} from "#plan-file/index.js";
import {
  avoidFailedStarts,
  type BadState,
  type DifferingFlow,
  findBadState,
  findMeasuredFlows,
  findPlan,
  findUnforwarded,
  noteSettings,
  type PlanIntent,
  type PlanOutcome,
  planIntent,
} from "#planning/index.js";
import {
  assumeMeasured,
  type CheckedChange,
  checkChange,
  compareEnds,
  findFreeingInvariants,
  findLostPodNetwork,
  findMeasuredCaveats,
  findRewiredSwitch,
  findStepCaveats,
  findUnknownRules,
  findUnownedHops,
  isOpen,
  judgeHosts,
  withTriedAdvice,
} from "#review/index.js";
import { judgeRules } from "#rule-changes/index.js";
import { findRunbookOnly } from "#run/index.js";
import { type ChangeEnds, type NetworkSource, openLooks, openWholeNetwork } from "#workspace/index.js";
import { readPackageVersion } from "../package-version.js";
import { buildNaming, type GivenInputs, inputsOf, type Naming } from "./name-inputs.js";
import { storeFinding } from "./store-finding.js";

/** What to plan: both ends, as the operator names them. */
export interface PlanRequest extends PlanChoices {
  readonly from: NetworkSource;
  readonly to: NetworkSource;
  /** What two open networks were read from. */
  readonly inputs?: GivenInputs;
}

/** How much a plan may disturb, and what its file says of its making. */
export interface PlanChoices {
  /** What the plan file calls the two ends; missing: their paths from the fleet file, or their commits. */
  readonly names?: { readonly from: string; readonly to: string };
  /** The commits that those two name, where they are revisions of git. */
  readonly commits?: PlanFile["commits"];
  /** `auto`, or missing: the least disruptive that is proved. */
  readonly strategy?: Strategy | "auto";
  /** The kinds of helper stages that may be used where no order is safe; missing: all of them. */
  readonly helpers?: readonly HelperKind[];
  /** Of the program; it stands in the plan file. Missing: that of this package. */
  readonly version?: string;
  /** Plan although the checks refuse the target; the findings stay in the result. */
  readonly overridesChecks?: boolean;
  /** Hears what the search is at, as a short text for a person; missing: nobody listens. */
  readonly observe?: (what: string) => void;
}

/** A plan or the reason why there is none, with all that was found on the way. */
export interface PlanResult {
  readonly outcome: PlanOutcome;
  readonly checked: CheckedChange;
  readonly assumptions: readonly string[];
  /** What the outcome does not cover. */
  readonly caveats: readonly Caveat[];
  /** Lines for the fleet file with which there is a plan, or null. */
  readonly wayOut: string | null;
  readonly before: Network;
  readonly after: Network;
  /** null unless there is a plan. */
  readonly file: PlanFile | null;
  /** What stands in the way, as a state that a script can build; null where nothing does. */
  readonly badState: BadState | null;
}

const STRATEGIES: readonly Strategy[] = ["live", "rolling-stop", "full-stop"];

/** Reads both networks, checks the target, finds the way with its proof, and makes the plan file. */
export function plan(request: PlanRequest): Result<PlanResult, Failure> {
  const from = openWholeNetwork(request.from);
  if (!from.ok) return from;
  const to = openWholeNetwork(request.to);
  if (!to.ok) return to;
  const others = findOtherHosts(from.value, to.value);
  if (others !== null) return ok(planOtherHosts(request, others));
  return ok(planSameHosts(request, { before: from.value, after: to.value }));
}

/** Such a plan has no step. Its file has the target on both sides, as the network is once a person has done the rest. */
function planOtherHosts(request: PlanRequest, change: OtherHosts): PlanResult {
  const { before, after } = change;
  const staying = planSameHosts(request, change.staying);
  const judged = judgeHosts(change, staying.outcome, request.overridesChecks === true);
  const caveats = judged.caveats.length === 0 ? [] : [...judged.caveats, ...staying.caveats];
  const result = {
    ...judged,
    caveats,
    before,
    after,
    assumptions: after.assumptions,
    wayOut: null,
    badState: null,
  };
  const written = { files: staying.file?.files ?? [], naming: namingOf(request, before) };
  return { ...result, file: fileOf(request, { ...result, before: after }, written) };
}

function planSameHosts(request: PlanRequest, opened: ChangeEnds): PlanResult {
  const given = noteMoves(forgetLeaving(opened));
  const checked = checkChange(given.before, given.after);
  const { before, after } = noteSettings(given);
  const refusal = (request.overridesChecks ? null : findRefusal(checked, given)) ?? findUnwritable(given);
  const measured = findMeasuredFlows(before);
  const search = (invariants?: PlanIntent["invariants"]): PlanOutcome =>
    find({ request, measured, before, after }, invariants);
  const searched = refusal ?? search();
  const ends = compareEnds(before, after, searched);
  const found = admitDifferences(searched, ends);
  const naming = namingOf(request, before);
  const placed = { before: naming.place(before), after: naming.place(after) };
  const { outcome, caveats: ofRules } = judgeRules({
    ...{ ...placed, outcome: found, overridesChecks: request.overridesChecks === true },
    hasPlan: (start, end) => hasPlan({ request, measured, before: start, after: end }),
  });
  const assumptions = [...new Set([...before.assumptions, ...assumeMeasured(before), ...after.assumptions])];
  const badState = findBadState(outcome, after.snapshot);
  const intent = planIntent(before, after);
  const files = hasFile(outcome) ? findChangedFiles(before, after) : [];
  const caveats = [
    ...[...ends, ...findUnknownRules(checked.findings)].filter(isAbout(outcome)),
    ...ofRules,
    ...findPinCaveats({ ...placed, outcome, files }, openLooks),
    ...(outcome.kind === "proved" ? findMeasuredCaveats(measured, before, intent) : []),
    ...stepCaveats(outcome, intent, files),
  ];
  const hops = findUnownedHops(outcome, checked);
  const result = {
    outcome: outcome.kind === "refused" ? { ...outcome, findings: [...outcome.findings, ...hops] } : outcome,
    ...{ checked, assumptions, caveats, badState, before, after },
    wayOut: hops.length > 0 ? null : freeBroken(outcome, before, after, search),
  };
  return { ...result, file: fileOf(request, result, { files, naming }) };
}

function findRefusal({ newErrors }: CheckedChange, { before, after }: ChangeEnds): PlanOutcome | null {
  const why = newErrors.length > 0 ? "A check refuses the target." : findLostPodNetwork(before, after);
  if (why === null) return null;
  const findings = withTriedAdvice(newErrors, { now: before, target: after });
  return { kind: "refused", why, findings, broken: [] };
}

function findUnwritable({ before, after }: ChangeEnds): PlanOutcome | null {
  const why = findRewiredSwitch(before, after);
  return why === null ? null : { kind: "refused", why, findings: [], broken: [] };
}

/** Two sides that hold the same network may differ in settings of which nobody knows what they do: then nothing is known to be nothing. */
function admitDifferences(outcome: PlanOutcome, caveats: readonly Caveat[]): PlanOutcome {
  if (outcome.kind !== "nothing-to-do" || !caveats.some(isOpen)) return outcome;
  const why =
    "Both sides hold the same network, and differ in settings that need a restart or are not modelled.";
  return { kind: "unknown", why, flows: [], tried: [] };
}

/** Where nothing changes nothing becomes of a cluster either; where there is no plan only what stands in its way is of interest. */
function isAbout({ kind }: PlanOutcome): (caveat: Caveat) => boolean {
  if (kind === "proved") return () => true;
  return (caveat) =>
    caveat.kind !== "distribution" &&
    caveat.kind !== "packet-filter" &&
    (kind !== "refused" || caveat.kind === "unmodelled");
}

function stepCaveats(
  outcome: PlanOutcome,
  intent: PlanIntent,
  files: readonly ChangedFile[],
): readonly Caveat[] {
  if (outcome.kind !== "proved") return [];
  return [...findStepCaveats(outcome, intent), ...findRunbookOnly({ ...outcome, ...outcome.change, files })];
}

const UNFORWARDED = {
  kind: "refused",
  why: "The new router may not forward everything that the old one does. If it does, state that under `routers` of the change file, or `routes` of the device in the fleet file.",
  findings: [],
} as const;

/** What is searched: a request with both ends as they were read, and what was measured of the first. */
interface Search {
  readonly request: PlanRequest;
  readonly before: Network;
  readonly after: Network;
  readonly measured: readonly DifferingFlow[];
}

function hasPlan(search: Search): boolean {
  const isAllowed =
    search.request.overridesChecks || checkChange(search.before, search.after).newErrors.length === 0;
  return isAllowed && find(search).kind === "proved";
}

function find(
  { request, before, after, measured }: Search,
  invariants: PlanIntent["invariants"] = planIntent(before, after).invariants,
): PlanOutcome {
  const unforwarded = findUnforwarded(before, after, invariants);
  if (unforwarded.length > 0) return { ...UNFORWARDED, broken: unforwarded };
  const planBy = (strategies: readonly Strategy[]): PlanOutcome =>
    findPlan({
      ...planIntent(before, after),
      ...{ invariants, strategies, measured, changesBeside: changesIpv6(findHostIpv6(before, after)) },
      ...{ before: before.snapshot, after: after.snapshot },
      ...(request.helpers === undefined ? {} : { helpers: request.helpers }),
      observe: (proofs, walks) =>
        request.observe?.(`Looking for a safe order: ${proofs} phases judged, ${walks} walks`),
    });
  const { strategy = "auto" } = request;
  const strategies = strategy === "auto" ? STRATEGIES : [strategy];
  return avoidFailedStarts(planBy, strategies, {
    before: before.configurations,
    after: after.configurations,
  });
}

/**
 * Where only flows stand in the way that nobody has asked for, the invariants that let them end: with these there is a plan. So it is with those
 * that work and of which the model cannot say why.
 */
function freeBroken(
  outcome: PlanOutcome,
  before: Network,
  after: Network,
  planAgain: (invariants: PlanIntent["invariants"]) => PlanOutcome,
): string | null {
  if (before.snapshot.hosts.size > MAX_ADVISED_HOSTS) return null;
  const isMeasured = outcome.kind === "unknown" && before.measurement !== undefined;
  const broken = outcome.kind === "refused" ? outcome.broken : isMeasured ? outcome.flows : [];
  return findFreeingInvariants(broken, planIntent(before, after), planAgain);
}

/** Each try plans the whole change again. */
const MAX_ADVISED_HOSTS = 64;

function hasFile(outcome: PlanOutcome): outcome is Parameters<typeof buildPlanFile>[0] {
  return outcome.kind === "proved" || outcome.kind === "nothing-to-do";
}

function fileOf(
  request: PlanRequest,
  { outcome, before, after, assumptions, caveats, checked }: Omit<PlanResult, "file">,
  { files, naming }: { readonly files: readonly ChangedFile[]; readonly naming: Naming },
): PlanFile | null {
  if (!hasFile(outcome)) return null;
  return buildPlanFile(outcome, {
    ...describeEnds(before, after),
    version: request.version ?? readPackageVersion(),
    ...naming.names,
    ...request.names,
    ...(request.commits === undefined ? {} : { commits: request.commits }),
    assumptions: assumptions.map(naming.reword),
    caveats,
    findings: checked.newFindings.map((each) => storeFinding({ ...each, message: naming.reword(each.message) }, after)),
    files,
  });
}

/** What a plan file has of its two networks, whatever way it finds between them. */
export function describeEnds(
  before: Network,
  after: Network,
): Pick<Parameters<typeof buildPlanFile>[1], "fleet" | "before" | "after" | "ipv6"> {
  const fleet = after.fleet ?? before.fleet;
  return {
    fleet: fleet === null ? null : { ...fleet, ...planIntent(before, after) },
    ...{ before: before.snapshot, after: after.snapshot, ipv6: findHostIpv6(before, after) },
  };
}

function namingOf({ from, to, inputs }: PlanRequest, { directory }: Network): Naming {
  const given = inputs ?? inputsOf(from, to);
  if (given !== null) return buildNaming(given, directory);
  return { names: { from: nameOf(from), to: nameOf(to) }, place: (same) => same, reword: (same) => same };
}

function nameOf(source: NetworkSource): string {
  if (source.kind === "open") return "a network in memory";
  return source.kind === "fleet" ? (source.tree ?? ".") : source.directory;
}
