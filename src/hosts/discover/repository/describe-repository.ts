import { distinctBy, type HostRole } from "#model/index.js";
import { type Ip, parseIpCidr } from "#model/ip/index.js";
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
import type { KnownFleet } from "../fleet-file/known-fleet.js";
import type { Repository, SkippedFile } from "./candidate.js";
import { chooseHosts } from "./choose-hosts.js";
import { guessClusters } from "./guess-clusters.js";
import { type GuessedGateway, guessGateways } from "./guess-gateways.js";
import { type GuessedSegment, guessSegments, subnetsOf } from "./guess-segments.js";
import { addressesIn } from "./legs.js";
import { say } from "./messages.js";
import { unusedName, validName } from "./name-files.js";
import type { ReadCandidate } from "./read-candidate.js";

/** What a later run needs in order to tell the operator's edits from its own. */
export interface RepositoryFindings {
  readonly fleet: DescribedFleet;
  readonly skipped: readonly SkippedFile[];
}

/** All that was found in a repository. */
export interface DescribedRepository extends RepositoryFindings {
  readonly hosts: readonly ReadCandidate[];
  readonly segments: ReadonlyMap<string, GuessedSegment>;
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
  const { hosts, skipped } = chooseHosts(repository, { listed, deleted, skipped: last?.skipped ?? null });
  const groups = guessSegments(hosts);
  const gateways = findGateways(
    hosts,
    groups,
    known.hosts.filter(({ name }) => !written.includes(name)),
  );
  const segments = nameGroups(groups, (segment) => portsOf(segment, []).map(keyOf), {
    known: new Map([...known.segments].map(([name, ports]) => [name, ports.map(keyOf)])),
    names: segmentName,
  });
  return {
    fleet: describeParts({ hosts, segments, gateways }, repository.name, known),
    skipped,
    hosts,
    segments,
    gateways,
  };
}

function keyOf({ host, link }: { readonly host: string; readonly link: string }): string {
  return `${host} ${link}`;
}

function segmentName(segment: GuessedSegment): string {
  const [subnet] = subnetsOf(segment);
  return subnet === undefined ? "dhcp" : `net-${subnet.replace(/:*\/\d+$/, "").replaceAll(/[.:]+/g, "-")}`;
}

function describeParts(
  { hosts, segments, gateways }: Omit<DescribedRepository, keyof RepositoryFindings>,
  title: string,
  known: KnownFleet,
): DescribedFleet {
  const clusters = nameGroups(guessClusters(hosts), ({ servers, agents }) => [...servers, ...agents], {
    known: known.clusters,
    names: ({ distribution }) => distribution,
  });
  const nodes = new Set([...clusters.values()].flatMap(({ servers, agents }) => [...servers, ...agents]));
  const hops = new Set(
    [...segments.values()].flat().flatMap(({ routes }) => routes.map(({ gateway }) => gateway)),
  );
  const roles = new Map(
    hosts.map((host) => [host, nodes.has(host.name) ? "node" : roleOf(host, hops)] as const),
  );
  const tree = compact({
    version: 1,
    name: title,
    hosts: Object.fromEntries([
      ...[...roles].map(([host, role]) => [host.name, describeHost(host, role)]),
      ...gateways.map(({ name, device }) => [name, { role: "router", device }]),
    ]),
    segments: mapTrees(segments, (segment) => ({ ports: portsOf(segment, gateways) })),
    clusters: unlessEmpty(
      mapTrees(clusters, (one) =>
        compact({ ...one, agents: one.agents.length > 0 ? one.agents : undefined }),
      ),
    ),
    assumptions: [say.assumption],
  });
  const comments = [
    ...[...roles].flatMap(([host, role]) => noteOfHost(host, role)),
    ...gateways.map(({ name, isInternet }) => ({
      path: ["hosts", name],
      text: isInternet ? say.internet : say.gateway,
    })),
    ...[...segments].map(([name, segment]) => ({ path: ["segments", name], text: noteOfSegment(segment) })),
    ...[...clusters.keys()].map((name) => ({ path: ["clusters", name], text: say.cluster })),
  ];
  return { tree, comments, isFromFiles: true };
}

/** `others` are the hosts and devices that the operator has added. */
function findGateways(
  hosts: readonly ReadCandidate[],
  segments: readonly GuessedSegment[],
  others: KnownFleet["hosts"],
): readonly GuessedGateway[] {
  const owned = [
    ...hosts.flatMap(({ configuration }) => addressesIn(configuration).map(({ ip }) => ip)),
    ...others.flatMap(({ addresses }) => addresses.flatMap((text) => parseIpCidr(text)?.address ?? [])),
  ];
  const names = new Set([...hosts, ...others].map(({ name }) => name));
  return guessGateways(segments, new Set(owned)).map((one) => ({
    ...one,
    name: unusedName(validName(one.name), names),
  }));
}

function portsOf(
  segment: GuessedSegment,
  gateways: readonly GuessedGateway[],
): readonly { readonly host: string; readonly link: string }[] {
  const own = segment.flatMap(({ host, ports }) => ports.map((link) => ({ host, link })));
  return [
    ...distinctBy(own, keyOf),
    ...gateways.flatMap(({ name, links }) => {
      const link = links.get(segment);
      return link === undefined ? [] : { host: name, link };
    }),
  ];
}

function roleOf({ os, legs }: ReadCandidate, hops: ReadonlySet<Ip>): HostRole {
  if (os === "proxmox") return "hypervisor";
  const isGateway = legs.some(({ addresses }) => addresses.some(({ ip }) => hops.has(ip)));
  return isGateway || os === "openwrt" ? "router" : "other";
}

function describeHost({ os, ssh, entries, unnamed }: ReadCandidate, role: HostRole): TreeMap {
  const ofNics = (key: "mac" | "driver"): TreeMap | undefined =>
    unlessEmpty(compact(Object.fromEntries(unnamed.map((port) => [port.name, port[key] ?? undefined]))));
  return compact({
    role,
    os,
    ssh,
    configuration: entries.map(({ dialect, path }) => ({ [dialect]: path })),
    macs: ofNics("mac"),
    drivers: ofNics("driver"),
  });
}

function noteOfHost({ name, notes, unnamed, os }: ReadCandidate, role: HostRole): readonly TreeComment[] {
  const lines = [
    ...notes,
    ...(role === "router" && os === "nixos" ? [say.role] : []),
    ...(unnamed.length > 0 ? [say.unnamed(unnamed.map((port) => port.name))] : []),
  ];
  return lines.length === 0 ? [] : [{ path: ["hosts", name], text: lines.join("\n") }];
}

function noteOfSegment(segment: GuessedSegment): string {
  const subnets = subnetsOf(segment);
  const leased = segment.filter(({ addresses }) => addresses.length === 0).map(({ host }) => host);
  return [
    ...(subnets.length > 0 ? [say.subnet(subnets)] : []),
    ...(leased.length > 0 ? [say.leased(leased)] : []),
  ].join("\n");
}
