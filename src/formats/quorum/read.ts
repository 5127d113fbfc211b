import { startOf } from "#formats/reading/index.js";
import {
  distinctBy,
  grouped,
  type HostId,
  type Issue,
  isDevice,
  notRead,
  ownersOf,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { IPV6, type Ip, isIPv6, isLoopbackIp, parseIp } from "#model/ip/index.js";
import { hostsOfQuorum, type Quorum } from "#model/quorum/index.js";
import { readCeph } from "./ceph.js";
import { readCorosync } from "./corosync.js";
import type { QuorumSite } from "./site.js";

/** A file of a config directory or a host. `host` is null if it belongs to none in particular. */
export interface QuorumFile {
  readonly path: string;
  readonly text: string;
  readonly host: HostId | null;
}

/** The clusters that were found, and the files that could not be read. */
export interface QuorumReading {
  readonly found: readonly Quorum[];
  readonly unread: readonly Issue[];
}

const NAMES = /(?:^|\/)(corosync\.conf|ceph\.conf|resources\.cfg|hosts)$/;

/** Whether `readQuorums` uses this file of a config directory. Samples and old copies describe no running cluster. */
export function isQuorumFile(path: string): boolean {
  return NAMES.test(path) && !/(?:^|\/)(?:examples?|backups?|templates?|docs?|old)\//.test(path);
}

/** A snapshot has other names, so that one in a config directory is not taken for a part of it. */
const COLLECTED = { "corosync.txt": "corosync.conf", "ceph.txt": "ceph.conf", "ha.txt": "resources.cfg" };

/** The excerpts that `collect` took from these hosts. */
export function listCollected(
  hosts: readonly HostId[],
  read: (host: HostId, name: string) => string | undefined,
): readonly QuorumFile[] {
  return hosts.flatMap((host) =>
    Object.entries(COLLECTED).flatMap(([name, original]) => {
      const text = read(host, name);
      return text === undefined ? [] : { path: `${host}/${original}`, text, host };
    }),
  );
}

/**
 * Reads the clusters that have a voter among these hosts. Of several copies, the one with the most addresses that hosts have counts,
 * and then the one with the highest `config_version`. `proxmox` names the hosts that run Proxmox VE.
 */
export function readQuorums(
  files: readonly QuorumFile[],
  snapshot: Snapshot,
  proxmox: ReadonlySet<string>,
): QuorumReading {
  const named = (name: string): readonly QuorumFile[] =>
    files.filter(({ path }) => NAMES.exec(path)?.[1] === name);
  const [corosync, ceph] = [named("corosync.conf"), named("ceph.conf")];
  if (corosync.length + ceph.length === 0) return { found: [], unread: [] };
  const owners = ownersOf(snapshot);
  const withCopy = new Set(ceph.map(({ host }) => host));
  const site = {
    ...buildLocator(snapshot, owners, parseHosts(named("hosts"))),
    mayRunCeph: (host: HostId) => proxmox.has(host) || withCopy.has(host),
  };
  const read = distinctBy([...corosync, ...ceph], ({ text }) => text)
    .toSorted((a, b) => versionOf(b) - versionOf(a))
    .map((file) => ({
      ...file,
      result: (ceph.includes(file) ? readCeph : readCorosync)(file.text.replace(/^\ufffe/, ""), site),
    }));
  const countHeld = ({ links }: Quorum): number =>
    links[0]?.ends.filter(({ ip }) => ip !== null && owners.has(ip)).length ?? 0;
  const all = read
    .flatMap(({ result }) => (result.ok ? placeQuorum(result.value, named("resources.cfg"), proxmox) : []))
    .filter(
      ({ members }) => members.length > 1 && members.some(({ host, votes }) => host !== null && votes > 0),
    )
    .sort((a, b) => countHeld(b) - countHeld(a));
  return {
    found: grouped(all, (each) => `${each.kind} ${each.name}`).map(([best]) => best),
    unread: read.flatMap(({ path, result }) =>
      result.ok ? [] : notRead({ input: "quorum" }, startOf(path), result.error),
    ),
  };
}

function versionOf({ text }: QuorumFile): number {
  return Number(/^[ \t]*config_version: *(\d+)/m.exec(text)?.[1] ?? 0);
}

/** Each host may call itself 127.0.1.1, which tells the others nothing. A name with both families counts as IPv4. */
function parseHosts(files: readonly QuorumFile[]): ReadonlyMap<string, Ip> {
  const entries = files
    .flatMap(({ text }) => text.split("\n"))
    .flatMap((line) => {
      const [address = "", ...names] = line.replace(/#.*/s, "").trim().split(/\s+/);
      const ip = parseIp(address);
      return ip === null || isLoopbackIp(ip) ? [] : names.map((name) => [name, ip] as const);
    });
  return new Map(entries.toSorted(([, a], [, b]) => Number(isIPv6(a)) - Number(isIPv6(b))).reverse());
}

function buildLocator(
  snapshot: Snapshot,
  owners: ReturnType<typeof ownersOf>,
  names: ReadonlyMap<string, Ip>,
): Omit<QuorumSite, "mayRunCeph"> {
  const ids = new Map<string | undefined, HostId>([...snapshot.hosts.keys()].map((id) => [id, id]));
  const ownerOf = (ip: Ip | null): HostId | undefined =>
    ip === null ? undefined : (isIPv6(ip) ? ownersOf(snapshotIn(snapshot, IPV6)) : owners).get(ip)?.[0];
  const locate: QuorumSite["locate"] = (address, name) => {
    const resolved = parseIp(address.replace(/^\[|\]$/g, "")) ?? names.get(address) ?? null;
    const ip = resolved !== null && isLoopbackIp(resolved) ? null : resolved;
    const byName = ids.get(name ?? address) ?? ids.get((name ?? address).split(".")[0]);
    const host = ownerOf(ip) ?? byName ?? null;
    return {
      name: name ?? host ?? address,
      host,
      ...(ip !== null && isIPv6(ip) ? { ip: null, ipv6: ip } : { ip }),
    };
  };
  return { locate, hosts: [...snapshot.hosts.values()].filter((host) => !isDevice(host)) };
}

function placeQuorum(
  read: Omit<Quorum, "file" | "hasHa">,
  resources: readonly QuorumFile[],
  proxmox: ReadonlySet<string>,
): Quorum {
  const { kind } = read;
  const hosts = hostsOfQuorum(read);
  const own = resources.filter(({ host }) => host === null || hosts.includes(host));
  const isProxmox = own.length > 0 || hosts.some((host) => proxmox.has(host));
  const isActive = own.length === 0 ? null : own.some(({ text }) => /^[\ufeff\ufffe]?[a-z]+:/m.test(text));
  return {
    ...read,
    file: `/etc/${isProxmox ? "pve" : kind}/${kind}.conf`,
    hasHa: kind === "corosync" && isProxmox && isActive,
  };
}
