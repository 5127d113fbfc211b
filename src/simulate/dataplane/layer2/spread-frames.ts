import {
  attributeOf,
  type Host,
  isPlaceholder,
  type Link,
  linkOf,
  linksBelow,
  portsOfLink,
  type Snapshot,
} from "#model/index.js";
import { BROADCAST_MAC, type Mac } from "#model/ip/index.js";
import type { UnknownWay } from "../routing/stop.js";
import type { Leg } from "./leg.js";
import { listPaths, type PortOnWay } from "./port-paths.js";

/** A frame between two legs. An ARP request is a broadcast. */
export interface SpreadFrame {
  readonly kind: "arp-request" | "arp-reply" | "packet" | "broadcast";
  readonly from: Leg;
  readonly to: Leg;
}

/** A bond sends a frame on an ignored cable or its echo misleads a bridge, or either may happen. */
export type SpreadLoss =
  UnknownWay | ({ readonly kind: "lost"; readonly why: string; readonly isEchoed?: true } & Crossed);

type Crossed = Pick<Leg, "host" | "link">;

interface Hosts extends Pick<Snapshot, "bondPorts"> {
  readonly hostAt: (index: number) => Host;
}

/** What bonds with a cable that the other end ignores do to a frame; null if it passes them all. */
export function findSpreadLoss(
  hosts: Hosts,
  ports: readonly PortOnWay[],
  frame: SpreadFrame,
): SpreadLoss | null {
  const losses = listPaths(ports).map((path) => {
    const own = path.flatMap((_, at) => findLossAt(hosts, frame, path, at) ?? []);
    return own.find(({ kind }) => kind === "lost") ?? own[0];
  });
  const loss = losses.find((each) => each !== undefined);
  if (loss === undefined) return null;
  return losses.every((each) => each?.kind === "lost") ? loss : { kind: "unknown", why: loss.why };
}

function findLossAt(
  hosts: Hosts,
  { kind, from, to }: SpreadFrame,
  path: readonly PortOnWay[],
  at: number,
): SpreadLoss | null {
  const port = path[at];
  if (port?.doubt?.frames !== "spread" || port.isIncoming) return null;
  const { why } = port.doubt;
  const host = hosts.hostAt(port.host);
  const master = linkOf(host, port.link)?.master;
  const slots = listSlots(host, master ? linkOf(host, master) : null, hosts.bondPorts);
  const behind = [from, ...path.slice(0, at)];
  const sources =
    kind === "packet"
      ? [from.mac, ...listAliases(hosts, behind, ["balance-alb", "balance-tlb"])]
      : listInArp(hosts, from);
  const destinations =
    kind === "arp-request" || kind === "broadcast" ? [BROADCAST_MAC] : listInArp(hosts, to);
  const [taken, ...others] = new Set(
    sources.flatMap((source) => destinations.map((destination) => chooseSlot(slots, source, destination))),
  );
  if (taken === undefined || others.length > 0) return { kind: "unknown", why };
  return taken.name === port.link ? null : { kind: "lost", host: port.host, link: taken.name, why };
}

/** The ports that the hash indexes, or none if more than MAC addresses decide; bond_main.c, bond_update_slave_arr. */
export function listSlots(host: Host, bond: Link | null, bondPorts: Hosts["bondPorts"]): readonly Link[] {
  if (bond === null || bond.hasUnreadAttributes || attributeOf(bond, "bond.mode") !== "balance-xor")
    return [];
  const order = bondPorts?.get(host.id) ?? [];
  const live = portsOfLink(host, bond.name).filter(({ isUp, hasCarrier }) => isUp && hasCarrier);
  const isKnown = (link: Link): boolean =>
    link.bondState === "active" &&
    order.includes(link.name) &&
    attributeOf(link, "bond_slave.queue_id") === "0";
  return attributeOf(bond, "bond.xmit_hash_policy") === "layer2" && live.every(isKnown)
    ? live.sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name))
    : [];
}

/** `balance-alb` balances only the ARP frames of its own host; bond_alb.c, rlb_arp_xmit. */
function listInArp(hosts: Hosts, leg: Leg): readonly (Mac | null)[] {
  return [leg.mac, ...listAliases(hosts, [leg], ["balance-alb"])];
}

/** A bond that balances load may put any port's address in place of a leg's; bond_alb.c, bond_do_alb_xmit. */
function listAliases(
  { hostAt }: Hosts,
  crossed: readonly Crossed[],
  modes: readonly string[],
): readonly (Mac | null)[] {
  return crossed.flatMap((place) => {
    const host = hostAt(place.host);
    const link = linkOf(host, place.link);
    return (link === null ? [] : [link, ...linksBelow(host.links, link)])
      .filter(({ type }) => type.kind === "bond" && modes.includes(type.mode))
      .flatMap(({ name }) => portsOfLink(host, name))
      .flatMap(({ mac, hasCarrier }) => (hasCarrier ? [mac] : []));
  });
}

/** bond_main.c, bond_eth_hash. With two ports the EtherType does not count: those of IPv4 and ARP are even in either byte order. */
export function chooseSlot(slots: readonly Link[], ...macs: readonly (Mac | null)[]): Link | undefined {
  let hash = 0;
  for (const mac of macs) {
    if (mac === null || isPlaceholder(mac)) return undefined;
    hash ^= Number.parseInt(mac.slice(-2), 16);
  }
  return slots.length === 2 ? slots[hash % 2] : undefined;
}
