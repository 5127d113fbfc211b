import { hostId } from "#model/index.js";
import { plural } from "#model/text/index.js";
import { type Caveat, listNotCovered } from "#plan/file/index.js";
import { agentsAtOnce, wiringPartOf } from "#plan/search/index.js";
import { fixLines } from "./fix-text.js";
import { gapLines } from "./gap-text.js";
import { describeGuardedMeans, describeGuardedSize } from "./guarded-text.js";
import { describeLostUses, harmLines, lesserHarmLines, listUnmodelled } from "./harm-text.js";
import type { PlanView } from "./plan-view.js";
import { PLAIN, type TextStyle } from "./style-text.js";

type Headed = Pick<PlanView, "strategy" | "clusters" | "caveats" | "gaps">;

/** Caveats that leave a cluster's health unknown even if its flows work, with what each leaves open. */
const OF_CLUSTER: ReadonlyMap<Caveat["kind"], string> = new Map([
  ["quorum", "quorum"],
  ["restart", "the next restart"],
  ["setting", "changed settings"],
  ["distribution", "parts that are not modelled, such as the pod network"],
]);

/** Whether the restarts, the quorum and the flows of all members were checked, so that the guarantee can cover more than flows. */
export function isClusterEvaluated({ caveats }: Pick<PlanView, "caveats">): boolean {
  return !(caveats ?? []).some(({ kind }) => OF_CLUSTER.has(kind));
}

/** Whether a plan adds or removes hosts, and therefore has no steps. */
export function hasOtherHosts({ caveats = [] }: Pick<PlanView, "caveats">): boolean {
  return caveats.some(({ kind }) => kind === "hosts");
}

/** The verdict of such a plan. */
export const ONLY_OTHER_HOSTS =
  "Nothing to do on the remaining hosts. Traffic between them keeps working, unless an invariant exempts it.";

/** What the verdict needs of a plan file or of its view. */
interface Summarised extends Omit<PlanView, "phases" | "ends"> {
  readonly phases: readonly { readonly steps: readonly { readonly host: string }[] }[];
}

/** The verdict in one line. Further lines give the guarantee, its gaps, and the errors that remain. */
export function renderPlanVerdict(plan: Summarised, style: TextStyle = PLAIN): string {
  const leftOut = lesserHarmLines(plan).map(style.yellow);
  if (plan.result === "nothing-to-do")
    return [describeNothingToDo(plan), ...harmLines(plan).map(style.yellow)].join("\n");
  const warnings = [
    ...(plan.caveats ?? []).flatMap(({ kind, message }) => (kind === "runbook-only" ? [message] : [])),
    ...gapLines(plan),
    ...describeRemainingErrors(plan.unmended ?? []),
  ];
  const [verdict, ...promises] =
    plan.result === "guarded"
      ? describeGuarded(plan, style)
      : [describeResult(plan, style), describeStrategy(plan)];
  return [verdict, ...leftOut, ...promises, ...fixLines(plan), ...warnings.map(style.yellow)].join("\n");
}

function describeGuarded(plan: Summarised, style: TextStyle): readonly string[] {
  const means = plan.fix === undefined ? [describeGuardedMeans(plan)] : [];
  const proved = plan.phases.length === 0 ? [] : [`In the proved phases only: ${describeStrategy(plan)}`];
  return [
    `${describeHarmful("Guarded", plan, style) ?? style.yellow("Guarded")}: ${describeGuardedSize(plan)}`,
    ...means,
    ...proved,
  ];
}

/** The start of the verdict if the plan harms something that is in use; otherwise null. */
export function describeHarmful(
  word: string,
  plan: Parameters<typeof describeLostUses>[0],
  style: TextStyle,
): string | null {
  const harm = describeLostUses(plan);
  return harm === null ? null : style.red(`${word}, but ${harm}`);
}

function describeNothingToDo({ caveats = [], files, unreadFiles, down }: Summarised): string {
  if (hasOtherHosts({ caveats })) return ONLY_OTHER_HOSTS;
  if (caveats.some(({ kind }) => kind !== "dns"))
    return "Nothing to do on the network, but other settings differ.";
  if (unreadFiles !== undefined)
    return "Nothing to do in the files that were read. Other files differ, and were not checked.";
  if (down !== undefined) return "Nothing to do on the hosts that run.";
  return caveats.length + files.length === 0
    ? "Nothing to do: the current and the desired state are the same."
    : "Nothing to do: the network is already in the desired state.";
}

function describeResult(plan: Summarised, style: TextStyle): string {
  const hosts = plan.phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host }) => {
      const part = wiringPartOf(hostId(host));
      return part === null ? host : part.kind === "port" ? part.host : [];
    });
  const ipv6 = (plan.ipv6 ?? []).flatMap(({ host, commands }) => (commands.length > 0 ? host : []));
  const count = new Set([...hosts, ...ipv6]).size;
  const what = count === 0 ? "the cabling changes" : plural(count, "host changes", "hosts change");
  const size = `${what} in ${plural(plan.phases.length, "phase")}`;
  const cost = describeCost(plan);
  const harmful = describeHarmful("Proved", plan, style);
  if (harmful !== null) return `${harmful}: ${size}, ${cost}.`;
  if (listUnmodelled(plan).length > 0)
    return `${style.yellow("Proved in part")}: ${size}, ${cost ?? "without downtime"}.`;
  if (cost !== null) return `${style.yellow("Proved")}: ${size}, ${cost}.`;
  return `${style.green("Proved safe")}: ${size}, without downtime.`;
}

/** Caveats that only inform. With any other, the verdict does not say "safe". */
const HARMLESS: ReadonlySet<Caveat["kind"]> = new Set(["by-hand", "runbook-only", "unused-route"]);

function describeCost(plan: Summarised): string | null {
  const { strategy, caveats, gaps = [], findings = [] } = plan;
  if (strategy === "full-stop") return "with the cluster stopped (full-stop)";
  if (strategy === "rolling-stop") return "with nodes stopped in turn (rolling-stop)";
  if (has(plan, "api-away")) return "with API downtime";
  if (gaps.length > 0 || has(plan, "pod-gap")) return "with interruptions";
  const isClear =
    plan.waived === undefined &&
    caveats?.every(({ kind, isRemark }) => isRemark || HARMLESS.has(kind)) &&
    findings.every(({ severity }) => severity !== "error");
  if (!isClear) return "with caveats";
  return findings.some(({ severity }) => severity !== "note") ? "with new warnings" : null;
}

/** "Proved" is easily read as "fixed". */
function describeRemainingErrors(rules: readonly string[]): readonly string[] {
  if (rules.length === 0) return [];
  return [
    `Not fixed by this plan: ${plural(rules.length, "existing error")} (${[...new Set(rules)].join(", ")}). See \`pointsman check\`.`,
  ];
}

/** What a plan guarantees for traffic and for the cluster: no more than was checked. */
export function describeStrategy(plan: Headed): string {
  const isLive = plan.strategy === "live" || plan.clusters.length === 0;
  const isInside = has(plan, "outside") || has(plan, "cut-off");
  const isWhole = isLive && listNotCovered({ caveats: plan.caveats ?? [] }).length === 0;
  const traffic = `${isWhole ? "" : "other "}${has(plan, "ipv6") ? "IPv4 " : ""}traffic${isInside ? " inside the fleet" : ""}`;
  const flows = `All ${traffic} that works now keeps working in every intermediate state${describeExceptions(plan)}.`;
  if (plan.clusters.length === 0) return flows;
  const cluster = isClusterEvaluated(plan)
    ? isLive
      ? [describeRunning(plan)]
      : []
    : [describeUnproved(plan, isLive)];
  return [...(isLive ? [] : [describeStops(plan)]), flows, ...cluster].join(" ");
}

function describeUnproved(plan: Headed, isLive: boolean): string {
  const open = [...OF_CLUSTER].flatMap(([kind, what]) => (has(plan, kind) ? what : []));
  const isConnected = isLive && !plan.gaps?.length && !has(plan, "quorum") && !has(plan, "partly-read");
  const nodes = isConnected ? "The nodes, including etcd members, can always reach each other. " : "";
  return `${nodes}Not proved for the cluster (see the caveats): ${open.join("; ")}.`;
}

function describeExceptions(plan: Headed): string {
  const gaps = plan.gaps?.length ?? 0;
  const freed = (plan.caveats ?? []).filter(({ kind }) => kind === "freed");
  const exceptions = [
    ...(freed.some(({ waiver }) => waiver === undefined) ? ["flows that an invariant exempts"] : []),
    ...(freed.some(({ waiver }) => waiver !== undefined) ? ["the accepted losses"] : []),
    ...(has(plan, "partly-read") ? ["traffic with unknown settings or routes"] : []),
    ...(has(plan, "pod-gap") ? ["a moment at each restart"] : []),
    ...(gaps === 0 ? [] : [`the ${gaps === 1 ? "gap" : "gaps"} below`]),
  ];
  return exceptions.length === 0 ? "" : `, except for ${exceptions.join(" and ")}`;
}

function has({ caveats = [] }: Headed, wanted: Caveat["kind"]): boolean {
  return caveats.some(({ kind }) => kind === wanted);
}

function describeStops({ clusters, strategy }: Headed): string {
  if (strategy !== "rolling-stop") return "The cluster is down while the network changes.";
  const most = Math.max(...clusters.map(agentsAtOnce));
  return `Kubernetes is stopped on ${most === 1 ? "one node" : `one server or up to ${most} agents`} at a time.`;
}

function describeRunning(plan: Headed): string {
  if (has(plan, "api-away")) return "Pods keep running, but the API is down while its server restarts.";
  if (has(plan, "unsupported")) return "One server is down at a time, and etcd keeps quorum.";
  return has(plan, "freed") ? "The nodes can always reach each other." : "The cluster keeps running.";
}

/** The findings for the target that the current state does not have, one per line. */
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
export const FINDINGS_ARE = "New findings";

/** The commits that the start and target resolved to, if they name git revisions. */
export function commitLines(plan: Pick<PlanView, "from" | "to" | "commits">): readonly string[] {
  return (["from", "to"] as const).flatMap((end) => {
    const commit = plan.commits?.[end];
    return commit === undefined ? [] : [`Planned at commit ${commit} (--${end})`];
  });
}
