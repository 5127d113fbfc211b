import {
  findUnfollowedCommands,
  listRuledHosts,
  loadChangedRules,
  withCopiedRules,
} from "#edit/firewall/index.js";
import { findRisks } from "#edit/harm/index.js";
import { findInputCaveats, findOldPeers, findOwnerCaveats, findSourceCaveats } from "#edit/owners/index.js";
import { findLinkCaveats, findPinCaveats } from "#edit/pins/index.js";
import {
  describeHarmedUses,
  describeLosses,
  describeNeededLosses,
  describeTold,
  findFrameLosses,
  findGuessedNeighbours,
  findMovedPorts,
  findOrphanedForwards,
  findOrphanedRoutes,
  withNewRules,
} from "#plan/differential/index.js";
import { type Caveat, findChangedFiles, namesLoss } from "#plan/file/index.js";
import { findAwakenedServers, findRemainingVips } from "#plan/guarded/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import {
  findDnsCaveats,
  findDnsmasqCaveats,
  findEditedPodNetworks,
  findMeasuredCaveats,
  findNotReadCaveats,
  findRollbackCaveats,
  findStepCaveats,
  findUnknownRules,
} from "#plan/review/index.js";
import { compareTarget } from "#plan/safety/index.js";
import { withCopiedServers } from "#plan/uses/index.js";
import { findUnwrittenFiles } from "./loose-files.js";
import { hasFile, placeEnds } from "./request.js";
import type { CheckedEnds, ReviewedChange, SearchedChange } from "./stages.js";

/** Everything that a verdict says besides its headline, in the order in which it is shown. */
const CAVEATS: Readonly<Record<string, (change: ReviewedChange) => readonly Caveat[]>> = {
  edits: ({ caveats }) => caveats.map((message) => ({ kind: "request", message })),
  remarks: ({ remarks }) => remarks.map((message) => ({ kind: "request", message, isRemark: true })),
  whole: (change) => (hasFile(change.outcome) && !change.isGuarded ? listWholeCaveats(change) : []),
  oldPeers: (change) => (change.outcome.kind === "unknown" ? findOldPeers(change) : []),
  remainingVips: (change) => (change.outcome.kind === "proved" ? findRemainingVips(change) : []),
  losses: (change) => (hasFile(change.outcome) && !change.isGuarded ? listLosses(change) : []),
  victims: (change) => listVictims(change),
  unwritten: (change) =>
    change.outcome.kind === "proved" && !change.isGuarded ? findUnwrittenFiles(change) : [],
  differences: ({ differences, outcome }) => differences.filter(isAbout(outcome)),
  unknownRules: ({ checked, outcome }) => findUnknownRules(checked.findings).filter(isAbout(outcome)),
  rules: ({ rules, outcome }) => rules.listCaveats(outcome.kind === "refused"),
  closedPorts: ({ outcome, underNewRules }) =>
    outcome.kind === "unknown" && underNewRules
      ? describeLosses(underNewRules).map((loss) => ({ ...loss, kind: "rules" }))
      : [],
  dns: ({ outcome, lines, isGuarded }) => findDnsCaveats(outcome, lines, isGuarded),
  dnsmasq: (change) =>
    hasFile(change.outcome) && !change.isGuarded
      ? findDnsmasqCaveats(change, change.lines, change.outcome.kind === "proved")
      : [],
  awakenedDns: (change) => (change.outcome.kind === "proved" ? findAwakenedServers(change) : []),
  pins: ({ request, placed, outcome, guardedSteps = [], ...change }) =>
    findPinCaveats(
      { ...placed, outcome, guardedSteps, files: hasFile(outcome) ? findChangedFiles(change) : [] },
      request.ports.openScans,
    ),
  measured: ({ outcome, measured, before, intent }) =>
    outcome.kind === "proved" ? findMeasuredCaveats(measured, before, intent) : [],
  steps: ({ outcome, intent }) => (outcome.kind === "proved" ? findStepCaveats(outcome, intent) : []),
};

/** The caveats that follow from the two states of the whole change. The proved part of a guarded plan may lack the hosts in question. */
const OF_WHOLE: Readonly<Record<string, (change: CheckedEnds) => readonly Caveat[]>> = {
  risks: (ends) => findRisks(ends),
  owners: (ends) => findOwnerCaveats(ends),
  sources: (ends) => findSourceCaveats(ends),
  flakeInputs: (ends) => findInputCaveats(ends),
  podNetworks: (ends) => findEditedPodNetworks(ends),
  notRead: (ends) => findNotReadCaveats(withCopiedRules(ends)),
  commands: (ends) => findUnfollowedCommands(ends),
  interfaces: (ends) => findLinkCaveats(placeEnds(ends.request, ends), ends.request.ports.openScans),
};

/** The caveats that are the same whether a change is proved or guarded. */
export function listWholeCaveats(change: CheckedEnds): readonly Caveat[] {
  return Object.values(OF_WHOLE).flatMap((find) => find(change));
}

/** The caveats of a change whose objections have been raised. */
export function listCaveats(change: ReviewedChange): readonly Caveat[] {
  return Object.values(CAVEATS).flatMap((find) => find(change));
}

/** What the target loses of the uses, packets and frames that it has now. */
export function listLosses(change: SearchedChange): readonly Caveat[] {
  const { before, after, renumbered, intent, uses, packets, underNewRules } = change;
  const compared = underNewRules === null ? packets : withNewRules(packets, underNewRules);
  const loadRules = () => loadChangedRules(change)?.after.snapshot ?? null;
  const { losses } = compared;
  const listRuled = () => listRuledHosts(change);
  const judged = { ...withCopiedServers(change), renumbered, intent, losses, loadRules, listRuled };
  return [
    ...findOrphanedRoutes(judged),
    ...findOrphanedForwards(judged),
    ...findMovedPorts(judged),
    ...describeHarmedUses(judged, uses),
    ...describeLosses(compared),
    ...describeTold(judged, uses),
    ...findFrameLosses({ before, after }, intent.invariants),
    ...findGuessedNeighbours({ before, after }),
  ];
}

/**
 * What is in use behind the pings for which a change is refused. If those only stand for networks outside the fleet, the ranges that
 * nothing is known to use count too.
 */
function listVictims(change: ReviewedChange): readonly Caveat[] {
  const { outcome, intent, uses, underNewRules } = change;
  const pings = outcome.kind === "refused" ? outcome.broken : [];
  if (pings.length === 0 || pings.some(({ waiver }) => waiver !== undefined)) return [];
  const compared = underNewRules ?? compareTarget(change, intent, uses);
  const losses = compared.losses.filter(({ allowedBy }) => allowedBy === null);
  const caveats = [...describeNeededLosses(losses), ...describeLosses({ ...compared, losses })].filter(
    namesLoss,
  );
  const ofUses = caveats.filter((caveat) => caveat.uses !== undefined);
  if (ofUses.length > 0) return ofUses;
  return pings.every(({ outsideLoss }) => outsideLoss === "route") ? caveats : [];
}

/** The caveats that depend on how the steps are split into phases. */
export function listPhaseCaveats({ outcome, intent, request }: ReviewedChange): readonly Caveat[] {
  if (outcome.kind !== "proved") return [];
  return [
    ...findRollbackCaveats(outcome, intent),
    ...request.ports.findRunbookOnly({ ...outcome, ...outcome.change }),
  ];
}

/** If nothing changes, no cluster is affected either. If there is no plan, only the obstacles matter. */
function isAbout({ kind }: PlanOutcome): (caveat: Caveat) => boolean {
  if (kind === "proved") return () => true;
  return (caveat) =>
    caveat.kind !== "distribution" &&
    caveat.kind !== "packet-filter" &&
    (kind !== "refused" || caveat.kind === "unmodelled");
}
