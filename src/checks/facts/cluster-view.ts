import {
  type Cluster,
  type ClusterMember,
  type FlannelBackend,
  factsOfService,
  familyOfHost,
  type Host,
  type Issue,
  isFlannelVxlanName,
  type K3sConfiguration,
  type Link,
  linksInUse,
  parseServerUrl,
  type Source,
  sourceOfFlag,
} from "#model/index.js";
import { covers, IPV6, type Ip, type Prefix, parsePrefix, prefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { CheckInput } from "../findings/rule.js";

/** A cluster as it will run: the fleet file's values, overridden by the servers' configuration. */
export interface ClusterView {
  readonly name: string;
  /** Servers first. */
  readonly members: readonly MemberView[];
  readonly podCidr: Prefix;
  /** null if the cluster is known only from live links. */
  readonly serviceCidr: Prefix | null;
  readonly vip: Ip | null;
  readonly source: Source | null;
}

/** A host of the snapshot as a member. */
export interface MemberView {
  readonly host: Host;
  /** null if the cluster is known only from live links. */
  readonly isServer: boolean | null;
  readonly backend: FlannelBackend;
  /** null if no k3s configuration is known. */
  readonly k3s: K3sConfiguration | null;
  /** The k3s configuration, else the line of the fleet file. */
  readonly source: Source | null;
}

/** The k3s default; https://docs.k3s.io/cli/server. */
export const DEFAULT_POD_CIDR = "10.42.0.0/16";
/** The same for services. */
export const DEFAULT_SERVICE_CIDR = "10.43.0.0/16";

/**
 * Returns the clusters of the fleet file. If there are none, the hosts with a k3s configuration form one cluster. Failing that, the
 * hosts with a flannel VXLAN link do, with the smallest network that contains all their pod networks.
 */
export function clustersOf(input: CheckInput): readonly ClusterView[] {
  const stated = input.fleet?.clusters ?? [];
  // The view of IPv6 has the networks of the servers already.
  if (input.family === IPV6)
    return stated.map((cluster) => ({
      ...viewStated(input, cluster),
      podCidr: cluster.podCidr,
      serviceCidr: cluster.serviceCidr,
    }));
  if (stated.length > 0) return stated.map((cluster) => viewStated(input, cluster));
  const configured = viewConfigured(input);
  return configured.length > 0 ? configured : viewLive(input);
}

/** The program that reads a member's `k3s` settings, which RKE2 has too. */
export function nameProgramOn({ owners }: Host): string {
  const { program, title } = factsOfService(owners?.service);
  return program === null ? "k3s" : title;
}

function viewStated(input: CheckInput, cluster: Cluster): ClusterView {
  const servers = viewMembers(input, cluster.servers, { isServer: true, backend: cluster.backend });
  const backend = servers[0]?.backend ?? cluster.backend;
  const agents = viewMembers(input, cluster.agents, { isServer: false, backend });
  return {
    name: cluster.name,
    members: [...servers, ...agents],
    podCidr: firstOf(servers, (k3s) => k3s.podCidr) ?? cluster.podCidr,
    serviceCidr: firstOf(servers, (k3s) => k3s.serviceCidr) ?? cluster.serviceCidr,
    vip: cluster.vip,
    source: cluster.source,
  };
}

function viewMembers(
  input: CheckInput,
  members: readonly ClusterMember[],
  shared: Pick<MemberView, "isServer" | "backend">,
): readonly MemberView[] {
  return members.flatMap((member) => {
    const host = input.snapshot.hosts.get(member.host);
    if (host === undefined) return [];
    const k3s = input.configurations.get(member.host)?.k3s ?? null;
    const source = k3s?.source ?? member.source;
    return { ...shared, host, k3s, source, backend: k3s?.flannelBackend ?? shared.backend };
  });
}

function viewConfigured(input: CheckInput): readonly ClusterView[] {
  const found = [...input.configurations].flatMap(([id, { k3s }]): readonly MemberView[] => {
    const host = input.snapshot.hosts.get(id);
    if (host === undefined || k3s === null || k3s.role === null) return [];
    return [{ host, isServer: k3s.role === "server", backend: "vxlan", k3s, source: k3s.source }];
  });
  if (found.length === 0) return [];
  const servers = found.filter((member) => member.isServer);
  const backend = firstOf(servers, (k3s) => k3s.flannelBackend) ?? "vxlan";
  const members = [...servers, ...found.filter((member) => !member.isServer)];
  const podCidr = firstOf(servers, (k3s) => k3s.podCidr) ?? parsePrefix(DEFAULT_POD_CIDR);
  const serviceCidr = firstOf(servers, (k3s) => k3s.serviceCidr) ?? parsePrefix(DEFAULT_SERVICE_CIDR);
  if (podCidr === null || serviceCidr === null) return [];
  return [
    {
      name: "k3s",
      members: members.map((member) => ({ ...member, backend: member.k3s?.flannelBackend ?? backend })),
      podCidr,
      serviceCidr,
      vip: null,
      source: members[0]?.source ?? null,
    },
  ];
}

function firstOf<T>(members: readonly MemberView[], read: (k3s: K3sConfiguration) => T | null): T | null {
  for (const { k3s } of members) {
    const value = k3s === null ? null : read(k3s);
    if (value !== null) return value;
  }
  return null;
}

function viewLive(input: CheckInput): readonly ClusterView[] {
  const hosts = [...input.snapshot.hosts.values()].filter((host) =>
    linksInUse(host).some((link) => isFlannelVxlan(link, host)),
  );
  const podCidr = smallestCover(hosts.flatMap(podNetworks));
  if (podCidr === null) return [];
  const shared = { isServer: null, backend: "vxlan", k3s: null, source: null } as const;
  const members = hosts.map((host) => ({ ...shared, host }));
  return [{ name: "flannel", members, podCidr, serviceCidr: null, vip: null, source: null }];
}

/** flanneld names the link after its VNI; https://github.com/flannel-io/flannel/blob/master/Documentation/backends.md. */
export function isFlannelVxlan(link: Link, host: Host): boolean {
  return link.type.kind === "vxlan" && isFlannelVxlanName(link.name, familyOfHost(host));
}

function podNetworks(host: Host): readonly Prefix[] {
  const links = new Set(host.links.filter(isClusterLink).map((link) => link.name));
  return host.routes
    .filter((route) => route.type === "unicast" && route.link !== null && links.has(route.link))
    .map((route) => route.destination)
    .filter((network) => network.length > 0);
}

function smallestCover(networks: readonly Prefix[]): Prefix | null {
  let cover = networks[0] ?? null;
  for (const network of networks) {
    while (cover !== null && !covers(cover, network)) cover = prefix(cover.address, cover.length - 1);
  }
  return cover;
}

/** The location where a member sets a flag, else its k3s configuration or its line in the fleet file. */
export function placeOfFlag({ k3s, source }: MemberView, flag: string): Source | null {
  return k3s === null ? source : sourceOfFlag(k3s, flag);
}

/** The host part of `--server https://10.10.0.2:6443`. */
export function endpointOf({ k3s }: MemberView): string | null {
  return parseServerUrl(k3s?.server)?.name ?? null;
}

/**
 * Whether a cold boot leaves a node without a link or address for flannel to reach the others, or with one that differs from its
 * `node-ip`.
 */
export function isOfNodeLink({ code }: Issue): boolean {
  return [
    "overlay/no-node-link",
    "overlay/no-node-address",
    "overlay/node-ip-elsewhere",
    "overlay/lease-outranked",
  ].includes(code);
}
