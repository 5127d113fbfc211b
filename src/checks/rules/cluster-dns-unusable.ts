import { valuesOfFlag } from "#model/index.js";
import {
  contains,
  FAMILIES,
  familyOf,
  formatIp,
  formatPrefix,
  type Ip,
  offsetIp,
  type Prefix,
  parseIp,
} from "#model/ip/index.js";
import { type ClusterView, clustersOf, type MemberView, placeOfFlag } from "../facts/cluster-view.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A server's `cluster-dns` is outside the service CIDR, or is the address of the Service `kubernetes`. The DNS
 * Service cannot be created, so pods resolve no names. The check is skipped if the bundled CoreDNS is disabled.
 *
 * **Fix:** Use a free address of the service CIDR, usually the tenth, such as `10.43.0.10`.
 */
export const clusterDnsUnusable = defineRule({
  name: "cluster-dns-unusable",
  families: FAMILIES,
  harm: "breaks",
  title: "The DNS Service cannot get the address in cluster-dns",
  explanation:
    "Pods send their queries to `cluster-dns`, and the bundled CoreDNS requests that address for its Service. The API server grants only a free address of the service CIDR.",
  check: (input) => clustersOf(input).flatMap(checkCluster),
});

function checkCluster({ members, serviceCidr }: ClusterView): readonly Found[] {
  const servers = members.filter(({ isServer }) => isServer);
  if (serviceCidr === null || servers.some(mayBeIntended)) return [];
  return servers.flatMap((server) =>
    (server.k3s === null ? [] : valuesOfFlag(server.k3s, "cluster-dns"))
      .flatMap((text) => parseIp(text) ?? [])
      .filter((ip) => familyOf(ip) === familyOf(serviceCidr.address))
      .flatMap((ip) => checkAddress(server, ip, serviceCidr)),
  );
}

/** Without the bundled CoreDNS, pods may use any DNS server. Settings that were not read may say so, or set another service CIDR. */
function mayBeIntended({ k3s }: MemberView): boolean {
  if (k3s === null) return false;
  return (
    valuesOfFlag(k3s, "disable").some((name) => name === "coredns" || name === "rke2-coredns") ||
    (k3s.unread ?? []).some(({ flag }) => [null, "config", "service-cidr", "disable"].includes(flag))
  );
}

function checkAddress(server: MemberView, ip: Ip, network: Prefix): readonly Found[] {
  // The first address belongs to the Service `kubernetes`.
  const isReserved = ip === network.address || ip === offsetIp(network.address, 1);
  if (contains(network, ip) && !isReserved) return [];
  return [
    {
      severity: "error",
      message: `The \`cluster-dns\` address \`${formatIp(ip)}\` is ${isReserved ? "reserved in" : "outside"} the service CIDR \`${formatPrefix(network)}\`, so pods have no DNS server.`,
      host: server.host.id,
      source: placeOfFlag(server, "cluster-dns"),
      evidence: [],
      wayOut: `Set \`cluster-dns\` to a free address of the service CIDR on all servers. The usual one is \`${formatIp(offsetIp(network.address, 10))}\`.`,
    },
  ];
}
