import {
  type ConfigFormat,
  FORMAT_FACTS,
  FORMAT_NAMES,
  factsOfService,
  findMarkedOwners,
  groupBy,
  type HostId,
  type HostRole,
  isSpareNic,
  type Link,
  lastingIpv6,
} from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { cablesOf } from "./cables.js";
import { chooseConfiguration } from "./choose-configuration.js";
import { describeDevice, noteOfDevice } from "./describe-device.js";
import { type FoundCluster, type FoundMember, findClusters, hostsOf } from "./find-clusters.js";
import { type FoundSegment, findSegments } from "./find-segments.js";
import {
  compact,
  type DescribedFleet,
  mapOf,
  mapTrees,
  type Tree,
  type TreeComment,
  type TreeMap,
  unlessEmpty,
} from "./fleet-file/described.js";
import { joinConfiguration } from "./fleet-file/join-configuration.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundFleet, FoundHost } from "./found.js";
import { findGuestTags } from "./guest-tags.js";
import { findMissedNodes, type MissedNode } from "./missed-nodes.js";
import { platformOf, roleOf } from "./platform.js";
import { stoppedUnitOf } from "./stopped-nodes.js";

/** Describes the findings in fleet file format, with a comment on every guess. `name` is used if the fleet has none. */
export function describeFleet(found: FoundFleet, known: KnownFleet, name: string): DescribedFleet {
  const clusters = findClusters(found, known.clusters);
  const members = new Set(clusters.flatMap(hostsOf));
  const wiring = findSegments(found);
  const segments = nameGroups(wiring.segments, portsOf, {
    known: new Map([...known.segments].map(([id, ports]) => [id, portsOf({ ports })])),
    names: segmentNames(found),
  });
  const named = nameGroups(clusters, hostsOf, {
    known: known.clusters,
    names: ({ installer }) => installer.title.toLowerCase(),
  });
  const hosts = found.hosts.map(
    (host) => [host.id, describeHost(host, roleOf(host, members.has(host.id), found.hosts), known)] as const,
  );
  const guests = findGuestTags(found.hosts);
  const missed = findMissedNodes(found.hosts, clusters);
  return {
    tree: compact({
      version: 1,
      name,
      // Release 0.4.0 wrote this key, and a merge would remove what is no longer found.
      operator: known.operator ?? undefined,
      hosts: Object.fromEntries([
        ...hosts,
        ...found.devices.map((one) => {
          const isMember = members.has(one.id);
          return [one.id, describeDevice(one, { known, isMember, guests })] as const;
        }),
      ]),
      segments: unlessEmpty(mapTrees(segments, describeSegment)),
      clusters: unlessEmpty(mapTrees(named, describeCluster)),
    }),
    comments: [
      ...found.hosts.flatMap((host) => notesOfHost(host, missed, known.operator)),
      ...found.devices.map((one) => ({ path: ["hosts", one.id], text: noteOfDevice(one) })),
      ...(wiring.notes.length > 0 ? [{ path: ["segments"], text: wiring.notes.join("\n") }] : []),
      ...[...named].flatMap(([key, cluster]) => notesOfCluster(key, cluster)),
    ],
  };
}

/** The path of the copies of a host's files, relative to the fleet file. */
export function copyOf(host: HostId, path: string): string {
  return `hosts/${host}${path}`;
}

/** A host's `configuration`. */
export function configurationOf({ id, survey, ownFiles }: FoundHost): readonly Tree[] {
  const { files } = chooseConfiguration(survey, ownFiles !== undefined);
  // Only `at` tells `apply` that these modules are the host's own, which it must build there and write.
  const copies = files.map(({ dialect, at }) => ({
    [dialect]: copyOf(id, at),
    ...(dialect === "nixos" && { at: survey.linkedFlake ?? at }),
  }));
  return ownFiles === undefined ? copies : joinConfiguration(ownFiles, copies);
}

/** The config formats of a `configuration`, each once. */
export function formatsOf(configuration: readonly Tree[]): readonly ConfigFormat[] {
  const keys = new Set(configuration.flatMap((entry) => Object.keys(mapOf(entry))));
  return [...keys].flatMap((key) => FORMAT_NAMES.filter((format) => format === key));
}

function describeHost(host: FoundHost, role: HostRole, known: KnownFleet): TreeMap {
  const configuration = configurationOf(host);
  return compact({
    role,
    os: platformOf(host.survey),
    ssh: host.ssh ?? undefined,
    configuration: configuration.length === 0 ? undefined : configuration,
    fileOwners: unlessEmpty(describeFormerOwners(host)),
    macs: unlessEmpty(Object.fromEntries(host.macs)),
    drivers: unlessEmpty(describeDrivers(host)),
    versions: unlessEmpty(describeVersions(host, configuration)),
    sysctls: unlessEmpty(sysctlsOf(host, stoppedUnitOf(host, known.clusters))),
  });
}

/** `fileOwners` of a host: the programs that have left their marks on its files, but are turned off. */
function describeFormerOwners({ survey: { files, disowned = [] } }: FoundHost): TreeMap {
  const marked = new Set<string>([...files].flatMap(([path, text]) => findMarkedOwners(path, text)));
  return Object.fromEntries(disowned.filter((owner) => marked.has(owner)).map((owner) => [owner, false]));
}

/** Sysctls that packages and installers set without any network configuration. The kernel's default is 0. */
const PACKAGED = ["conf.all.rp_filter", "conf.default.rp_filter"];

function sysctlsOf({ state, survey }: FoundHost, stopped: string | null): TreeMap {
  // OpenWrt and k3s nodes forward without being configured to.
  const isExpected =
    survey.os === "openwrt" ||
    [...survey.active, stopped ?? ""].some((unit) => factsOfService(unit).hasFlannel);
  const isForwarding = state.sysctls.get("ip_forward") === 1 && !isExpected;
  const keys = isForwarding ? ["ip_forward", ...PACKAGED] : PACKAGED;
  const forwardsIpv6 =
    !isExpected &&
    state.ipv6?.sysctls.get("conf.all.forwarding") === 1 &&
    lastingIpv6(state.ipv6.addresses).length > 0;
  const ipv4 = Object.fromEntries(
    keys.flatMap((key) => {
      const value = state.sysctls.get(key) ?? 0;
      const assumed = survey.os === "nixos" && key === "conf.default.rp_filter" ? 2 : 0;
      return value === 0 && assumed === 0 ? [] : [[`net.ipv4.${key}`, value] as const];
    }),
  );
  return forwardsIpv6 ? { ...ipv4, "net.ipv6.conf.all.forwarding": 1 } : ipv4;
}

function notesOfHost(
  host: FoundHost,
  missed: readonly MissedNode[],
  operator: string | null,
): readonly TreeComment[] {
  const { id, survey, state, ownFiles } = host;
  const notes = isOnlyRead(host, operator)
    ? [ONLY_READ]
    : chooseConfiguration(survey, ownFiles !== undefined).notes;
  const idle = cablesOf(state, survey).filter(
    ({ name, hasCarrier }) => !hasCarrier || isSpareNic(state, name),
  );
  const words = [...groupBy(idle, whyIdle)].map(
    ([why, same]) => `${why}: ${same.map(({ name }) => name).join(", ")}.`,
  );
  const cluster = missed.flatMap((one) => (one.id === id ? [one.text] : []));
  const text = [...notes, ...words, ...cluster].join("\n");
  return text === "" ? [] : [{ path: ["hosts", id], text }];
}

/** Whether a host is the operator's own machine, runs no node, and has no config files that this user can read. */
export function isOnlyRead(host: FoundHost, operator: string | null): boolean {
  const { id, ssh, survey } = host;
  return id === operator && ssh === null && survey.enabled.size + configurationOf(host).length === 0;
}

const ONLY_READ =
  "A workstation. Plans protect its connections and do not change it, so it needs no config files.";

function whyIdle({ isUp, hasCarrier }: Link): string {
  return isUp && !hasCarrier ? "No carrier" : `${isUp ? "Unused" : "Down"}, so the cabling is unknown`;
}

function portsOf({ ports }: FoundSegment): readonly string[] {
  return ports.map(({ host, link }) => `${host} ${link}`);
}

/** A segment with a single host is that host's uplink if its default route uses it. */
function segmentNames({ hosts }: FoundFleet): (segment: FoundSegment) => string {
  return ({ ports }) => {
    const [port, ...others] = ports;
    const host = hosts.find(({ id }) => id === port?.host);
    const isFix =
      host &&
      inBothFamilies(host.state).routes.some(
        ({ destination, link }) => destination.length === 0 && link === port?.link,
      );
    return others.length === 0 && isFix === true && hosts.length > 1 ? "wan" : "lan";
  };
}

function describeSegment({ ports }: FoundSegment): TreeMap {
  return { ports: ports.map(({ host, link, vlan }) => compact({ host, link, vlan })) };
}

function describeCluster(cluster: FoundCluster): TreeMap {
  const { servers, agents, backend, podCidrs, serviceCidrs, vip, installer } = cluster;
  return compact({
    distribution: installer.distribution,
    servers: servers.map(describeMember),
    agents: agents.length === 0 ? undefined : agents.map(describeMember),
    backend: backend ?? undefined,
    podCidr: podCidrs.map(formatPrefix).join() || undefined,
    serviceCidr: serviceCidrs.map(formatPrefix).join() || undefined,
    vip: vip === null ? undefined : formatIp(vip),
  });
}

function describeMember({ host, podCidrs }: FoundMember): Tree {
  return podCidrs.length === 0 ? host : { host, podCidr: podCidrs.map(formatPrefix).join() };
}

function notesOfCluster(name: string, cluster: FoundCluster): readonly TreeComment[] {
  const { installer, version, cni, etcd, notes } = cluster;
  const facts = [
    `${installer.title}${version === "" ? "" : ` ${version}`}`,
    `pod network: ${cni}`,
    etcd.length === 0 ? "no etcd member found" : `etcd: ${etcd.join(", ")}`,
  ];
  const { cluster: guess, ...byKey } = notes;
  return [
    {
      path: ["clusters", name],
      text: [`${facts.join("; ")}.`, ...(guess === undefined ? [] : [guess])].join("\n"),
    },
    ...Object.entries(byKey).map(([key, text]) => ({ path: ["clusters", name, key], text })),
  ];
}

/** `versions` of a host: those of the programs that read its files. */
function describeVersions({ survey }: FoundHost, configuration: readonly Tree[]): TreeMap {
  const programs = new Set<string>(
    formatsOf(configuration).flatMap((format) => FORMAT_FACTS[format].programs),
  );
  return Object.fromEntries(Object.entries(survey.versions).filter(([program]) => programs.has(program)));
}

/** `Driver=` of systemd, `driver:` of netplan, and the same in Nix, outside of comments. */
const BY_DRIVER = /^[^#\n]*(?<![\w-])driver"?[ \t]*[:=]/im;

/** `drivers` of a host. If a copied file matches by driver, all ports are listed, since that also shows which ports do not match. */
function describeDrivers({ survey, macs }: FoundHost): TreeMap {
  if (![...survey.files.values()].some((text) => BY_DRIVER.test(text))) return {};
  const ports = new Set<string>(macs.keys());
  return Object.fromEntries([...survey.drivers].filter(([link, driver]) => ports.has(link) && driver !== ""));
}

/** How groups are named. */
interface GroupNames<T> {
  /** The members of each group, by its name in the fleet file. */
  readonly known: ReadonlyMap<string, readonly string[]>;
  readonly names: (group: T) => string;
}

/**
 * Names segments or clusters in order. Each gets the name of the group in the file that shares a member with it, or else an unused
 * name.
 */
export function nameGroups<T>(
  groups: readonly T[],
  membersOf: (group: T) => readonly string[],
  { known, names }: GroupNames<T>,
): ReadonlyMap<string, T> {
  const named = new Map<string, T>();
  const open: T[] = [];
  for (const group of groups) {
    const members = membersOf(group);
    const shared = ([, one]: readonly [string, readonly string[]]): number =>
      one.filter((member) => members.includes(member)).length;
    const best = [...known]
      .filter((entry) => !named.has(entry[0]) && shared(entry) > 0)
      .sort((a, b) => shared(b) - shared(a))[0];
    if (best === undefined) open.push(group);
    else named.set(best[0], group);
  }
  for (const group of open) {
    const base = names(group);
    let name = base;
    for (let number = 2; named.has(name) || known.has(name); number += 1) name = `${base}-${number}`;
    named.set(name, group);
  }
  return named;
}
