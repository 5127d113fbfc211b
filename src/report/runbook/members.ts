import type { PlanView } from "../plan-view.js";
import { isByHand } from "../wiring-text.js";

/** The hosts of all clusters. */
export function membersOf(plan: PlanView): readonly PlanView["hosts"][number][] {
  const names = new Set(plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return plan.hosts.filter((host) => names.has(host.name));
}

/** k3s's installer names the unit of an agent after its role; NixOS has one name for both. */
export function unitOf({ clusters }: PlanView, { name, os }: PlanView["hosts"][number]): string {
  return os !== "nixos" && clusters.some(({ agents }) => agents.includes(name)) ? "k3s-agent" : "k3s";
}

/** The hosts that commands change, in the order in which they do. */
export function changedHosts(plan: PlanView): readonly PlanView["hosts"][number][] {
  const steps = plan.phases.flatMap((phase) => phase.steps.filter((step) => !isByHand(step)));
  const names = new Set(steps.map((step) => step.host));
  return [...names].map((name) => hostOf(plan, name));
}

/** A host by its name; one that the plan says nothing of is reached by it. */
export function hostOf(plan: PlanView, name: string): PlanView["hosts"][number] {
  return plan.hosts.find((host) => host.name === name) ?? { name, role: "other", os: "other", ssh: null };
}
