import { distinctBy, grouped } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { fewQuoted, list } from "#model/text/index.js";
import {
  describePlace,
  type LostUse,
  listLostUses,
  listNotCovered,
  listUnreachable,
  nameLostUse,
} from "#plan/file/index.js";
import { agentsAtOnce } from "#plan/search/index.js";
import { namesOfUse } from "#plan/uses/index.js";
import { isInterruption } from "./caveat-text.js";
import { gapLines } from "./gap-text.js";
import type { PlanView } from "./plan-view.js";

/** One thing that a verdict says below its headline. */
export interface LabelledLine {
  readonly label: "Accepted" | "No longer reachable" | "Not covered" | "Interrupts";
  readonly text: string;
}

type Harmful = Pick<PlanView, "caveats" | "waived" | "down" | "gaps" | "strategy" | "clusters">;
type WithCaveats = { readonly caveats?: Readonly<NonNullable<PlanView["caveats"]>> };

/** The caveats have the others. */
const SHOWN_USES = 2;

/** What a plan harms and leaves out, the worst first: certain losses, then possible ones, then those that pass. */
export function listHarms(plan: Harmful): readonly LabelledLine[] {
  return [
    ...listLosses(plan, listWaivers(plan)),
    ...joined("Not covered", [...describeDoubts(plan), ...listUnmodelled(plan)]),
    ...listInterruptions(plan).map((text) => ({ label: "Interrupts" as const, text })),
  ];
}

/** What is known to be lost, or in doubt, although the change has no plan. */
export function listKnownLosses(change: WithCaveats): readonly LabelledLine[] {
  return [...listLosses(change, []), ...joined("Not covered", describeDoubts(change))];
}

/** A loss that nobody has accepted is the worst, and a range that nothing is known to use the least. */
function listLosses(plan: WithCaveats, waivers: readonly LabelledLine[]): readonly LabelledLine[] {
  const uses = listUses(plan);
  const describe = (effect: LostUse["effect"], isAccepted: boolean): readonly string[] =>
    describeUses(uses.filter((use) => use.effect === effect && (use.isAccepted === true) === isAccepted));
  const unaccepted = [
    ...describe("cuts-off", false),
    ...describe("takes-over", false).map((text) => `${text}, which the change takes over`),
  ];
  const accepted = [
    ...joined("Accepted", [
      ...describe("cuts-off", true).map((text) => `cuts off ${text}`),
      ...describe("takes-over", true).map((text) => `takes over ${text}`),
      ...describe("may-cut-off", true).map((text) => `may cut off ${text}`),
    ]),
    ...waivers,
  ];
  const unreachable = joined("No longer reachable", [...unaccepted, ...listUnreachable(plan)]);
  return unaccepted.length > 0 ? [...unreachable, ...accepted] : [...accepted, ...unreachable];
}

function joined(label: LabelledLine["label"], parts: readonly string[]): readonly LabelledLine[] {
  return parts.length === 0 ? [] : [{ label, text: `${parts.join("; ")}.` }];
}

/** One thing may be harmed in several ways, and an address named in several files. Only the worst is said, once. */
function listUses(plan: WithCaveats): readonly LostUse[] {
  return distinctBy(listLostUses(plan), ({ what, place, line, hosts, isAccepted }) =>
    [what, isAccepted, ...(parseIp(what) === null ? [place, line, hosts] : [])].join(" "),
  );
}

/** As in "`10.0.0.9` (`/etc/fstab:3` on `n1`)"; empty if there are none. */
function describeUses(uses: readonly LostUse[]): readonly string[] {
  const describe = (use: LostUse): string => `${nameLostUse(use)} (${describePlace(use, fewQuoted)})`;
  return uses.length === 0 ? [] : [list(uses.map(describe), SHOWN_USES)];
}

function describeDoubts(plan: WithCaveats): readonly string[] {
  const uses = listUses(plan).filter(({ effect, isAccepted }) => effect === "may-cut-off" && !isAccepted);
  return describeUses(uses).map((text) => `${text}, which may be cut off`);
}

/** What was accepted besides the uses. */
function listWaivers(plan: Harmful): readonly LabelledLine[] {
  const uses = new Set(listLostUses(plan).flatMap(namesOfUse));
  const waived = (plan.waived ?? []).filter(({ name }) => !uses.has(name));
  // Findings of one rule read alike, and must not push another objection out of sight.
  return grouped(waived, ({ name }) => name.split(":")[0]).map((same) => {
    const [reason] = same[0].why.split("\n");
    return { label: "Accepted", text: `${fewQuoted(same.map(({ name }) => name))}. ${reason}` };
  });
}

/** What a plan leaves out, apart from the losses and doubts that it names. */
function listUnmodelled({ caveats = [], ...plan }: Harmful): readonly string[] {
  const rest = caveats.filter(({ uses = [], unreachable }) => unreachable === undefined && uses.length === 0);
  return listNotCovered({ ...plan, caveats: rest });
}

function listInterruptions(plan: Harmful): readonly string[] {
  const pauses = (plan.caveats ?? []).filter(isInterruption);
  const told = (isOfApi: boolean): readonly string[] =>
    pauses.flatMap(({ kind, message }) => ((kind === "api-away") === isOfApi ? message : []));
  return [...describeStops(plan), ...told(true), ...gapLines(plan), ...told(false)];
}

function describeStops({ clusters, strategy }: Harmful): readonly string[] {
  if (clusters.length === 0) return [];
  if (strategy === "full-stop") return ["The cluster is down while the network changes."];
  if (strategy !== "rolling-stop") return [];
  const most = Math.max(...clusters.map(agentsAtOnce));
  return [
    `Kubernetes is stopped on ${most === 1 ? "one node" : `one server or up to ${most} agents`} at a time.`,
  ];
}
