import { addNewEntries, findFirewalldFiles, withoutSecrets } from "#formats/firewalld/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { type FleetHost, type HostId, overlayTree, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { findFirewalldChanges, isOfFirewalld } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import {
  type FirewallOpening,
  type Network,
  type OpenedChange,
  readFormat,
  readHost,
} from "#simulate/boot/index.js";
import { listBlocked } from "./blocked-needs.js";
import { findNewlyClosed } from "./closed-ports.js";
import { findRuleDifferences } from "./differences.js";
import { withRulesOf } from "./with-rules.js";

type Openings = ReadonlyMap<HostId, FirewallOpening>;

/**
 * The same change, from a start at which firewalld also has the sources, interfaces and ports of the target. Null if the change does
 * not need that, or if those rules would block traffic that works now. On these hosts, the rules of the files replace collected ones.
 */
export function openFirewalls(ends: OpenedChange): OpenedChange | null {
  const { before, after } = ends;
  const found = (after.fleet?.hosts ?? []).flatMap((host) => {
    const opening = findOpening(host, ends);
    return opening === null ? [] : [[host.id, opening] as const];
  });
  if (found.length === 0) return null;
  const differing = new Set(findRuleDifferences(before, after).map(({ host }) => host));
  const opening = new Map(found.filter(([host]) => differing.has(host)));
  const hosts = [...opening.keys()];
  const now = withRulesOf(before, before.configurations, hosts);
  const start = withOpenedRules(before, opening);
  const isNeeded =
    gainsAddress(before.snapshot, after.snapshot) ||
    findNewlyClosed(now, withRulesOf(after, before.configurations, hosts)).length > 0;
  if (hosts.length === 0 || !isNeeded || listBlocked(ends, now, start).length > 0) return null;
  // Runtime settings outlast the reload, but keep their old addresses. A proof from the files would not miss the traffic that they allow.
  if (listBlocked(ends, before, start, ["login"]).length > 0) return null;
  return { ...ends, before: start, after: withRulesOf(after, after.configurations, hosts), opening };
}

/** Both ends of a part of that change. The target's own rules come only after the rest. */
export function keepOpen(part: OpenedChange): OpenedChange {
  const { before, after, opening } = part;
  if (opening.size === 0) return part;
  const configurations = new Map(after.configurations);
  for (const [host, { configuration }] of opening)
    configurations.set(host, {
      ...(configurations.get(host) ?? configuration),
      rules: configuration.rules ?? [],
    });
  return {
    ...part,
    before: withOpenedRules(before, opening),
    after: { ...withOpenedRules(after, opening), configurations },
  };
}

function withOpenedRules(network: Network, opening: Openings): Network {
  const opened = [...opening].map(([host, { configuration }]) => [host, configuration] as const);
  return withRulesOf(network, new Map([...network.configurations, ...opened]), [...opening.keys()]);
}

/** A firewalld that the change switches on blocks nothing until then. One that the operator's own command reloads is left to that. */
function findOpening(host: FleetHost, ends: OpenedChange): FirewallOpening | null {
  const { before } = ends;
  const [listed, now] = [
    before.fleet?.hosts.find(({ id }) => id === host.id),
    before.configurations.get(host.id),
  ];
  if (before.tree === null || listed === undefined || now?.rules === undefined) return null;
  const start = originalTree(before.tree);
  const hasCommand = ends.requested
    .get(host.id)
    ?.files.some((file) => isOfFirewalld(file) && file.hasCommand);
  if (hasCommand || findFirewalldFiles(host, start).size === 0) return null;
  const files = findFirewalldChanges(host, ends).flatMap(({ text: young, ...file }) => {
    if (young === null || !file.at.endsWith(".xml")) return [];
    const text = file.old === undefined ? young : addNewEntries(file.old, young);
    const clean = text === file.old ? null : withoutSecrets(file.at, text);
    return clean === null ? [] : { ...file, text: clean };
  });
  const profiles = findZonedProfiles(host, ends);
  if (files.length + profiles.length === 0) return null;
  const texts = new Map([...files, ...profiles].map(({ path, text }) => [path, text]));
  const { rules = [], issues } = readHost(listed, overlayTree(start, texts), readFormat);
  if (issues.some(({ concerns }) => concerns === "packet-filter")) return null;
  return { files, needsProfile: profiles.length > 0, configuration: { ...now, rules } };
}

/** The new profiles of NetworkManager that name a zone. */
function findZonedProfiles(
  { configuration }: FleetHost,
  { before, after }: NetworkEnds,
): readonly Readonly<Record<"path" | "text", string>>[] {
  return configuration
    .flatMap(({ dialect, path }) => (dialect === "networkmanager" ? (after.tree?.list(path) ?? []) : []))
    .map((path) => ({ path, text: after.tree?.read(path) ?? "" }))
    .filter(({ path, text }) => before.tree?.read(path) === null && /^\s*zone\s*=\s*\w/m.test(text));
}

/** Whether some interface gets an address that it does not have now. */
function gainsAddress(before: Snapshot, after: Snapshot): boolean {
  const listIn = ({ hosts }: Snapshot): readonly string[] =>
    [...hosts.values()].flatMap(({ id, links, addresses, ipv6 }) =>
      [...addresses, ...(ipv6?.addresses ?? [])]
        .filter(({ link }) => !links.some((each) => each.name === link && isClusterLink(each)))
        .map(({ link, ip }) => `${id} ${link} ${formatIp(ip)}`),
    );
  const held = new Set(listIn(before));
  return listIn(after).some((address) => !held.has(address));
}
