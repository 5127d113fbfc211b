import { cached, etcOf, type HostId, tryRead } from "#model/index.js";
import {
  contains,
  type Family,
  familyOf,
  formatIp,
  type Ip,
  parseIp,
  parseIpCidr,
  prefix,
} from "#model/ip/index.js";
import { buildWorldIn, indexOwners, stageHosts } from "#plan/planner/index.js";
import { readEtc } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { World } from "#simulate/dataplane/index.js";
import { type Harmed, isFreed, type Judge, type JudgedChange } from "./judge.js";
import { findArrival } from "./send.js";

const NFS = { protocol: "tcp", number: 2049 } as const;

/**
 * Whether an edit of a server's `/etc/exports` shuts out a host that mounts from it.
 *
 * @accept `export:HOST:PATH`: `/etc/exports` no longer admits a host that mounts this path.
 */
export function judgeExports({ before, after, intent }: JudgedChange): Judge<"flow"> {
  const [oldSource, nextSource] = [buildFindSource(before), buildFindSource(after)];
  const judgeMounts = (host: HostId, ip: Ip, server: HostId): Harmed | null => {
    const [old, next] = [readExports(before, server), readExports(after, server)];
    if (old === null || next === null || old === next) return null;
    const [was, is] = [oldSource(host, ip), nextSource(host, ip)];
    if (was === undefined || is === undefined) return null;
    const paths = listMounted(readEtc(after, host, "fstab") ?? "", ip);
    const lost = (paths.length > 0 ? paths : [null]).find(
      (path) => mayAdmit(old, was, path) && !mayAdmit(next, is, path),
    );
    if (lost === undefined) return null;
    const [name, share] = lost === null ? [server, "a share"] : [`${server}:${lost}`, `\`${lost}\``];
    const why = `The new \`/etc/exports\` of \`${server}\` no longer admits \`${formatIp(is)}\`, from which \`${host}\` mounts ${share}.`;
    return {
      name: `export:${name}`,
      effect: "cuts-off",
      what: `the mounts of ${share} from \`${server}\``,
      why,
    };
  };
  let owners: ReadonlyMap<Ip, HostId> | undefined;
  return ({ host, to, port, evidence }) => {
    const isMount = evidence.kind === "file" && evidence.purpose === "storage" && port?.number === NFS.number;
    if (!isMount || host === null || to.kind !== "address" || isFreed(intent, host, to.ip)) return null;
    owners ??= indexOwners(stageHosts(after.snapshot, []));
    const server = owners.get(to.ip);
    return server === undefined ? null : judgeMounts(host, to.ip, server);
  };
}

/** The address from which a server sees a host connect. */
function buildFindSource({ snapshot }: Network): (host: HostId, to: Ip) => Ip | undefined {
  const worlds = new Map<Family, World>();
  return (id, to) => {
    const world = cached(worlds, familyOf(to), (family) => buildWorldIn(snapshot, family));
    const host = world.indexOf.get(id);
    return host === undefined ? undefined : findArrival(world, { host, to, port: NFS })?.packet.source;
  };
}

/** The main file with those of `exports.d`. */
function readExports(network: Network, id: HostId): string | null {
  const main = readEtc(network, id, "exports");
  const host = network.fleet?.hosts.find((each) => each.id === id);
  const etc = host && etcOf(host);
  const paths = (etc && tryRead(() => network.tree?.list(`${etc}/exports.d`))) || [];
  const others = paths.flatMap((path) => /\/(exports\.d\/[^/]+\.exports)$/.exec(`/${path}`)?.[1] ?? []);
  if (main === null && others.length === 0) return null;
  return [main, ...others.map((name) => readEtc(network, id, name))].join("\n");
}

function listMounted(fstab: string, server: Ip): readonly string[] {
  return [...fstab.matchAll(/^[ \t]*\[?([\da-f.:]+?)\]?:(\/\S*)/gim)].flatMap(
    ([, address = "", path = ""]) => (parseIp(address) === server ? path : []),
  );
}

/** exports(5). With `fsid=0`, clients name other paths than the server does. null stands for any path. */
function mayAdmit(exports: string, client: Ip, path: string | null): boolean {
  const text = exports.replace(/#.*/g, "").replaceAll("\\\n", " ");
  const isAnyPath = path === null || /fsid=(?:0|root)\b|"/.test(text);
  return text.split("\n").some((line) => {
    const [exported = "", ...words] = line.trim().split(/\s+/);
    if (exported === "" || !(isAnyPath || `${path}/`.startsWith(exported.replace(/\/*$/, "/")))) return false;
    const clients = words.filter((word) => !word.startsWith("-")).map((word) => word.replace(/\(.*/, ""));
    return clients.length === 0 || clients.some((word) => mayMatch(word, client));
  });
}

/** A name, a wildcard or a netgroup may stand for anyone. */
function mayMatch(word: string, client: Ip): boolean {
  if (!word.includes("/")) return (parseIp(word) ?? client) === client;
  const cidr = parseIpCidr(word);
  return cidr === null || contains(prefix(cidr.address, cidr.length), client);
}
