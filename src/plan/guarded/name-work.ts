import { bindsAtStart, listDnsmasqAddresses } from "#formats/dnsmasq/index.js";
import {
  type DnsConfiguration,
  type FleetHost,
  fixedAddresses,
  type HostId,
  listRemoteServers,
  type RequestedFile,
  type Snapshot,
} from "#model/index.js";
import { findIps, type Ip } from "#model/ip/index.js";
import type { ServerSwap } from "#plan/activation/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { isResolverFile } from "./dns-servers.js";
import { pairDnsmasqFiles } from "./dnsmasq-files.js";
import { type AddressNeed, buildNeedTest } from "./name-window.js";

/** What one host must change about names before an address that it uses for them goes. */
export interface NameWork {
  readonly host: FleetHost;
  /** `resolver`: the servers that it asks. `hosts`: /etc/hosts. `server`: what its dnsmasq answers, and where it listens. */
  readonly kind: "resolver" | "hosts" | "server";
  readonly files: readonly RequestedFile[];
  /** The servers that its network files replace. */
  readonly swaps: readonly ServerSwap[];
  readonly needs: readonly AddressNeed[];
}

/** The two networks of a change, with the first and the last state of its proved phases. */
interface NamedChange extends NetworkEnds {
  readonly start: Snapshot;
  readonly end: Snapshot;
  /** The files of a host that wait for a guarded step, and that have nothing to do with its interfaces. */
  readonly filesOf: (host: FleetHost) => readonly RequestedFile[];
  /** The plan renews a lease, so the operator must change the DHCP server at that step. */
  readonly renewsLeases: boolean;
}

interface Naming extends NamedChange {
  readonly isMet: ReturnType<typeof buildNeedTest>;
}

/** Where OpenWrt has the settings of dnsmasq. */
export const UCI_DHCP_FILE = "/etc/config/dhcp";

/** The work of all hosts that cannot wait until the proved phases have ended. */
export function listNameWork(hosts: readonly FleetHost[], change: NamedChange): readonly NameWork[] {
  const naming = { ...change, isMet: buildNeedTest(change.start, change.end) };
  return hosts.flatMap((host) => [
    ...findServerWork(host, naming),
    ...findResolverWork(host, naming),
    ...findHostsWork(host, naming),
  ]);
}

function findResolverWork(host: FleetHost, naming: Naming): readonly NameWork[] {
  const { before, after, start, end, isMet } = naming;
  const from = host.id;
  const isLeaving = (ip: Ip): boolean => isMet(start, { ip, from }) && !isMet(end, { ip, from });
  const [old, next] = [before, after].map(({ configurations }) => configurations.get(from)?.dns ?? []);
  const paired = pairServers(old ?? [], next ?? [], isLeaving);
  const swaps = paired.some((swap) => isLeaving(swap.old)) ? paired : [];
  const files = naming
    .filesOf(host)
    .filter((file) => isResolverFile(file) && compareAddresses([file]).dropped.some(isLeaving));
  const { dropped, added } = compareAddresses(files);
  const asked = [...dropped, ...added, ...swaps.flatMap((swap) => [swap.old, swap.next])];
  const needs = [...new Set(asked)].map((ip) => ({ ip, from }));
  return needs.length === 0 ? [] : [{ host, kind: "resolver", files, swaps, needs }];
}

/**
 * Pairs the DNS servers that a host drops with those that it adds, in their order. If it drops more than it adds, only
 * the servers that go away with the change get a successor. The others still answer, so they can wait for the new
 * files.
 */
function pairServers(
  before: readonly DnsConfiguration[],
  after: readonly DnsConfiguration[],
  isLeaving: (ip: Ip) => boolean,
): readonly ServerSwap[] {
  const addressesOf = (dns: readonly DnsConfiguration[]): readonly Ip[] => [
    ...new Set(listRemoteServers(dns).map(({ ip }) => ip)),
  ];
  const [old, next] = [addressesOf(before), addressesOf(after)];
  const dropped = old.filter((ip) => !next.includes(ip));
  const added = next.filter((ip) => !old.includes(ip));
  const replaced = dropped.length > added.length ? dropped.filter(isLeaving) : dropped;
  return replaced.flatMap((ip, index) => {
    const successor = added[index];
    return successor === undefined ? [] : { old: ip, next: successor };
  });
}

function findHostsWork(host: FleetHost, naming: Naming): readonly NameWork[] {
  const files = naming.filesOf(host).filter(({ at }) => at === "/etc/hosts");
  const { dropped, added } = compareAddresses(files);
  if (dropped.every((ip) => naming.isMet(naming.end, { ip }))) return [];
  // A kubeadm node rewrites the line of its API's name when it moves, and restarts the programs that have a copy.
  const ofApi = naming.start.hosts.get(host.id)?.owners?.moves?.servers ?? [];
  if (ofApi.some(({ oldIp }) => dropped.includes(oldIp))) return [];
  const needs = [...dropped, ...added].map((ip) => ({ ip }));
  return [{ host, kind: "hosts", files, swaps: [], needs: [...needs, ...reachOne(host.id, added, naming)] }];
}

/**
 * The need to reach one of these addresses, which stands for all. Addresses that move together share their path. If
 * every host tried every address of its /etc/hosts, the work would grow with the square of the fleet.
 */
function reachOne(from: HostId, addresses: readonly Ip[], { end }: Naming): readonly AddressNeed[] {
  const own = new Set(fixedAddresses(end.hosts.get(from)).map(({ ip }) => ip));
  const ip = addresses.find((each) => !own.has(each));
  return ip === undefined ? [] : [{ ip, from }];
}

/**
 * The work of a host's dnsmasq, as two entries. The window is the point that suits the most entries, and drops the
 * others.
 *
 * The first entry has the files. The server's clients depend on it, so it needs as little as possible: if the server
 * moves, only its own old and new addresses. The second has no files, and needs all addresses in the changed records
 * too. It only makes the window prefer a point at which those exist as well.
 */
function findServerWork(host: FleetHost, naming: Naming): readonly NameWork[] {
  const { start, end, isMet } = naming;
  const all = listServerFiles(host, naming);
  const files = all.filter(({ old, text }) => old !== text);
  const { dropped, added } = compareAddresses(files);
  const [had = [], has = []] = [start, end].map(({ hosts }) =>
    fixedAddresses(hosts.get(host.id)).map(({ ip }) => ip),
  );
  const moved = [...had.filter((ip) => !has.includes(ip)), ...has.filter((ip) => !had.includes(ip))];
  // With `bind-interfaces`, dnsmasq answers on a new address only after a restart, even if its files stay the same.
  const needsRestart =
    has.some((ip) => !had.includes(ip)) &&
    all.some(({ text }) => bindsAtStart(text ?? "")) &&
    all.every(({ text }) => listDnsmasqAddresses(text ?? "", "listen-address").length === 0);
  const follows = dropped.some((ip) => !isMet(end, { ip }) || !isMet(end, { ip, from: host.id }));
  if (!follows && !needsRestart) return [];
  const work = { host, kind: "server", swaps: [] } as const;
  const exist = (addresses: readonly Ip[]): readonly AddressNeed[] => addresses.map((ip) => ({ ip }));
  const both = [...exist([...moved, ...dropped, ...added]), ...reachOne(host.id, added, naming)];
  return [
    { ...work, files: follows ? files : [], needs: moved.length > 0 ? exist(moved) : exist(added) },
    { ...work, files: [], needs: both },
  ];
}

function listServerFiles(host: FleetHost, naming: Naming): readonly RequestedFile[] {
  const { before, after, filesOf, renewsLeases } = naming;
  if (before.tree === null || after.tree === null || renewsLeases) return [];
  const others = filesOf(host);
  const files = pairDnsmasqFiles(host, naming);
  // The operator's own commands activate a file that a change file copies.
  return files.some(({ at }) => others.some((file) => file.at === at))
    ? []
    : [...files, ...others.filter(({ at }) => at === UCI_DHCP_FILE)];
}

/** The addresses that the new texts of these files name less often than the old ones, and more often. Comments do not count. */
function compareAddresses(files: readonly RequestedFile[]): Record<"dropped" | "added", readonly Ip[]> {
  const gains = new Map<Ip, number>();
  const count = (text: string, gain: number): void => {
    for (const { ip } of findIps(text.replace(/(?:^|\s)[#;].*/gm, "")))
      gains.set(ip, (gains.get(ip) ?? 0) + gain);
  };
  for (const { old, text } of files) {
    count(old ?? "", -1);
    count(text ?? "", 1);
  }
  const select = (sign: number): readonly Ip[] =>
    [...gains].flatMap(([ip, gain]) => (Math.sign(gain) === sign ? ip : []));
  return { dropped: select(-1), added: select(1) };
}
