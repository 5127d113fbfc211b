import {
  type Address,
  distinctBy,
  fixedAddresses,
  type HostConfiguration,
  type HostId,
  networkOf,
  type Source,
} from "#model/index.js";
import { contains, formatPrefix, type Ip, isIPv6, UNSPECIFIED } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";

/** What a DHCP server of the fleet tells the clients in one subnet. An option is missing if the files do not decide it. */
export interface Offer {
  readonly host: HostId;
  /** The server's address there. */
  readonly own: Address;
  readonly routers?: readonly Ip[] | undefined;
  /** The default gateways among classless routes, which replace the routers. */
  readonly gateways?: readonly Ip[] | undefined;
  readonly servers?: readonly Ip[] | undefined;
  readonly search?: readonly string[] | undefined;
  readonly source: Source;
}

/** The offers of all DHCP servers that have files. */
export function listOffers({ configurations, snapshot }: Network): readonly Offer[] {
  return [...configurations].flatMap(([host, configuration]) => {
    const { dhcpRanges, dhcpReservations = [] } = configuration;
    const served = [...dhcpRanges.map(({ first: ip, source }) => ({ ip, source })), ...dhcpReservations];
    const subnets = distinctBy(
      served.flatMap(({ ip, source }) => {
        const own = fixedAddresses(snapshot.hosts.get(host)).find((each) => contains(networkOf(each), ip));
        return own === undefined || isIPv6(ip) ? [] : { own, source };
      }),
      ({ own }) => formatPrefix(networkOf(own)),
    );
    return subnets.map((subnet) => ({
      host,
      ...subnet,
      ...readOptions(configuration, subnet.own, subnets.length === 1),
    }));
  });
}

/** Other servers than dnsmasq have no tags here, so an option counts only if it cannot be meant for another subnet. */
function readOptions(
  { dnsmasq = [], answers = [] }: HostConfiguration,
  own: Address,
  isOnly: boolean,
): Partial<Offer> {
  const fill = (addresses: readonly Ip[] | undefined) =>
    addresses?.map((ip) => (ip === UNSPECIFIED ? own.ip : ip));
  if (dnsmasq.length === 0) {
    const optionOf = (kind: "router" | "dns"): readonly Ip[] | undefined => {
      const [only, ...others] = answers.filter((answer) => answer.kind === kind);
      if (only === undefined) return [own.ip];
      return isOnly && others.length === 0 ? fill(only.addresses) : undefined;
    };
    return { routers: optionOf("router"), servers: optionOf("dns") };
  }
  // The options of one entry may apply to the ranges of another.
  const told = dnsmasq.length > 1 ? [] : dnsmasq.flatMap((each) => each.told);
  const found = told.find(({ client }) => contains(networkOf(own), client));
  if (found === undefined) return {};
  const { routers, gateways, servers, search, source } = found;
  return { routers: fill(routers), gateways: fill(gateways), servers: fill(servers), search, source };
}

/** The offer of the same server on the same link, by preference for the same subnet. */
export function findSameOffer(offers: readonly Offer[], { host, own }: Offer): Offer | undefined {
  const near = offers.filter((each) => each.host === host && each.own.link === own.link);
  return near.find((each) => contains(networkOf(each.own), own.ip)) ?? near[0];
}

/** The hosts of the fleet that ask for a lease on the segment of an offer. */
export function listClientsOf(
  { snapshot, configurations }: Network,
  { host, own }: Offer,
): readonly HostId[] {
  const server = snapshot.hosts.get(host);
  const members = server === undefined ? [] : topologyOf(snapshot).neighboursOf(server, own.link);
  return members.flatMap(({ host: { id }, link: { name } }) => {
    const asks = configurations
      .get(id)
      ?.dynamicLinks.some(({ link, protocol }) => link === name && protocol === "dhcp");
    return id !== host && asks ? id : [];
  });
}
