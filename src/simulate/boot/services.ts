import { type Fleet, roleOf, type ServiceOf, serviceOfRole } from "#model/index.js";

/** The service of each member. */
export function servicesOf({ hosts }: Fleet): ServiceOf {
  const systems = new Map(hosts.map(({ id, os }) => [id, os]));
  return (cluster, host) =>
    serviceOfRole(cluster.distribution, roleOf(cluster, host) ?? "server", systems.get(host));
}
