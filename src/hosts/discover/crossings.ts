import { type Address, distinctBy, LOCAL_TABLE, MAIN_TABLE, type Route } from "#model/index.js";
import {
  contains,
  formatPrefix,
  type Ip,
  isIPv6,
  isPrivateIp,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import { type Seen, type Stranger, wiredLinks } from "./find-neighbours.js";

/** A ping or a connection over IPv4, which shows whether the routers between two addresses carry it. */
export interface SubnetCrossing {
  readonly from: Ip;
  readonly to: Ip;
  readonly isAnswered: boolean;
}

/** A ping for a host to send. */
export interface AskedCrossing<T> extends Omit<SubnetCrossing, "isAnswered"> {
  readonly host: T;
}

/** One ping from each subnet, through each of its gateways, to each device, and to one address of a host, in every other private subnet that is known. */
export function crossingsToAsk<T extends Seen>(
  hosts: readonly T[],
  strangers: readonly Stranger[],
): readonly AskedCrossing<T>[] {
  const targets = [
    ...distinctBy(hosts.flatMap(wiredAddresses), (one) => formatPrefix(subnetOf(one))),
    ...strangers.filter(({ answers }) => answers).flatMap(({ addresses }) => addresses),
  ].flatMap(({ ip }) => (isIPv6(ip) || !isPrivateIp(ip) ? [] : ip));
  const all = hosts.flatMap((host) => {
    const own = wiredAddresses(host);
    return targets.flatMap((to) => {
      const route = routeTo(host, to);
      const source = route?.gateway ? own.find(({ link }) => link === route.link) : undefined;
      const key = source && `${formatPrefix(subnetOf(source))} ${route?.gateway} ${to}`;
      return source === undefined ? [] : { host, from: source.ip, to, key };
    });
  });
  return distinctBy(all, ({ key }) => key);
}

/** A host's IPv4 addresses on interfaces that have a cable. */
export function wiredAddresses(host: Seen): readonly Address[] {
  const wired = wiredLinks(host);
  return host.state.addresses.filter(({ link, scope }) => scope === "global" && wired.has(link));
}

/** The network that an address is in. */
export function subnetOf({ ip, length }: Pick<Address, "ip" | "length">): Prefix {
  return prefix(ip, length);
}

/** A host's route to an address. There is none if a table besides `main` covers it, because a VPN may then carry the packets. */
export function routeTo({ state }: Seen, ip: Ip): Route | undefined {
  const routes = state.routes.filter(
    ({ table, destination }) => table !== LOCAL_TABLE && contains(destination, ip),
  );
  if (routes.some(({ table }) => table !== MAIN_TABLE)) return undefined;
  return routes.toSorted((a, b) => b.destination.length - a.destination.length || a.metric - b.metric)[0];
}
