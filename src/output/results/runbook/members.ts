import { type Distribution, distributionOfService, k3sUnitOf } from "#model/index.js";
import { needsNoFiles } from "#plan/steps/index.js";
import type { HostView, PlanView } from "../plan-view.js";

/** The hosts of all clusters. */
export function membersOf(plan: PlanView): readonly HostView[] {
  const names = new Set(plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return plan.hosts.filter((host) => names.has(host.name));
}

/** The server at which the cluster is asked how it is. */
export function firstServerOf(plan: PlanView): HostView | undefined {
  return plan.hosts.find(({ name }) => plan.clusters.some(({ servers }) => servers.includes(name)));
}

/** What a member is part of; k3s where nothing else is known. */
export function distributionOf({ service }: HostView): Exclude<Distribution, "other"> {
  const distribution = distributionOfService(service);
  return distribution === "other" ? "k3s" : distribution;
}

/** How root calls kubectl on a server: only k3s puts one on the path that finds its cluster. */
export function kubectlOf(host: HostView): string {
  return {
    k3s: "kubectl",
    rke2: "/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml",
    kubeadm: "kubectl --kubeconfig /etc/kubernetes/admin.conf",
  }[distributionOf(host)];
}

/** The unit of a member. */
export function unitOf({ clusters }: PlanView, host: HostView): string {
  const { name, os, service } = host;
  if (service !== undefined && distributionOf(host) !== "k3s") return service;
  return k3sUnitOf(clusters.some(({ agents }) => agents.includes(name)) ? "agent" : "server", os);
}

/** The hosts that commands change, in the order in which they do. */
export function changedHosts(plan: PlanView): readonly HostView[] {
  const steps = plan.phases.flatMap((phase) => phase.steps.filter(({ place }) => place === "host"));
  const names = new Set(steps.map((step) => step.host));
  return [...names].map((name) => hostOf(plan, name));
}

/** A host by its name; one that the plan says nothing of is reached by it. */
export function hostOf(plan: PlanView, name: string): HostView {
  return plan.hosts.find((host) => host.name === name) ?? { name, role: "other", os: "other", ssh: null };
}

/** The hosts whose service starts again with the configuration files of the target. */
export function restarted({ phases }: Pick<PlanView, "phases">): readonly string[] {
  return phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host, hasLastRestart, change }) => (hasLastRestart && !needsNoFiles(change) ? [host] : []));
}
