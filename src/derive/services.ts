import type { Fleet, ServiceOf } from "#model/index.js";

/** The service of k3s on each member: agents have one of their own, but on NixOS, where both roles have one unit (nixos/modules/services/cluster/k3s). */
export function servicesOf({ hosts }: Fleet): ServiceOf {
  const nixos = new Set(hosts.filter(({ os }) => os === "nixos").map(({ id }) => id));
  return ({ distribution, agents }, host) => {
    if (distribution !== "k3s") return null;
    const isAgent = agents.some((member) => member.host === host);
    return isAgent && !nixos.has(host) ? "k3s-agent" : "k3s";
  };
}
