import { bareOperation, type HostId, isOfIpv4, type LinkName, type Operation } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { listMovingAddresses } from "#model/pools/index.js";
import type { Network } from "#simulate/boot/index.js";

/** What the files of a host do at boot, in both families. */
export function statedOperations({ configurations }: Network, host: HostId): readonly Operation[] {
  return (configurations.get(host)?.steps ?? []).map(({ operation }) => bareOperation(operation));
}

/** The static addresses in the files of a host. */
export function statedIps(network: Network, host: HostId): readonly Ip[] {
  return statedOperations(network, host).flatMap((each) =>
    each.kind === "address-add" ? each.address.ip : [],
  );
}

/** The interfaces on which the files of a host ask for an IPv4 lease. */
export function leasingLinks({ configurations }: Network, host: HostId): readonly LinkName[] {
  const clients = configurations.get(host)?.dynamicLinks ?? [];
  return clients.flatMap((client) => (isOfIpv4(client) && client.protocol !== "vrrp" ? client.link : []));
}

/** The addresses for which kube-vip may elect a host. Only a running cluster tells: a manifest alone may be a leftover. */
export function listOfKubeVip(network: Network, host: HostId): readonly Ip[] {
  const moving = network.balancers?.isCollected ? listMovingAddresses(network) : [];
  return moving.flatMap(({ ip, program, candidates }) =>
    program === "kube-vip" && candidates.includes(host) ? ip : [],
  );
}
