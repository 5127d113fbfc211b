import {
  findEndpointPorts,
  type NamingLine,
  PIN_KINDS,
  type PinKind,
  type ScannedPlace,
  type Scans,
} from "#formats/pins/index.js";
import {
  addressesOfLink,
  addTo,
  etcOf,
  type HostId,
  indexHomes,
  linkName,
  linkOf,
  networkOf,
  type ServicePort,
  tryRead,
} from "#model/index.js";
import { contains, familyOf, parseIp, parseIpCidr, prefix } from "#model/ip/index.js";
import { rangeOfNetwork } from "#model/pools/index.js";
import { listExits } from "#model/stack/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import type { FileEvidence, FlowEnd, NetworkUse, Use } from "./use.js";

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

/**
 * Settings of those kinds that name no other machine: own addresses and names, whole networks, and clients to keep out. etcd reads
 * `initial-cluster` only while it has no data, so that keeps the addresses which members have left.
 */
const OF_NOBODY =
  /^(?:tls-san|node-(?:external-)?ip|(?:advertise|bind)-address|externalIPs|pool|subnet6?|deny|initial-cluster)$/;

/** The ranges of dnsmasq, ISC's server and Kea. */
const LEASED = /^(?:dhcp-range|range6?|pool)$/;

/** The ports that go without saying, by kind, and for storage by key. The scan knows those of mounts. */
const USUAL_PORTS: Readonly<Partial<Record<string, ServicePort>>> = {
  time: { protocol: "udp", number: 123 },
  "storage portal": { protocol: "tcp", number: 3260 },
  "storage targetPortal": { protocol: "tcp", number: 3260 },
};

/** One setting, and the host whose program reads it; null if that is not known. */
interface Setting {
  readonly host: HostId | null;
  readonly named: NamingLine;
  readonly evidence: FileEvidence;
  readonly file: ScannedFile;
}

/** What the other lines and words of a file add to a setting. */
interface ScannedFile {
  readonly links: readonly string[];
  /** The names on the lines of an address. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** The ports of an address that stand on other lines, as in an EndpointSlice. */
  readonly ports: ReadonlyMap<string, readonly ServicePort[]>;
}

type Ends = Pick<OpenedChange, "before" | "after">;

/** The machines, networks and VLANs that other programs' files name. */
export function listNamedUses(ends: Ends, scans: Scans): readonly Use[] {
  const start = ends.before;
  const hosts = new Map(start.fleet?.hosts.map((host) => [host.id, host]));
  const settings = [
    ...[...scans.hosts].flatMap(([id, { found }]) => {
      const host = hosts.get(id);
      const etc = host === undefined ? null : etcOf(host);
      return found.flatMap((place) => {
        const copy = etc !== null && place.place.startsWith("/etc/") ? etc + place.place.slice(4) : null;
        return readOnHost(place, id, readFile(ends, place, copy));
      });
    }),
    ...readInTree(ends, scans.tree?.found ?? []),
  ];
  const reserved = listReservations(ends);
  const known = new Set(reserved.map(({ ip }) => ip));
  const scanned = settings
    .flatMap((setting) => [...listAddresses(setting), ...listOfGuest(start, setting)])
    .filter((use) => use.kind !== "address" || use.evidence.purpose !== "dhcp" || !known.has(use.ip));
  return [...reserved, ...scanned];
}

/** The reservations that the fleet's DHCP servers keep. Unlike a scan, their readers know whom each is for. */
function listReservations({ before, after }: Ends): readonly Extract<Use, { kind: "address" }>[] {
  return [...before.configurations].flatMap(([host, { dhcpReservations = [] }]) => {
    const kept = new Map(after.configurations.get(host)?.dhcpReservations?.map((each) => [each.ip, each]));
    return dhcpReservations.flatMap(({ ip, source }) => {
      const later = kept.get(ip);
      if (later === undefined) return [];
      const { file: place, line } = before.placeOf(source);
      const evidence = { kind: "file", purpose: "dhcp", on: null, place, line } as const;
      const names = later.name === null ? [] : [later.name];
      return { kind: "address", host, ip, names, macs: later.macs, evidence } as const;
    });
  });
}

function readOnHost(
  { place, lines, isOfCluster }: ScannedPlace,
  scanned: HostId,
  file: ScannedFile,
): readonly Setting[] {
  const host = isOfCluster ? null : scanned;
  return lines.map((named) => ({ host, named, file, evidence: evidenceOf(named, place, host) }));
}

function readInTree(ends: Ends, found: readonly ScannedPlace[]): readonly Setting[] {
  const start = ends.before;
  if (found.length === 0) return [];
  const hostOf = indexHomes(start.fleet?.hosts ?? []);
  return found.flatMap((scanned) => {
    const { place, lines } = scanned;
    const shown = start.placeOf({ file: place, line: 1, column: 1 }).file;
    const [host, file] = [hostOf(place), readFile(ends, scanned, place)];
    return lines.map((named) => ({ host, named, file, evidence: evidenceOf(named, shown, null) }));
  });
}

/** A scan keeps no names of machines, and no ports on lines of their own, so they come from the file's copy in the config directory. */
function readFile({ before, after }: Ends, { lines }: ScannedPlace, copy: string | null): ScannedFile {
  const readIn = ({ tree }: Network, ...kinds: readonly PinKind[]): string =>
    copy !== null && lines.some(({ kind }) => kinds.includes(kind))
      ? (tryRead(() => tree?.readOriginal(copy)) ?? "")
      : "";
  const text = readIn(before, "hosts", "dns");
  const names = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    // The format of hosts(5), which DNS servers read too.
    const [address = "", ...words] = line.replace(/#.*/, "").trim().split(/\s+/);
    for (const word of words) addTo(names, address, word);
  }
  const ports = findEndpointPorts(readIn(after, "service"));
  return { names, ports, links: [...new Set(lines.flatMap(({ links = [] }) => links))] };
}

function evidenceOf({ kind, line, key }: NamingLine, place: string, on: HostId | null): FileEvidence {
  return { kind: "file", purpose: kind, on, place, line, key };
}

function listAddresses(setting: Setting): readonly Use[] {
  const { host, named, evidence, file } = setting;
  const { kind, key = "", addresses } = named;
  if (namesNetworks(setting))
    return host === null
      ? []
      : addresses.flatMap((word) => readNetwork(word, { host, evidence, parents: file.links }));
  if (kind === "dhcp" && LEASED.test(key)) return listRange(setting);
  const role = ROLES[kind];
  if (role === undefined || OF_NOBODY.test(key) || evidence.place.endsWith("hosts.deny")) return [];
  return addresses.flatMap((word): readonly Use[] => {
    const other = readEnd(word);
    if (other === null) return [];
    const self = { kind: "self" } as const;
    if (role === "client") return [{ kind: "flow", host, from: other, to: self, evidence }];
    if (other.among !== undefined) return [];
    const names = file.names.get(word);
    const held = { kind: "address", host, ip: other.ip, ...(names && { names }), evidence } as const;
    if (role === "guest") return [held];
    const flow = {
      kind: "flow",
      host: role === "machine" ? null : host,
      from: self,
      to: other,
      evidence,
    } as const;
    return [held, flow, ...listPorts(setting, word).map((port) => ({ ...flow, port }))];
  });
}

/** A range is written as its two ends, or as a network. dnsmasq's `static` and `proxy` have one address, and lease no other. */
function listRange({ host, named: { addresses }, evidence }: Setting): readonly Use[] {
  const words = addresses.flatMap((word) => word.split("-"));
  const [first, last] = words.map((word) => parseIp(word));
  if (first && last) return [{ kind: "range", host, first, last, evidence }];
  const cidr = words.length === 1 && words[0]?.includes("/") ? parseIpCidr(words[0]) : null;
  return cidr ? [{ kind: "range", host, ...rangeOfNetwork(cidr.address, cidr.length), evidence }] : [];
}

/** A file seldom names the protocol, and nearly all that name a port mean TCP. */
function listPorts({ named, file }: Setting, word: string): readonly ServicePort[] {
  const { kind, key, port, addresses } = named;
  if (port !== undefined && addresses.every((each) => each === word))
    return [{ protocol: "tcp", number: port }];
  const usual = port === undefined ? USUAL_PORTS[kind === "storage" ? `${kind} ${key}` : kind] : undefined;
  return usual === undefined ? (file.ports.get(word) ?? []) : [usual];
}

/** The networks of Compose and WireGuard have a key. In Docker's daemon.json, only `bip`, `fixed-cidr` and the pools have none. */
function namesNetworks({ named: { kind, key }, evidence: { place } }: Setting): boolean {
  if (place.endsWith("docker/daemon.json")) return key === undefined;
  return kind === "other" && (key === "subnet" || key === "AllowedIPs");
}

function readNetwork(word: string, use: Omit<NetworkUse, "kind" | "network">): readonly Use[] {
  const cidr = word.includes("/") ? parseIpCidr(word) : null;
  return cidr === null ? [] : [{ kind: "network", network: prefix(cidr.address, cidr.length), ...use }];
}

/** One machine, as in `10.0.0.9` and `10.0.0.9/24`, or a network of them. */
function readEnd(word: string): Extract<FlowEnd, { kind: "address" }> | null {
  const cidr = word.includes("/") ? parseIpCidr(word) : null;
  const ip = cidr?.address ?? parseIp(word);
  if (ip === null) return null;
  const network = cidr && prefix(ip, cidr.length);
  const isWhole = network?.address === ip && network.length < familyOf(ip).bits;
  return { kind: "address", ip, ...(isWhole && { among: { network } }) };
}

/** A guest needs its VLANs and its MTU on a bridge. On one without a NIC, it needs the host to route that bridge's subnets. */
function listOfGuest({ snapshot }: Network, { host, named, evidence }: Setting): readonly Use[] {
  const hypervisor = host !== null && named.kind === "guest" ? snapshot.hosts.get(host) : undefined;
  if (hypervisor === undefined) return [];
  const own = { host: hypervisor.id, evidence };
  const vlans = named.vlans === undefined ? [null] : parseVlans(named.vlans);
  // A container's own address has a prefix length, and its gateway has none.
  const ownAddresses = named.addresses.flatMap((word) => {
    const end = word.includes("/") ? readEnd(word) : null;
    return end === null || end.among ? [] : end.ip;
  });
  const bridges = (named.links ?? [])
    .map(linkName)
    .filter((name) => linkOf(hypervisor, name)?.type.kind === "bridge");
  const { mtu = 0 } = named;
  const guest = evidence.place.replace(/^.*\/|\.\w+$/g, "");
  // For Proxmox, `mtu=1` means that of the bridge.
  const sizes = (mtu > 1 ? bridges : []).map(
    (bridge): Use => ({ ...own, kind: "mtu", bridge, vlan: vlans[0] ?? null, guest, mtu }),
  );
  const ways = bridges.flatMap((bridge): readonly Use[] =>
    listExits(hypervisor, bridge).length > 0
      ? vlans.map((vlan) => ({ ...own, kind: "vlan", bridge, vlan }))
      : addressesOfLink(hypervisor, bridge).map((address) => {
          const network = networkOf(address);
          const members = ownAddresses.filter((ip) => contains(network, ip));
          return { ...own, kind: "network", network, ...(members.length > 0 && { members }) };
        }),
  );
  return [...ways, ...sizes];
}

/** A wider range only says that the guest may use any VLAN. */
const MAX_RANGE = 16;

function parseVlans(text: string): readonly number[] {
  return [...text.matchAll(/(\d+)(?:-(\d+))?/g)].flatMap(([, first, last = first]) => {
    const length = Number(last) - Number(first) + 1;
    return length > MAX_RANGE ? [] : Array.from({ length }, (_, at) => Number(first) + at);
  });
}
