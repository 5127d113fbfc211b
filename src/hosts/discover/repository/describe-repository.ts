import type { HostRole } from "#model/index.js";
import { type Ip, isIPv6, parseIpCidr } from "#model/ip/index.js";
import { nameGroups } from "../describe-fleet.js";
import {
  compact,
  type DescribedFleet,
  mapOf,
  mapTrees,
  type TreeComment,
  type TreeMap,
  unlessEmpty,
} from "../fleet-file/described.js";
import { type KnownFleet, readKnownFleet } from "../fleet-file/known-fleet.js";
import { describeEntries, type Repository, type SkippedFile } from "./candidate.js";
import { chooseHosts } from "./choose-hosts.js";
import { addRuleFiles } from "./find-rules.js";
import { guessClusters } from "./guess-clusters.js";
import { type GuessedGateway, guessGateways } from "./guess-gateways.js";
import { type GuessedNetwork, guessNetworks } from "./guess-networks.js";
import { type GuessedSegment, guessSegments, portKey } from "./guess-segments.js";
import { addressesIn } from "./legs.js";
import { say } from "./messages.js";
import { unusedName, validName } from "./name-files.js";
import type { ReadCandidate } from "./read-candidate.js";

/** What a later run needs in order to tell the operator's edits from its own. */
export interface RepositoryFindings {
  readonly fleet: DescribedFleet;
  /** null if no run has searched the files. */
  readonly skipped: readonly SkippedFile[] | null;
}

/** All that was found in a repository. */
export interface DescribedRepository extends RepositoryFindings {
  readonly skipped: readonly SkippedFile[];
  readonly hosts: readonly ReadCandidate[];
  readonly segments: ReadonlyMap<string, GuessedSegment>;
  readonly networks: readonly GuessedNetwork[];
  readonly gateways: readonly GuessedGateway[];
}

/** Describes the hosts of a repository in fleet file format, with a comment on every guess. */
export function describeRepository(
  repository: Repository,
  known: KnownFleet,
  last: RepositoryFindings | null,
): DescribedRepository {
  const listed = known.hosts.map(({ name, paths = [] }) => ({ name, paths }));
  const written = Object.keys(mapOf(last?.fleet.tree["hosts"]));
  const deleted = written.filter((name) => !listed.some((host) => host.name === name));
  const chosen = chooseHosts(repository, { listed, deleted, skipped: last?.skipped ?? null });
  const { hosts, unread } = addRuleFiles(repository, chosen.hosts);
  const isListed = ({ path }: SkippedFile): boolean => listed.some(({ paths }) => paths.includes(path));
  const skipped = [...chosen.skipped, ...unread.filter((file) => !isListed(file))];
  const networks = guessNetworks(hosts);
  const gateways = findGateways(
    hosts,
    networks,
    known.hosts.filter(({ name }) => !written.includes(name)),
    known.hosts.length === 0 || last?.skipped === null
      ? null
      : addressesOf(readKnownFleet(last?.fleet.tree).hosts),
  );
  const segments = nameGroups(guessSegments(hosts, networks, gateways), ({ ports }) => ports.map(portKey), {
    known: new Map([...known.segments].map(([name, ports]) => [name, ports.map(portKey)])),
    names: ({ name }) => name,
  });
  const parts = { hosts, networks, segments, gateways, skipped };
  return { ...parts, fleet: describeParts(parts, repository.name, known) };
}

function describeParts(
  { hosts, networks, segments, gateways, skipped }: Omit<DescribedRepository, "fleet">,
  title: string,
  known: KnownFleet,
): DescribedFleet {
  const clusters = nameGroups(guessClusters(hosts), ({ servers, agents }) => [...servers, ...agents], {
    known: known.clusters,
    names: ({ distribution }) => distribution,
  });
  const nodes = new Set([...clusters.values()].flatMap(({ servers, agents }) => [...servers, ...agents]));
  const hops = new Set(
    networks
      .flat()
      .flatMap(({ routes, addresses }) =>
        routes.map(({ gateway }) => gateway).filter((gateway) => !addresses.some(({ ip }) => ip === gateway)),
      ),
  );
  const roles = new Map(
    hosts.map((host) => [host, nodes.has(host.name) ? "node" : roleOf(host, hops)] as const),
  );
  const tree = compact({
    version: 1,
    name: title,
    hosts: Object.fromEntries([
      ...[...roles].map(([host, role]) => [host.name, describeHost(host, role, hops)]),
      ...gateways.map(({ name, device }) => [name, { role: "router", device }]),
    ]),
    segments: mapTrees(segments, ({ ports }) => ({ ports })),
    clusters: unlessEmpty(
      mapTrees(clusters, (one) =>
        compact({ ...one, agents: one.agents.length > 0 ? one.agents : undefined }),
      ),
    ),
    assumptions: [say.assumption, ...assumeUnused(skipped), ...assumeListed(hosts)],
  });
  const comments = [
    ...hosts.flatMap((host) => noteOfHost(host, hops)),
    ...gateways.map(({ name, note }) => ({
      path: ["hosts", name],
      text: note,
    })),
    ...[...segments].map(([name, segment]) => ({ path: ["segments", name], text: segment.note })),
    ...[...clusters.keys()].map((name) => ({ path: ["clusters", name], text: say.cluster })),
  ];
  return { tree, comments, isFromFiles: true };
}

/** `others` are the hosts and devices that the operator has added, and `earlier` the addresses of those that were guessed. */
function findGateways(
  hosts: readonly ReadCandidate[],
  networks: readonly GuessedNetwork[],
  others: KnownFleet["hosts"],
  earlier: readonly Ip[] | null,
): readonly GuessedGateway[] {
  const owned = [
    ...hosts.flatMap(({ configuration }) => addressesIn(configuration).map(({ ip }) => ip)),
    ...addressesOf(others),
  ];
  const names = new Set([...hosts, ...others].map(({ name }) => name));
  return guessGateways(networks, new Set(owned), earlier).map((one) => ({
    ...one,
    name: unusedName(validName(one.name), names),
  }));
}

function addressesOf(devices: KnownFleet["hosts"]): readonly Ip[] {
  return devices.flatMap(({ addresses }) => addresses.flatMap((text) => parseIpCidr(text)?.address ?? []));
}

/** These may be real faults, so every verdict names them. */
function assumeUnused(skipped: readonly SkippedFile[]): readonly string[] {
  const faulty = skipped.filter(({ reason }) => reason === "same-address" || reason === "unreadable");
  const rules = skipped.flatMap(({ reason, path }) => (reason === "firewall" ? path : []));
  const unsupported = skipped.flatMap(({ reason, path }) => (reason === "unsupported" ? path : []));
  const remote = skipped.flatMap(({ reason, system, path }) =>
    reason === "other-site" ? (system ?? path) : [],
  );
  return [
    ...(remote.length === 0 ? [] : [say.remote(remote)]),
    ...(unsupported.length === 0 ? [] : [say.unsupported(unsupported)]),
    ...(faulty.length === 0 ? [] : [say.unused(faulty.map(({ system, path }) => system ?? path))]),
    ...(rules.length === 0 ? [] : [say.unreadRules(rules)]),
  ];
}

function assumeListed(hosts: readonly ReadCandidate[]): readonly string[] {
  const hasRules = hosts.some(({ entries }) => entries.some(({ dialect }) => dialect === "netfilter"));
  return [
    ...(hasRules ? [say.loadedRules] : []),
    ...(hosts.some(({ os, isDeclared }) => os === "nixos" && !isDeclared) ? [say.wholeModules] : []),
  ];
}

function roleOf({ os, legs }: ReadCandidate, hops: ReadonlySet<Ip>): HostRole {
  if (os === "proxmox") return "hypervisor";
  const isGateway = legs.some(({ addresses }) => addresses.some(({ ip }) => hops.has(ip)));
  return isGateway || os === "openwrt" ? "router" : "other";
}

/** Other hosts route through it, and its sysctls are rarely in the repository. NixOS and OpenWrt have theirs in the files. */
function forwardingOf({ os, legs }: ReadCandidate, hops: ReadonlySet<Ip>): TreeMap | undefined {
  if (os === "nixos" || os === "openwrt") return undefined;
  const used = legs.flatMap(({ addresses }) => addresses.filter(({ ip }) => hops.has(ip)));
  return unlessEmpty(
    Object.fromEntries(
      used.map(({ ip }) => [isIPv6(ip) ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward", 1]),
    ),
  );
}

function describeHost(host: ReadCandidate, role: HostRole, hops: ReadonlySet<Ip>): TreeMap {
  const { os, ssh, unnamed } = host;
  const ofNics = (key: "mac" | "driver"): TreeMap | undefined =>
    unlessEmpty(compact(Object.fromEntries(unnamed.map((port) => [port.name, port[key] ?? undefined]))));
  return compact({
    role,
    os,
    ssh,
    configuration: describeEntries(host),
    macs: ofNics("mac"),
    drivers: ofNics("driver"),
    sysctls: forwardingOf(host, hops),
  });
}

function noteOfHost(host: ReadCandidate, hops: ReadonlySet<Ip>): readonly TreeComment[] {
  const { name, notes, unnamed } = host;
  const lines = [
    ...notes,
    ...(forwardingOf(host, hops) ? [say.role] : []),
    ...(unnamed.length > 0 ? [say.unnamed(unnamed.map((port) => port.name))] : []),
  ];
  return lines.length === 0 ? [] : [{ path: ["hosts", name], text: lines.join("\n") }];
}
