import { listDnsmasqAddresses, renumberDnsmasq } from "#formats/dnsmasq/index.js";
import { type ConfigurationTree, etcOf, type Fleet, roleOf, tryRead } from "#model/index.js";
import { contains, findIps, type Ip, moveIp, prefix, replaceIps } from "#model/ip/index.js";
import { listDnsmasqFiles, refuseFile } from "#plan/guarded/index.js";
import type { HostAim } from "./host-aim.js";

/** A file with names whose addresses have moved. */
interface RenumberedFile {
  readonly at: string;
  readonly path: string;
  readonly text: string;
}

/** The fleet of a change, with the addresses that it gives up and their successors. */
interface Renumbering {
  readonly fleet: Fleet;
  readonly aims: readonly HostAim[];
  readonly moves: ReadonlyMap<Ip, Ip>;
}

/** The copy of a host's /etc/hosts with the new addresses; null if it has none, needs none or cannot get it. */
export function renumberHostsFile(
  { host }: HostAim,
  tree: ConfigurationTree,
  renumbering: Renumbering,
): RenumberedFile | null {
  const etc = etcOf(host);
  const path = `${etc}/hosts`;
  const old = etc === null ? null : tryRead(() => tree.read(path));
  if (old === null || old === undefined) return null;
  const text = old.replace(/^[ \t]*[^\s#]+/gm, (first) =>
    replaceIps(first, (ip) => renumbering.moves.get(ip)),
  );
  const file = { at: "/etc/hosts", path, text };
  if (text === old || refuseFile(host, file) !== null) return null;
  const ofApi = listApiAddresses(host, renumbering);
  return findIps(old).some(({ ip }) => ofApi.includes(ip)) ? null : file;
}

/**
 * The addresses that may stand for the API of a kubeadm cluster whose servers move. A node rewrites the line of its
 * API's name in /etc/hosts by itself when it moves. No file in the checkout tells which line that is, so a file that
 * has any of these addresses is not edited at all.
 */
function listApiAddresses({ id }: HostAim["host"], { fleet, aims, moves }: Renumbering): readonly Ip[] {
  const cluster = fleet.clusters.find((each) => each.distribution === "kubeadm" && roleOf(each, id) !== null);
  if (cluster === undefined) return [];
  const ofServers = aims
    .filter(({ host }) => roleOf(cluster, host.id) === "server")
    .flatMap(({ originalAddresses }) => originalAddresses.map(({ ip }) => ip))
    .filter((ip) => moves.has(ip));
  return ofServers.length > 0 && cluster.vip !== null ? [...ofServers, cluster.vip] : ofServers;
}

/**
 * The files of a host's dnsmasq with the new addresses. If the host leaves a subnet, its DHCP settings for that subnet go along, and so
 * do the records of the reservations. They stay if a host of the fleet has a lease there: a new lease is a change of its own.
 */
export function renumberDnsmasqFiles(
  server: HostAim,
  tree: ConfigurationTree,
  { aims, moves }: Renumbering,
): readonly RenumberedFile[] {
  const files = listDnsmasqFiles(server.host, tree);
  if (files.length === 0) return [];
  const subnets = server.originalAddresses.map(({ ip, length }) => prefix(ip, length));
  const leased = aims.flatMap(listLeased);
  const inPool = (ip: Ip): Ip | undefined => {
    const subnet = subnets.find((each) => contains(each, ip));
    if (subnet === undefined) return moves.get(ip);
    if (leased.some((each) => contains(subnet, each))) return undefined;
    const home = server.addresses.find((own) => contains(subnet, own.ip));
    const own = home ?? server.addresses.find(({ was }) => was !== null && contains(subnet, was.ip));
    if (own === undefined) return undefined;
    const network = prefix(own.ip, own.length);
    const next = moves.get(ip) ?? (home ? ip : moveIp(ip, subnet.length, network.address));
    return contains(network, next) && (home || own.length === subnet.length) ? next : undefined;
  };
  const reserved = new Set(files.flatMap(({ text }) => listDnsmasqAddresses(text, "dhcp-host")));
  return files.flatMap(({ text: old, ...file }) => {
    const text = renumberDnsmasq(old, (ip, use) => {
      const next =
        use === "pool" ? inPool(ip) : (moves.get(ip) ?? (reserved.has(ip) ? inPool(ip) : undefined));
      return next === ip ? undefined : next;
    });
    return text === old ? [] : { ...file, text };
  });
}

function listLeased({ configuration, booted, live }: HostAim): readonly Ip[] {
  const links = new Set(
    configuration.dynamicLinks.flatMap(({ link, protocol }) => (protocol === "dhcp" ? link : [])),
  );
  return [...booted.addresses, ...(live?.addresses ?? [])].flatMap(({ ip, link }) =>
    links.has(link) ? ip : [],
  );
}
