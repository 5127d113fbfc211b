import { linkOf, memoized, portsOfLink, type Route } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import {
  buildChooser,
  type CompiledLink,
  carryPacket,
  type Domain,
  type Leg,
  type Place,
  startWalk,
  type World,
} from "#simulate/dataplane/index.js";

/** A packet leaving a link; `source` is 0.0.0.0 if the packet is not the host's own. */
export interface Handing extends Place {
  readonly nextHop: Ip;
  readonly source: Ip;
}

/** All possible outcomes, in any stages, with anything that the host has cached or learnt from the flow itself. */
export interface Crossed {
  /** A key that is equal for equal outcomes. */
  readonly name: string;
  /** Too complex to summarise. */
  readonly isOdd: boolean;
  readonly mayBeLost: boolean;
  readonly landings: readonly Landing[];
  /** Whether a host's stage may select between several outcomes; null if there is only one. */
  readonly isDecidedBy: ((host: number) => boolean) | null;
}

/** Where a packet comes in. */
export interface Landing extends Place {
  /** Longer packets may be dropped by other links: bridge ports, or the underlying link. */
  readonly narrowest: number;
}

const ODD: Crossed = { name: "odd", isOdd: true, mayBeLost: false, landings: [], isDecidedBy: null };

/** Follows one hop over a segment, in a world with a fixed layer 2 in which no host answers ARP for others. */
export function cross(world: World, handing: Handing): Crossed {
  const { host, link, nextHop } = handing;
  const domain = world.layer2(() => 0).domainOf(host, link);
  const walked = domain === null || isSimple(domain) ? walkAll(world, handing) : null;
  if (walked === null) return ODD;
  // The address's owner may already have sent an ARP request from it, and is then known without a lookup.
  const heard = (world.owners.get(nextHop) ?? []).flatMap((owner) => domain?.byHost.get(owner) ?? []);
  const places = [...walked.places, ...heard.filter((leg) => leg.host !== host || leg.link !== link)];
  const distinct = new Map(places.map((place) => [`${place.host} ${place.link}`, place]));
  const landings = [...distinct.values()].map((place) => land(world, domain, { from: handing, to: place }));
  if (!landings.every((landing) => landing !== null)) return ODD;
  const isSteady = landings.length + Number(walked.mayBeLost) === 1;
  const decides = (other: number): boolean => walked.asked.has(other) || domain?.byHost.has(other) === true;
  const names = landings.map((landing) => `${landing.host} ${landing.link} ${landing.narrowest}`);
  return {
    name: `${walked.mayBeLost} ${names}`,
    isOdd: false,
    mayBeLost: walked.mayBeLost,
    landings,
    isDecidedBy: isSteady ? null : decides,
  };
}

/** Every frame finds the one owner of its MAC address, whatever was sent before. */
const isSimple = memoized(
  (domain: Domain): boolean =>
    (domain.wiring ?? domain.unknown ?? domain.fog) === null &&
    domain.legs.every(({ mac }) => domain.byMac.get(mac)?.length === 1),
);

interface Walked {
  readonly places: Place[];
  readonly asked: Set<number>;
  mayBeLost: boolean;
}

/** null if any walk meets more than a segment and a plain host behind it. */
function walkAll(world: World, handing: Handing): Walked | null {
  const walked: Walked = { places: [], asked: new Set([handing.host]), mayBeLost: false };
  const isBroadcast = ({ host }: World["hosts"][number]["stages"][number]): boolean =>
    findBroadcasts(host.routes).has(handing.nextHop);
  for (const [stage, state] of (world.hosts[handing.host]?.stages ?? []).entries()) {
    const link = state.linkByName.get(handing.link);
    if (link === undefined) continue;
    if (isTunnel(link) || isBroadcast(state) || !walkStage(world, { handing, stage, link }, walked))
      return null;
  }
  return walked;
}

function isTunnel({ link }: CompiledLink): boolean {
  return link.type.kind === "vxlan" || link.type.kind === "other";
}

interface Staged {
  readonly handing: Handing;
  readonly stage: number;
  readonly link: CompiledLink;
}

function walkStage(world: World, { handing, stage, link }: Staged, walked: Walked): boolean {
  const { host, nextHop, source } = handing;
  const chooser = buildChooser();
  do {
    const walk = startWalk(world, chooser, false);
    walk.stageOf[host] = stage;
    const packet = { source, destination: nextHop, isError: false };
    const carried = carryPacket(walk, { host, link, nextHop, packetSource: source }, packet);
    if (walk.questions.length > 0 || walk.hasMetRules || world.work.left <= 0) return false;
    if (carried.kind === "arrived") walked.places.push(carried);
    else if (carried.kind === "lost") walked.mayBeLost = true;
    else return false;
    for (const other of walk.support) walked.asked.add(other);
  } while (chooser.advance());
  return true;
}

/** null if rules may see the frame on a bridge between the two, or if it may take several paths. */
function land(
  world: World,
  domain: Domain | null,
  { from, to }: { readonly from: Place; readonly to: Place },
): Landing | null {
  const legsOf = ({ host, link }: Place): readonly Leg[] =>
    (domain?.byHost.get(host) ?? []).filter((leg) => leg.link === link);
  const ports = legsOf(from).flatMap((one) =>
    legsOf(to).flatMap((other) => domain?.portsBetween(one, other) ?? []),
  );
  if (ports.some(({ forks, doubt }) => forks ?? doubt)) return null;
  if (ports.length > 0 && (world.hasRules || world.hasFilteredBridges)) return null;
  const mtus = [...ports.flatMap((port) => mtusOf(world, port)), ...mtusBelow(world, to)];
  return { host: to.host, link: to.link, narrowest: Math.min(...mtus) };
}

function linksOf(world: World, { host, link }: Place): readonly CompiledLink[] {
  return (world.hosts[host]?.stages ?? []).flatMap((stage) => stage.linkByName.get(link) ?? []);
}

/** A port of a bond stands for all of them. */
function mtusOf(world: World, place: Place): readonly number[] {
  return (world.hosts[place.host]?.stages ?? []).flatMap(({ host }) => {
    const link = linkOf(host, place.link);
    if (!link?.master || linkOf(host, link.master)?.type.kind !== "bond") return link?.mtu ?? [];
    return portsOfLink(host, link.master).map(({ mtu }) => mtu);
  });
}

/** Bridges and VLANs do not check incoming frames against their own MTU. */
function mtusBelow(world: World, place: Place): readonly number[] {
  return linksOf(world, place).flatMap(({ link: { type, mtu } }) => {
    if (type.kind !== "vlan") return type.kind === "bridge" ? [mtu] : [];
    const lower = { host: place.host, link: type.lower };
    return [mtu, ...mtusOf(world, lower), ...mtusBelow(world, lower)];
  });
}

const findBroadcasts = memoized((routes: readonly Route[]): ReadonlySet<Ip> => {
  const found = new Set<Ip>();
  for (const { type, destination } of routes) if (type === "broadcast") found.add(destination.address);
  return found;
});
