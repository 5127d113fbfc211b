import { type Fleet, roleOf, type ServiceOf, serviceOfRole } from "#model/index.js";

/** The service of each member. k3s on NixOS has one unit for both roles (nixos/modules/services/cluster/k3s). */
export function servicesOf({ hosts }: Fleet): ServiceOf {
  const nixos = new Set(hosts.filter(({ os }) => os === "nixos").map(({ id }) => id));
  return (cluster, host) =>
    cluster.distribution === "k3s" && nixos.has(host)
      ? "k3s"
      : serviceOfRole(cluster.distribution, roleOf(cluster, host) ?? "server");
}
