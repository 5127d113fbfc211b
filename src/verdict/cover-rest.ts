import { distinctBy } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { withoutDoubts } from "#plan/differential/index.js";
import { type Caveat, findChangedFiles, namesLoss } from "#plan/file/index.js";
import {
  changesStoredData,
  findDnsmasqEdits,
  findLooseFiles,
  findMovedVips,
  findObjectChanges,
  findStaleFiles,
  type GuardedChange,
  onlyResolvesNames,
} from "#plan/guarded/index.js";
import { named, type PlanOutcome, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { listLosses, listWholeCaveats } from "./caveats.js";
import { choose, type UnprovedPart } from "./choose.js";
import { findStrandedIpv6, findUnequippedHosts, type Guarding, guardChange } from "./guard-change.js";
import { isKnownWork, listOtherFlags } from "./known-work.js";
import { UNMODELLED_FILE, weighLooseFiles } from "./loose-files.js";
import { describeMissingTool, findMissingTools } from "./missing-tools.js";
import { listStanding, listWaived } from "./objection.js";
import { TO_ORDER, TO_TARGET } from "./objections.js";
import { planGuarded } from "./plan-guarded.js";
import { type DecidedChange, hasFile, type VerdictRequest } from "./request.js";
import { reviewChange } from "./review-change.js";
import { settleQuorums } from "./settle-plan.js";
import type { SearchedChange } from "./stages.js";

/** Guards what the proof leaves, if there is anything and that is allowed. `reviewed` is the result without guarding. */
export function coverRest(whole: SearchedChange, reviewed: Omit<DecidedChange, "file">): DecidedChange {
  const { request, down } = whole;
  // If nothing else changes, every file counts: leaving one out would leave nothing to do.
  const { loose, objections } =
    reviewed.outcome.kind === "nothing-to-do"
      ? { loose: findLooseFiles(whole, "all"), objections: [] }
      : weighLooseFiles(request, whole);
  const ofDown = down ? listWaived(weighLooseFiles(request, down.whole)) : [];
  const plain = { ...reviewed, objections: [...reviewed.objections, ...objections, ...ofDown] };
  const cause = nameUnmodelled(loose, whole) ?? nameLastingFlags(whole);
  const rest = cause === null ? rateRest(whole, plain, loose.size > 0) : "unknown";
  if (rest === null) return withFile(request, plain);
  const guarding = guardChange({ ...whole, objections: listWaived(plain) }, loose);
  const mayGuard =
    isAskedFor(whole) || isKnownWork({ ...whole, objections: plain.objections }, loose, guarding);
  const verdict = choose({ rest, guarding: guarding.kind, mayGuard });
  // What is certain of the target does not wait for `--guarded`.
  const isTargetRefused = guarding.kind === "refused" && guarding.part.after === whole.after;
  if (verdict === "unknown" && !isTargetRefused) {
    const { harms, refused } = tryGuarding(whole, guarding);
    const caveats = distinctBy([...plain.caveats, ...harms], ({ message }) => message);
    const isAllowed = mayGuard || rest !== "unknown" || refused !== null;
    return withoutPlan({ ...plain, caveats }, cause, refused ?? guarding, isAllowed);
  }
  if (guarding.kind === "guarded") return planGuarded(whole, guarding);
  if (guarding.kind === "refused") return { ...reviewChange(guarding.part), file: null };
  return withFile(request, { ...plain, caveats: [...plain.caveats, ...explainUnguarded(guarding)] });
}

/** null if the proof leaves nothing. */
function rateRest(
  whole: SearchedChange,
  { outcome }: Omit<DecidedChange, "file">,
  hasLooseFiles: boolean,
): UnprovedPart["rest"] | null {
  if (!hasFile(outcome)) return "unknown";
  if (hasLooseFiles || whole.isWorkRequested || findStaleFiles(whole, outcome).length > 0) return "required";
  if (!isBetterGuarded(whole)) return null;
  return outcome.kind === "proved" ? "optional" : "required";
}

/** Whether a change has parts that a proved plan would write without testing them. */
function isBetterGuarded(whole: SearchedChange): boolean {
  const hosts = [...findStrandedIpv6(whole), ...findUnequippedHosts(whole)];
  return (
    whole.lines.dns.length + hosts.length > 0 ||
    findDnsmasqEdits(whole, whole.outcome).size > 0 ||
    listOtherFlags(whole).length > 0
  );
}

function explainUnguarded(guarding: Guarding): readonly Caveat[] {
  if (guarding.kind !== "unguardable") return [];
  const { obstacle } = guarding;
  const message = `What is not proved cannot be guarded either. ${obstacle.message} ${obstacle.hint}`;
  return [{ kind: "request", message: message.trimEnd() }];
}

/** Whether the objects of a load balancer change. */
export function changesPools(ends: OpenedChange): boolean {
  const changes = findObjectChanges(ends);
  return !changes.ok || changes.value.length > 0;
}

/** Whether the operator asks for guarded steps, by the option or in a change file, and so takes on what Pointsman cannot tell. */
function isAskedFor(whole: SearchedChange): boolean {
  const { request, isWorkRequested, editsRules, outcome } = whole;
  if (request.guarded === true) return true;
  const unseen = [...TO_TARGET, ...TO_ORDER].filter(({ escapesGates }) => escapesGates);
  if (listStanding(whole).some(({ row }) => unseen.some(({ name }) => name === row))) return false;
  return isWorkRequested || (editsRules && hasFile(outcome));
}

/**
 * The changed files that no reader reads, or else a change to what a cluster announces; null if there is neither.
 *
 * @objection `virtual-addresses`: A load balancer or a virtual IP changes. Pass `--guarded`.
 */
function nameUnmodelled(loose: GuardedChange["loose"], ends: OpenedChange): UnknownOutcome | null {
  const unread = new Set(
    [...loose.values()].flat().flatMap((file) => (onlyResolvesNames(file) ? [] : file.path)),
  );
  if (unread.size > 0)
    return named(UNMODELLED_FILE, unproved(`The changes to ${fewQuoted([...unread])} are not modelled.`));
  return changesPools(ends) || findMovedVips(ends).length > 0
    ? named("virtual-addresses", unproved("A change to a load balancer or a virtual IP cannot be proved."))
    : null;
}

function nameLastingFlags(whole: SearchedChange): UnknownOutcome | null {
  const flags = listOtherFlags(whole).filter(changesStoredData);
  if (flags.length === 0) return null;
  const why = `A restart of k3s with a changed ${fewQuoted(flags)} alters stored data, which no rollback restores.`;
  return named("k3s-settings", unproved(why));
}

/**
 * `harms`: what is known to be lost, however much else is unknown. Guarded steps may mend some of it, so their plan decides if there is
 * one. `refused`: why `--guarded` would be refused, so that it is not advised.
 */
function tryGuarding(
  whole: SearchedChange,
  guarding: Guarding,
): { readonly harms: readonly Caveat[]; readonly refused: Guarding | null } {
  const guarded = guarding.kind === "guarded" ? planGuarded(whole, guarding) : null;
  const caveats = guarded?.caveats ?? [
    ...listWholeCaveats(whole),
    ...listLosses({ ...whole, packets: withoutDoubts(whole.packets) }),
  ];
  const outcome = guarding.kind === "refused" ? guarding.part.outcome : guarded?.outcome;
  return {
    harms: caveats.filter(namesLoss),
    refused:
      outcome?.kind === "refused"
        ? { kind: "unguardable", obstacle: { message: outcome.why, hint: "" } }
        : null,
  };
}

/** An unknown result that says whether guarding would help. */
function withoutPlan(
  plain: Omit<DecidedChange, "file">,
  cause: UnknownOutcome | null,
  guarding: Guarding,
  isAllowed: boolean,
): DecidedChange {
  const { outcome } = plain;
  const unknown =
    outcome.kind === "unknown" ? outcome : (cause ?? unproved("Part of the change is not modelled."));
  const missingTools = findMissingTools(plain.change.before.snapshot, unknown.flows);
  const isWanted = isAllowed || cause !== null || plain.unmodelledLines.length > 0;
  const lacks = missingTools.map((each) => ` ${describeMissingTool(each)}`).join("");
  const advice = lacks + adviseOnGuarding(guarding, isWanted);
  return {
    ...plain,
    caveats: plain.caveats.filter(({ kind, notCovered }) => kind !== "request" || notCovered === undefined),
    outcome:
      outcome.kind === "gave-up"
        ? addObstacle(outcome, guarding)
        : { ...unknown, why: `${unknown.why}${advice}` },
    isGuardable: guarding.kind === "guarded",
    ...(missingTools.length > 0 && { missingTools: missingTools.map(({ tool }) => tool) }),
    file: null,
  };
}

/** The last line of the verdict offers `--guarded` if that helps. */
function addObstacle(outcome: Extract<PlanOutcome, { kind: "gave-up" }>, guarding: Guarding): PlanOutcome {
  if (guarding.kind !== "unguardable") return outcome;
  return { ...outcome, advice: `${outcome.advice ?? ""}${adviseOnGuarding(guarding, true)}`.trim() };
}

function adviseOnGuarding(guarding: Guarding, isWanted: boolean): string {
  if (guarding.kind === "guarded")
    return " Pass `--guarded` to try it on one host first, under the rollback timer.";
  if (guarding.kind !== "unguardable" || !isWanted) return "";
  return ` It cannot be guarded. ${guarding.obstacle.message} ${guarding.obstacle.hint}`.trimEnd();
}

function withFile(request: VerdictRequest, reviewed: Omit<DecidedChange, "file">): DecidedChange {
  const result = settleQuorums(reviewed);
  return {
    ...result,
    file: request.ports.store(result, { files: findChangedFiles(result.change) }),
  };
}
