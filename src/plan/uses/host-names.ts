import { addTo, etcOf, type HostId, type RequestedFile, type StatedDnsmasq, tryRead } from "#model/index.js";
import { type Ip, isLoopbackIp, parseIp } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { joinUrlOf } from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { AnswerUse, FileEvidence, Resolver } from "./use.js";

/** A line of hosts(5), for one of its names. */
interface Entry {
  readonly ip: Ip;
  readonly line: number;
}

/** Reads a file in a host's `/etc` at one end of a change; empty if there is no copy. */
export type ReadEtc = (host: HostId, name: string) => string;

type FilesOf = (host: HostId) => readonly RequestedFile[];

/** The names that a new `/etc/hosts` points elsewhere, and those of mounts that it deletes. `filesOf` has the changed files. */
export function listMovedNames(
  ends: NetworkEnds,
  host: HostId,
  filesOf: FilesOf,
): readonly Omit<AnswerUse, "getsPrograms">[] {
  const file = filesOf(host).find(({ at }) => at === "/etc/hosts");
  if (file === undefined) return [];
  const was = parseHosts(readAtEnd(ends, "before", filesOf)(host, "hosts"));
  const is = parseHosts(file.text ?? "");
  const named = new Set([...is.values()].flat().map(({ ip }) => ip));
  const servers = (ends.before.snapshot.hosts.get(host)?.traffic?.connections ?? []).flatMap(
    ({ direction, server }) => (direction === "out" ? server : []),
  );
  const mounted = listMounts(readAtEnd(ends, "after", filesOf)(host, "fstab")).map(({ name }) => name);
  const isServed = ends.after.configurations
    .get(host)
    ?.dnsmasq?.some(({ hostsFile }) => hostsFile !== "none");
  // A new line hides what DNS answers.
  const hidden = mounted.filter((name) => is.has(name) && !was.has(name));
  const answered = new Map(
    [
      ...[...was].map(([name, entries]) => [name, entries.map(({ ip }) => ip)] as const),
      ...hidden.map((name) => [name, listRecorded(ends.before, name)] as const),
    ].filter(([, old]) => old.length > 0),
  );
  return [...answered].flatMap(([name, old]) => {
    const later = is.get(name) ?? [];
    const addresses = later.map(({ ip }) => ip);
    if (addresses.some((ip) => old.includes(ip))) return [];
    const isConnected = later.length > 0 && old.some((ip) => servers.includes(ip) && !named.has(ip));
    const by = mounted.includes(name) ? ("mount" as const) : isConnected && ("connection" as const);
    if (later.length === 0 && !by) return [];
    const need = by ? { host, by } : isServed && findMount(ends, name);
    const { line } = later[0] ?? was.get(name)?.[0] ?? {};
    const evidence = { kind: "file", purpose: "hosts", on: host, place: file.at, line } as const;
    return [
      {
        kind: "answer",
        host,
        told: "record",
        name,
        addresses,
        old,
        evidence,
        ...(need && { need }),
      } as const,
    ];
  });
}

/** The addresses that the fleet's DNS servers have for a name, in full or as a first label. */
function listRecorded({ configurations }: Network, name: string): readonly Ip[] {
  return [...configurations.values()]
    .flatMap(({ answers = [] }) => answers)
    .flatMap((each) => ([each.name, each.name.split(".")[0]].includes(name) ? each.addresses : []));
}

/** A host that mounts from a name which only DNS gives it, in full or by its first label. */
export function findMount({ after }: NetworkEnds, name: string): AnswerUse["need"] {
  const read: ReadEtc = (id, file) => readEtc(after, id, file) ?? "";
  const host = [...after.snapshot.hosts.keys()].find((id) =>
    listHeldNames(after, id, read).some(
      (held) => held.evidence.purpose === "storage" && [name, name.split(".")[0]].includes(held.name),
    ),
  );
  return host && { host, by: "mount" };
}

interface HeldName {
  readonly name: string;
  readonly evidence: FileEvidence;
}

/** The names that a host needs DNS for: the servers of its mounts, and the one by which it joins its cluster. mDNS answers for `.local`. */
export function listHeldNames(network: Network, host: HostId, read: ReadEtc): readonly HeldName[] {
  const held = listMounts(read(host, "fstab")).map(
    ({ name, line }): HeldName => ({
      name,
      evidence: { kind: "file", purpose: "storage", on: host, place: "/etc/fstab", line },
    }),
  );
  const [url, source] = [joinUrlOf(network, host), network.configurations.get(host)?.k3s?.serverSource];
  if (url !== null && source !== undefined) {
    const { file: place, line } = source;
    const evidence = { kind: "file", purpose: "cluster-config", on: null, place, line } as const;
    held.push({ name: url.name.toLowerCase(), evidence });
  }
  const own = held.length === 0 ? null : parseHosts(read(host, "hosts"));
  return held.filter(
    ({ name }) => parseIp(name) === null && !/(?:^localhost|\.local)$/.test(name) && !own?.has(name),
  );
}

/** The names for which a host's dnsmasq has addresses; null if it has none with files. */
export function listServedNames({ configurations }: Network, host: HostId, read: ReadEtc): Resolver["names"] {
  const { dnsmasq = [], answers = [], dhcpReservations = [] } = configurations.get(host) ?? {};
  const records = answers.flatMap(({ kind, name }) => (kind === "record" ? name : []));
  if (dnsmasq.length + records.length === 0) return null;
  const domains = dnsmasq.flatMap((each) => each.domains);
  const expand = (name: string): readonly string[] =>
    name.includes(".") ? [name] : [name, ...domains.map((domain) => `${name}.${domain}`)];
  const uses = (how: StatedDnsmasq["hostsFile"]) => dnsmasq.some(({ hostsFile }) => hostsFile === how);
  const ofFile = dnsmasq.length === 0 || uses("none") ? [] : [...parseHosts(read(host, "hosts")).keys()];
  const served = [
    ...records,
    ...(uses("expanded") ? ofFile.flatMap(expand) : ofFile),
    ...dhcpReservations.flatMap(({ name }) => (name === null ? [] : expand(name.toLowerCase()))),
  ];
  return { served, isWhole: dnsmasq.length > 0 && dnsmasq.every(({ hasMoreNames }) => !hasMoreNames) };
}

/** The files of one end, with those that a change file brings. */
export function readAtEnd(ends: NetworkEnds, end: "before" | "after", filesOf: FilesOf): ReadEtc {
  return (host, name) => {
    const file = filesOf(host).find(({ at }) => at === `/etc/${name}`);
    const written = end === "before" ? file?.old : file && (file.text ?? "");
    return written ?? readEtc(ends[end], host, name) ?? "";
  };
}

/** A file in a host's `/etc`; null if the config directory has no copy. */
export function readEtc({ fleet, tree }: Network, id: HostId, name: string): string | null {
  const host = fleet?.hosts.find((each) => each.id === id);
  const etc = host && etcOf(host);
  return (etc && tryRead(() => tree?.readOriginal(`${etc}/${name}`))) ?? null;
}

function parseHosts(text: string): ReadonlyMap<string, readonly Entry[]> {
  const names = new Map<string, Entry[]>();
  for (const [at, line] of text.split("\n").entries()) {
    const [address = "", ...words] = line.replace(/#.*/, "").trim().toLowerCase().split(/\s+/);
    const ip = parseIp(address);
    if (ip !== null && !isLoopbackIp(ip)) for (const word of words) addTo(names, word, { ip, line: at + 1 });
  }
  return names;
}

/** The kinds of mounts whose source starts with a server. For rclone and s3fs, the same form names a remote or a bucket. */
const OF_SERVER = /^(?:fuse\.)?(?:nfs4?|glusterfs|ceph|sshfs|moosefs|auto)$/;

/** The servers in `nas:/path`, `user@nas:path`, `sshfs#nas:path`, `//nas/share` and `https://nas/path`. */
function listMounts(fstab: string): readonly { readonly name: string; readonly line: number }[] {
  return fstab.split("\n").flatMap((text, at) => {
    const [source = "", , type = ""] = text.trim().split(/\s+/);
    const inUrl = /^(?:[a-z]+:)?\/\/(?:[^/@]*@)?([\w.-]+)(?:[/:]|$)/.exec(source)?.[1];
    const [, helper, first] = /^(sshfs#)?(?:[\w.-]+@)?([\w.-]+):(?!\/\/)/.exec(source) ?? [];
    const name = (inUrl ?? (helper || OF_SERVER.test(type) ? first : undefined))?.toLowerCase();
    return name === undefined ? [] : { name, line: at + 1 };
  });
}
