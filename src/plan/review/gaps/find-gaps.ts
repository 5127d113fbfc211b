import type { FoundGap, Gap, PlanFile } from "#plan/file/index.js";
import { findMasqueradeGaps, findRemovedAddressGaps } from "./address-gaps.js";
import { findChannelGaps } from "./channel-gaps.js";
import { findCutoverGaps } from "./cutover-gaps.js";
import { findDnsGaps } from "./dns-gaps.js";
import { findGuestGaps } from "./guest-gaps.js";
import { findHolderGaps } from "./holder-gaps.js";
import { findMtuGaps, findPodMtuGaps } from "./mtu-gaps.js";
import { findNetifdGaps } from "./netifd-gaps.js";
import type { PlannedSteps } from "./planned-steps.js";
import { findPodNetworkGaps } from "./pod-network-gaps.js";
import { findProfileGaps } from "./profile-gaps.js";
import { findSessionGaps } from "./session-gaps.js";
import { findStpGaps } from "./stp-gaps.js";

/** One function for each cause. */
const FINDERS: readonly ((steps: PlannedSteps) => readonly FoundGap[])[] = [
  findCutoverGaps,
  findPodNetworkGaps,
  findChannelGaps,
  findMtuGaps,
  findPodMtuGaps,
  findRemovedAddressGaps,
  findMasqueradeGaps,
  findGuestGaps,
  findNetifdGaps,
  findProfileGaps,
  findStpGaps,
  findDnsGaps,
  findSessionGaps,
  findHolderGaps,
];

/** The losses that a plan's steps cause, in phase order. */
export function findGaps(steps: PlannedSteps): readonly Gap[] {
  const order = ({ phase }: Gap): number => phase ?? steps.phases.length + 1;
  return FINDERS.flatMap((find) => find(steps)).toSorted((a, b) => order(a) - order(b));
}

/** The derived gaps, and the stated ones of other causes or of guarded phases: those cannot be derived from a plan file. */
export function joinGaps(
  { gaps = [], phases }: Pick<PlanFile, "gaps" | "phases">,
  derived: readonly Gap[],
): readonly Gap[] {
  const causes = new Set(derived.map(({ cause }) => cause));
  // Only the files show that an address is respelt.
  const isRespelt = ({ cause, addresses }: Gap): boolean =>
    cause === "netifd-reload" &&
    addresses.some((ip) => !derived.some((gap) => gap.cause === cause && gap.addresses.includes(ip)));
  return [
    ...derived,
    ...gaps.filter((gap) => !causes.has(gap.cause) || (gap.phase ?? 0) > phases.length || isRespelt(gap)),
  ];
}
