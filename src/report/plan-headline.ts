import type { Caveat } from "#plan-file/index.js";
import type { PlanView } from "./plan-view.js";

type Headed = Pick<PlanView, "strategy" | "clusters" | "caveats">;

/** What leaves open how a cluster fares, however well its flows do. */
const OF_CLUSTER: ReadonlySet<Caveat["kind"]> = new Set(["distribution", "restart", "setting", "quorum"]);

/** Whether the restarts, the quorum and the flows of all members were judged, so that more than flows can be promised. */
export function isClusterJudged({ caveats }: Pick<PlanView, "caveats">): boolean {
  return !(caveats ?? []).some(({ kind }) => OF_CLUSTER.has(kind));
}

/** What a strategy means for flows and for the cluster: no more than was judged. */
export function describeStrategy(plan: Headed): string {
  const isFreed = (plan.caveats ?? []).some(({ kind }) => kind === "freed");
  const working = isFreed ? "that works now and that no invariant frees" : "that works now";
  const isIpv6 = (plan.caveats ?? []).some(({ kind }) => kind === "ipv6");
  const gap = (plan.caveats ?? []).some(({ kind }) => kind === "pod-gap")
    ? ", apart from a moment at each restart"
    : "";
  const flows = `every ${isIpv6 ? "IPv4 " : ""}flow ${working} keeps working in every state on the way${gap}`;
  if (plan.clusters.length === 0) return `${flows}.`;
  const isJudged = isClusterJudged(plan);
  const rest = isJudged ? "" : " What becomes of the cluster is unknown.";
  switch (plan.strategy) {
    case "live": {
      const members = isFreed
        ? "the members of the cluster keep reaching each other; "
        : "the cluster keeps running; ";
      return `${isJudged ? members : ""}${flows}.${rest}`;
    }
    case "rolling-stop":
      return `the services of one member stand still at a time; all other flows keep working in every state.${rest}`;
    default:
      return `the cluster stands still while the network changes; flows between other hosts keep working in every state.${rest}`;
  }
}

/** What stands right under the headline, but for the steps of a person, which have a list of their own; a plan file from before there were caveats says what nobody looked at then. */
export function caveatLines({ caveats }: Pick<PlanView, "caveats">): readonly string[] {
  return caveats === undefined
    ? [
        "No packet filter was looked at: an older version made this plan. Make it again to have filters judged.",
      ]
    : caveats.filter(({ kind }) => kind !== "by-hand").map(({ message }) => message);
}

/** The title of that list. */
export const CAVEATS_ARE = "Not covered by this";
