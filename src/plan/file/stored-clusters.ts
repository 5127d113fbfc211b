import { z } from "zod";
import { type Cluster, hostId } from "#model/index.js";
import {
  formatIp,
  formatPrefix,
  hostPrefix,
  isIPv6,
  type Prefix,
  parseIp,
  parseIpPrefix,
  UNSPECIFIED,
} from "#model/ip/index.js";

const networks = z.array(z.union([z.cidrv4(), z.cidrv6()]));

/** What a proof needs to know of a cluster. */
export const storedClusterSchema = z.strictObject({
  name: z.string(),
  servers: z.array(z.string()),
  agents: z.array(z.string()),
  /** Missing in older plans, whose routes to Services were not checked. */
  serviceCidr: z.cidrv4().exactOptional(),
  /** Only if the cluster uses IPv6: one network for each of its families, the primary one first. */
  podCidrs: networks.exactOptional(),
  serviceCidrs: networks.exactOptional(),
  /** The servers that run an etcd member, with the extra addresses in their certificates; missing if no configuration specifies them. */
  etcd: z
    .array(
      z.strictObject({
        host: z.string(),
        certified: z.array(z.ipv4()),
        certifiedIpv6: z.array(z.ipv6()).exactOptional(),
      }),
    )
    .exactOptional(),
});

type StoredCluster = z.infer<typeof storedClusterSchema>;

/** A cluster as a plan file has it. */
export function storeCluster({
  name,
  servers,
  agents,
  serviceCidr,
  podCidrs,
  serviceCidrs,
  etcd,
}: Cluster): StoredCluster {
  return {
    name,
    servers: servers.map(({ host }) => host),
    agents: agents.map(({ host }) => host),
    serviceCidr: formatPrefix(serviceCidr),
    ...(podCidrs && { podCidrs: podCidrs.map(formatPrefix) }),
    ...(serviceCidrs && { serviceCidrs: serviceCidrs.map(formatPrefix) }),
    ...(etcd && {
      etcd: etcd.map(({ host, certified }) => ({
        host,
        certified: certified.filter((ip) => !isIPv6(ip)).map(formatIp),
        ...(certified.some(isIPv6) && { certifiedIpv6: certified.filter(isIPv6) }),
      })),
    }),
  };
}

/** The inverse of `storeCluster`, with placeholders for what is not stored. */
export function restoreCluster({
  name,
  servers,
  agents,
  serviceCidr = "",
  podCidrs,
  serviceCidrs,
  etcd,
}: StoredCluster): Cluster {
  const source = { file: "", line: 1, column: 1 };
  const members = (names: readonly string[]): Cluster["servers"] =>
    names.map((host) => ({ host: hostId(host), podCidr: null, source }));
  const read = (texts: readonly string[]): readonly Prefix[] =>
    texts.flatMap((text) => parseIpPrefix(text) ?? []);
  return {
    name,
    distribution: "other",
    servers: members(servers),
    agents: members(agents),
    ...(etcd && {
      etcd: etcd.map(({ host, certified, certifiedIpv6 = [] }) => ({
        host: hostId(host),
        certified: [...certified, ...certifiedIpv6].flatMap((text) => parseIp(text) ?? []),
      })),
    }),
    backend: "none",
    podCidr: hostPrefix(UNSPECIFIED),
    serviceCidr: parseIpPrefix(serviceCidr) ?? hostPrefix(UNSPECIFIED),
    ...(podCidrs && { podCidrs: read(podCidrs) }),
    ...(serviceCidrs && { serviceCidrs: read(serviceCidrs) }),
    vip: null,
    source,
  };
}
