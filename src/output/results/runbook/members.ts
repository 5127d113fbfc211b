import { type Distribution, distributionOfService, hostId, type Snapshot } from "#model/index.js";
import type { PlanView } from "../plan-view.js";

/** The hosts of all clusters. */
export function membersOf(plan: PlanView): readonly PlanView["hosts"][number][] {
  const names = new Set(plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return plan.hosts.filter((host) => names.has(host.name));
}

/** The server at which the cluster is asked how it is. */
export function firstServerOf(plan: PlanView): PlanView["hosts"][number] | undefined {
  return plan.hosts.find(({ name }) => plan.clusters.some(({ servers }) => servers.includes(name)));
}

/** The same plan with the service of each host that its network knows one of. */
export function withServices(plan: PlanView, before: Snapshot | null): PlanView {
  const hosts = plan.hosts.map((host) => {
    const service = before?.hosts.get(hostId(host.name))?.owners?.service ?? null;
    return service === null ? host : { ...host, service };
  });
  return { ...plan, hosts };
}

/** What a member is part of; k3s where nothing else is known. */
export function distributionOf({ service }: PlanView["hosts"][number]): Exclude<Distribution, "other"> {
  const distribution = distributionOfService(service);
  return distribution === "other" ? "k3s" : distribution;
}

/** How root calls kubectl on a server: only k3s puts one on the path that finds its cluster. */
export function kubectlOf(host: PlanView["hosts"][number]): string {
  return {
    k3s: "kubectl",
    rke2: "/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml",
    kubeadm: "kubectl --kubeconfig /etc/kubernetes/admin.conf",
  }[distributionOf(host)];
}

/** The unit of a member. k3s's installer names that of an agent after its role; NixOS has one name for both. */
export function unitOf({ clusters }: PlanView, host: PlanView["hosts"][number]): string {
  const { name, os, service } = host;
  if (service !== undefined && distributionOf(host) !== "k3s") return service;
  return os !== "nixos" && clusters.some(({ agents }) => agents.includes(name)) ? "k3s-agent" : "k3s";
}

/** The hosts that commands change, in the order in which they do. */
export function changedHosts(plan: PlanView): readonly PlanView["hosts"][number][] {
  const steps = plan.phases.flatMap((phase) => phase.steps.filter(({ place }) => place === "host"));
  const names = new Set(steps.map((step) => step.host));
  return [...names].map((name) => hostOf(plan, name));
}

/** A host by its name; one that the plan says nothing of is reached by it. */
export function hostOf(plan: PlanView, name: string): PlanView["hosts"][number] {
  return plan.hosts.find((host) => host.name === name) ?? { name, role: "other", os: "other", ssh: null };
}
