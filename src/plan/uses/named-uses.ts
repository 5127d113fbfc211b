import {
  type NamingLine,
  PIN_KINDS,
  type PinKind,
  type ScannedPlace,
  type Scans,
} from "#formats/pins/index.js";
import {
  addressesOfLink,
  type HostId,
  indexHomes,
  linkName,
  linkOf,
  networkOf,
  tryRead,
} from "#model/index.js";
import { contains, type Ip, lastIpOf, offsetIp, parseIp, parseIpCidr, prefix } from "#model/ip/index.js";
import { listExits } from "#model/stack/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { FileEvidence, Use } from "./use.js";

/**
 * What an address in a file is to that file's host. `machine`: any host may need it. `guest`: it only exists. Clients and BGP peers are
 * named before they get their addresses. The other kinds name the host's own addresses, pools, or rules, of which many keep someone out.
 */
const ROLES: Readonly<Partial<Record<PinKind, "server" | "client" | "machine" | "guest">>> = {
  storage: "server",
  ceph: "server",
  corosync: "server",
  resolver: "server",
  time: "server",
  registry: "server",
  kubeconfig: "server",
  "cluster-config": "server",
  "bgp-peer": "client",
  service: "server",
  hosts: "server",
  guest: "guest",
  other: "server",
  "nfs-export": "client",
  access: "client",
  manifest: "machine",
  dns: "machine",
  dhcp: "machine",
};

/** The kinds of settings that can name a use. */
export const NAMING_KINDS: readonly PinKind[] = PIN_KINDS.filter((kind) => kind in ROLES);

/** Settings of those kinds that name no other machine: own addresses and names, ranges to hand out, and clients to keep out. */
const OF_NOBODY =
  /^(?:tls-san|node-(?:external-)?ip|(?:advertise|bind)-address|externalIPs|dhcp-range|range6?|pool|subnet6?|deny)$/;

/** One setting, and the host whose program reads it; null if that is not known. */
interface Setting {
  readonly host: HostId | null;
  readonly named: NamingLine;
  readonly evidence: FileEvidence;
}

/** The machines, networks and VLANs that other programs' files name. */
export function listNamedUses(ends: NetworkEnds, scans: Scans): readonly Use[] {
  const settings = [
    ...[...scans.hosts].flatMap(([host, { found }]) => found.flatMap((place) => readOnHost(place, host))),
    ...readInTree(ends, scans.tree?.found ?? []),
  ];
  return settings.flatMap((setting) => [...listAddresses(setting), ...listOfGuest(ends.before, setting)]);
}

function readOnHost({ place, lines, isOfCluster }: ScannedPlace, scanned: HostId): readonly Setting[] {
  const host = isOfCluster ? null : scanned;
  return lines.map((named) => ({ host, named, evidence: evidenceOf(named, place, host) }));
}

/** What the target's copy of a file no longer has is not needed afterwards. */
function readInTree({ before, after }: NetworkEnds, found: readonly ScannedPlace[]): readonly Setting[] {
  if (found.length === 0) return [];
  const hostOf = indexHomes(before.fleet?.hosts ?? []);
  return found.flatMap(({ place, lines }) => {
    const text = tryRead(() => after.tree?.readOriginal(place)) ?? "";
    const isSame = text === tryRead(() => before.tree?.readOriginal(place));
    const { file } = before.placeOf({ file: place, line: 1, column: 1 });
    return lines.map(({ addresses, links = [], ...line }) => {
      const keepsVlan = line.vlans === undefined || text.includes(`=${line.vlans}`);
      const isKept = (word: string): boolean => isSame || text.includes(word);
      const named = {
        ...line,
        addresses: addresses.filter(isKept),
        links: keepsVlan ? links.filter(isKept) : [],
      };
      return { host: hostOf(place), named, evidence: evidenceOf(named, file, null) };
    });
  });
}

function evidenceOf({ kind, line, key }: NamingLine, place: string, on: HostId | null): FileEvidence {
  return { kind: "file", purpose: kind, on, place, line, key };
}

function listAddresses(setting: Setting): readonly Use[] {
  const { host, named, evidence } = setting;
  const { kind, key = "", addresses } = named;
  if (namesNetworks(setting))
    return host === null ? [] : addresses.flatMap((word) => readNetwork(word, host, evidence));
  const role = ROLES[kind];
  if (role === undefined || OF_NOBODY.test(key) || evidence.place.endsWith("hosts.deny")) return [];
  return addresses.flatMap((word): readonly Use[] => {
    const ip = sampleOf(word, role === "client");
    if (ip === null) return [];
    const [self, other] = [{ kind: "self" }, { kind: "address", ip }] as const;
    if (role === "client") return [{ kind: "flow", host, from: other, to: self, evidence }];
    const held = { kind: "address", host, ip, evidence } as const;
    if (role === "guest") return [held];
    const flow = {
      kind: "flow",
      host: role === "machine" ? null : host,
      from: self,
      to: other,
      evidence,
    } as const;
    // A file seldom names the protocol, and nearly all that name a port mean TCP.
    if (named.port === undefined || addresses.length > 1) return [held, flow];
    return [held, flow, { ...flow, port: { protocol: "tcp", number: named.port } }];
  });
}

/** The networks of Compose and WireGuard have a key. In Docker's daemon.json, only `bip`, `fixed-cidr` and the pools have none. */
function namesNetworks({ named: { kind, key }, evidence: { place } }: Setting): boolean {
  if (place.endsWith("docker/daemon.json")) return key === undefined;
  return kind === "other" && (key === "subnet" || key === "AllowedIPs");
}

function readNetwork(word: string, host: HostId, evidence: FileEvidence): readonly Use[] {
  const cidr = word.includes("/") ? parseIpCidr(word) : null;
  return cidr === null
    ? []
    : [{ kind: "network", host, network: prefix(cidr.address, cidr.length), evidence }];
}

/** A machine's address. One machine stands for a network of clients: the last, since routers and new addresses tend to be first. */
function sampleOf(word: string, isOfClients: boolean): Ip | null {
  const cidr = word.includes("/") ? parseIpCidr(word) : null;
  if (cidr === null) return parseIp(word);
  const network = prefix(cidr.address, cidr.length);
  const last = lastIpOf(network);
  if (cidr.address !== network.address || cidr.address === last) return cidr.address;
  return isOfClients ? offsetIp(last, -1) : null;
}

/** A guest needs its VLANs on a bridge. On one without a NIC, it needs the host to route that bridge's subnets. */
function listOfGuest({ snapshot }: Network, { host, named, evidence }: Setting): readonly Use[] {
  const hypervisor = host !== null && named.kind === "guest" ? snapshot.hosts.get(host) : undefined;
  if (hypervisor === undefined) return [];
  const own = { host: hypervisor.id, evidence };
  const vlans = named.vlans === undefined ? [null] : parseVlans(named.vlans);
  // A container's own address has a prefix length, and its gateway has none.
  const ownAddresses = named.addresses.flatMap((word) => (word.includes("/") && sampleOf(word, false)) || []);
  return (named.links ?? [])
    .map(linkName)
    .filter((name) => linkOf(hypervisor, name)?.type.kind === "bridge")
    .flatMap((bridge): readonly Use[] =>
      listExits(hypervisor, bridge).length > 0
        ? vlans.map((vlan) => ({ ...own, kind: "vlan", bridge, vlan }))
        : addressesOfLink(hypervisor, bridge).map((address) => {
            const network = networkOf(address);
            const members = ownAddresses.filter((ip) => contains(network, ip));
            return { ...own, kind: "network", network, ...(members.length > 0 && { members }) };
          }),
    );
}

/** A wider range only says that the guest may use any VLAN. */
const MAX_RANGE = 16;

function parseVlans(text: string): readonly number[] {
  return [...text.matchAll(/(\d+)(?:-(\d+))?/g)].flatMap(([, first, last = first]) => {
    const length = Number(last) - Number(first) + 1;
    return length > MAX_RANGE ? [] : Array.from({ length }, (_, at) => Number(first) + at);
  });
}
