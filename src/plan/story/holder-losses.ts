import { type ElectedAddress, factsOfService, type Host, type HostId, hostId } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { RunStep } from "#plan/file/index.js";
import { findStopped } from "./phase-effects.js";
import { listRestarts } from "./restarts.js";
import type { NumberedPhase, SteppedPlan } from "./stepped-plan.js";

/** A host whose kube-vip cannot keep its addresses through a phase, if it has them. */
export interface HolderLoss {
  readonly host: HostId;
  readonly addresses: readonly Ip[];
  /**
   * `handed-over`: the host stops kube-vip first, which releases its Leases. `expires`: another host waits for the Leases to expire.
   * `no-heir`: no other host can take over.
   */
  readonly outcome: "handed-over" | "expires" | "no-heir";
}

type HolderScene = Pick<SteppedPlan, "strategy" | "clusters"> & Required<Pick<SteppedPlan, "ends">>;

/**
 * The hosts of a phase that lose the API server through which kube-vip renews its Leases, or the interface that it uses. A plan's gaps
 * and its commands both follow from this.
 */
export function listHolderLosses(
  plan: HolderScene,
  phase: Pick<NumberedPhase, "steps" | "guarded" | "isTrial">,
): readonly HolderLoss[] {
  const candidates = [...plan.ends.before.hosts.values()].filter((host) => listOfKubeVip(host).length > 0);
  if (candidates.length === 0) return [];
  const restarts = listRestarts(plan, phase).filter(
    ({ kind }) => kind === "server" || kind === "static-pods",
  );
  const stopped = new Set([...restarts.map(({ host }) => host), ...findStopped(plan, phase)].map(hostId));
  const hit = new Set([...stopped, ...phase.steps.filter(cutsNodeLink).map(({ host }) => host)]);
  const spared = new Set(
    candidates.flatMap((host) => (hit.has(host.id) ? [] : listOfKubeVip(host).map(({ ip }) => ip))),
  );
  const driven = new Set(phase.steps.flatMap(({ host, isManual }) => (isManual ? [] : host)));
  const withoutApi = new Set(
    plan.clusters
      .filter(({ servers }) => servers.every((server) => stopped.has(hostId(server))))
      .flatMap(({ servers }) => servers),
  );
  const outcomeOf = (host: Host): HolderLoss["outcome"] => {
    const own = listOfKubeVip(host);
    const hasHeir = !withoutApi.has(host.id) && own.every(({ ip, isAlone }) => spared.has(ip) && !isAlone);
    if (!hasHeir) return stopped.has(host.id) ? "no-heir" : "expires";
    // Only then can the host start it again by itself.
    const isOwn = factsOfService(host.owners?.service).hasComponents && own.every((each) => each.isStaticPod);
    return isOwn && plan.strategy === "live" && driven.has(host.id) ? "handed-over" : "expires";
  };
  return candidates
    .filter(({ id }) => hit.has(id))
    .map((host) => ({
      host: host.id,
      addresses: listOfKubeVip(host).map(({ ip }) => ip),
      outcome: outcomeOf(host),
    }));
}

function listOfKubeVip({ elected = [] }: Host): readonly ElectedAddress[] {
  return elected.filter(({ program }) => program === "kube-vip");
}

/** Whether a step cuts off the interface of the node's address. Programs announce there, unless they are told another. */
export function cutsNodeLink({ change, fromStage, toStage }: RunStep): boolean {
  const end = change.stages[toStage];
  const own = end && nodeAddressOf(end);
  const link = end?.addresses.find(({ ip }) => ip === own)?.link;
  return change.operations
    .slice(fromStage, toStage)
    .some((each) => each.kind === "cutover-end" && each.links.some((name) => name === link));
}
