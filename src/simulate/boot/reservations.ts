import {
  type Address,
  addTo,
  cached,
  type DhcpReservation,
  type DynamicLink,
  type Host,
  type HostConfiguration,
  type HostId,
  MAIN_TABLE,
  type Operation,
  operation,
  type ReservedLease,
  sayWay,
} from "#model/index.js";
import { contains, DEFAULT_PREFIX, formatIp, type Ip, prefix } from "#model/ip/index.js";
import { hasLeaseSteps, withLeaseSteps } from "#simulate/live/index.js";
import type { Hearer, HearersOf } from "./leases.js";

/** The leases that the fleet's DHCP servers are known to give one host. */
export interface Reserved {
  /** Its configuration with those leases as steps of the boot. */
  readonly configuration: HostConfiguration;
  /** One for each lease, so that no change mistakes it for the host's own address. */
  readonly leases: readonly ReservedLease[];
}

interface Offer {
  readonly server: HostId;
  readonly reservation: DhcpReservation;
  readonly length: number;
  readonly gateway: Ip | null;
}

/**
 * Finds a booted host's reservations at the only DHCP server on each wire where it requests a lease; null if it gets none. With two
 * servers the first answer wins, which is unpredictable.
 */
export function buildReserve(
  configurations: ReadonlyMap<HostId, HostConfiguration>,
  hearersOf: HearersOf,
): (host: Host) => Reserved | null {
  const indexes = new Map<HostId, ReturnType<typeof indexReservations>>();
  const isServer = ({ host, link, addresses }: Hearer): boolean => {
    const { dhcpRanges = [], dhcpReservations = [] } = configurations.get(host) ?? {};
    const isHere = (ip: Ip): boolean => addresses.some((own) => contains(prefix(own.ip, own.length), ip));
    return (
      dhcpRanges.some((range) => range.link === link || isHere(range.first)) ||
      dhcpReservations.some(({ ip }) => isHere(ip))
    );
  };
  const findOffer = (host: Host, { link, protocol }: DynamicLink): Offer | null => {
    const [server, ...others] = protocol === "dhcp" ? hearersOf(host.id, link).filter(isServer) : [];
    if (server === undefined || others.length > 0) return null;
    const index = cached(indexes, server.host, (id) => indexReservations(configurations.get(id)));
    const mac = host.links.find(({ name }) => name === link)?.mac ?? "";
    const kept = [mac, host.id.toLowerCase()].flatMap((key) => index.get(key) ?? []);
    const [first, ...rest] = kept.filter((reservation) => ownAddressFor(server, reservation) !== undefined);
    // Servers differ in which of several entries they use.
    const isOne = first !== undefined && rest.every(({ ip }) => ip === first.ip);
    return isOne ? offerOf(server, first) : null;
  };
  return (host) => {
    const configuration = configurations.get(host.id);
    const offered = (configuration?.dynamicLinks ?? []).flatMap((dynamic) => {
      const offer = findOffer(host, dynamic);
      return offer === null ? [] : { dynamic, offer };
    });
    if (configuration === undefined) return null;
    const given = offered.filter(({ dynamic }) => !hasLeaseSteps(configuration, dynamic.link));
    // A live lease is kept. If the server would give a different one at the next renewal, a change needs to know.
    const noted = offered.filter((each) => given.includes(each) || !holds(host, each.offer));
    if (noted.length === 0) return null;
    const leased = given.reduce(
      (all, { dynamic, offer }) => withLeaseSteps(all, dynamic, operationsOf(dynamic, offer)),
      configuration,
    );
    const dynamicLinks = leased.dynamicLinks.filter((each) => !given.some(({ dynamic }) => dynamic === each));
    return {
      configuration: { ...leased, dynamicLinks },
      leases: noted.map(({ dynamic, offer }) => describeLease(dynamic, offer)),
    };
  };
}

/** Indexes by MAC address, or by name if a reservation has none. */
function indexReservations(
  configuration: HostConfiguration | undefined,
): ReadonlyMap<string, readonly DhcpReservation[]> {
  const index = new Map<string, DhcpReservation[]>();
  for (const reservation of configuration?.dhcpReservations ?? []) {
    const { macs, name } = reservation;
    const keys: readonly string[] = macs.length > 0 || name === null ? macs : [name.toLowerCase()];
    for (const key of keys) addTo(index, key, reservation);
  }
  return index;
}

function ownAddressFor({ addresses }: Hearer, reservation: DhcpReservation): Address | undefined {
  return addresses.find(({ ip, length }) => contains(prefix(ip, length), reservation.ip));
}

/** Whether a host has exactly the address that it is offered. */
function holds({ addresses }: Host, { reservation, length }: Offer): boolean {
  return addresses.some((address) => address.ip === reservation.ip && address.length === length);
}

function offerOf(server: Hearer, reservation: DhcpReservation): Offer | null {
  const own = ownAddressFor(server, reservation);
  if (own === undefined || reservation.routes === "unread") return null;
  const { length = own.length, gateway = own.ip } = reservation;
  return { server: server.host, reservation, length, gateway };
}

/** A client that gets classless routes ignores the router option: RFC 3442. */
function operationsOf(dynamic: DynamicLink, { reservation, length, gateway }: Offer): readonly Operation[] {
  const { link, metric = 0, table = MAIN_TABLE, source } = dynamic;
  const { ip, routes = [] } = reservation;
  const router = gateway === null ? [] : [{ destination: DEFAULT_PREFIX, gateway }];
  const taken = (routes === "unread" || routes.length === 0 ? router : routes).filter(
    ({ destination }) => destination.length > 0 || dynamic.hasNoDefault !== true,
  );
  return [
    { kind: "address-add", address: operation.address({ link, ip, length, source: reservation.source }) },
    ...taken.map((route): Operation => {
      const isOnlink = route.gateway !== null && !contains(prefix(ip, length), route.gateway);
      const made = operation.route({ ...route, link, metric, table, source });
      return { kind: "route-append", route: { ...made, isOnlink, protocol: "dhcp" } };
    }),
  ];
}

function describeLease(
  { link }: DynamicLink,
  { server, reservation, length, gateway }: Offer,
): ReservedLease {
  const { routes = [] } = reservation;
  const router = gateway === null ? "no router" : `the router \`${formatIp(gateway)}\``;
  const by =
    routes === "unread" || routes.length === 0 ? router : `the routes ${routes.map(sayWay).join(", ")}`;
  return {
    link,
    message: `Interface \`${link}\` gets \`${formatIp(reservation.ip)}/${length}\` and ${by} from a DHCP reservation on \`${server}\`.`,
  };
}
