import type { Advice } from "#checks/index.js";
import { type Cluster, joinPortOf, type K3sConfiguration, roleOf } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

type Wanted = NonNullable<Advice["virtualAddress"]>;

/** The network once a change file has given a cluster this virtual address, kept by keepalived. */
export function withAdvisedVip(network: Network, { cluster: name, ip }: Wanted): Network {
  const { fleet } = network;
  const old = fleet?.clusters.find((each) => each.name === name);
  if (fleet === null || old === undefined) return network;
  const cluster: Cluster = { ...old, vip: ip, newHolder: "keepalived" };
  const address = formatIPv4(ip);
  const edited = (k3s: K3sConfiguration, isServer: boolean): K3sConfiguration => ({
    ...k3s,
    tlsSans: isServer ? [...k3s.tlsSans, address] : k3s.tlsSans,
    server: k3s.server === null ? null : `https://${address}:${joinPortOf(cluster)}`,
  });
  const configurations = [...network.configurations].map(([host, configuration]) => {
    const [role, { k3s }] = [roleOf(cluster, host), configuration];
    const isKept = role === null || k3s === null;
    return [
      host,
      isKept ? configuration : { ...configuration, k3s: edited(k3s, role === "server") },
    ] as const;
  });
  const clusters = fleet.clusters.map((each) => (each === old ? cluster : each));
  return { ...network, fleet: { ...fleet, clusters }, configurations: new Map(configurations) };
}
