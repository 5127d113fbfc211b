import type { Network } from "#simulate/boot/index.js";
import { countedList, wrap } from "./layout.js";
import type { TextStyle } from "./style-text.js";

/** What a verdict rests on besides the files. */
export type VerdictBasis = Pick<Network, "fleet" | "snapshot">;

/** The blocks below a verdict: what the fleet file assumes if it declares modules harmless, and the fix for those that make a result unknown. */
export function describeUnread(
  network: VerdictBasis | undefined,
  isUnknown: boolean,
  style: TextStyle,
): readonly string[] {
  if (network === undefined) return [];
  const { fleet, snapshot } = network;
  const issues = isUnknown ? [...snapshot.hosts.values()].flatMap(({ unmodelled }) => unmodelled) : [];
  const hint = issues.find(({ unread }) => unread !== undefined)?.hint;
  return [
    ...countedList("Assumptions", fleet?.noNetworkSettings ? fleet.assumptions : [], style),
    ...(hint === undefined ? [] : [wrap(`Some modules were not read. ${hint}`, style)]),
  ];
}
