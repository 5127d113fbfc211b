import { findCutLinks, ownAddresses } from "#model/difference/index.js";
import type { Flow, HostId, Invariant } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";
import { stageHosts } from "./change-to-rate.js";
import { findInvariant, indexOwners } from "./invariants.js";
import { type NetworkChange, named, type PlanOutcome, type RefusedOutcome, refused } from "./plan-outcome.js";
import { isLost, type RatedChange } from "./rate-flows.js";
import { familiesOf } from "./rate-measured.js";

/** A flow that an invariant requires at all times, and the host whose change interrupts it. */
export interface ForbiddenGap {
  readonly cut: HostId;
  readonly flow: Flow;
  readonly invariant: Invariant;
}

const ADVICE = {
  search: ", or pass `--strategy live` to search for a temporary second path.",
  searched: ". The search found no temporary second path.",
  guarded: ". A guarded step has no temporary second path.",
};

/** @objection `forbidden-gap`: An invariant forbids a [gap](gaps.md) that the change needs. */
export function refuseGap(
  { cut, flow, invariant }: ForbiddenGap,
  advice: keyof typeof ADVICE,
): RefusedOutcome {
  const why = `\`${cut}\` would be cut off for a moment, but an invariant requires the flow from \`${flow.from}\` to \`${formatIp(flow.to)}\` at all times (${invariant.why}). Remove the invariant to accept the gap${ADVICE[advice]}`;
  return named("forbidden-gap", refused(why));
}

/** The gap at which a search with cutovers has failed, if it has. */
export function findForbiddenGap(
  outcome: PlanOutcome,
  { before, changes }: NetworkChange,
  invariants: readonly Invariant[],
): ForbiddenGap | null {
  const witnesses = "tried" in outcome ? (outcome.tried[0]?.witnesses ?? []) : [];
  const stagesOf = new Map(changes.map(({ host, stages }) => [host, stages]));
  for (const { flow, stages, memories } of witnesses) {
    // A MAC address that is stale only until the cutover announces the new one is part of the gap.
    const cut =
      stages.find(({ host, stage }) => stagesOf.get(host)?.[stage]?.isInCutover)?.host ??
      memories.find(({ of }) => stagesOf.get(of)?.some(({ isInCutover }) => isInCutover))?.of;
    const invariant = cut && findInvariant(invariants, flow, indexOwners(stageHosts(before, changes)));
    if (cut && invariant?.expect === "delivered") return { cut, flow, invariant };
  }
  return null;
}

/**
 * The gaps that are certain without a search, which an unknown would stop: a flow ends at an address that is cut off, or starts on a
 * host that has no other. A flow that only crosses such a host is not found here.
 */
export function listForbiddenGaps(
  changes: readonly HostChange[],
  rated: RatedChange,
): readonly ForbiddenGap[] {
  const required = familiesOf(rated)
    .flatMap(([, { kinds }]) => kinds)
    .flatMap(({ flow }) => {
      const invariant = flow.pod === undefined && !flow.isService ? rated.invariantOf(flow) : null;
      const isRequired = invariant?.expect === "delivered" && !isLost(rated.verdicts(flow)?.before ?? []);
      return isRequired ? { flow, invariant } : [];
    });
  if (required.length === 0) return [];
  return changes.flatMap(({ host, stages }) => {
    const links = findCutLinks(stages);
    const own = stages
      .slice(0, 1)
      .flatMap(ownAddresses)
      .filter(({ scope }) => scope === "global");
    const cut = own.filter(({ link }) => links.includes(link));
    const has = (addresses: typeof own, address: Ip): boolean => addresses.some(({ ip }) => ip === address);
    const isWhollyCut = cut.length > 0 && cut.length === own.length;
    const found = required.find(({ flow: { from, to } }) =>
      from === host ? isWhollyCut && !has(own, to) : has(cut, to),
    );
    return found ? { cut: host, ...found } : [];
  });
}
