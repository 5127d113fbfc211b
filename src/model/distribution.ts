import type { Distribution } from "./fleet.js";

/** The units that each installer makes. kubeadm has the kubelet alone: all else is a static pod. */
const SERVICES = {
  k3s: { server: "k3s", agent: "k3s-agent" },
  rke2: { server: "rke2-server", agent: "rke2-agent" },
  kubeadm: { server: "kubelet", agent: "kubelet" },
} as const;

/** The systemd service that runs a member of a cluster, or null where the distribution is not known. */
export function serviceOfRole(distribution: Distribution, role: "server" | "agent"): string | null {
  return distribution === "other" ? null : SERVICES[distribution][role];
}

/** The unit of a k3s node. NixOS has one for both roles (nixos/modules/services/cluster/k3s). */
export function k3sUnitOf(role: "server" | "agent", os: string | undefined): string {
  return SERVICES.k3s[os === "nixos" ? "server" : role];
}

/** The distribution that a service belongs to. A plan file knows no more of it than the services of its hosts. */
export function distributionOfService(service: string | null | undefined): Distribution {
  const known = ["k3s", "rke2", "kubeadm"] as const;
  return known.find((each) => Object.values(SERVICES[each]).some((name) => name === service)) ?? "other";
}
