import { findLosses, findLostLinks, type LostLink } from "#edit/pins/index.js";
import { findMissingHelpers } from "#formats/ifupdown/index.js";
import {
  addressesOfLink,
  etcOf,
  type FleetHost,
  type HostId,
  isNetworkEntry,
  type LinkName,
  linkOf,
  networkOf,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { contains, findIps, formatIp, isIPv6 } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { filesOfEntry, type Network, type OpenedChange } from "#simulate/boot/index.js";
import { risk } from "./messages.js";
import { leasingLinks, listOfKubeVip, statedIps, statedOperations } from "./stated.js";

/** What a change of files relies on, and only the operator can check. `live` is the hosts' state, if it was collected. */
export function findRisks(
  ends: OpenedChange,
  live = ends.before.directory === undefined ? undefined : ends.before.snapshot,
): readonly Caveat[] {
  const hosts = (ends.after.fleet?.hosts ?? []).filter(({ id }) => ends.before.configurations.has(id));
  const messages = new Set([
    ...hosts.flatMap((host) => nameHelpers(ends, host)),
    ...findLostLinks(ends).flatMap((lost) => nameMoveRisks(ends, lost, live)),
    ...hosts.flatMap((host) => nameLeaseRisks(ends, host, live)),
  ]);
  return [
    ...[...messages].map((message) => ({ kind: "request", message }) as const),
    ...findLeftPrefixes(ends, hosts),
  ];
}

function nameHelpers({ before, after }: NetworkEnds, { id, configuration }: FleetHost): readonly string[] {
  const entry = configuration.find(({ dialect }) => dialect === "ifupdown");
  const old = before.snapshot.hosts.get(id);
  if (entry === undefined || old === undefined || before.tree === null) return [];
  const added = statedOperations(after, id).flatMap((each) =>
    each.kind === "link-add" && linkOf(old, each.link.name) === null ? each.link : [],
  );
  if (added.length === 0) return [];
  return findMissingHelpers({ ...before.tree, host: entry.host }, entry.path, added).map(risk.helper);
}

function nameMoveRisks(
  { before, after }: NetworkEnds,
  move: LostLink,
  live: Snapshot | undefined,
): readonly string[] {
  const { host, link, to } = move;
  const old = before.snapshot.hosts.get(host);
  if (to === null || old === undefined) return [];
  const hasNewMac = !live?.hosts.has(host) && linkOf(old, to) === null && lacksMac(after, host, to);
  const movesLease = leasingLinks(before, host).includes(link) && leasingLinks(after, host).includes(to);
  const vips = (before.fleet?.clusters ?? [])
    .flatMap((cluster) => (roleOf(cluster, host) === "server" ? (cluster.vip ?? []) : []))
    .filter((vip) => !listOfKubeVip(before, host).includes(vip))
    .filter((vip) => addressesOfLink(old, link).some((own) => contains(networkOf(own), vip)));
  return [
    ...(hasNewMac ? [risk.unknownMac(link, to)] : []),
    ...(movesLease ? [risk.lease(to)] : []),
    ...vips.map((vip) => risk.vip(formatIp(vip), move)),
  ];
}

/** Whether the files create a bond or bridge of this name, and give it no MAC address. */
function lacksMac(network: Network, host: HostId, name: LinkName): boolean {
  const operations = statedOperations(network, host);
  const [link] = operations.flatMap((each) =>
    each.kind === "link-add" && each.link.name === name ? each.link : [],
  );
  const isSet =
    link?.mac !== null || operations.some((each) => each.kind === "link-mac" && each.link === name);
  return !isSet && (link.type.kind === "bond" || link.type.kind === "bridge");
}

function nameLeaseRisks(
  { before, after }: NetworkEnds,
  host: FleetHost,
  live: Snapshot | undefined,
): readonly string[] {
  const { id } = host;
  const had = leasingLinks(before, id);
  const has = leasingLinks(after, id);
  const state = live?.hosts.get(id) ?? before.snapshot.hosts.get(id);
  if (had.join() === has.join() || state === undefined) return [];
  const old = statedIps(before, id);
  const next = statedIps(after, id);
  const fixed = state.addresses.filter(
    ({ link, ip }) => had.includes(link) && !old.includes(ip) && next.includes(ip),
  );
  const leased = state.addresses.filter(
    ({ link, ip }) => has.includes(link) && old.includes(ip) && !next.includes(ip),
  );
  const losesDns = has.length === 0 && state.resolver?.isGenerated !== false && !statesDns(after, host);
  return [
    ...fixed.map(({ ip }) => risk.keepFree(id, formatIp(ip))),
    ...leased.map(({ ip }) => risk.mayMove(id, formatIp(ip))),
    ...(losesDns ? [risk.unknownDns(id)] : []),
  ];
}

function statesDns({ tree, configurations }: Network, host: FleetHost): boolean {
  if (tree === null || tree.read(`${etcOf(host)}/resolv.conf`) !== null) return true;
  return (configurations.get(host.id)?.dns ?? []).some(
    ({ role, servers }) => role === "client" && servers.length > 0,
  );
}

/** The lines of the new network files that still have an IPv6 subnet which all hosts leave, such as one that a router advertises. */
function findLeftPrefixes({ before, after }: NetworkEnds, hosts: readonly FleetHost[]): readonly Caveat[] {
  const { tree } = after;
  if (tree === null || !hosts.some(({ id }) => statedIps(before, id).some(isIPv6))) return [];
  const { moves, isAbandoned } = findLosses(before, after);
  if (![...moves.keys()].some(isIPv6)) return [];
  const isStale = (line: string): boolean =>
    findIps(line.replace(/#.*/, "")).some(({ ip }) => isIPv6(ip) && isAbandoned(ip));
  const paths = hosts
    .flatMap(({ configuration }) => configuration.filter(isNetworkEntry))
    .flatMap((entry) => filesOfEntry(tree, entry));
  const places = [...new Set(paths)].flatMap((path) =>
    (tree.read(path) ?? "").split("\n").flatMap((line, at) => (isStale(line) ? `${path}:${at + 1}` : [])),
  );
  if (places.length === 0) return [];
  return [{ kind: "request", message: risk.leftPrefix(places), notCovered: "hard-coded addresses" }];
}
