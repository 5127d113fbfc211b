import type { HostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The network with no files named for these hosts. Rules are edited only in the files that the fleet names. */
export function withoutFilesOf(network: Network, hosts: readonly HostId[]): Network {
  return {
    ...network,
    fleet: network.fleet && {
      ...network.fleet,
      hosts: network.fleet.hosts.map((host) =>
        hosts.includes(host.id) ? { ...host, configuration: [] } : host,
      ),
    },
  };
}
