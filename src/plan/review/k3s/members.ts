import type { Cluster, HostId, K3sConfiguration } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/** A cluster member with its k3s settings, from the files of one side. */
export interface K3sMember {
  readonly host: HostId;
  readonly cluster: Cluster;
  readonly isServer: boolean;
  readonly k3s: K3sConfiguration;
}

/** The members whose settings are among the files. */
export function membersOf({ fleet, configurations }: Network): readonly K3sMember[] {
  return (fleet?.clusters ?? []).flatMap((cluster) =>
    [...cluster.servers, ...cluster.agents].flatMap(({ host }, index) => {
      const k3s = configurations.get(host)?.k3s ?? null;
      return k3s === null ? [] : [{ host, cluster, isServer: index < cluster.servers.length, k3s }];
    }),
  );
}

/** A host's addresses as canonical strings, without those of IPv6 that come by themselves. */
export function addressesOf({ snapshot }: Network, host: HostId): readonly string[] {
  const { addresses = [], ipv6 } = snapshot.hosts.get(host) ?? {};
  return [...addresses, ...(ipv6?.addresses ?? [])].flatMap(({ ip, origin }) => (origin ? [] : formatIp(ip)));
}

/** The addresses that a host has before the change and not after it. */
export function findRemoved({ before, after }: NetworkEnds, host: HostId): readonly string[] {
  const kept = new Set(addressesOf(after, host));
  return addressesOf(before, host).filter((address) => !kept.has(address));
}
