import {
  factsOfService,
  type Host,
  hostId,
  movedEndpoint,
  type Operation,
  restartsNode,
} from "#model/index.js";
import { explainActivation } from "#plan/activation/index.js";
import { clustersOf, type GuardedStep } from "#plan/file/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { type Action, restartsFlannelPod } from "#plan/steps/index.js";
import { isServer, type NumberedPhase, type SteppedPlan } from "./stepped-plan.js";

/** One restart of one program. */
export interface Restart {
  readonly host: string;
  readonly program: string;
  /** `server`: the host's API server is down meanwhile, and so is its etcd member if it has one. `static-pods`: the same on kubeadm and RKE2, where it takes longer. */
  readonly kind: "server" | "static-pods" | "agent" | "other";
}

type RestartScene = Pick<SteppedPlan, "clusters" | "ends">;

/** The restarts of a phase. A program that restarts twice is listed twice. */
export function listRestarts(
  plan: RestartScene,
  { steps, guarded }: Pick<NumberedPhase, "steps" | "guarded">,
): readonly Restart[] {
  return [
    ...steps.flatMap(({ host, forward }) => forward.flatMap((action) => restartsOf(plan, host, action))),
    ...guarded.flatMap((step) => guardedRestartsOf(plan, step)),
  ];
}

function restartsOf(plan: RestartScene, host: string, action: Action): readonly Restart[] {
  if (action.kind === "second-restart") return [nodeRestart(plan, host, action.unit)];
  if (action.kind === "shell" || action.start?.isDeferred) return [];
  const { operation, host: state } = action;
  const flannel: readonly Restart[] = restartsFlannelPod(state, operation)
    ? [{ host, program: "flannel", kind: "other" }]
    : [];
  if (!restartsNode(operation)) return flannel;
  const service = state.owners?.service;
  const node = factsOfService(service).hasComponents
    ? kubeadmRestarts(plan, state, operation)
    : [nodeRestart(plan, host, service)];
  return [...node, ...flannel];
}

function nodeRestart(plan: RestartScene, host: string, service: string | null | undefined): Restart {
  const { units, title, embedsControlPlane } = factsOfService(service);
  if (isServer(plan, host))
    return {
      host,
      program: hasEtcd(plan, host) ? `${title}+etcd` : title,
      kind: embedsControlPlane ? "server" : "static-pods",
    };
  if (units === null) return { host, program: service ?? "CNI or VPN", kind: "other" };
  return { host, program: title, kind: "agent" };
}

/** A lone server may use SQLite. */
function hasEtcd(plan: RestartScene, host: string): boolean {
  const { ends } = plan;
  return clustersOf(plan).some((cluster) => {
    const members = ends === undefined ? [] : findEtcdMembers(cluster, ends.before);
    return members.length > 1 && members.includes(hostId(host));
  });
}

/** kubeadm's components reload their certificates, and its static pods restart only if their own address changes. */
function kubeadmRestarts(
  plan: RestartScene,
  { id: host, owners }: Host,
  operation: Operation,
): readonly Restart[] {
  const acts = operation.kind === "owner-acts" ? operation : undefined;
  if (operation.kind === "etcd-certificates") return [];
  if (acts?.settings?.to.kind === "endpoint" && movedEndpoint(acts.settings) === null) return [];
  // The controller manager and the scheduler restart if their kubeconfigs name the endpoint.
  if (acts?.settings?.to.kind === "endpoint" && isServer(plan, host))
    return [{ host, program: "kubelet+controllers", kind: "agent" }];
  const isMovedServer = owners?.moves?.servers.some(({ oldIp }) => oldIp === owners.moves?.own.oldIp);
  return isMovedServer && acts?.serversAt === undefined && acts?.settings === undefined
    ? [{ host, program: "control plane", kind: "static-pods" }]
    : [{ host, program: "kubelet", kind: "agent" }];
}

function guardedRestartsOf(plan: RestartScene, step: GuardedStep): readonly Restart[] {
  const { host, activations } = step;
  return activations.flatMap((activation): readonly Restart[] => {
    const program = explainActivation(activation, step)?.restarts;
    if (program === undefined) return [];
    if (activation.tool !== "k3s") return [{ host, program, kind: "other" }];
    return [nodeRestart(plan, host, plan.ends?.before.hosts.get(hostId(host))?.owners?.service ?? program)];
  });
}
