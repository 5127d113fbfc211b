import { DISTRIBUTIONS, type Distribution, distributionOfService, k3sUnitOf } from "#model/index.js";
import type { HostView, PlanView } from "../plan-view.js";

/** The hosts of all clusters. */
export function membersOf(plan: PlanView): readonly HostView[] {
  const names = new Set(plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return plan.hosts.filter((host) => names.has(host.name));
}

/** The server used to query the cluster's health. */
export function firstServerOf(plan: PlanView): HostView | undefined {
  return plan.hosts.find(({ name }) => plan.clusters.some(({ servers }) => servers.includes(name)));
}

/** A member's distribution. Defaults to k3s. */
export function distributionOf({ service }: HostView): Exclude<Distribution, "other"> {
  const distribution = distributionOfService(service);
  return distribution === "other" ? "k3s" : distribution;
}

/** How root calls kubectl on a server. Only k3s installs a kubectl on the PATH that finds its cluster. */
export function kubectlOf(host: HostView): string {
  return DISTRIBUTIONS[distributionOf(host)].kubectl;
}

/** The unit of a member. */
export function unitOf({ clusters }: PlanView, host: HostView): string {
  const { name, os, service } = host;
  if (service !== undefined && DISTRIBUTIONS[distributionOf(host)].units?.onNixos === undefined)
    return service;
  return k3sUnitOf(clusters.some(({ agents }) => agents.includes(name)) ? "agent" : "server", os, service);
}

/** The hosts that commands change, in the order they are changed. */
export function changedHosts(plan: PlanView): readonly HostView[] {
  const steps = plan.phases.flatMap((phase) => phase.steps.filter(({ place }) => place === "host"));
  const names = new Set(steps.map((step) => step.host));
  return [...names].map((name) => hostOf(plan, name));
}

/** Finds a host by name. A host that the plan does not describe is reached by that name. */
export function hostOf(plan: PlanView, name: string): HostView {
  return plan.hosts.find((host) => host.name === name) ?? { name, role: "other", os: "other", ssh: null };
}
