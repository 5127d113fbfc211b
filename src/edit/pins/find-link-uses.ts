import {
  type NamingLine,
  namesLink,
  type PinKind,
  type ScannedPlace,
  type Scans,
} from "#formats/pins/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { type FleetHost, grouped, type HostId, roleOf, tryRead } from "#model/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findLostLinks, type LostLink } from "./lost-links.js";
import { buildOwnership, listOwnFiles } from "./own-files.js";
import { scanInTree } from "./scan-in-tree.js";
import { scanModulesForLinks } from "./scan-modules.js";

/** A setting that names an interface which a change takes away. */
export interface LinkUse {
  readonly lost: LostLink;
  /** `copy`: in the host's part of the config directory. `shared`: in an object of the cluster, or in a file of no host. */
  readonly where: "host" | "copy" | "shared";
  readonly place: string;
  readonly named: NamingLine;
}

/** The settings that still name these interfaces once the change has written its files. */
export function findLinkUses(
  ends: OpenedChange,
  links: readonly LostLink[],
  scans: Scans,
): readonly LinkUse[] {
  const { before, after } = ends;
  const changed = scans.hosts.size === 0 ? [] : findChangedFiles(ends);
  const shared = listShared(before, scans);
  return grouped(links, ({ host }) => host).flatMap((ofHost) => {
    const [{ host }] = ofHost;
    const copies = scanCopies(after, ofHost);
    const written = changed.flatMap((file) => (file.host === host ? (file.at ?? []) : []));
    const onHost = scanHost(ends, ofHost, scans).filter(({ place }) => !written.includes(place));
    const isNode = before.fleet?.clusters.some((cluster) => roleOf(cluster, host) !== null) ?? true;
    const others = shared.filter(({ isOfCluster }) => isNode || isOfCluster !== true);
    return ofHost.flatMap((lost) => {
      const inCopies = match(copies, lost, "copy");
      const uncopied = onHost.filter(({ place }) => !inCopies.some((use) => isCopyOf(use.place, place)));
      return [...inCopies, ...match(uncopied, lost, "host"), ...match(others, lost, "shared")];
    });
  });
}

/** The hosts on which a change also rewrites such a setting. Proved steps would leave it stale until a guarded step activates it. */
export function findRewritingHosts(ends: OpenedChange): readonly HostId[] {
  const moves = findLostLinks(ends).filter(({ to }) => to !== null);
  return grouped(moves, ({ host }) => host).flatMap((ofHost) => {
    const count = (end: Network): number => {
      // Proved steps restart k3s, and activate a whole NixOS system.
      const copies = scanCopies(end, ofHost).filter(({ place }) => !place.endsWith(".nix"));
      return ofHost
        .flatMap((lost) => match(copies, lost, "copy"))
        .filter(({ named }) => named.kind !== "cluster-config").length;
    };
    return count(ends.after) < count(ends.before) ? ofHost[0].host : [];
  });
}

function listShared({ fleet }: Network, { hosts, tree }: Scans): readonly ScannedPlace[] {
  const ownership = buildOwnership(fleet?.hosts ?? []);
  const objects = [...hosts.values()].flatMap(({ found }) => found.filter(({ isOfCluster }) => isOfCluster));
  const files = (tree?.found ?? [])
    .filter(({ place }) => ownership(place) === null)
    .map((file) => (/\.ya?ml$/.test(file.place) ? { ...file, isOfCluster: true as const } : file));
  return [...objects, ...files].filter(({ lines }) => lines.some(({ links }) => links !== undefined));
}

type HostLinks = readonly [LostLink, ...LostLink[]];

function scanCopies(network: Network, links: HostLinks): readonly ScannedPlace[] {
  const host = fleetHostOf(network, links);
  if (host === undefined || network.tree === null) return [];
  const tree = originalTree(network.tree);
  const read = (path: string): string | null => tryRead(() => tree.read(path));
  return [
    ...scanInTree({ hosts: [host] }, listOwnFiles(host, tree), read, namesOf(links)),
    ...scanModulesForLinks(host, tree, namesOf(links)),
  ];
}

/** The findings on the host, with the new text of each file that a guarded step replaces. */
function scanHost(ends: OpenedChange, links: HostLinks, scans: Scans): readonly ScannedPlace[] {
  const { before, after } = ends;
  const [{ host }] = links;
  const listed = fleetHostOf(after, links);
  const texts = new Map(ends.requested.get(host)?.files.map(({ at, text }) => [at, text]));
  const copies = listed && after.tree ? listOwnFiles(listed, after.tree) : [];
  const isEdited = (path: string): boolean =>
    tryRead(() => before.tree?.read(path) !== after.tree?.read(path)) === true;
  const kept = (scans.hosts.get(host)?.found ?? []).filter(
    ({ place, isOfCluster }) =>
      !isOfCluster && !texts.has(place) && !copies.some((path) => isCopyOf(path, place) && isEdited(path)),
  );
  return [...kept, ...scanInTree(null, [...texts.keys()], (at) => texts.get(at) ?? null, namesOf(links))];
}

function fleetHostOf({ fleet }: Network, [{ host }]: HostLinks): FleetHost | undefined {
  return fleet?.hosts.find(({ id }) => id === host);
}

function namesOf(links: HostLinks): readonly string[] {
  return links.flatMap(({ link, to }) => (to === null ? [link] : [link, to]));
}

function isCopyOf(path: string, place: string): boolean {
  return `/${path}`.endsWith(place.replace(/^\/etc\//, "/"));
}

/** Their settings take one interface, so another line cannot prepare them for a move. */
const TAKE_ONE: readonly PinKind[] = ["keepalived", "kube-vip", "cluster-config", "manifest", "guest"];

function match(found: readonly ScannedPlace[], lost: LostLink, where: LinkUse["where"]): readonly LinkUse[] {
  const names = ({ links = [] }: NamingLine, link: string | null): boolean =>
    link !== null && links.some((word) => namesLink(word, link));
  return found.flatMap(({ place, lines }) => {
    const old = lines.filter((line) => names(line, lost.link) && isHurt(line, lost));
    const isPrepared = lost.isToNew && lines.filter((line) => names(line, lost.to)).length >= old.length;
    return old
      .filter((line) => TAKE_ONE.includes(line.kind) || !isPrepared)
      .map((named) => ({ lost, where, place, named }));
  });
}

/** Guests and the tracking of a carrier need no address on their interface. A port cannot be the parent of a macvlan. Guests and sockets are bound to the interface itself, not to its name. */
function isHurt({ kind, key }: NamingLine, { becomes }: LostLink): boolean {
  if (becomes === "recreated") return kind === "guest" || kind === "socket";
  if (key === "track_interface") return becomes === "gone";
  return kind === "guest" ? becomes !== "bare" : kind !== "hosts";
}
