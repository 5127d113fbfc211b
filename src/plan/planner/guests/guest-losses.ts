import {
  type Address,
  cached,
  type Group,
  grouped,
  type Host,
  type HostId,
  isDefaultRoute,
  type Link,
  type LinkName,
  memoized,
  networkOf,
  readSysctl,
  type Segment,
  type Snapshot,
} from "#model/index.js";
import { covers, formatIp, type Mac } from "#model/ip/index.js";
import { compileHost } from "#simulate/dataplane/index.js";
import {
  findGuestPorts,
  findReach,
  type GuestExit,
  type GuestReach,
  type WiredHost,
  type WiredPort,
} from "./guest-reach.js";

/** A destination that a guest can reach now, but not in some other state of its host. */
export interface GuestLoss {
  readonly host: HostId;
  readonly port: LinkName;
  readonly bridge: LinkName;
  /** What it reached, in words: `VLAN 20 of segment lan`. */
  readonly lost: string;
  readonly why: string;
  /** Only full-size packets are lost. */
  readonly size?: "full";
}

/** Compares a later state of the host with the one that it was built for. */
export type FindLosses = (later: WiredHost) => readonly GuestLoss[];

/** Records what a host's guests can reach now; null if it has no guests. `fleet` supplies the MTUs of guests that are fleet hosts. */
export function watchGuests(now: WiredHost, fleet: Snapshot): FindLosses | null {
  const ways = findGuestPorts(now).flatMap((port) => {
    const listedMtu = findListedMtu(now.host, port, fleet);
    return tagsOf(now.host, port).map(
      (tag): Way => ({ port, tag, listedMtu, reach: findReach(now, port.name, tag) }),
    );
  });
  if (ways.length === 0) return null;
  return (later) =>
    ways.flatMap((way) => {
      const { name: port, master } = way.port;
      const losses = compare(way, { was: now.host, is: later.host, reach: findReach(later, port, way.tag) });
      return master === null
        ? []
        : losses.map((loss) => ({ host: now.host.id, port, bridge: master, ...loss }));
    });
}

/** Gives each state of a host the segments of its links. */
export function buildWire(segments: readonly Segment[]): (host: Host) => WiredHost {
  const byHost = new Map<HostId, Map<LinkName, WiredPort>>();
  for (const { id, ports } of segments)
    for (const port of ports)
      cached(byHost, port.host, () => new Map()).set(port.link, { ...port, segment: id });
  return (host) => ({ host, portOf: (link) => byHost.get(host.id)?.get(link) });
}

/** A guest's frames with one tag, and what they currently reach. */
interface Way {
  readonly port: Link;
  readonly tag: number;
  /** Set if the guest is a fleet host, otherwise null. The proof covers its flows, but not their path through its port. */
  readonly listedMtu: number | null;
  readonly reach: GuestReach;
}

const linksByMac = memoized(
  (fleet: Snapshot): ReadonlyMap<Mac | null, Link> =>
    new Map([...fleet.hosts.values()].flatMap((host) => host.links.map((link) => [link.mac, link]))),
);

/** The MTU behind a port, if the bridge has learnt only fleet hosts there. */
function findListedMtu({ fdb, links }: Host, port: Link, fleet: Snapshot): number | null {
  const learnt = fdb.filter(
    ({ link, mac, isPermanent }) =>
      link === port.name && !isPermanent && links.every((own) => own.mac !== mac),
  );
  if (learnt.length === 0) return null;
  const byMac = linksByMac(fleet);
  const mtus = learnt.flatMap(({ mac }) => byMac.get(mac)?.mtu ?? []);
  return mtus.length === learnt.length ? Math.max(...mtus) : null;
}

/** Proxmox VE gives an untagged guest all VLANs from 2 to 4094. No hand-written list is that long. */
const ANY_VLAN = 1000;

/** The tags that a guest sends with: none, and those of its port. If the port accepts any tag, those that the bridge has seen there. */
function tagsOf({ fdb }: Host, { name, bridgeVlans }: Link): readonly number[] {
  const tagged = bridgeVlans?.tagged ?? [];
  if (tagged.length < ANY_VLAN) return [0, ...tagged];
  const seen = fdb.flatMap(({ link, vlan, isPermanent }) =>
    link === name && !isPermanent ? (vlan ?? []) : [],
  );
  return [0, ...new Set(seen.filter((vlan) => tagged.includes(vlan)))];
}

type Loss = Pick<GuestLoss, "lost" | "why" | "size">;

interface Later {
  readonly was: Host;
  readonly is: Host;
  readonly reach: GuestReach;
}

function compare({ port, tag, listedMtu, reach }: Way, later: Later): readonly Loss[] {
  if (!reach.isBridged) return [];
  if (!later.reach.isBridged) {
    const lost = tag === 0 ? `bridge ${port.master}` : `VLAN ${tag} of bridge ${port.master}`;
    return [{ lost, why: "the bridge no longer accepts the guest's frames" }];
  }
  const uplinks = grouped(reach.exits, ({ uplink }) => uplink);
  return [
    ...uplinks.flatMap((exits) => compareUplink(exits, later.reach, listedMtu ?? port.mtu)),
    ...reach.locals.flatMap((local) =>
      listedMtu === null && servesGuests(later.was, local.link, reach) ? compareHost(local, later) : [],
    ),
  ];
}

function compareUplink(exits: Group<GuestExit>, later: GuestReach, mtu: number): readonly Loss[] {
  const [first] = exits;
  const kept = later.exits.filter(({ place }) => exits.some((old) => old.place === place));
  if (kept.length === 0)
    return [
      {
        lost: first.place,
        why: `the bridge no longer carries this traffic on \`${first.uplink}\` or any other uplink`,
      },
    ];
  return compareMtus(first.place, Math.min(mtu, widest(exits)), widest(kept));
}

/**
 * Whether guests depend on the host's addresses on a link: the host is all that they reach, or it is a router and has no gateway there itself.
 * ifupdown2 turns forwarding on at every bridge with an address, so only `ip_forward` shows a router.
 */
function servesGuests({ sysctls, routes }: Host, link: LinkName, { exits }: GuestReach): boolean {
  if (exits.length === 0) return true;
  const hasGateway = routes.some((route) => isDefaultRoute(route) && route.link === link);
  return readSysctl(sysctls, "ip_forward") === 1 && !hasGateway;
}

function compareHost(
  { link, mtu }: GuestReach["locals"][number],
  { was, is, reach }: Later,
): readonly Loss[] {
  const addresses = was.addresses.filter((address) => address.link === link && address.scope === "global");
  return addresses.flatMap((old): readonly Loss[] => {
    const lost = `gateway ${formatIp(old.ip)}`;
    const kept = reach.locals.find((local) =>
      is.addresses.some((each) => each.link === local.link && standsFor(each, old)),
    );
    if (kept === undefined)
      return [
        { lost, why: `the host no longer has ${formatIp(old.ip)}/${old.length} on the guest's bridge` },
      ];
    if (routesFor(was, link) && !routesFor(is, kept.link))
      return [{ lost: `networks behind ${lost}`, why: "the host no longer forwards the guest's packets" }];
    return compareMtus(lost, mtu, kept.mtu);
  });
}

/** The guests' own addresses are not known: any part of the network may have one. */
function standsFor(address: Address, old: Address): boolean {
  return address.ip === old.ip && covers(networkOf(address), networkOf(old));
}

/** Requests are forwarded from the guests' link, and replies from that of a default route. */
function routesFor(host: Host, link: LinkName): boolean {
  const forwards = (name: LinkName): boolean => compileHost(host).linkByName.get(name)?.forwards === true;
  const uplinks = host.routes.filter(isDefaultRoute).flatMap((route) => route.link ?? []);
  return forwards(link) && (uplinks.length === 0 || uplinks.some(forwards));
}

function compareMtus(lost: string, was: number, is: number): readonly Loss[] {
  return is < was
    ? [
        {
          lost,
          size: "full",
          why: `the path MTU drops from ${was} to ${is}, but the guest keeps its own MTU`,
        },
      ]
    : [];
}

function widest(exits: readonly GuestExit[]): number {
  return Math.max(...exits.map(({ mtu }) => mtu));
}
