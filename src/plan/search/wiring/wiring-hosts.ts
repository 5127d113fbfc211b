import {
  DEFAULT_RULES,
  type Host,
  type HostId,
  hostId,
  type Link,
  type LinkName,
  type LinkType,
  linkName,
  operation,
  type Segment,
  segmentId,
} from "#model/index.js";
import { type Mac, mac } from "#model/ip/index.js";
import type { MatchedPort, WiredCable, WiredPlug } from "./wiring-match.js";

/** A wiring part modelled as a host made of bridges, before and after the change, with the ports that join it to segments. */
export interface WiringHost {
  readonly before: Host;
  readonly after: Host;
  readonly plugs: readonly WiredPlug[];
  /** The segment between a switch port and the link that is plugged into it. */
  readonly own: readonly Segment[];
}

/** What changes where: which port is put into which segment, or which segments are joined or cut. */
export type WiringPart =
  | { readonly kind: "port"; readonly host: HostId; readonly link: LinkName }
  | { readonly kind: "cable"; readonly joint: string };

/** No host of a fleet or a snapshot has a slash in its name. */
const NAME = /^(?:port:([^/]*)\/(.*)|cable:(.*\/.*))$/s;

/** The wiring part that a model host represents; null for a fleet host. */
export function wiringPartOf(id: HostId): WiringPart | null {
  const [, host, link, joint] = NAME.exec(id) ?? [];
  if (joint !== undefined) return { kind: "cable", joint };
  if (host === undefined || link === undefined) return null;
  return { kind: "port", host: hostId(host), link: linkName(link) };
}

/** The link of a port's host that is the plug itself; its master says where it is plugged in. */
export const PLUG = linkName("plug");

const BRIDGE_NAME = "segment ";
const PORT_NAME = "to ";

/** A segment, and the VLAN that is untagged on a port of it. */
type Place = Pick<WiredPlug, "segment" | "vlan">;

const IN_VLAN = ", VLAN ";

/** The place that a bridge of a port's host, or a port of a cable's host, stands for. */
export function placeOfLink(link: LinkName): Place {
  const start = link.startsWith(BRIDGE_NAME) ? BRIDGE_NAME.length : PORT_NAME.length;
  const [segment = "", vlan] = link.slice(start).split(IN_VLAN);
  return { segment: segmentId(segment), ...(vlan === undefined ? {} : { vlan: Number(vlan) }) };
}

function nameOf(prefix: string, { segment, vlan }: Place): LinkName {
  return linkName(`${prefix}${segment}${vlan === undefined ? "" : `${IN_VLAN}${vlan}`}`);
}

/** A port that moves: a switch that has one bridge for each of its two places, and the plug as a port of either. */
export function buildPortHost(port: MatchedPort, nextMac: () => Mac): WiringHost {
  const id = hostId(`port:${port.host}/${port.link}`);
  const before = port.before === null ? null : { segment: port.before, vlan: port.vlanBefore };
  const after = port.after === null ? null : { segment: port.after, vlan: port.vlan };
  const places = [before, after].filter((place) => place !== null);
  const bridges = places.flatMap((place) => [
    buildLink(nameOf(BRIDGE_NAME, place), BRIDGE, { mac: nextMac() }),
    buildLink(nameOf(PORT_NAME, place), ETHERNET, { master: nameOf(BRIDGE_NAME, place) }),
  ]);
  const at = (place: Place | null): Host =>
    buildHost(id, [buildLink(PLUG, ETHERNET, { master: place && nameOf(BRIDGE_NAME, place) }), ...bridges]);
  return {
    before: at(before),
    after: at(after),
    plugs: places.map((place) => ({ host: id, link: nameOf(PORT_NAME, place), ...place })),
    own: [
      {
        id: segmentId(id),
        ports: [
          { host: port.host, link: port.link },
          { host: id, link: PLUG },
        ],
      },
    ],
  };
}

/** A cable that joins two segments or not: a bridge with a port to each, one of which goes up or down. */
export function buildCableHost({ one, other, isJoinedBefore }: WiredCable, nextMac: () => Mac): WiringHost {
  const id = hostId(`cable:${one}/${other}`);
  const joint = linkName("joint");
  const bridge = buildLink(joint, BRIDGE, { mac: nextMac() });
  const at = (isJoined: boolean): Host =>
    buildHost(id, [
      bridge,
      buildLink(`${PORT_NAME}${one}`, ETHERNET, { master: joint }),
      buildLink(`${PORT_NAME}${other}`, ETHERNET, { master: joint, isUp: isJoined }),
    ]);
  const plugs = [one, other].map((segment) => ({
    host: id,
    link: linkName(`${PORT_NAME}${segment}`),
    segment,
  }));
  return { before: at(isJoinedBefore), after: at(!isJoinedBefore), plugs, own: [] };
}

const BRIDGE: LinkType = { kind: "bridge", isVlanAware: false };
const ETHERNET: LinkType = { kind: "ethernet" };

/** Carries whatever the links of hosts carry. */
const MTU = 65_535;

/** Only bridges have a MAC address, and it is never resolved: a switch accepts no frames for itself. */
function buildLink(name: string, type: LinkType, { isUp = true, ...given }: Partial<Link>): Link {
  return operation.link({ name: linkName(name), type, mtu: MTU, isUp, hasCarrier: isUp, ...given });
}

function buildHost(id: HostId, links: readonly Link[]): Host {
  return {
    id,
    links,
    addresses: [],
    routes: [],
    rules: DEFAULT_RULES,
    neighbours: [],
    fdb: [],
    sysctls: new Map(),
    unmodelled: [],
  };
}

/** Generates MAC addresses that none of the given hosts has or refers to. */
export function freeMacs(hosts: Iterable<Host>): () => Mac {
  const taken = new Set<Mac>();
  for (const { links, neighbours, fdb } of hosts) {
    for (const link of links) if (link.mac !== null) taken.add(link.mac);
    for (const entry of neighbours) if (entry.mac !== null) taken.add(entry.mac);
    for (const entry of fdb) taken.add(entry.mac);
  }
  let next = 0;
  return () => {
    for (;;) {
      const octets = [next >>> 24, next >>> 16, next >>> 8, next].map((part) => part & 255);
      const free = mac([LOCALLY_ADMINISTERED, 0, ...octets]);
      next += 1;
      if (!taken.has(free)) return free;
    }
  };
}

/** The U/L bit of IEEE 802, unicast. */
const LOCALLY_ADMINISTERED = 0x0e;
