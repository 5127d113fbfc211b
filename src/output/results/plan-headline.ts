import type { Caveat } from "#plan/file/index.js";
import { agentsAtOnce } from "#plan/search/index.js";
import type { PlanView } from "./plan-view.js";

type Headed = Pick<PlanView, "strategy" | "clusters" | "caveats" | "gaps">;

/** What leaves open how a cluster fares, however well its flows do. */
const OF_CLUSTER: ReadonlySet<Caveat["kind"]> = new Set(["distribution", "restart", "setting", "quorum"]);

/** Whether the restarts, the quorum and the flows of all members were judged, so that more than flows can be promised. */
export function isClusterJudged({ caveats }: Pick<PlanView, "caveats">): boolean {
  return !(caveats ?? []).some(({ kind }) => OF_CLUSTER.has(kind));
}

/** Whether a plan is about hosts that come or go, and so has no step. */
export function hasOtherHosts({ caveats = [] }: Pick<PlanView, "caveats">): boolean {
  return caveats.some(({ kind }) => kind === "hosts");
}

/** The verdict of such a plan. */
export const ONLY_OTHER_HOSTS =
  "Nothing to do on the hosts that stay: each flow between them that works now, and that no invariant frees, works afterwards.";

/** What a strategy means for flows and for the cluster: no more than was judged. */
export function describeStrategy(plan: Headed): string {
  const except = exceptGaps(plan);
  const has: Has = (wanted) => (plan.caveats ?? []).some(({ kind }) => kind === wanted);
  const working = has("freed") ? "that works now and that no invariant frees" : "that works now";
  const gap = has("pod-gap") ? ", apart from a moment at each restart" : "";
  const flows = `every ${has("ipv6") ? "IPv4 " : ""}flow ${has("outside") ? "inside the fleet " : ""}${working} keeps working in every state on the way${gap}${except}`;
  if (plan.clusters.length === 0) return `${flows}.`;
  const isJudged = isClusterJudged(plan);
  const rest = isJudged ? "" : " What becomes of the cluster is unknown.";
  switch (plan.strategy) {
    case "live":
      return `${isJudged ? `${describeRunning(has)}; ` : ""}${flows}.${rest}`;
    case "rolling-stop":
      return `the services of ${describeTurn(plan)} stand still at a time; all other flows keep working in every state${except}.${rest}`;
    default:
      return `the cluster stands still while the network changes; flows between other hosts keep working in every state${except}.${rest}`;
  }
}

function exceptGaps({ gaps = [] }: Headed): string {
  if (gaps.length === 0) return "";
  return `, except for the ${gaps.length === 1 ? "gap" : "gaps"} below`;
}

function describeTurn({ clusters }: Headed): string {
  const most = Math.max(...clusters.map(agentsAtOnce));
  return most === 1 ? "one member" : `one server or up to ${most} agents`;
}

type Has = (kind: Caveat["kind"]) => boolean;

function describeRunning(has: Has): string {
  if (has("api-away")) return "the pods keep running, and the API is away while its server restarts";
  if (has("unsupported")) return "one server is away at a time, and etcd keeps its quorum";
  return has("freed") ? "the members of the cluster keep reaching each other" : "the cluster keeps running";
}

/** What stands right under the headline, but for the steps of a person and the refusal of `apply`, which have places of their own; a plan file from before there were caveats says what nobody looked at then. */
export function caveatLines({ caveats }: Pick<PlanView, "caveats">): readonly string[] {
  return caveats === undefined
    ? [
        "No packet filter was looked at: an older version made this plan. Make it again to have filters judged.",
      ]
    : caveats
        .filter(({ kind }) => kind !== "by-hand" && kind !== "runbook-only")
        .map(({ message }) => message);
}

/** The title of that list. */
export const CAVEATS_ARE = "Not covered by this";

/** What the checks find in the target and not today, a line for each. */
export function findingLines({ findings = [] }: Pick<PlanView, "findings">): readonly string[] {
  return findings.map(describeFinding);
}

/** One finding in a line. */
export function describeFinding({
  severity,
  rule,
  host,
  message,
}: NonNullable<PlanView["findings"]>[number]): string {
  return `${severity}: ${rule}${host === null ? "" : ` on ${host}`}: ${message}`;
}

/** The title of that list. */
export const FINDINGS_ARE = "Findings that the change brings";

/** Which commit each end that names a revision of git was. */
export function commitLines(plan: Pick<PlanView, "from" | "to" | "commits">): readonly string[] {
  return (["from", "to"] as const).flatMap((end) => {
    const commit = plan.commits?.[end];
    return commit === undefined ? [] : [`Planned at commit ${commit} (--${end})`];
  });
}
