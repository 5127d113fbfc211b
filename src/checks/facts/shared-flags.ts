import {
  type Cluster,
  DEFAULT_IPV6_NETWORKS,
  type K3sConfiguration,
  networksOf,
  nodeIpsOf,
  statedNetworks,
  valuesOfFlag,
} from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, offsetIp, type Prefix } from "#model/ip/index.js";
import { DEFAULT_POD_CIDR, DEFAULT_SERVICE_CIDR } from "./cluster-view.js";

/** A flag that must be the same on all servers of a cluster. */
export interface SharedFlag {
  readonly name: string;
  /** null if the files do not set it. */
  readonly read: (k3s: K3sConfiguration) => string | null;
  /** The k3s default in that case. */
  readonly byDefault: (k3s: K3sConfiguration) => string;
  /** The fleet file's value, if it has a key for the flag. */
  readonly stated?: (cluster: Cluster) => string;
}

/** The flags of `CriticalControlArgs` (k3s, pkg/daemons/config/types.go) that the readers keep; of `cluster-dns`, the IPv4 half. */
export const SHARED_FLAGS: readonly SharedFlag[] = [
  {
    name: "flannel-backend",
    read: (k3s) => k3s.flannelBackend,
    byDefault: () => "vxlan",
    stated: (cluster) => cluster.backend,
  },
  network("cluster-cidr", "podCidr", DEFAULT_POD_CIDR),
  network("service-cidr", "serviceCidr", DEFAULT_SERVICE_CIDR),
  {
    name: "cluster-dns",
    read: (k3s) => valuesOfFlag(k3s, "cluster-dns").find((value) => !value.includes(":")) ?? null,
    byDefault: ({ serviceCidr }) => (serviceCidr === null ? "10.43.0.10" : tenthOf(serviceCidr)),
  },
  kept("cluster-domain", "cluster.local"),
  kept("egress-selector-mode", "agent"),
  kept("disable-cloud-controller", "false"),
  kept("disable-network-policy", "false"),
  kept("flannel-external-ip", "false"),
  kept("flannel-ipv6-masq", "false"),
  {
    name: "disable",
    read: (k3s) => (valuesOfFlag(k3s, "disable").includes("servicelb") ? "servicelb" : null),
    byDefault: () => "no servicelb",
  },
];

function network(name: string, key: "podCidr" | "serviceCidr", byDefault: string): SharedFlag {
  return {
    name,
    read: (k3s) => statedNetworks(k3s, key).map(formatPrefix).join() || null,
    byDefault: (k3s) =>
      nodeIpsOf(k3s).slice(0, 1).some(isIPv6) ? formatPrefix(DEFAULT_IPV6_NETWORKS[key]) : byDefault,
    stated: (cluster) => networksOf(cluster, key).map(formatPrefix).join(),
  };
}

function kept(name: string, byDefault: string): SharedFlag {
  return { name, read: (k3s) => valuesOfFlag(k3s, name).at(-1) ?? null, byDefault: () => byDefault };
}

function tenthOf({ address, length }: Prefix): string {
  return formatIp(length > 28 ? address : offsetIp(address, 10));
}
