import { type Caveat, listNotCovered } from "#plan/file/index.js";
import { isInterruption } from "./caveat-text.js";
import type { PlanView } from "./plan-view.js";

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

/** What a plan guarantees for traffic and for the cluster: no more than was checked. */
export function describeStrategy(plan: Headed): string {
  const isLive = plan.strategy === "live" || plan.clusters.length === 0;
  const isInside = has(plan, "outside") || has(plan, "cut-off");
  const isInterrupted = (plan.gaps ?? []).length > 0 || (plan.caveats ?? []).some(isInterruption);
  const isWhole = isLive && !isInterrupted && listNotCovered({ caveats: plan.caveats ?? [] }).length === 0;
  const traffic = `${isWhole ? "" : "other "}${has(plan, "ipv6") ? "IPv4 " : ""}traffic${isInside ? " inside the fleet" : ""}`;
  const flows = `All ${traffic} that works now keeps working in every intermediate state${describeExceptions(plan)}.`;
  if (plan.clusters.length === 0) return flows;
  if (!isClusterEvaluated(plan)) return `${flows} ${describeUnproved(plan, isLive)}`;
  return isLive && !has(plan, "api-away") ? `${flows} ${describeRunning(plan)}` : flows;
}

function describeUnproved(plan: Headed, isLive: boolean): string {
  const open = [...OF_CLUSTER].flatMap(([kind, what]) => (has(plan, kind) ? what : []));
  const isConnected = isLive && !plan.gaps?.length && !has(plan, "quorum") && !has(plan, "partly-read");
  const nodes = isConnected ? "The nodes, including etcd members, can always reach each other. " : "";
  return `${nodes}Not proved for the cluster (see the caveats): ${open.join("; ")}.`;
}

function describeExceptions(plan: Headed): string {
  const freed = (plan.caveats ?? []).filter(({ kind }) => kind === "freed");
  const exceptions = [
    ...(freed.some(({ waiver }) => waiver === undefined) ? ["flows that an invariant exempts"] : []),
    ...(freed.some(({ waiver }) => waiver !== undefined) ? ["the accepted losses"] : []),
  ];
  return exceptions.length === 0 ? "" : `, except for ${exceptions.join(" and ")}`;
}

function has({ caveats = [] }: Headed, wanted: Caveat["kind"]): boolean {
  return caveats.some(({ kind }) => kind === wanted);
}

function describeRunning(plan: Headed): string {
  if (has(plan, "unsupported")) return "One server is down at a time, and etcd keeps quorum.";
  return has(plan, "freed") ? "The nodes can always reach each other." : "The cluster keeps running.";
}
