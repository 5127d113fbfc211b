import {
  type Address,
  addressesOfLink,
  DEFAULT_MTU,
  distinctBy,
  groupBy,
  type Host,
  type HostId,
  isDevice,
  type LinkName,
  linkOf,
  networkOf,
  type Snapshot,
} from "#model/index.js";
import {
  addressCount,
  contains,
  formatIp,
  type Ip,
  ipv4,
  offsetIp,
  overlaps,
  type Prefix,
  prefix,
  spanOf,
} from "#model/ip/index.js";
import type { TrialProbe } from "#plan/steps/index.js";
import { type DomainMember, ownedAddresses, topologyOf } from "#simulate/dataplane/index.js";
import { lendAddress, type TrialHost } from "./trial-host.js";
import type { NewUplink } from "./uplinks.js";

/** The interface that stands for a new uplink during the trial. */
export interface Newcomer {
  readonly host: TrialHost;
  readonly link: LinkName;
  readonly uplink: NewUplink;
}

/** A probe, with an uplink that it tests. */
export interface UplinkProbe {
  readonly uplink: NewUplink;
  readonly probe: TrialProbe;
}

/** The network during the trial and at the end, and the hosts that may take part. */
export interface TrialSite {
  readonly during: Snapshot;
  readonly after: Snapshot;
  readonly hosts: ReadonlyMap<HostId, TrialHost>;
}

interface Site extends TrialSite {
  readonly held: ReadonlySet<Ip>;
  readonly heldLater: ReadonlySet<Ip>;
  readonly taken: Prefix[];
}

/** An address that answers without any help. */
interface Resident {
  readonly ip: Ip;
  readonly member: DomainMember | null;
}

/** Link-local, so no flow to it crosses a router (RFC 3927), and clear of the addresses of Calico, node-local DNS and clouds. */
const POOL = prefix(ipv4(0xa9fe4000), 18);

/** Chooses a few neighbours for each newcomer, and lends the addresses that the probes need. None of these draws traffic. */
export function chooseProbes(newcomers: readonly Newcomer[], given: TrialSite): readonly UplinkProbe[] {
  const [now, later] = [[...given.during.hosts.values()], [...given.after.hosts.values()]];
  const taken = [...now, ...later]
    .flatMap(({ routes }) => routes.map(({ destination }) => destination))
    .filter((network) => network.length >= POOL.length && overlaps(network, POOL));
  const site = {
    ...given,
    taken,
    held: new Set(ownedAddresses(now)),
    heldLater: new Set(ownedAddresses(later)),
  };
  const { neighboursOf } = topologyOf(given.during);
  const domains = groupBy(newcomers, ({ host, link }) => neighboursOf(host.state, link));
  return [...domains].flatMap(([members, own]) =>
    members.length === 0 ? [] : probeDomain(own, members, site),
  );
}

function probeDomain(
  newcomers: readonly Newcomer[],
  members: readonly DomainMember[],
  site: Site,
): readonly UplinkProbe[] {
  const logins = newcomers.filter(({ host }) => !isDevice(host.state));
  const senders = distinctBy(logins, ({ host }) => host);
  const sending = new Set(senders.map(({ uplink }) => uplink.host));
  const others = members.filter(({ host }) => !sending.has(host.id));
  const residents = others.flatMap((member) =>
    addressesOfLink(member.host, member.link.name).map(({ ip }) => ({ ip, member })),
  );
  const direct = logins.map((sender) => probeResidents(sender, residents, site));
  // A strict `rp_filter` drops a resident's replies, so only the ring is sure to test large packets.
  const isEnough =
    direct.every((own) => own.length > 0) && senders.every((each) => mtuOf(each) <= DEFAULT_MTU);
  if (isEnough) return direct.flat();
  return [...direct.flat(), ...probeRing([...senders, ...findPartner(senders, others, site)], site)];
}

/** Asks the gateways, or else one neighbour, from the final address. As a /32 it has no connected route. */
function probeResidents(
  sender: Newcomer,
  residents: readonly Resident[],
  site: Site,
): readonly UplinkProbe[] {
  const { host, link, uplink } = sender;
  const target = site.after.hosts.get(uplink.host) ?? host.state;
  const owns = ({ ip }: Address): boolean => host.state.addresses.some((own) => own.ip === ip);
  const [address] = addressesOfLink(target, uplink.link);
  if (address === undefined || (site.held.has(address.ip) && !owns(address))) return [];
  const isNear = ({ ip }: Resident): boolean => contains(networkOf(address), ip);
  const gateways = gatewaysOf(target, uplink.link).flatMap((ip) =>
    site.held.has(ip) || site.heldLater.has(ip)
      ? (residents.find((resident) => resident.ip === ip) ?? [])
      : { ip, member: null },
  );
  const near = gateways.filter(isNear);
  const asked = near.length > 0 ? near : [residents.find(isNear) ?? []].flat();
  if (asked.length > 0 && addressesOfLink(host.state, link).length === 0)
    lendAddress(host, { link, ip: address.ip, length: 32 });
  return asked.map(({ ip, member }) =>
    probeOf(
      sender,
      ip,
      member?.host.id ?? null,
      member === null || isDevice(member.host) ? null : member.link.mtu,
    ),
  );
}

/** The next hops of the host's own routes; those to pods are other nodes. */
function gatewaysOf({ routes, owners }: Host, link: LinkName): readonly Ip[] {
  const own = routes.filter(
    (route) =>
      route.link === link && !owners?.podNetworks.some((pods) => contains(pods, route.destination.address)),
  );
  return [...new Set(own.flatMap(({ gateway }) => gateway ?? []))];
}

/** A host that is already there can answer a single newcomer, if the plan changes it anyway. */
function findPartner(
  [only, second]: readonly Newcomer[],
  others: readonly DomainMember[],
  { hosts }: Site,
): readonly Newcomer[] {
  const member = others.find(({ host }) => hosts.has(host.id) && !isDevice(host));
  const host = member && hosts.get(member.host.id);
  return only && !second && host ? [{ host, link: member.link.name, uplink: only.uplink }] : [];
}

/** Each asks the next, in a network of their own. If all succeed, all are connected. */
function probeRing(ring: readonly Newcomer[], site: Site): readonly UplinkProbe[] {
  const network = ring.length < 2 ? null : takeNetwork(ring.length, site.taken);
  if (network === null) return [];
  const addressAt = (place: number): Ip => offsetIp(network.address, (place % ring.length) + 1);
  return ring.map((sender, place) => {
    const next = ring[(place + 1) % ring.length] ?? sender;
    lendAddress(sender.host, { link: sender.link, ip: addressAt(place), length: network.length });
    const { uplink, probe } = probeOf(sender, addressAt(place + 1), next.host.state.id, mtuOf(next));
    return { uplink, probe: { ...probe, isTemporary: true } };
  });
}

function takeNetwork(hosts: number, taken: Prefix[]): Prefix | null {
  const length = Math.min(28, 32 - Math.ceil(Math.log2(hosts + 2)));
  const { from, to } = spanOf(POOL);
  for (let at = from; at < to && length >= POOL.length; at += addressCount(length)) {
    const network = prefix(ipv4(at), length);
    if (taken.some((other) => overlaps(other, network))) continue;
    taken.push(network);
    return network;
  }
  return null;
}

function probeOf(sender: Newcomer, to: Ip, peer: HostId | null, mtu: number | null): UplinkProbe {
  const { host, link, uplink } = sender;
  const bytes = mtu === null ? null : Math.min(mtu, mtuOf(sender));
  return { uplink, probe: { host: host.state.id, link, to: formatIp(to), peer, bytes } };
}

/** A temporary interface may allow more than the final one needs. */
function mtuOf({ host: { state, change }, link, uplink }: Newcomer): number {
  const mtu = linkOf(state, link)?.mtu ?? DEFAULT_MTU;
  return Math.min(mtu, linkOf(change.stages.at(-1) ?? state, uplink.link)?.mtu ?? mtu);
}
