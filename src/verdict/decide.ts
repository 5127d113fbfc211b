import { openFirewalls } from "#edit/firewall/index.js";
import { findPinCaveats } from "#edit/pins/index.js";
import { fewQuoted } from "#model/text/index.js";
import { withoutDoubts } from "#plan/differential/index.js";
import { type Caveat, findChangedFiles } from "#plan/file/index.js";
import {
  findGuardedCaveats,
  findIgnoredDns,
  findIpv6Pauses,
  findKeptGuests,
  findLooseFiles,
  findMovedVips,
  findObjectChanges,
  findRemovedSysctls,
  isSettledBySteps,
  offerCoreDnsRestart,
  onlyResolvesNames,
  withoutMovedPins,
} from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { canLeadIn, planIntent } from "#plan/planner/index.js";
import { evaluateHosts } from "#plan/review/index.js";
import { findOtherHosts, type OtherHosts } from "#simulate/boot/index.js";
import { acceptFlows, listFlowNames } from "./accept-flows.js";
import { listLosses, listWholeCaveats } from "./caveats.js";
import { choose, type UnprovedPart } from "./choose.js";
import { compareRouters } from "./compare-routers.js";
import { findStrandedIpv6, findUnequippedHosts, type Guarding, guardChange } from "./guard-change.js";
import { countedFiles } from "./loose-files.js";
import { describeMissingTool, findMissingTools } from "./missing-tools.js";
import { findAllowed, recordWaivers } from "./record-waivers.js";
import { hasFile, type PlanResult, type VerdictRequest } from "./request.js";
import { reviewChange } from "./review-change.js";
import { searchChange } from "./search-change.js";
import { settleDownHosts, settleQuorums, stopAtReloads } from "./settle-plan.js";
import type { SearchedChange } from "./stages.js";

/** The verdict on a change between two networks, with its plan if there is one. */
export function decide(request: VerdictRequest, ends: NetworkEnds): PlanResult {
  const { accepted = [] } = request;
  const planFreeing = (flows: readonly string[]): PlanResult =>
    recordWaivers(planEnds(request, acceptFlows(ends, flows)), accepted, flows);
  const flows = listFlowNames(ends, accepted);
  const result = planFreeing(flows);
  // A mistyped name must not take its flow from the gates. What a guarded step loses is not known, so there all names count.
  const needed = flows.filter((name) => findAllowed(result.caveats, name) !== undefined);
  if (!hasFile(result.outcome) || needed.length === flows.length) return result;
  const stricter = planFreeing(needed);
  return hasFile(stricter.outcome) ? stricter : result;
}

function planEnds(request: VerdictRequest, ends: NetworkEnds): PlanResult {
  const others = findOtherHosts(ends.before, ends.after);
  return others === null
    ? planSameHosts(request, request.ports.withQuorums(ends))
    : planOtherHosts(request, others);
}

/** Such a plan has no steps. Its file has the target on both sides: the network after the operator has done the rest. */
function planOtherHosts(request: VerdictRequest, change: OtherHosts): PlanResult {
  const { before, after } = change;
  const searched = searchChange(request, change.staying);
  const staying = reviewChange(searched);
  const loose = findLooseFiles(searched, countedFiles(request));
  if (hasFile(staying.outcome) && (searched.lines.dns.length + loose.size > 0 || changesPools(change))) {
    const why =
      "The remaining hosts have changes that must be guarded. Plan those apart from adding or removing hosts.";
    return { ...staying, outcome: { kind: "unknown", why, flows: [], tried: [] }, file: null };
  }
  if (staying.outcome.kind === "unknown" && staying.unmodelledLines.length > 0)
    return { ...staying, file: null };
  const evaluated = compareRouters(
    change,
    evaluateHosts(change, staying.outcome, request.overridesChecks === true),
  );
  const caveats = evaluated.caveats.length === 0 ? [] : [...evaluated.caveats, ...staying.caveats];
  const result = {
    ...evaluated,
    caveats,
    before,
    after,
    assumptions: after.assumptions,
    unmodelledLines: staying.unmodelledLines,
    wayOut: null,
    badState: null,
  };
  const written = {
    files: hasFile(staying.outcome) ? findChangedFiles(staying.before, staying.after) : [],
    start: before,
  };
  return { ...result, file: request.ports.store({ ...result, before: after }, written) };
}

function planSameHosts(request: VerdictRequest, opened: NetworkEnds): PlanResult {
  const whole = searchOpened(request, opened) ?? searchChange(request, opened);
  const plain = reviewChange(whole);
  const { outcome } = plain;
  if (outcome.kind === "refused" || outcome.kind === "impossible") return { ...plain, file: null };
  return stopAtReloads(request, opened, coverRest(whole, plain));
}

/** The search from a start at which firewalld allows the new traffic too; null if there is none, or if the plan cannot begin with it. */
function searchOpened(request: VerdictRequest, ends: NetworkEnds): SearchedChange | null {
  const opened = openFirewalls(ends);
  const whole = opened && searchChange(request, opened);
  return whole !== null && whole.outcome.kind !== "nothing-to-do" && canLeadIn(whole.outcome) ? whole : null;
}

/** Guards what the proof leaves, if there is anything and that is allowed. `plain` is the result without guarding. */
function coverRest(whole: SearchedChange, plain: Omit<PlanResult, "file">): PlanResult {
  const { request } = whole;
  const loose = findLooseFiles(whole, plain.outcome.kind === "nothing-to-do" ? "all" : countedFiles(request));
  const unread = [...loose.values()].flat().flatMap((file) => (onlyResolvesNames(file) ? [] : file.path));
  const cause = nameUnmodelled([...new Set(unread)], whole);
  const rest = cause === null ? rateRest(whole, plain, loose.size > 0) : "unknown";
  if (rest === null) return withFile(request, plain);
  const guarding = guardChange(whole, loose);
  const mayGuard = request.guarded === true || isAskedFor(whole, plain);
  const verdict = choose({ rest, guarding: guarding.kind, mayGuard });
  if (verdict === "unknown") return withoutPlan(plain, cause, guarding, mayGuard || rest !== "unknown");
  if (guarding.kind === "guarded") return planGuarded(whole, guarding);
  if (guarding.kind === "refused") return { ...reviewChange(guarding.part), file: null };
  return withFile(request, { ...plain, caveats: [...plain.caveats, ...explainUnguarded(guarding)] });
}

/** null if the proof leaves nothing. */
function rateRest(
  whole: SearchedChange,
  { outcome }: Omit<PlanResult, "file">,
  hasLooseFiles: boolean,
): UnprovedPart["rest"] | null {
  if (!hasFile(outcome)) return "unknown";
  if (hasLooseFiles || whole.after.requested !== undefined) return "required";
  if (!isBetterGuarded(whole)) return null;
  return outcome.kind === "proved" ? "optional" : "required";
}

/** Whether a change has parts that a proved plan would write without testing them. */
function isBetterGuarded(whole: SearchedChange): boolean {
  const hosts = [...findStrandedIpv6(whole), ...findUnequippedHosts(whole)];
  return whole.lines.dns.length + hosts.length > 0;
}

function explainUnguarded(guarding: Guarding): readonly Caveat[] {
  if (guarding.kind !== "unguardable") return [];
  const { obstacle } = guarding;
  const message = `What is not proved cannot be guarded either. ${obstacle.message} ${obstacle.hint}`;
  return [{ kind: "request", message: message.trimEnd() }];
}

function changesPools(ends: NetworkEnds): boolean {
  const changes = findObjectChanges(ends);
  return !changes.ok || changes.value.length > 0;
}

/** Whether a change file asks for guarded work, so that no option is needed. */
function isAskedFor(ends: SearchedChange, { outcome }: Omit<PlanResult, "file">): boolean {
  const { requested, renumbered } = ends.after;
  return (
    requested !== undefined ||
    (hasFile(ends.outcome) && ends.after.editsRules === true) ||
    (hasFile(outcome) && (renumbered !== undefined || findMovedVips(ends).length > 0))
  );
}

/** `unread`: the changed files of hosts that no reader reads. */
function nameUnmodelled(unread: readonly string[], ends: NetworkEnds): string | null {
  if (unread.length > 0) return `The changes to ${fewQuoted(unread)} are not modelled.`;
  return changesPools(ends) || findMovedVips(ends).length > 0
    ? "A change to a load balancer or a virtual IP cannot be proved."
    : null;
}

/** An unknown result that says whether guarding would help. */
function withoutPlan(
  plain: Omit<PlanResult, "file">,
  cause: string | null,
  guarding: Guarding,
  isAllowed: boolean,
): PlanResult {
  const { outcome } = plain;
  const why = cause ?? "Part of the change is not modelled.";
  const unknown =
    outcome.kind === "unknown" ? outcome : ({ kind: "unknown", why, flows: [], tried: [] } as const);
  const missingTools = findMissingTools(plain.before.snapshot, unknown.flows);
  const isWanted = isAllowed || cause !== null || plain.unmodelledLines.length > 0;
  const lacks = missingTools.map((each) => ` ${describeMissingTool(each)}`).join("");
  const advice = lacks + adviseOnGuarding(guarding, isWanted);
  return {
    ...plain,
    caveats: plain.caveats.filter(({ kind, notCovered }) => kind !== "request" || notCovered === undefined),
    outcome: outcome.kind === "gave-up" ? outcome : { ...unknown, why: `${unknown.why}${advice}` },
    isGuardable: guarding.kind === "guarded",
    ...(missingTools.length > 0 && { missingTools: missingTools.map(({ tool }) => tool) }),
    file: null,
  };
}

function adviseOnGuarding(guarding: Guarding, isWanted: boolean): string {
  if (guarding.kind === "guarded")
    return " Pass `--guarded` to try it on one host first, under the rollback timer.";
  if (guarding.kind !== "unguardable" || !isWanted) return "";
  return ` It cannot be guarded. ${guarding.obstacle.message} ${guarding.obstacle.hint}`.trimEnd();
}

function withFile(request: VerdictRequest, reviewed: Omit<PlanResult, "file">): PlanResult {
  const result = settleQuorums(settleDownHosts(reviewed));
  return {
    ...result,
    file: request.ports.store(result, { files: findChangedFiles(result.before, result.after) }),
  };
}

/** The file stores the networks of the proved part, and the findings and files of the whole change. */
function planGuarded(
  whole: SearchedChange,
  { part, work }: Extract<Guarding, { kind: "guarded" }>,
): PlanResult {
  const { request, before, after, checked } = whole;
  const { steps } = work;
  const proved = settleQuorums(settleDownHosts(reviewChange(part, true), steps), steps, after);
  if (!hasFile(proved.outcome)) return { ...proved, file: null };
  const outcome = { kind: "guarded", proved: proved.outcome } as const;
  const { place, openScans } = request.ports;
  const files = findChangedFiles(before, after);
  const placed = { before: place(before), after: place(after), outcome, files };
  const pins = proved.caveats.some(({ kind }) => kind === "pins") ? [] : findPinCaveats(placed, openScans);
  const caveats = [
    ...explainMissingProof(whole),
    ...work.caveats,
    ...listWholeCaveats(whole),
    ...listLosses({ ...whole, packets: withoutDoubts(whole.packets) }),
    ...[...withoutMovedPins(proved.caveats, steps), ...pins].filter(
      (caveat) => !isSettledBySteps(caveat, steps),
    ),
    ...offerCoreDnsRestart(steps, planIntent(before, after).clusters, whole.lines),
    ...findIgnoredDns(steps, whole.lines, before.snapshot),
    ...findRemovedSysctls(steps),
    ...findIpv6Pauses(steps, before.snapshot),
    ...findKeptGuests(steps, before.snapshot),
    ...findGuardedCaveats(steps, planIntent(before, after).clusters, before.snapshot),
  ];
  const result = {
    ...proved,
    caveats,
    checked,
    unmodelledLines: whole.lines.unmodelled,
  };
  const written = { files, guarded: steps, guardedGaps: work.gaps, target: after };
  return {
    ...result,
    outcome,
    target: after,
    file: request.ports.store(result, written),
  };
}

/** Whoever passes `--guarded` has seen the reason. A change file needs no option, so its plan gives it. */
function explainMissingProof({ request, outcome }: SearchedChange): readonly Caveat[] {
  if (request.guarded === true) return [];
  if (outcome.kind === "gave-up")
    return [{ kind: "request", message: "There is no proof, because the search for a safe order gave up." }];
  if (outcome.kind !== "unknown") return [];
  const [flow] = outcome.flows;
  const cause = flow?.rule ?? flow?.why;
  const message =
    flow && cause
      ? `There is no proof for traffic such as \`${flow.from}\` to \`${flow.to}\` (${cause}).`
      : `There is no proof. ${outcome.why}`;
  return [{ kind: "request", message }];
}
