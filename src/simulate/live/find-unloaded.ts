import { dnsPortOf } from "#model/dns/index.js";
import {
  type Address,
  addressText,
  type BootStep,
  type DnsConfiguration,
  EMPTY_PART,
  familyOfHost,
  groupBy,
  type Host,
  type HostConfiguration,
  type HostId,
  isOfIpv4,
  isOneWay,
  isSameWay,
  isUnread,
  type Link,
  type LinkName,
  linkOf,
  mayHaveRole,
  type Operation,
  operationIn,
  parseResolvConf,
  type Route,
  roleOfLink,
  routeSlot,
  routeText,
  ruleText,
  type Source,
  type StackOperation,
  viewOf,
  withOwnedPart,
  withoutAutomatic,
} from "#model/index.js";
import { FAMILIES, formatIp, IPV4, isLoopbackIp } from "#model/ip/index.js";
import { isSet } from "./drift.js";

/** A setting that a host's config files contain and its kernel lacks. The next reload of its network daemon loads it. */
export interface UnloadedSetting {
  readonly host: HostId;
  /** Such as "the route `10.9.0.0/16 via 10.0.0.1 dev eth0`". It also identifies the setting on its host. */
  readonly setting: string;
  /** null if the files say it by leaving something out. */
  readonly source: Source | null;
  /** What loads it; none if only a guarded step can. */
  readonly operations: readonly Operation[];
  /** It asks for a DHCP lease. */
  readonly isLease?: true;
}

/** A host's config files, and the result of a cold boot from them. */
export interface BootedFiles {
  readonly configuration: HostConfiguration;
  readonly booted: Host;
}

type Found = Omit<UnloadedSetting, "host">;

/**
 * Finds what a reload of a host's files would add to its live state, or take down. Leases and the parts of other
 * software do not count. Nor does an interface that is missing or has no carrier, because daemons wait for it.
 */
export function findUnloaded(live: Host, { configuration, booted }: BootedFiles): readonly UnloadedSetting[] {
  if (isUnread(live)) return [];
  const lines = configuration.steps.filter(({ habitOf }) => habitOf === undefined);
  const families = live.ipv6 && booted.ipv6 ? FAMILIES : [IPV4];
  const found = [
    ...lines.flatMap((line) => compareLink(line, live, booted) ?? []),
    ...findStoppedLinks(live, { configuration, booted }),
    ...findMissingLeases(live, configuration),
    ...findUnusedServers(live, configuration),
    ...families.flatMap((family) => compareStack(viewOf(live, family), viewOf(booted, family), lines)),
  ];
  return [...new Map(found.map((each) => [each.setting, { ...each, host: live.id }])).values()];
}

/** What the operator can do about such a setting. */
export function adviseOnUnloaded({
  host,
  operations,
  isLease,
}: Pick<UnloadedSetting, "host" | "operations" | "isLease">): string {
  const drop = `To drop it, correct the file on \`${host}\`, then run \`pointsman init\`.`;
  if (isLease) return `${drop} To get a lease, plan \`dhcp: true\` afterwards.`;
  return operations.length === 0
    ? `${drop} To keep it, add it again afterwards, as a change of its own.`
    : `${drop} To keep it, run \`pointsman init\`, and load it as a change of its own: \`pointsman plan --load ${host} -o plan.json\`.`;
}

function compareLink({ operation, source }: BootStep, live: Host, booted: Host): Found | null {
  const setting =
    operation.kind === "link-add"
      ? nameMissingLink(operation.link, live, booted)
      : nameLinkSetting(operation, live, booted);
  if (setting === null) return null;
  const cleared = operation.kind === "link-master" ? clearPort(operation.link, live, booted) : [];
  return { setting, source, operations: [...cleared, operation] };
}

/** The addresses that a new port has beyond its files move to its bridge or bond. */
function clearPort(name: LinkName, live: Host, booted: Host): readonly Operation[] {
  return (live.ipv6 ? FAMILIES : [IPV4]).flatMap((family) => {
    const view = withoutAutomatic(viewOf(live, family));
    const stated = new Set(viewOf(booted, family).addresses.map(addressText));
    return view.addresses
      .filter((address) => address.link === name && !stated.has(addressText(address)))
      .map(({ link, ip, length, peer }) =>
        inFamily(view, { kind: "address-delete", link, ip, length, peer }),
      );
  });
}

function inFamily({ isIpv6View }: Host, operation: StackOperation): Operation {
  return isIpv6View ? { kind: "ipv6", operation } : operation;
}

const CREATED: readonly Link["type"]["kind"][] = ["bridge", "bond", "vlan", "vxlan", "vrf", "dummy"];

function nameMissingLink({ name, type }: Link, live: Host, booted: Host): string | null {
  if (!CREATED.includes(type.kind) || linkOf(live, name) !== null || roleOfLink(name) !== null) return null;
  return linkOf(booted, name)?.isUp && isReady(live, booted, name) ? `the interface \`${name}\`` : null;
}

/** A later line may override this one, so it counts only if the boot ends with its value. */
function nameLinkSetting(operation: Operation, live: Host, booted: Host): string | null {
  if (operation.kind !== "link-mtu" && operation.kind !== "link-master" && operation.kind !== "link-up")
    return null;
  const { link } = operation;
  const stated = linkOf(booted, link);
  if (stated === null || !isReady(live, booted, link)) return null;
  const held = linkOf(live, link);
  const isDue = <Key extends keyof Link>(key: Key, value: Link[Key]): boolean =>
    stated[key] === value && held?.[key] !== value;
  switch (operation.kind) {
    case "link-mtu":
      return isDue("mtu", operation.mtu) ? `MTU ${operation.mtu} on \`${link}\`` : null;
    case "link-master":
      return operation.master !== null && isDue("master", operation.master)
        ? `\`${link}\` as a port of \`${operation.master}\``
        : null;
    case "link-up":
      return isDue("isUp", true) ? `\`${link}\` up` : null;
  }
}

/** Whether a daemon would configure the interface now. It creates a missing one, unless that is a NIC. */
function isReady(live: Host, booted: Host, name: LinkName | null): boolean {
  if (name === null) return true;
  const held = linkOf(live, name);
  if (held !== null) return held.hasCarrier || !held.isUp;
  const type = linkOf(booted, name)?.type;
  if (type?.kind === "vlan") return isReady(live, booted, type.lower);
  return type !== undefined && type.kind !== "ethernet" && type.kind !== "other";
}

/** netifd stops an interface that its file disables or lacks. Other daemons leave it alone, unless a line takes it down. */
function findStoppedLinks(live: Host, { configuration, booted }: BootedFiles): readonly Found[] {
  const { steps, dynamicLinks } = configuration;
  const isOfNetifd = runsNetifd(configuration);
  return booted.links.flatMap(({ name: link, isUp }) => {
    const hasAddress = (): boolean =>
      live.addresses.some((one) => one.link === link && one.scope === "global");
    if (isUp || linkOf(live, link)?.isUp !== true || !hasAddress()) return [];
    const line = steps.findLast(({ operation }) => operation.kind === "link-down" && operation.link === link);
    const isStopped = line !== undefined || (isOfNetifd && !dynamicLinks.some((one) => one.link === link));
    const setting = `\`${link}\` down${line === undefined ? " (its `interface` section is disabled or missing)" : ""}`;
    const operations = [{ kind: "link-down", link }] as const;
    return isStopped ? [{ setting, source: line?.source ?? null, operations }] : [];
  });
}

function runsNetifd({ steps }: HostConfiguration): boolean {
  return steps.some(({ habitOf }) => habitOf === "netifd");
}

/**
 * Finds interfaces whose files were switched to DHCP while the daemon still has the old static settings. The default route shows that:
 * networkd and NetworkManager give it the protocol `dhcp` if it is leased, and `static` if a file has set it. netifd always uses `static`.
 */
function findMissingLeases(live: Host, configuration: HostConfiguration): readonly Found[] {
  if (live.hasGuessedProtocols || runsNetifd(configuration)) return [];
  const isStated = (route: Route): boolean =>
    configuration.steps.some(
      ({ operation }) =>
        "route" in operation &&
        operation.route.gateway === route.gateway &&
        operation.route.destination.length === 0,
    );
  return configuration.dynamicLinks.filter(isOfIpv4).flatMap(({ link, protocol, source }) => {
    const routes = live.routes.filter((route) => route.link === link);
    if (protocol !== "dhcp" || routes.some((route) => route.protocol === "dhcp")) return [];
    const isStatic = routes.some(
      (route) => route.protocol === "static" && route.destination.length === 0 && !isStated(route),
    );
    return isStatic ? [{ setting: `DHCP on \`${link}\``, source, operations: [], isLease: true }] : [];
  });
}

const DAEMONS: readonly BootStep["habitOf"][] = ["systemd-networkd", "NetworkManager", "netifd"];

/** Some programs write no more than the three servers that libc reads. */
const MOST_SERVERS = 3;

/**
 * Finds the DNS servers of interfaces in use that the host's resolver lacks. That shows only if a daemon writes the resolver's list, and
 * the list is complete and names no local stub. It never has a server with a port. A VPN may have replaced the whole list.
 */
function findUnusedServers(live: Host, configuration: HostConfiguration): readonly Found[] {
  const { dns = [], steps } = configuration;
  if (!live.resolver?.isGenerated || !steps.some(({ habitOf }) => DAEMONS.includes(habitOf))) return [];
  const used = parseResolvConf(live.resolver.text).servers.map(({ ip }) => ip);
  if (used.length === 0 || used.length >= MOST_SERVERS || used.some(isLoopbackIp)) return [];
  const stated = dns
    .flatMap((each) => (isListed(each, live, configuration) ? each.servers : []))
    .filter((server) => !isLoopbackIp(server.ip) && dnsPortOf(server).number === 53);
  const unused = stated.filter(({ ip }) => !used.includes(ip));
  const hasVpn = live.links.some(({ name, isUp }) => isUp && mayHaveRole(name, "vpn", "mesh-vpn"));
  if (hasVpn && unused.length === stated.length) return [];
  return unused.map(({ ip, source }) => ({
    setting: `the DNS server \`${formatIp(ip)}\``,
    source,
    operations: [],
  }));
}

/**
 * Whether a generated resolv.conf has these servers once they are loaded. systemd-resolved leaves out those of an interface that is no
 * default route for DNS (resolved-resolv-conf.c): one with a routing domain, or under NetworkManager one without a default route.
 */
function isListed(
  { role, link, search }: DnsConfiguration,
  live: Host,
  { steps }: HostConfiguration,
): boolean {
  if (role !== "client" || link === null || search.some((domain) => /^~[^.]/.test(domain))) return false;
  if (linkOf(live, link)?.hasCarrier !== true || !live.addresses.some((one) => one.link === link))
    return false;
  return (
    !steps.some(({ habitOf }) => habitOf === "NetworkManager") ||
    live.routes.some((route) => route.link === link && route.destination.length === 0)
  );
}

/** Compares the addresses, routes and rules of one family. */
function compareStack(live: Host, booted: Host, lines: readonly BootStep[]): readonly Found[] {
  const files = withoutAutomatic(withOwnedPart(booted, EMPTY_PART));
  const places = new Set(lines.map(({ source }) => `${source.file}:${source.line}`));
  const isDue = ({ source, link }: Address | Route): boolean =>
    source !== null && places.has(`${source.file}:${source.line}`) && isReady(live, booted, link);
  // A snapshot may list the IPv6 addresses alone.
  const isWhole = live.routes.length > 0 || !live.isIpv6View;
  const routes = isWhole ? files.routes.filter((route) => isSet(route) && isDue(route)) : [];
  const found = [
    ...compareAddresses(live, files.addresses.filter(isDue), booted),
    ...compareRoutes(live, routes, booted),
    ...(isWhole ? compareRules(live, booted, lines) : []),
  ];
  return found.map(({ operations, ...rest }) => ({
    ...rest,
    operations: operations.map((operation) => inFamily(live, operation)),
  }));
}

interface FoundInStack extends Omit<Found, "operations"> {
  readonly operations: readonly StackOperation[];
}

/** An address that no file states makes room if it is the same one with another prefix length. */
function compareAddresses(live: Host, stated: readonly Address[], booted: Host): readonly FoundInStack[] {
  const held = new Set(live.addresses.map(addressText));
  const kept = new Set(booted.addresses.map(addressText));
  return stated
    .filter((address) => !held.has(addressText(address)))
    .map((address) => ({
      setting: `the address \`${addressText(address)}\``,
      source: address.source,
      operations: [
        ...live.addresses
          .filter((old) => old.link === address.link && old.ip === address.ip && !kept.has(addressText(old)))
          .map(({ link, ip, length, peer }) => ({ kind: "address-delete", link, ip, length, peer }) as const),
        { kind: "address-add", address },
      ],
    }));
}

/** A route that no file states makes room if it has the same destination and metric, or differs only in its metric. */
function compareRoutes(live: Host, stated: readonly Route[], booted: Host): readonly FoundInStack[] {
  const held = groupBy(live.routes, ({ destination }) => destination.address);
  // NetworkManager, which also marks its addresses so, chooses metrics by the order in which its profiles come up.
  const unsure = new Set(
    live.addresses.flatMap(({ link, hasNoPrefixRoute }) => (hasNoPrefixRoute ? link : [])),
  );
  return stated.flatMap((route) => {
    const near = held.get(route.destination.address) ?? [];
    const isHeld = route.link !== null && unsure.has(route.link) ? isOneWay : isSameWay;
    if (near.some((one) => isHeld(one, route))) return [];
    const unstated = near.filter((one) => !booted.routes.some((own) => isSameWay(own, one)));
    const isReplaced = unstated.some((one) => routeSlot(one) === routeSlot(route));
    const operations: readonly StackOperation[] = [
      { kind: isReplaced ? "route-replace" : "route-append", route },
      ...unstated
        .filter((one) => isOneWay(one, route))
        .map((one) => ({ kind: "route-delete", route: one }) as const),
    ];
    return [{ setting: `the route \`${routeText(route)}\``, source: route.source, operations }];
  });
}

function compareRules(live: Host, booted: Host, lines: readonly BootStep[]): readonly FoundInStack[] {
  const held = new Set(live.rules.map(ruleText));
  const missing = new Map(
    booted.rules.filter((rule) => !held.has(ruleText(rule))).map((rule) => [ruleText(rule), rule]),
  );
  return (missing.size === 0 ? [] : lines).flatMap(({ operation, source }) => {
    const own = operationIn(operation, familyOfHost(live));
    const rule = own?.kind === "rule-add" ? missing.get(ruleText(own.rule)) : undefined;
    // The text of a rule that is not modelled may differ between a file and `ip rule`.
    if (rule === undefined || rule.action.kind === "unmodelled") return [];
    const family = live.isIpv6View ? "IPv6 " : "";
    return [
      {
        setting: `the ${family}rule \`${ruleText(rule)}\``,
        source,
        operations: [{ kind: "rule-add", rule }],
      },
    ];
  });
}
