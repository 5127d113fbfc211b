import {
  chooseUnit,
  type Fleet,
  type HostConfiguration,
  type HostId,
  listK3sUnits,
  roleOf,
  type ServiceOf,
  serviceOfRole,
} from "#model/index.js";

/** The service of each member: the one that its files define, or else the usual one. */
export function servicesOf(
  { hosts }: Fleet,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
): ServiceOf {
  const byId = new Map(hosts.map((host) => [host.id, host]));
  return (cluster, id) => {
    const host = byId.get(id);
    const usual = serviceOfRole(cluster.distribution, roleOf(cluster, id) ?? "server", host?.os);
    return host === undefined ? usual : chooseUnit(listK3sUnits(host, configurations.get(id)?.k3s), usual);
  };
}
