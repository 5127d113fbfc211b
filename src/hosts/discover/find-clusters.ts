import { readK3s } from "#formats/k3s/index.js";
import {
  configuredAddresses,
  distributionOfService,
  type FlannelBackend,
  type HostId,
  hasRole,
  holdsIp,
  isCniLink,
  type K3sConfiguration,
  mergeConfigurations,
  parseServerUrl,
  treeOf,
} from "#model/index.js";
import { familyOf, findIps, type Ip, isIPv6, type Prefix } from "#model/ip/index.js";
import { chooseConfiguration } from "./choose-configuration.js";
import { podNetworkOf } from "./find-pod-network.js";
import { findRanges } from "./find-ranges.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundDevice, FoundFleet, FoundHost } from "./found.js";
import { findInstaller, type Installer, installerOf } from "./installers.js";
import { stoppedUnitOf } from "./stopped-nodes.js";
import type { HostSurvey, KubernetesNode } from "./survey/host-survey.js";

/** One cluster as reported by its API server and hosts. */
export interface FoundCluster {
  readonly installer: Installer;
  readonly version: string;
  readonly servers: readonly FoundMember[];
  readonly agents: readonly FoundMember[];
  /** `none` if the pod network is not flannel; null if unknown. */
  readonly backend: FlannelBackend | null;
  /** A description of the pod network, such as `flannel, vxlan`. */
  readonly cni: string;
  readonly podCidrs: readonly Prefix[];
  readonly serviceCidrs: readonly Prefix[];
  readonly vip: Ip | null;
  readonly etcd: readonly HostId[];
  /** Guesses, by fleet file key; `cluster` applies to the entire cluster. */
  readonly notes: Readonly<Partial<Record<"cluster" | "podCidr" | "serviceCidr" | "vip", string>>>;
}

export interface FoundMember {
  readonly host: HostId;
  readonly podCidrs: readonly Prefix[];
}

/**
 * Finds clusters from the API server responses that hosts received. A node list counts only if it includes the reporting host. Hosts
 * that run k3s but know no API server are grouped into a cluster by their services, including stopped ones. `known` comes from the
 * fleet file.
 */
export function findClusters(
  fleet: Pick<FoundFleet, "hosts" | "devices">,
  known: KnownFleet["clusters"] = new Map(),
): readonly FoundCluster[] {
  const lists = new Map<string, readonly KubernetesNode[]>();
  for (const host of fleet.hosts) {
    const { nodes } = host.survey.kubernetes;
    const own = nodes.find((node) => isNode(host, node));
    if (own === undefined || lists.has(namesOf(nodes))) continue;
    // If no label identifies a server, the host whose kubectl responds is assumed to be one.
    const hasServer = nodes.some(({ isServer }) => isServer);
    lists.set(namesOf(nodes), hasServer ? nodes : nodes.map((node) => ({ ...node, isServer: node === own })));
  }
  const told = [...lists.values()].map((nodes) => describe(fleet, nodes));
  const members = new Set<string>(told.flatMap(hostsOf));
  // A stopped host that an API server does not list has left that cluster; it counts only as a member of another one.
  const untold = [...known.values()].filter((hosts) => !hosts.some((id) => members.has(id))).flat();
  const stoppedOf = (host: FoundHost): string | null =>
    told.length === 0 || untold.includes(host.id) ? stoppedUnitOf(host, known) : null;
  const others = fleet.hosts.filter(({ id }) => !members.has(id));
  return [...told, ...clusterOfServices(others, stoppedOf)];
}

/** The hosts of a cluster, servers first. */
export function hostsOf({ servers, agents }: FoundCluster): readonly HostId[] {
  return [...servers, ...agents].map(({ host }) => host);
}

function namesOf(nodes: readonly KubernetesNode[]): string {
  return nodes
    .map(({ name }) => name)
    .sort()
    .join();
}

/** Whether the host is this node, matched by one of its addresses. */
export function isNode({ state }: Pick<FoundHost, "state">, { addresses }: KubernetesNode): boolean {
  return addresses.some((ip) => holdsIp(state, ip));
}

function describe(
  fleet: Pick<FoundFleet, "hosts" | "devices">,
  nodes: readonly KubernetesNode[],
): FoundCluster {
  const members = nodes.flatMap((node) => {
    const host = hostOf(fleet, node);
    return host === null ? [] : [{ node, member: { host: host.id, podCidrs: node.podCidrs } }];
  });
  const hosts = fleet.hosts.filter(({ id }) => members.some(({ member }) => member.host === id));
  const isServer = ({ node }: { readonly node: KubernetesNode }): boolean => node.isServer;
  const version = nodes[0]?.version ?? "";
  const installer = findInstaller(version, hosts);
  return {
    installer,
    version,
    servers: members.filter(isServer).map(({ member }) => member),
    agents: members.filter((one) => !isServer(one)).map(({ member }) => member),
    etcd: hosts
      .filter(
        (host) =>
          host.state.etcdPeer !== undefined || nodes.some((node) => node.hasEtcd && isNode(host, node)),
      )
      .map(({ id }) => id),
    ...networksOf(hosts, nodes, installer),
  };
}

function hostOf(
  { hosts, devices }: Pick<FoundFleet, "hosts" | "devices">,
  node: KubernetesNode,
): FoundHost | FoundDevice | null {
  const host = hosts.find((one) => isNode(one, node));
  return host ?? devices.find((one) => one.addresses.some(({ ip }) => node.addresses.includes(ip))) ?? null;
}

type Networks = Pick<FoundCluster, "backend" | "cni" | "podCidrs" | "serviceCidrs" | "vip" | "notes">;

function networksOf(
  hosts: readonly FoundHost[],
  nodes: readonly KubernetesNode[],
  installer: Installer,
): Networks {
  const settings = hosts.flatMap(({ survey }) => readSettings(survey) ?? []);
  const surveys = hosts.map(({ survey }) => survey.kubernetes);
  const network = podNetworkOf(hosts, nodes, settings);
  const { pods, services } = findRanges({ settings, surveys, nodes }, installer);
  const vip = vipOf(hosts, nodes, settings);
  return {
    ...network,
    podCidrs: pods.networks,
    serviceCidrs: services.networks,
    vip: vip.ip,
    notes: {
      ...(pods.isGuess ? { podCidr: say.podCidr } : {}),
      ...(services.isGuess ? { serviceCidr: say.serviceCidr(installer) } : {}),
      ...(vip.isGuess ? { vip: say.vip } : {}),
    },
  };
}

/** Settings from the k3s files, which the control plane flags do not show. */
function readSettings(survey: HostSurvey): K3sConfiguration | null {
  const tree = treeOf(survey.files);
  const entries = chooseConfiguration(survey).files.filter(({ dialect }) => dialect === "k3s");
  const parts = entries.map(({ at }) => readK3s(tree, at));
  // With `--config`, reading the unit has already loaded all relevant files.
  return mergeConfigurations(parts[0]?.k3s?.start?.configFile ? parts.slice(0, 1) : parts).k3s;
}

/**
 * The virtual address that kube-vip is configured with, or else a /32 or /128 on one server. The latter is certain if members connect
 * to it or the certificate lists it, and a guess if it merely looks like a virtual address.
 */
function vipOf(
  hosts: readonly FoundHost[],
  nodes: readonly KubernetesNode[],
  settings: readonly K3sConfiguration[],
): { readonly ip: Ip | null; readonly isGuess: boolean } {
  const isIpv6First = nodes.some(({ addresses }) => addresses.slice(0, 1).some(isIPv6));
  const isLikely = (ip: Ip): boolean => isIpv6First || !isIPv6(ip);
  const choose = (all: readonly Ip[]): Ip | undefined => all.find(isLikely) ?? all[0];
  const set = choose(hosts.flatMap(({ survey }) => survey.kubernetes.vips));
  if (set !== undefined) return { ip: set, isGuess: false };
  const nodeAddresses = new Set(nodes.flatMap(({ addresses }) => addresses));
  const extra = hosts
    .filter((host) => nodes.some((node) => node.isServer && isNode(host, node)))
    .flatMap(({ state }) => configuredAddresses(state))
    .filter(({ ip, length, link, scope, isDeprecated, origin }) => {
      return (
        length === familyOf(ip).bits &&
        // keepalived deprecates a /128, unlike DHCPv6.
        (!isIPv6(ip) || (isDeprecated && origin === undefined)) &&
        scope === "global" &&
        !nodeAddresses.has(ip) &&
        !/^(?:lo|vxlan)/.test(link) &&
        !isCniLink(link) &&
        !hasRole(link, "vpn", "mesh-vpn")
      );
    })
    .map(({ ip }) => ip);
  const contacted = settings.flatMap(({ server, tlsSans }) => [
    ...tlsSans,
    parseServerUrl(server)?.name ?? "",
  ]);
  const sure = choose(extra.filter((ip) => contacted.some((text) => findIps(text)[0]?.ip === ip)));
  const ip = sure ?? extra.find(isLikely);
  return { ip: ip ?? null, isGuess: ip !== sure };
}

function clusterOfServices(
  hosts: readonly FoundHost[],
  stoppedOf: (host: FoundHost) => string | null,
): readonly FoundCluster[] {
  const running = (is: (unit: string) => boolean): readonly FoundHost[] =>
    hosts.filter((host) => [...host.survey.active, stoppedOf(host) ?? ""].some(is));
  const members = (list: readonly FoundHost[]): readonly FoundMember[] =>
    list.map(({ id }) => ({ host: id, podCidrs: [] }));
  const installer = installerOf("k3s");
  const [, agentUnit] = installer.units;
  const asAgent = running((unit) => unit === agentUnit);
  // Only its settings show the role of a unit with any other name.
  const asServer = running((unit) => unit !== agentUnit && distributionOfService(unit) === "k3s");
  const servers = asServer.filter(({ survey }) => readSettings(survey)?.role !== "agent");
  const agents = [...asAgent, ...asServer.filter((host) => !servers.includes(host))];
  if (servers.length === 0) return [];
  const networks = networksOf([...servers, ...agents], [], installer);
  const notes = { ...networks.notes, cluster: say.services };
  const etcd = servers.filter(({ state }) => state.etcdPeer !== undefined).map(({ id }) => id);
  return [
    {
      ...networks,
      notes,
      installer,
      version: "",
      servers: members(servers),
      agents: members(agents),
      etcd,
    },
  ];
}

const say = {
  services: "Guessed from the running services: kubectl did not answer on any server.",
  podCidr: "Guessed from the pod subnets of the nodes.",
  serviceCidr: ({ title }: Installer): string => `Guessed: the default of ${title}.`,
  vip: "Guessed: one server has this additional address.",
} as const;
