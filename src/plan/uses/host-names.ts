import { addTo, etcOf, type HostId, type RequestedFile, tryRead } from "#model/index.js";
import { type Ip, isLoopbackIp, parseIp } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { AnswerUse } from "./use.js";

/** A line of hosts(5), for one of its names. */
interface Entry {
  readonly ip: Ip;
  readonly line: number;
}

/** The names that a new `/etc/hosts` points elsewhere, and those of mounts that it deletes. `files` are the changed files of that host. */
export function listMovedNames(
  ends: NetworkEnds,
  host: HostId,
  files: readonly RequestedFile[],
): readonly Omit<AnswerUse, "getsPrograms">[] {
  const file = files.find(({ at }) => at === "/etc/hosts");
  if (file === undefined) return [];
  const was = parseHosts(file.old ?? readEtc(ends.before, host, "hosts") ?? "");
  const is = parseHosts(file.text ?? "");
  const named = new Set([...is.values()].flat().map(({ ip }) => ip));
  const servers = (ends.before.snapshot.hosts.get(host)?.traffic?.connections ?? []).flatMap(
    ({ direction, server }) => (direction === "out" ? server : []),
  );
  const fstab = files.find(({ at }) => at === "/etc/fstab");
  const mounted = listMountedNames((fstab ? fstab.text : readEtc(ends.after, host, "fstab")) ?? "");
  return [...was].flatMap(([name, entries]) => {
    const later = is.get(name) ?? [];
    const [old = [], addresses = []] = [entries, later].map((some) => some.map(({ ip }) => ip));
    if (addresses.some((ip) => old.includes(ip))) return [];
    const isConnected = later.length > 0 && old.some((ip) => servers.includes(ip) && !named.has(ip));
    const by = mounted.includes(name) ? "mount" : isConnected && "connection";
    if (later.length === 0 && !by) return [];
    const { line } = later[0] ?? entries[0] ?? {};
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
        ...(by && { need: { host, by } }),
      } as const,
    ];
  });
}

/** A host that mounts from a name which only DNS gives it. */
export function findMount({ after }: NetworkEnds, name: string): AnswerUse["need"] {
  const host = [...after.snapshot.hosts.keys()].find(
    (id) =>
      listMountedNames(readEtc(after, id, "fstab") ?? "").includes(name) &&
      !parseHosts(readEtc(after, id, "hosts") ?? "").has(name),
  );
  return host && { host, by: "mount" };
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

/** The servers in `nas:/path`, `user@nas:path` and `//nas/share`. */
function listMountedNames(fstab: string): readonly string[] {
  return [...fstab.matchAll(/^[ \t]*(?:\/\/([\w.-]+)\/|(?:[\w.-]+@)?([\w.-]+):)/gm)].map(([, smb, other]) =>
    (smb ?? other ?? "").toLowerCase(),
  );
}
