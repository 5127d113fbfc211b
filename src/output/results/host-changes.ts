import { NOT_PLANNED, plannedIpv6 } from "#model/difference/index.js";
import {
  type Address,
  destinationText,
  differingAttributes,
  diffHosts,
  diffLists,
  type FdbEntry,
  familyOfHost,
  groupBy,
  grouped,
  type Host,
  type HostDifference,
  isDefaultRoute,
  type Link,
  linkOfSysctl,
  memoized,
  type Neighbour,
  type Route,
  routeSlot,
  routeText,
  ruleText,
  withoutPodNetwork,
  wordOf,
} from "#model/index.js";
import { type Family, familyOf, formatIp, formatPrefix, IPV4, prefix } from "#model/ip/index.js";
import { hostList, list } from "#model/text/index.js";
import { affecting, type ChangeExtent, changed, type ValueChange } from "./value-change.js";

/** How the kernel's state differs between two states of a host. Of the pod network only the interfaces are listed. */
export function listHostChanges(old: Host, next: Host): readonly ValueChange[] {
  const differences = diffHosts(ownPart(old), ownPart(next), NOT_PLANNED).filter(
    ({ kind }) => !old.isIpv6View || (kind !== "link" && kind !== "fdb"),
  );
  const addresses = differences.filter((each) => each.kind === "address");
  const routes = differences.filter((each) => each.kind === "route");
  const addressKeys = [({ ip }: Address) => formatIp(ip), ({ link }: Address): string => link];
  // A host that loses one address and gains one has moved, also if the interface differs.
  if (addresses.length === 2) addressKeys.push(() => "");
  // networkd sets these on each interface that it creates.
  const isRoutine = (each: HostDifference): boolean => {
    const link =
      each.kind === "sysctl" &&
      (old.isIpv6View || each.key.endsWith(".promote_secondaries")) &&
      linkOfSysctl(each.key);
    return Boolean(link) && old.links.every(({ name }) => name !== link);
  };
  return [
    ...differences.flatMap((each) => (each.kind === "link" ? compareLinks(each.before, each.after) : [])),
    ...pairUp(addresses, addressKeys).flatMap(compareAddresses),
    ...compareRoutes(pairUp(routes, [routeSlot])),
    ...differences
      .filter((each) => !isRoutine(each))
      .flatMap((each) => describeOther(each, familyOfHost(old))),
  ];
}

/** The same for IPv6, without the sysctls that a new interface gets. */
export function listIpv6Changes(old: Host, next: Host): readonly ValueChange[] {
  const views = plannedIpv6(old, next);
  if (views === null) return [];
  return listHostChanges(...views).map((change) => ({ ...change, subject: `IPv6 ${change.subject}` }));
}

/** The changes of a host's interfaces that can cut it off at layer 2. */
export function listInterfaceChanges(old: Host, next: Host): readonly ValueChange[] {
  return diffLists({ links: old.links }, { links: next.links }, NOT_PLANNED).flatMap((each) =>
    each.kind === "link"
      ? compareLinks(each.before, each.after && { ...each.after, mtu: each.before?.mtu ?? 0 })
      : [],
  );
}

/** The kernel derives its routes from the addresses, and flannel its entries from the other nodes. */
function ownPart(host: Host): Host {
  const { overlay: _, ...own } = withoutPodNetwork(host);
  const routes = own.routes.filter(({ protocol, gateway }) => protocol !== "kernel" || gateway !== null);
  return { ...own, links: host.links, routes };
}

interface Pair<T> {
  readonly before: T | null;
  readonly after: T | null;
}

/** Joins an added item with a removed one that has the same key. Earlier keys win. */
function pairUp<T>(items: readonly Pair<T>[], keys: readonly ((item: T) => string)[]): readonly Pair<T>[] {
  let pairs = items.filter(({ after }) => after !== null);
  const removed = new Set(
    items.flatMap(({ before, after }) => (after === null && before !== null ? [before] : [])),
  );
  for (const keyOf of keys) {
    const byKey = new Map([...groupBy([...removed], keyOf)].map(([key, same]) => [key, same.toReversed()]));
    pairs = pairs.map(({ before, after }) => {
      const old = before === null && after !== null ? byKey.get(keyOf(after))?.pop() : undefined;
      if (old !== undefined) removed.delete(old);
      return { before: old ?? before, after };
    });
  }
  return [...pairs, ...[...removed].map((before) => ({ before, after: null }))];
}

function compare<T>(
  subject: string,
  { before, after }: Pair<T>,
  show: (item: T) => string,
  ...interfaces: readonly string[]
): readonly ValueChange[] {
  return changed(
    subject,
    before === null ? null : show(before),
    after === null ? null : show(after),
    ...interfaces,
  );
}

const LINK_VALUES: Readonly<Record<string, (link: Link) => string>> = {
  "interface type": describeType,
  MTU: ({ mtu }) => `${mtu}`,
  state: ({ isUp }) => (isUp ? "up" : "down"),
  master: ({ master }) => master ?? "none",
  "MAC address": ({ mac }) => mac ?? "none",
  VLANs: describeVlans,
};

function compareLinks(before: Link | null, after: Link | null): readonly ValueChange[] {
  if (before === null || after === null)
    return affecting(
      "interface",
      compare("interface", { before, after }, (link) => `${link.name} (${describeType(link)})`),
    );
  // A bond gives its ports its own MAC address, and a bridge takes that of a port.
  const isMacDerived = before.master !== after.master || after.type.kind !== "ethernet";
  const pair = { before, after: isMacDerived ? { ...after, mac: before.mac } : after };
  return [
    ...affecting(
      "subnet",
      Object.entries(LINK_VALUES).flatMap(([subject, show]) => compare(subject, pair, show, after.name)),
    ),
    ...differingAttributes(before, after).flatMap(({ attribute, from, to }) =>
      changed(wordOf(attribute), from || "unset", to || "unset", after.name),
    ),
  ];
}

function describeType({ type }: Link): string {
  if (type.kind === "vlan") return `VLAN ${type.id} on ${type.lower}`;
  if (type.kind === "bond") return `${type.mode} bond`;
  if (type.kind === "vxlan") return `VXLAN ${type.id}`;
  if (type.kind === "other") return type.name;
  return type.kind === "bridge" && type.isVlanAware ? "VLAN-aware bridge" : type.kind;
}

const listVlans = memoized((ids: readonly number[]): string => hostList(ids.map(String)));

function describeVlans({ bridgeVlans }: Link): string {
  if (bridgeVlans === undefined) return "default";
  const { pvid, untagged, tagged } = bridgeVlans;
  const parts = Object.entries({ PVID: pvid === null ? [] : [pvid], untagged, tagged });
  return (
    parts.flatMap(([name, ids]) => (ids.length === 0 ? [] : `${name} ${listVlans(ids)}`)).join("; ") || "none"
  );
}

function compareAddresses(pair: Pair<Address>): readonly ValueChange[] {
  const { before, after } = pair;
  const isMoved = before !== null && after !== null && before.link !== after.link;
  const links = isMoved ? [] : [(after ?? before)?.link ?? ""];
  if (!isMoved && before?.ip === after?.ip && before?.length !== after?.length)
    return affecting(
      "subnet",
      compare("prefix length", pair, ({ length }) => `/${length}`, ...links),
    );
  const rest = ({ link, peer, scope }: Address): string =>
    `${peer === null ? "" : ` peer ${formatIp(peer)}`}${scope === "global" ? "" : ` scope ${scope}`}${isMoved ? ` on ${link}` : ""}`;
  const within = (one: Address | null): string | null =>
    one && `an address in ${formatPrefix(prefix(one.ip, one.length))}${rest(one)}`;
  const summary = { before: within(before), after: within(after) };
  return compare("address", pair, (one) => `${formatIp(one.ip)}/${one.length}${rest(one)}`, ...links).map(
    (change) => ({ ...change, summary, extent: extentOfAddress(pair) }),
  );
}

/** An address that only moves to another interface follows that interface, which is the larger change. */
function extentOfAddress({ before, after }: Pair<Address>): ChangeExtent {
  if (before === null) return "some-flows";
  return before.ip === after?.ip ? "subnet" : "identity";
}

const DESTINATIONS_PER_LINE = 3;

function compareRoutes(pairs: readonly Pair<Route>[]): readonly ValueChange[] {
  const routesOf = ({ before, after }: Pair<Route>): readonly Route[] => [before ?? [], after ?? []].flat();
  const gateways = new Set(pairs.flatMap(routesOf).map(({ gateway }) => gateway));
  const servesGateway = ({ destination, gateway }: Route): boolean =>
    gateway === null &&
    destination.length === familyOf(destination.address).bits &&
    gateways.has(destination.address);
  const shown = pairs
    .filter((pair) => !routesOf(pair).every(servesGateway))
    .map((pair) => {
      const [before, after] = describeNextHops(pair);
      const isGateway = routesOf(pair).every((route) => isDefaultRoute(route) && route.gateway !== null);
      const [to = ""] = routesOf(pair).map(({ destination }) => destinationText(destination));
      return { before, after, isGateway, to };
    });
  return grouped(shown, ({ before, after, isGateway }) => `${before} ${after} ${isGateway}`).flatMap(
    (same) => {
      const [first] = same;
      if (first.isGateway)
        return affecting(
          "way-out",
          compare("default gateway", first, (hop) => hop.replace(/^via /, "")),
        );
      const routes = grouped([...same.entries()], ([at]) => Math.floor(at / DESTINATIONS_PER_LINE)).flatMap(
        (line) => {
          const to = list(line.map(([, each]) => each.to));
          return first.before === null || first.after === null
            ? compare("route", first, (hop) => `${to} ${hop}`)
            : changed("route", `${to} ${first.before}`, first.after);
        },
      );
      return affecting("some-flows", routes);
    },
  );
}

/** Both routes without their destination. The interface and the protocol are named only if they matter. */
function describeNextHops({ before, after }: Pair<Route>): readonly [string | null, string | null] {
  const differs = (key: "link" | "protocol"): boolean =>
    before !== null && after !== null && before[key] !== after[key];
  const show = (route: Route): string =>
    [
      ...routeText({
        ...route,
        ...(route.gateway !== null && !differs("link") && { link: null }),
        ...(route.metric === familyOf(route.destination.address).defaultMetric && { metric: 0 }),
      })
        .split(" ")
        .filter((word) => word !== destinationText(route.destination)),
      ...(route.nextHops ?? [])
        .slice(1)
        .map(({ gateway, link }) => `and ${gateway === null ? link : formatIp(gateway)}`),
      ...Object.entries(route.options ?? {}).flat(),
      ...(differs("protocol") && before?.gateway === after?.gateway ? ["proto", route.protocol] : []),
    ].join(" ");
  return [before && show(before), after && show(after)];
}

function describeOther(difference: HostDifference, family: Family): readonly ValueChange[] {
  switch (difference.kind) {
    case "rule":
      return affecting(
        "some-flows",
        compare("routing rule", difference, (rule) => `${rule.priority}: ${ruleText(rule)}`),
      );
    case "neighbour":
      return compare(family === IPV4 ? "ARP entry" : "neighbour", difference, describeNeighbour);
    case "fdb":
      return compare("FDB entry", difference, describeFdbEntry);
    case "route-order":
      return changed("route order", routeText(difference.route), "last among its equals");
    case "sysctl": {
      const { key, before, after } = difference;
      const [, link, name] = /^conf\.(?!all\.|default\.)(.+)\.(\w+)$/.exec(key) ?? [];
      return changed(
        "sysctl",
        `${name ?? family.sysctlPrefix + key} ${before}`,
        `${after}`,
        ...(link ? [link] : []),
      );
    }
    default:
      return [];
  }
}

function describeNeighbour({ ip, mac, isProxy }: Neighbour): string {
  return isProxy ? `proxy ${formatIp(ip)}` : `${formatIp(ip)} lladdr ${mac}`;
}

function describeFdbEntry({ mac, link, remote }: FdbEntry): string {
  return `${mac} dev ${link}${remote === null ? "" : ` dst ${formatIp(remote)}`}`;
}
