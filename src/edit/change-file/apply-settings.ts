import type { Wish } from "#formats/change/index.js";
import { editedRoute, familyOfRoute } from "#formats/editing/index.js";
import { sysctlOperation } from "#formats/sysctl/index.js";
import { formatDnsServer } from "#model/dns/index.js";
import {
  type Address,
  type ConfigFormat,
  hasNoLogin,
  isDefaultRoute,
  type LinkName,
  linkOf,
  linkOfSysctl,
  MAIN_TABLE,
  parseResolvConf,
  type Route,
  type Source,
} from "#model/index.js";
import {
  type Cidr,
  formatIp,
  IPV4,
  IPV6,
  isIPv6,
  isLoopbackIp,
  parseIp,
  samePrefix,
} from "#model/ip/index.js";
import { useNic } from "./apply-links.js";
import { type Granting, settle } from "./granting.js";
import { aimedText, dynamicLinksOf, type HostAim, isInSubnet, leasesOfAim, ofFamily } from "./host-aim.js";
import { leaveOut } from "./leased.js";
import { mistake } from "./messages.js";
import { requestWork } from "./request-work.js";
import { addressesInScope, linkNames, linkTowards, namedLinks, withoutPassedOver } from "./scope.js";
import { say } from "./setting-messages.js";

type Request<Kind> = Extract<Wish, { kind: Kind }>;

/** Applies `dns`, `dhcp` or one sysctl to each host of an entry that can take it. */
export function applySetting(granting: Granting, request: Request<"dns" | "dhcp" | "sysctl">): void {
  const able = leaveOut(withoutPassedOver(granting, request.source), (aim) => {
    if (hasNoLogin(aim.host)) return say.noLogin(request.source);
    return request.kind === "dns" ? findDnsObstacle(aim, request) : null;
  });
  for (const aim of able.aims) {
    requestWork(granting, aim.host, { source: request.source });
    if (request.kind === "dns") setDns(granting, aim, request);
    else if (request.kind === "sysctl") setSysctl(granting, aim, request);
    else (request.isOn ? startDhcp : endDhcp)(granting, aim, request.source);
  }
}

function uses({ host }: HostAim, format: ConfigFormat): boolean {
  return host.configuration.some(({ dialect }) => dialect === format);
}

function findDnsObstacle(aim: HostAim, { servers, source }: Request<"dns">) {
  const lease = leasesOfAim(aim).find(({ protocol }) => protocol === "dhcp");
  if (uses(aim, "ifupdown") && lease !== undefined) return say.dhclient(lease.link, lease.source);
  const own = aim.addresses.map(({ ip }) => formatIp(ip)).find((ip) => servers?.includes(ip));
  return uses(aim, "uci") && own !== undefined ? say.ownForwarder(own, source) : null;
}

/** systemd-resolved asks an interface's servers only through that interface, so each server goes where its packets go. */
function setDns(granting: Granting, aim: HostAim, { servers, search, source }: Request<"dns">): void {
  const named = namedLinks(granting, aim);
  const links = [...new Set(named ?? aim.booted.links.map(({ name }) => name))];
  for (const [what, list] of Object.entries({ "DNS servers": servers, "search domains": search }))
    if (list !== null)
      settle(granting, aim, {
        what: `the ${what}${named ? ` of \`${named[0]}\`` : ""}`,
        value: list.join(),
        source,
      });
  const homeOf = (server = ""): LinkName | undefined =>
    waysTo(aim, server).find((link) => links.includes(link));
  const home = homeOf(servers?.[0]);
  if (home === undefined) {
    granting.refusals.push({ host: aim.host.id, ...say.noDnsLink(source) });
    return;
  }
  // The servers of NixOS belong to the host, not to an interface.
  const isGlobal = uses(aim, "nixos");
  const leased = new Set(leasesOfAim(aim).map(({ link }) => link));
  aim.dns.push({
    ...{ servers, search, scope: named === null ? "host" : "links" },
    links: links.map((link) => ({
      link,
      servers: servers?.filter((server) => (isGlobal ? home : homeOf(server)) === link) ?? null,
      search: search?.filter(() => link === home) ?? null,
      usesLease: servers !== null && leased.has(link) ? false : null,
    })),
  });
}

/** The interfaces that may lead to a server, the best first. */
function waysTo(aim: HostAim, server: string): readonly LinkName[] {
  const leases = leasesOfAim(aim);
  const held = aim.booted.addresses.filter((own) => leases.some(({ link }) => link === own.link));
  const routes = aim.routes.map(({ route: { link, destination } }) => ({
    link,
    ip: destination.address,
    length: destination.length,
  }));
  const near = [...aim.addresses, ...held, ...routes].filter((way) => isInSubnet(way, parseIp(server)));
  const defaults = aim.defaults.filter(
    ({ gateway, family }) => gateway !== null && (family === IPV6) === server.includes(":"),
  );
  return [
    ...near.sort((a, b) => b.length - a.length),
    ...defaults,
    ...leases,
    ...aim.defaults.filter(({ gateway }) => gateway !== null),
    ...aim.addresses,
    ...dynamicLinksOf(aim, IPV6),
  ].map(({ link }) => link);
}

function setSysctl(granting: Granting, aim: HostAim, { key, value, source }: Request<"sysctl">): void {
  const { id } = aim.host;
  const isForwarding = /^net\.ipv4\.(?:ip_forward|conf\.all\.forwarding)$/.test(key);
  settle(granting, aim, { what: isForwarding ? "forwarding" : `\`${key}\``, value, source });
  const link = linkOfSysctl(sysctlOperation(key, value)?.key ?? "");
  if (link !== null && (linkOf(aim.live ?? aim.booted, link) ?? linkOf(aim.booted, link)) === null)
    granting.issues.push(mistake.unknownLink(source, id, [link], linkNames(aim)));
  aim.sysctls.set(key, value);
}

function endDhcp(granting: Granting, aim: HostAim, source: Source): void {
  const named = namedLinks(granting, aim);
  const leases = leasesOfAim(aim).filter(
    ({ link, protocol }) => protocol === "dhcp" && (named?.includes(link) ?? true),
  );
  const held = ofFamily(aim.booted.addresses, IPV4).filter(
    ({ link, ip, scope }) =>
      scope === "global" && leases.some((lease) => lease.link === link) && !isOfOthers(granting, aim, ip),
  );
  // An address that something else adds later, such as a VIP, is secondary or has no subnet.
  const leased = held.filter((own) =>
    held.every(
      (other) => other === own || other.link !== own.link || other.isSecondary || other.length === 32,
    ),
  );
  const unknown = leases.find(
    ({ link }) => !leased.some((own) => own.link === link) && (aim.live === null || leased.length === 0),
  );
  const given = leases.length === 1 ? findGivenAddress(granting, aim) : null;
  if (unknown !== undefined && given !== null) {
    settle(granting, aim, { what: `DHCP on \`${unknown.link}\``, value: "off", source });
    aim.dhcp.set(unknown.link, false);
    aim.addresses = [
      ...aim.addresses,
      { link: unknown.link, ip: given.address, length: given.length, was: null },
    ];
  } else if (unknown !== undefined)
    granting.refusals.push({ host: aim.host.id, ...say.unknownLease(unknown.link, unknown.source) });
  for (const address of leased) {
    settle(granting, aim, { what: `DHCP on \`${address.link}\``, value: "off", source });
    keepLease(granting, aim, address, source);
  }
}

/** The IPv4 address that an entry gives its only host in place of a lease; null also if the host would be left without a gateway. */
function findGivenAddress({ aims, wishes = [] }: Granting, aim: HostAim): Cidr | null {
  const hasOtherWay = leasesOfAim(aim).length > 1 || aim.defaults.some(({ family }) => family === IPV4);
  if (!hasOtherWay && !wishes.some((wish) => wish.kind === "gateway" && wish.family === IPV4)) return null;
  const added = wishes.flatMap((wish) => (wish.kind === "address-add" ? wish.address : []));
  return (aims.length === 1 && added.find(({ address }) => !isIPv6(address))) || null;
}

function isOfOthers({ fleet }: Granting, { facts }: HostAim, ip: Address["ip"]): boolean {
  return facts.addresses.some((own) => own.ip === ip) || fleet.clusters.some(({ vip }) => vip === ip);
}

function keepLease(granting: Granting, aim: HostAim, address: Address, source: Source): void {
  const { link, ip, length } = address;
  const lease = leasesOfAim(aim).find((each) => each.link === link && each.protocol === "dhcp");
  if ((lease?.table ?? MAIN_TABLE) !== MAIN_TABLE)
    granting.refusals.push({ host: aim.host.id, ...say.leaseInTable(link, source) });
  aim.dhcp.set(link, false);
  aim.addresses = [...aim.addresses, { link, ip, length, was: null }];
  // The metric matters only if it decides between several default routes. The `gateway` of ifupdown is always on-link.
  const isOnlyWay =
    aim.booted.routes.filter((route) => isDefaultRoute(route) && familyOfRoute(route) === IPV4).length < 2;
  for (const route of leasedRoutes(aim, address)) {
    const { gateway } = route;
    const isOnlink = gateway !== null && !isInSubnet(address, gateway);
    if (isDefaultRoute(route) && isOnlyWay)
      aim.defaults = [
        ...aim.defaults,
        { family: IPV4, link, gateway, isOnlink: isOnlink || uses(aim, "ifupdown"), was: null },
      ];
    else aim.routes = [...aim.routes, { route: { ...editedRoute(route, link), isOnlink }, was: null }];
  }
  const { servers, search } = parseResolvConf(aim.live?.resolver?.text ?? "");
  const own = servers
    .filter(({ ip, zone }) => !isLoopbackIp(ip) && zone === null)
    .map(formatDnsServer)
    .filter((server) => waysTo(aim, server)[0] === link);
  const dns = { servers: own, search: search.length > 0 ? search : null };
  if (own.length > 0) aim.dns.unshift({ ...dns, scope: "lease", links: [{ ...dns, link, usesLease: null }] });
}

/** Without the host routes that networkd adds for the gateway and for DNS and NTP servers: other routes cover those. */
function leasedRoutes({ booted, live, facts }: HostAim, address: Address): readonly Route[] {
  const routes = booted.routes.filter(
    ({ link, table, type, destination }) =>
      !isIPv6(destination.address) && link === address.link && table === MAIN_TABLE && type === "unicast",
  );
  const router = routes.find(isDefaultRoute)?.gateway;
  const isCovered = ({ destination, gateway }: Route): boolean =>
    gateway === null
      ? destination.address === router ||
        (destination.length >= address.length && isInSubnet(address, destination.address))
      : destination.length === 32 && gateway === router;
  const isStated = (route: Route): boolean =>
    facts.routes.some(
      ({ destination, gateway }) => gateway === route.gateway && samePrefix(destination, route.destination),
    );
  const isLearnt = (route: Route): boolean =>
    route.protocol === "dhcp" || isDefaultRoute(route) || (live !== null && route.protocol === "static");
  return routes.filter((route) => isLearnt(route) && !isStated(route) && !isCovered(route));
}

function startDhcp(granting: Granting, aim: HostAim, source: Source): void {
  const named = namedLinks(granting, aim);
  const leases = leasesOfAim(aim).filter(({ protocol }) => protocol === "dhcp");
  if (
    leases.some(
      ({ link }) =>
        named?.includes(link) ?? aim.defaults.every((way) => way.link === link || way.family === IPV6),
    )
  )
    return;
  const [within] = granting.scope.within === null ? [] : addressesInScope(granting, aim, IPV4);
  const link = within?.link ?? linkTowards(granting, aim, { ip: null, what: "for DHCP", source });
  if (link === null) return;
  settle(granting, aim, { what: `DHCP on \`${link}\``, value: "on", source });
  useNic(granting, aim, link, source);
  const old = addressesInScope(granting, aim, IPV4).filter((address) => address.link === link);
  if (old.length > 1) granting.issues.push(mistake.severalAddresses(source, aim.host.id, old.map(aimedText)));
  aim.dhcp.set(link, true);
  aim.addresses = aim.addresses.filter((address) => !old.includes(address));
  aim.defaults = aim.defaults.map((way) =>
    way.link === link && way.family === IPV4 ? { ...way, gateway: null } : way,
  );
  const none = { servers: [], search: [] };
  aim.dns.unshift({ ...none, scope: "lease", links: [{ ...none, link, usesLease: true }] });
}
