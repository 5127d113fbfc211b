import { originalTree } from "#formats/secrets/index.js";
import {
  type ConfigurationTree,
  etcOf,
  type FleetHost,
  type HostId,
  hasNoLogin,
  holdsIp,
  isPlainPath,
  placeOnHost,
  type RequestedFile,
} from "#model/index.js";
import { findIps, type Ip } from "#model/ip/index.js";
import type { NetworkEnds, PlanOutcome } from "#plan/planner/index.js";
import { isRenewal } from "#plan/steps/index.js";
import { findOpenedFiles, type Network, type OpenedChange } from "#simulate/boot/index.js";
import { isSameButForComments } from "./comments.js";
import { refuseFile } from "./refusals.js";

/** A config file of dnsmasq: its path in the config directory, and on its host. */
export interface DnsmasqFile {
  readonly path: string;
  readonly at: string;
  readonly text: string;
}

/** The files of a host's `dnsmasq` entries that a guarded step can write. OpenWrt and NixOS generate theirs. */
export function listDnsmasqFiles(host: FleetHost, tree: ConfigurationTree): readonly DnsmasqFile[] {
  const entries = host.configuration.filter(({ dialect }) => dialect === "dnsmasq");
  if (entries.length === 0 || etcOf(host) === null || host.os === "openwrt") return [];
  const { read } = originalTree(tree);
  return entries.flatMap((entry) =>
    [...findOpenedFiles(tree, entry).paths].flatMap((path) => {
      const at = placeOnHost(host, entry, { path, isFolder: read(entry.path) === null }) ?? usualPlace(path);
      const text = read(path);
      if (at === null || text === null || !isPlainPath(at)) return [];
      return refuseFile(host, { at, path, text, hasCommand: true }) === null ? { path, at, text } : [];
    }),
  );
}

/** The same files at both ends of a change, with their old and their new texts. */
export function pairDnsmasqFiles(host: FleetHost, { before, after }: NetworkEnds): readonly RequestedFile[] {
  if (before.tree === null || after.tree === null) return [];
  const [had, has] = [listDnsmasqFiles(host, before.tree), listDnsmasqFiles(host, after.tree)];
  const kept = has.map((file) => {
    const old = had.find(({ at }) => at === file.at)?.text;
    return { ...file, ...(old !== undefined && { old }) };
  });
  const removed = had.filter(({ at }) => !has.some((file) => file.at === at));
  return [...kept, ...removed.map(({ text, ...file }) => ({ ...file, old: text, text: null }))];
}

/** Whether a plan renews a lease, so that the operator must change the DHCP server at that step. */
export function renewsLeases(outcome: PlanOutcome): boolean {
  return (
    outcome.kind === "proved" && outcome.change.changes.some(({ operations }) => operations.some(isRenewal))
  );
}

/**
 * The edited files of each dnsmasq that can wait until the proved phases have ended. One whose files give up an address that those remove
 * cannot: it changes in a step for names.
 */
export function findDnsmasqEdits(
  change: OpenedChange,
  outcome: PlanOutcome,
): ReadonlyMap<HostId, readonly RequestedFile[]> {
  if (renewsLeases(outcome)) return new Map();
  const isHeld = ({ snapshot }: Network, ip: Ip): boolean =>
    [...snapshot.hosts.values()].some((host) => holdsIp(host, ip));
  const followsHosts = ({ old = "", text }: RequestedFile): boolean => {
    const kept = new Set(findIps(text ?? "").map(({ ip }) => ip));
    return findIps(old).some(
      ({ ip }) => !kept.has(ip) && isHeld(change.before, ip) && !isHeld(change.after, ip),
    );
  };
  const edits = (change.after.fleet?.hosts ?? []).flatMap((host) => {
    // The operator's own commands activate a file that a change file copies.
    const copied = change.requested.get(host.id)?.files ?? [];
    const files = pairDnsmasqFiles(host, change).filter(({ old, text }) => old !== text);
    const isLeft = files.some((file) => followsHosts(file) || copied.some(({ at }) => at === file.at));
    const isSame = files.every(({ old = "", text }) => isSameButForComments(old, text ?? ""));
    return isSame || isLeft || hasNoLogin(host) ? [] : [[host.id, files] as const];
  });
  return new Map(edits);
}

function usualPlace(path: string): string | null {
  const [, inEtc] = /(?:^|\/)(dnsmasq\.conf|dnsmasq\.d\/[^/]+)$/.exec(path) ?? [];
  return inEtc === undefined ? null : `/etc/${inEtc}`;
}
