import { keySourceAt, type PathStep, parseChecked, parseNetwork, sourceAt } from "#formats/document/index.js";
import { splitSysctl } from "#formats/reading/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import {
  type Cluster,
  type ClusterMember,
  type ConfigurationFile,
  DISTRIBUTIONS,
  type Fleet,
  type FleetHost,
  type FleetSegment,
  groupBy,
  type HostFacts,
  hostId,
  type Issue,
  LISTED_FORMATS,
  linkName,
  type Port,
  roleOf,
  type Source,
  segmentId,
  withNetworks,
  withSlices,
  type Zone,
} from "#model/index.js";
import { type Family, IPV4, IPV6, parseIp, parseMac } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import { parseClusterNetworks } from "./cluster-networks.js";
import { findContradictions } from "./contradictions.js";
import { convertDevice, inOrder } from "./convert-device.js";
import { convertInvariant } from "./convert-invariant.js";
import { DEFAULT_POD_CIDR } from "./defaults.js";
import { deviceIssues } from "./device-issues.js";
import { say } from "./messages.js";
import { namingIssues } from "./naming-issues.js";
import { GUESSED_SEGMENTS } from "./released-guess.js";
import type { ClusterDocument, FleetDocument, HostDocument, MemberDocument } from "./schema.js";

/** Converts a schema-valid document into a fleet, in file order, and resolves its names. */
export function convertFleet(
  document: FleetDocument,
  tree: YamlTree,
): { readonly fleet: Fleet; readonly issues: readonly Issue[] } {
  const issues: Issue[] = [];
  const clusters = convertEach(document.clusters, (name, cluster) => convertCluster(name, cluster, tree));
  const hosts = convertEach(document.hosts, (name, host) =>
    withNodeProgram(convertHost(name, host, tree), clusters),
  );
  const known = hosts.map((host) => host.id);
  const segments = convertEach(document.segments, (name, segment) => convertSegment(name, segment, tree));
  const fleet: Fleet = {
    name: document.name,
    hosts: withHostFacts(hosts, segments, document).map((host) =>
      host.id === document.operator && isPersonal(host, clusters) ? { ...host, isWorkstation: true } : host,
    ),
    segments,
    clusters,
    zones: convertEach(document.zones, (name, zone) => convertZone(name, zone, tree)),
    operator: document.operator === undefined ? null : hostId(document.operator),
    invariants: (document.invariants ?? []).flatMap((invariant, index) => {
      const placeOf = (path: readonly PathStep[]): Source => sourceAt(tree, ["invariants", index, ...path]);
      return convertInvariant(invariant, known, placeOf, issues) ?? [];
    }),
    assumptions: [...(document.assumptions ?? []), ...assumeHarmless(document)],
    ...(document.assumptions?.includes(GUESSED_SEGMENTS) && { hasGuessedSegments: true }),
    ...(document.accept && { accept: document.accept }),
    ...(document.noNetworkSettings && { noNetworkSettings: document.noNetworkSettings }),
  };
  issues.push(
    ...sysctlIssues(document, tree),
    ...namingIssues(document, tree),
    ...deviceIssues(document, tree),
    ...findContradictions(fleet.invariants),
  );
  return { fleet, issues };
}

function isPersonal({ id, ssh, role }: FleetHost, clusters: readonly Cluster[]): boolean {
  return ssh === null && role === "other" && clusters.every((cluster) => roleOf(cluster, id) === null);
}

function convertEach<Entry, Value extends { readonly source: Source }>(
  entries: Readonly<Record<string, Entry>> | undefined,
  convert: (name: string, entry: Entry) => Value,
): readonly Value[] {
  return inOrder(Object.entries(entries ?? {}).map(([name, entry]) => convert(name, entry)));
}

function convertHost(name: string, host: HostDocument, tree: YamlTree): FleetHost {
  const path: readonly PathStep[] = ["hosts", name];
  const ipv6Sysctls = sysctlsOf(host, IPV6);
  return {
    id: hostId(name),
    role: host.role ?? "other",
    os: host.os ?? "other",
    ssh: host.ssh ?? null,
    ...(host.console === undefined ? {} : { console: host.console }),
    configuration: (host.configuration ?? [])
      .flatMap((entry, index) =>
        convertConfiguration(entry, keySourceAt(tree, [...path, "configuration", index])),
      )
      .filter(isListedFirst),
    ...(host.fileOwners && { fileOwners: host.fileOwners }),
    macs: new Map(
      Object.entries(host.macs ?? {}).flatMap(([link, text]) => {
        const mac = parseMac(text);
        return mac === null ? [] : [[linkName(link), mac] as const];
      }),
    ),
    sysctls: sysctlsOf(host, IPV4),
    ...(ipv6Sysctls.size > 0 && { ipv6Sysctls }),
    ...(host.device === undefined ? {} : { device: convertDevice(host, host.device, tree, path) }),
    source: keySourceAt(tree, path),
  };
}

function sysctlsOf({ sysctls = {} }: HostDocument, { sysctlPrefix }: Family): ReadonlyMap<string, number> {
  const own = Object.entries(sysctls).filter(([key]) => key.startsWith(sysctlPrefix));
  return new Map(own.map(([key, value]) => [key.slice(sysctlPrefix.length), value]));
}

function convertConfiguration(
  entry: NonNullable<HostDocument["configuration"]>[number],
  source: Source,
): readonly ConfigurationFile[] {
  return LISTED_FORMATS.flatMap((dialect) => {
    const path = entry[dialect];
    const at = entry.at === undefined ? {} : { at: entry.at };
    return path === undefined ? [] : [{ dialect, path: plainPath(path), ...at, source }];
  });
}

/** A file that is listed twice would be written twice. That is meant only if each entry names a place of its own. */
function isListedFirst(
  { dialect, path, at }: ConfigurationFile,
  index: number,
  all: readonly ConfigurationFile[],
): boolean {
  const isSamePlace = (other: ConfigurationFile): boolean => at === undefined || (other.at ?? at) === at;
  return (
    all.findIndex((other) => other.dialect === dialect && other.path === path && isSamePlace(other)) === index
  );
}

/** A path as file trees list it: without `./` and doubled slashes. */
function plainPath(path: string): string {
  return path.replace(/(?<=^|\/)(?:\.(?:\/|$)|\/)+/g, "") || ".";
}

/** k3s is the default, so its files have no mark. */
const MARKS = { k3s: {}, rke2: { program: "rke2" } } as const;

/** The `k3s` config format covers RKE2 files too; only the cluster shows which they are. */
function withNodeProgram(host: FleetHost, clusters: readonly Cluster[]): FleetHost {
  const [program] = clusters
    .filter((each) => roleOf(each, host.id) !== null)
    .flatMap((each) => DISTRIBUTIONS[each.distribution].program ?? []);
  if (program === undefined) return host;
  const configuration = host.configuration.map((file) =>
    file.dialect === "k3s" ? { ...file, ...MARKS[program] } : file,
  );
  return { ...host, configuration };
}

function convertSegment(
  name: string,
  segment: NonNullable<FleetDocument["segments"]>[string],
  tree: YamlTree,
): FleetSegment {
  const ports = segment.ports.map(({ host, link, vlan, nativeVlan }): Port => {
    const native = nativeVlan ?? (vlan ? undefined : segment.nativeVlan);
    const port = { host: hostId(host), link: linkName(link), ...(vlan && { vlan }) };
    return native ? { ...port, vlan: native, followsHost: true } : port;
  });
  const switchPorts = segment.ports.flatMap(({ host, link, switchPort }) =>
    switchPort === undefined ? [] : { host: hostId(host), link: linkName(link), name: String(switchPort) },
  );
  return {
    id: segmentId(name),
    ports,
    ...(switchPorts.length > 0 && { switchPorts }),
    mtu: segment.mtu ?? null,
    source: keySourceAt(tree, ["segments", name]),
  };
}

function convertCluster(name: string, cluster: ClusterDocument, tree: YamlTree): Cluster {
  const path: readonly PathStep[] = ["clusters", name];
  const members = (list: readonly MemberDocument[] | undefined, key: string): readonly ClusterMember[] =>
    (list ?? []).map((member, index) => convertMember(member, sourceAt(tree, [...path, key, index])));
  const { distribution = "k3s", backend } = cluster;
  const statesFlannel =
    !DISTRIBUTIONS[distribution].hasFlannel && backend !== undefined && backend !== "none";
  const usual: Cluster = {
    name,
    distribution,
    servers: members(cluster.servers, "servers"),
    agents: members(cluster.agents, "agents"),
    backend: backend ?? "vxlan",
    ...(statesFlannel && { statesFlannel }),
    podCidr: parseChecked(parseNetwork, DEFAULT_POD_CIDR),
    serviceCidr: parseChecked(parseNetwork, DISTRIBUTIONS[distribution].serviceCidr),
    vip: cluster.vip === undefined ? null : parseIp(cluster.vip),
    source: keySourceAt(tree, path),
  };
  const withPods = withNetworks(usual, "podCidr", parseClusterNetworks(cluster.podCidr));
  return withNetworks(withPods, "serviceCidr", parseClusterNetworks(cluster.serviceCidr));
}

function convertMember(member: MemberDocument, source: Source): ClusterMember {
  if (typeof member === "string") return { host: hostId(member), podCidr: null, source };
  return withSlices(
    { host: hostId(member.host), podCidr: null, source },
    parseClusterNetworks(member.podCidr),
  );
}

function convertZone(name: string, zone: NonNullable<FleetDocument["zones"]>[string], tree: YamlTree): Zone {
  return {
    name,
    prefix: parseChecked(parseNetwork, zone.prefix),
    roles: zone.roles,
    source: keySourceAt(tree, ["zones", name]),
  };
}

function sysctlIssues(document: FleetDocument, tree: YamlTree): readonly Issue[] {
  return Object.entries(document.hosts).flatMap(([name, host]) =>
    Object.keys(host.sysctls ?? {})
      .filter((key) => splitSysctl(key) === null)
      .map((key) => say.sysctlOutside(keySourceAt(tree, ["hosts", name, "sysctls", key]), key)),
  );
}

function assumeHarmless({ noNetworkSettings: names = [] }: FleetDocument): readonly string[] {
  return names.length === 0
    ? []
    : [`What was not read of ${quoted(names, names.length)} has no network settings.`];
}

/** The hosts, with the fleet's facts about each host attached to its files. */
function withHostFacts(
  hosts: readonly FleetHost[],
  segments: readonly FleetSegment[],
  document: FleetDocument,
): readonly FleetHost[] {
  const wired = groupBy(
    segments.flatMap(({ ports }) => ports),
    (port) => port.host,
  );
  return hosts.map((host) => {
    const stated = document.hosts[host.id];
    const drivers = new Map(Object.entries(stated?.drivers ?? {}));
    const names = new Set([
      ...(wired.get(host.id) ?? []).map(({ link }) => link),
      ...host.macs.keys(),
      ...[...drivers.keys()].map(linkName),
    ]);
    const facts: HostFacts = {
      id: host.id,
      os: host.os,
      versions: Object.fromEntries(
        Object.entries(stated?.versions ?? {}).map(([program, version]) => [program, String(version)]),
      ),
      ports: [...names].map((name) => ({
        name,
        mac: host.macs.get(name) ?? null,
        driver: drivers.get(name) ?? null,
      })),
      ...(host.configuration.length > 1
        ? { entries: host.configuration.map(({ dialect, path }) => ({ dialect, path })) }
        : {}),
      ...(document.noNetworkSettings && { noNetworkSettings: document.noNetworkSettings }),
    };
    return { ...host, configuration: host.configuration.map((file) => ({ ...file, host: facts })) };
  });
}
