import { type Host, leasesOf } from "#model/index.js";
import type { FlowDestination, MatrixHosts } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";

/** Says who is in the network, and what of it is no destination: there, no failing flow is no proof of health. */
export function describeHosts(
  { snapshot, fleet }: Network,
  targets: readonly FlowDestination[],
): MatrixHosts {
  const hosts = [...snapshot.hosts.keys()];
  const addressed = new Set(
    targets.flatMap(({ address, kind, owners }) =>
      kind !== "pod-network" && !address.startsWith("127.") ? owners : [],
    ),
  );
  return {
    hosts,
    clusters: (fleet?.clusters ?? []).map(({ name, servers, agents }) => ({
      name,
      servers: servers.map(({ host }) => host),
      agents: agents.map(({ host }) => host),
    })),
    withoutAddress: hosts.filter((host) => !addressed.has(host)),
    leases: [...snapshot.hosts.values()].flatMap((host) =>
      leasedLinks(host).map((link) => ({ host: host.id, link })),
    ),
  };
}

/** The doubts about a pod network that follow from a lease have its form, and are none. */
function leasedLinks({ unmodelled }: Host): readonly string[] {
  const own = unmodelled.filter(({ code }) => !code.startsWith("overlay/"));
  return [...new Set(leasesOf({ unmodelled: own }).map(({ link }) => link))];
}
