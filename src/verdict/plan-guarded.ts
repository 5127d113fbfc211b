import { findPinCaveats } from "#edit/pins/index.js";
import { withoutDoubts } from "#plan/differential/index.js";
import { type Caveat, findChangedFiles, isOfNames } from "#plan/file/index.js";
import {
  findBootEffects,
  findGuardedCaveats,
  findIgnoredDns,
  findKeptGuests,
  findRemovedSysctls,
  isSettledBySteps,
  offerCoreDnsRestart,
  withoutMovedPins,
} from "#plan/guarded/index.js";
import { findDnsmasqCaveats, findGuardedGaps } from "#plan/review/index.js";
import { listLosses, listWholeCaveats } from "./caveats.js";
import type { Guarding } from "./guard-change.js";
import { findUnwrittenFiles } from "./loose-files.js";
import { type DecidedChange, hasFile, placeEnds } from "./request.js";
import { reviewChange } from "./review-change.js";
import { settleQuorums } from "./settle-plan.js";
import type { SearchedChange } from "./stages.js";

/** The file stores the networks of the proved part, and the findings and files of the whole change. */
export function planGuarded(
  whole: SearchedChange,
  { part, work }: Extract<Guarding, { kind: "guarded" }>,
): DecidedChange {
  const { request, before, after, intent, checked } = whole;
  const { steps } = work;
  // The steps for names restart no node, and reload no network.
  const risky = steps.filter((step) => !isOfNames(step));
  const proved = settleQuorums(reviewChange(part, true), risky, after);
  if (!hasFile(proved.outcome)) return { ...proved, file: null };
  const outcome = { kind: "guarded", proved: proved.outcome } as const;
  const { openScans } = request.ports;
  const files = findChangedFiles(whole);
  const placed = { ...placeEnds(request, whole), outcome, files, guardedSteps: steps };
  const pins = proved.caveats.some(({ kind }) => kind === "pins") ? [] : findPinCaveats(placed, openScans);
  const caveats = [
    ...explainMissingProof(whole),
    ...(request.guarded === true ? [] : findUnwrittenFiles(whole, steps)),
    ...findBootEffects(steps),
    ...work.caveats,
    ...listWholeCaveats(whole),
    ...listLosses({ ...whole, packets: withoutDoubts(whole.packets) }),
    ...[...withoutMovedPins(proved.caveats, steps), ...pins].filter(
      (caveat) => !isSettledBySteps(caveat, steps),
    ),
    ...findDnsmasqCaveats(whole, whole.lines, true),
    ...offerCoreDnsRestart(steps, intent.clusters, whole.lines),
    ...findIgnoredDns(steps, whole.lines, before.snapshot),
    ...findRemovedSysctls(steps),
    ...findKeptGuests(steps, before.snapshot),
    ...findGuardedCaveats(risky, intent.clusters, before.snapshot),
  ];
  const result = {
    ...proved,
    caveats,
    checked,
    unmodelledLines: whole.lines.unmodelled,
  };
  const stored = { ...whole, before: proved.change.before };
  const gaps = findGuardedGaps(risky, {
    clusters: intent.clusters,
    before: before.snapshot,
    proved: proved.change.after.snapshot,
    after: after.snapshot,
  });
  const written = { files, guarded: steps, guardedGaps: [...work.gaps, ...gaps], whole: stored };
  return { ...result, outcome, whole, file: request.ports.store(result, written) };
}

/** Whoever passes `--guarded` has seen the reason. A plan that needs no option gives it. */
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
