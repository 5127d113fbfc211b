import {
  DISTRIBUTIONS,
  distinctBy,
  groupBy,
  networkIn,
  networksOf,
  statedNetworks,
  valuesOfFlag,
} from "#model/index.js";
import { covers, familyOf, formatIp, formatPrefix, IPV6, offsetIp, type Prefix } from "#model/ip/index.js";
import { about, type NetworkEnds, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { type K3sMember, membersOf } from "./members.js";
import { type Named, refusal } from "./messages.js";

/**
 * Why a running cluster cannot take the networks of the target. A Node gets its pod ranges and a Service its address once, when it
 * is created (k3s-io/k3s issues 10726 and 3489). A server may take over a value that another one has already.
 */
export function findFixedNetworks({ before, after }: NetworkEnds): readonly RefusedOutcome[] {
  const current = groupBy(membersOf(before).filter(isReadServer), ({ cluster }) => cluster.name);
  const found = membersOf(after)
    .filter(isReadServer)
    .flatMap((server) => {
      const { name, distribution } = server.cluster;
      const named = { cluster: name, program: DISTRIBUTIONS[distribution].title };
      const servers = current.get(name);
      if (servers === undefined) return [];
      const changed = FIXED.filter(
        ({ read, isKept }) => !servers.some((old) => isKept?.(old, server) ?? read(old) === read(server)),
      );
      // The IPv6 halves come and go with the families.
      const follows = ({ after }: Fixed): boolean => changed.some(({ setting }) => setting === after);
      return changed
        .filter((each) => !follows(each))
        .map(({ setting, read, why }) =>
          about([`${name}:${setting}`], refused(why(named, read(servers[0]), read(server)))),
        );
    });
  return distinctBy(found, ({ subjects }) => `${subjects}`);
}

function isReadServer({ isServer, k3s }: K3sMember): boolean {
  return isServer && !k3s.unread?.some(({ flag }) => flag === null || flag === "config");
}

/** A setting that is fixed once a cluster runs. */
interface Fixed {
  readonly setting: string;
  /** The setting whose change includes that of this one. */
  readonly after?: string;
  /** Empty if the cluster has none. */
  readonly read: (server: K3sMember) => string;
  /** If missing, the values must be equal. */
  readonly isKept?: (old: K3sMember, young: K3sMember) => boolean;
  readonly why: (cluster: Named, from: string, to: string) => string;
}

const FIXED: readonly Fixed[] = [
  {
    setting: "families",
    read: familiesOf,
    why: (cluster, from, to) =>
      (to.startsWith(from) ? refusal.secondFamily : refusal.families)(cluster, from, to),
  },
  {
    setting: "cluster-cidr-ipv6",
    after: "families",
    read: (server) => ipv6Half(server, "podCidr"),
    why: refusal.podIpv6,
  },
  {
    setting: "service-cidr",
    read: (server) => formatPrefix(serviceNetworkOf(server)),
    // The Service `kubernetes` has the first address.
    isKept: (old, young) => {
      const [was, is] = [serviceNetworkOf(old), serviceNetworkOf(young)];
      return is.address === was.address && covers(is, was);
    },
    why: refusal.services,
  },
  {
    setting: "service-cidr-ipv6",
    after: "families",
    read: (server) => ipv6Half(server, "serviceCidr"),
    why: refusal.services,
  },
  {
    setting: "cluster-dns",
    read: dnsOf,
    // An address that neither side states follows the Service network, which has its own row.
    isKept: (old, young) => dnsOf(old) === dnsOf(young) || statedDns(old) + statedDns(young) === "",
    why: refusal.dns,
  },
];

function networksFor({ k3s, cluster }: K3sMember, key: "podCidr" | "serviceCidr"): readonly Prefix[] {
  const stated = statedNetworks(k3s, key);
  return stated.length > 0 ? stated : networksOf(cluster, key);
}

function familiesOf(server: K3sMember): string {
  return networksFor(server, "podCidr")
    .map(({ address }) => familyOf(address).name)
    .join();
}

function ipv6Half(server: K3sMember, key: "podCidr" | "serviceCidr"): string {
  const network = networkIn(networksFor(server, key), IPV6);
  return network === undefined ? "" : formatPrefix(network);
}

function serviceNetworkOf({ k3s, cluster }: K3sMember): K3sMember["cluster"]["serviceCidr"] {
  return k3s.serviceCidr ?? cluster.serviceCidr;
}

function statedDns({ k3s }: K3sMember): string {
  return valuesOfFlag(k3s, "cluster-dns").join();
}

/** Without the flag k3s takes the tenth address of the Service network. */
function dnsOf(server: K3sMember): string {
  const stated = statedDns(server);
  return stated === "" ? formatIp(offsetIp(serviceNetworkOf(server).address, 10)) : stated;
}
