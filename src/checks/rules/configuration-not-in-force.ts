import {
  type Address,
  destinationText,
  groupBy,
  type Host,
  type HostIpv6Address,
  installedRoute,
  isClusterLink,
  isKeptIpv6Route,
  isSameAddress,
  isUnread,
  type LinkName,
  linkOf,
  MAIN_TABLE,
  type Route,
  statedIpv6,
} from "#model/index.js";
import { formatIp, isRoutableIPv6, samePrefix } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { describeRoute } from "#simulate/dataplane/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Items that the configuration files define and the live host lacks. */
export const configurationNotInForce = defineRule({
  name: "configuration-not-in-force",
  title: "A configured address or route is not active",
  explanation:
    "A config file was edited but not applied, or the host was changed manually. The network will change at the next reboot or link flap, and a plan made from the files starts from the wrong state.",
  check,
});

function check({ snapshot, booted, configurations, today }: CheckInput): readonly Found[] {
  if (booted === null) return [];
  return [...snapshot.hosts.values()].flatMap((host) => {
    const expected = booted.hosts.get(host.id);
    // The state of an unread host is unknown.
    if (expected === undefined || isUnread(host)) return [];
    // The target of a change still has the IPv6 of today.
    const files = today === undefined ? configurations.get(host.id) : undefined;
    const isSet = ({ link }: Pick<Route, "link">): boolean =>
      link !== null && isConfigured(host, expected, link);
    const routes = (files?.steps ?? []).flatMap(
      ({ operation, habitOf }) =>
        (operation.kind === "ipv6" && !habitOf && installedRoute(operation.operation)) || [],
    );
    return [
      ...missingAddresses(host, expected),
      ...missingRoutes(host, expected),
      ...missingIpv6Addresses(host, statedIpv6(files).filter(isSet)),
      ...missingIpv6Routes(host, routes.filter(isSet)),
    ];
  });
}

function missingAddresses(host: Host, expected: Host): readonly Found[] {
  return expected.addresses
    .filter(({ link }) => isOwn(expected, link))
    .filter((wanted) => !host.addresses.some((one) => isSameAddress(one, wanted)))
    .map((wanted) => {
      const held = host.addresses.filter(({ link }) => link === wanted.link).map(text);
      const found = held.length === 0 ? "no address on that interface" : quotedAnd(held);
      return describe(host, wanted, `\`${text(wanted)}\` on \`${wanted.link}\``, `the host has ${found}`);
    });
}

/** If another route has replaced the missing one, `route-not-from-cold-boot` reports it. */
function missingRoutes(host: Host, expected: Host): readonly Found[] {
  const isInPlace = (one: Route, wanted: Route): boolean =>
    one.table === wanted.table && samePrefix(one.destination, wanted.destination);
  return expected.routes
    .filter(
      ({ table, protocol, gateway }) => table === MAIN_TABLE && (gateway !== null || protocol !== "kernel"),
    )
    .filter(({ link }) => link === null || isOwn(expected, link))
    .filter((wanted) => !host.routes.some((one) => isInPlace(one, wanted)))
    .map((wanted) =>
      describe(
        host,
        wanted,
        `the route \`${describeRoute(wanted)}\``,
        "the host has no route to that network",
      ),
    );
}

/** Daemons wait for a carrier before they set IPv6. */
function isConfigured(host: Host, expected: Host, name: LinkName): boolean {
  const live = linkOf(host, name);
  return linkOf(expected, name)?.isUp === true && (live === null || !live.isUp || live.hasCarrier);
}

function missingIpv6Addresses(host: Host, stated: ReturnType<typeof statedIpv6>): readonly Found[] {
  const addresses = host.measuredIpv6?.addresses;
  if (addresses === undefined) return [];
  return stated.flatMap((wanted) => {
    const held = addresses.filter(({ link }) => link === wanted.link);
    // Each tool has its own length for an address that states none.
    const same = held.find(({ ip, length }) => ip === wanted.ip && [length, 128].includes(wanted.length));
    if (same !== undefined && same.state !== "duplicate") return [];
    const others = held.filter(({ ip }) => isRoutableIPv6(ip)).map(text);
    const has = others.length === 0 ? "no IPv6 address on that interface" : quotedAnd(others);
    const found = same ? "it is `dadfailed`: another host had it first" : `the host has ${has}`;
    return describe(host, wanted, `\`${text(wanted)}\` on \`${wanted.link}\``, found);
  });
}

/** A route with the same destination counts only if it has the same gateway: no other check covers IPv6 routes. */
function missingIpv6Routes(host: Host, ipv6: readonly Route[]): readonly Found[] {
  const routes = groupBy(host.measuredIpv6?.routes ?? [], ({ destination }) => destination);
  return (host.measuredIpv6?.routes ? ipv6 : []).flatMap((fact) => {
    const wanted = statedIpv6Route(fact);
    if (wanted === null) return [];
    const held = (routes.get(wanted.destination) ?? []).filter(({ table }) => table === "main");
    if (held.some(({ gateway }) => gateway === wanted.gateway)) return [];
    const found = held.length === 0 ? "no route to that network" : quotedAnd(held.map(routeText));
    const what = `the IPv6 route \`${routeText({ ...wanted, link: fact.link })}\``;
    return describe(host, fact, what, `the host has ${found}`);
  });
}

function statedIpv6Route({
  table,
  gateway,
  ...route
}: Route): Pick<Ipv6Way, "destination" | "gateway"> | null {
  const destination = destinationText(route.destination);
  return table === MAIN_TABLE && isKeptIpv6Route(destination)
    ? { destination, gateway: gateway && formatIp(gateway) }
    : null;
}

interface Ipv6Way {
  readonly destination: string;
  readonly gateway: string | null;
  readonly link: LinkName | null;
}

function routeText({ destination, gateway, link }: Ipv6Way): string {
  return `${destination}${gateway === null ? "" : ` via ${gateway}`}${link === null ? "" : ` dev ${link}`}`;
}

function isOwn(host: Host, name: Address["link"]): boolean {
  const link = linkOf(host, name);
  return link !== null && link.type.kind !== "loopback" && !isClusterLink(link);
}

function text({ ip, length }: Address | HostIpv6Address): string {
  return `${formatIp(ip)}/${length}`;
}

function describe(host: Host, { source }: Pick<Address, "source">, what: string, found: string): Found {
  return {
    severity: "warning",
    message: `The config files of \`${host.id}\` set ${what}, but it is not active.`,
    host: host.id,
    source,
    evidence: [found],
    wayOut:
      "Apply the config, or edit it to match the host. Otherwise the next reboot will change the network.",
  };
}
