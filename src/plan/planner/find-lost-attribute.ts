import { findDisturbedRoutes } from "#model/difference/index.js";
import {
  ATTRIBUTE_RULES,
  attributeOf,
  attributeText,
  canSet,
  distinctRoutes,
  type Host,
  isDevice,
  isOfPort,
  type Link,
  linkOf,
  type Operation,
  portsOfLink,
  type Route,
  routeOptions,
  routesMissingFrom,
  routeText,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { listExits, parentOf } from "#model/stack/index.js";
import { quoted } from "#model/text/index.js";
import { type HostChange, isWiringHost } from "#plan/search/index.js";
import { changesIn } from "./one-family.js";

/**
 * Describes the first effect of a change's commands on an interface that the proof does not cover or the rollback cannot undo; null if
 * there is none. The operator is responsible for undoing manual steps on a device.
 */
export function findLostAttribute(changes: readonly HostChange[]): string | null {
  for (const { host, operations, stages } of changes) {
    const [start] = stages;
    if (start === undefined || isDevice(start) || isWiringHost(host)) continue;
    for (const [index, operation] of operations.entries()) {
      const [before = start, after = start] = stages.slice(index, index + 2);
      const around = { start, before, after, end: stages.at(-1) ?? start };
      const [why] = [...evaluate(operation, around), ...evaluateParents(around)];
      if (why !== undefined) return `On \`${host}\`, ${why}. Make this change manually.`;
    }
  }
  return findLostRouteOption(changes);
}

/** The same for a route that a change deletes or replaces, and whose options no command can set again. */
export function findLostRouteOption(changes: readonly HostChange[]): string | null {
  const isFragile = (route: Route): boolean =>
    route.options !== undefined && routeOptions(route, "unsettable").length > 0;
  const withIpv6 = changes.filter(({ stages }) => stages[0]?.ipv6?.routes.some(isFragile));
  for (const { host, stages } of [...changes, ...changesIn(withIpv6, IPV6)]) {
    const route = stages[0]?.routes.some(isFragile) ? findDisturbedRoutes(stages).find(isFragile) : undefined;
    if (route === undefined) continue;
    const lost = quoted(routeOptions(route, "unsettable"));
    return `On \`${host}\`, the route \`${routeText(route)}\` would be deleted or replaced, and a plan cannot restore its ${lost}. Make this change manually.`;
  }
  return findChangedSourceRoute(changes);
}

/** Such a route mostly follows a delegated prefix, and no edit of a config file would make its change last. */
function findChangedSourceRoute(changes: readonly HostChange[]): string | null {
  for (const { host, stages } of changes) {
    const routes = distinctRoutes(stages.flatMap(({ ipv6 }) => ipv6 ?? []));
    if ([...routes].every(({ from }) => from === undefined)) continue;
    const [first = [], ...later] = stages.map(
      ({ ipv6 }) => ipv6?.routes.filter(({ from }) => from !== undefined) ?? [],
    );
    const [route] = later.flatMap((own) => [
      ...routesMissingFrom(own, first),
      ...routesMissingFrom(first, own),
    ]);
    if (route !== undefined)
      return `On \`${host}\`, the route \`${routeText(route)}\` would be added or deleted, and plans do not change source-specific routes. Make this change manually.`;
  }
  return null;
}

/** A host at the start and end of its change, and before and after one operation. */
type Around = Readonly<Record<"start" | "before" | "after" | "end", Host>>;

function evaluate(operation: Operation, around: Around): readonly string[] {
  const { before } = around;
  switch (operation.kind) {
    case "link-add":
      return [...evaluateCreated(operation.link), ...evaluateMinLinks(around.end, operation.link.name)];
    case "link-set":
      return [...evaluateSet(operation, around), ...evaluateMinLinks(around.end, operation.link)];
    case "link-master":
      return [...evaluateJoined(operation, before), ...evaluateLeft(around)];
    case "link-delete":
      return evaluateLeft(around);
    default:
      return [];
  }
}

/**
 * The model sends a macvlan's frames straight to its segment, and would not miss the way there. Nor does it lower its MTU with the
 * parent's, as drivers/net/macvlan.c does in macvlan_device_event.
 */
function evaluateParents({ before, after }: Around): readonly string[] {
  if (before.links === after.links) return [];
  return before.links.flatMap((link) => {
    const parent = link.isUp && link.type.kind === "ethernet" ? parentOf(link) : null;
    if (parent === null) return [];
    const [old = 0, mtu = old] = [before, after].map((stage) => linkOf(stage, parent)?.mtu);
    if (mtu < old && mtu < link.mtu)
      return `\`${link.name}\` would shrink to the MTU of \`${parent}\`, and a rollback would not restore it`;
    const left = listExits(after, parent);
    return listExits(before, parent).every((exit) => left.includes(exit))
      ? []
      : `\`${parent}\` would lose a way to the cable, and the proof does not cover what that does to \`${link.name}\``;
  });
}

/** A macvlan takes the frames of the interface below it, and only one may (net/core/dev.c, netdev_rx_handler_register). */
function evaluateJoined(
  { link, master }: Extract<Operation, { kind: "link-master" }>,
  host: Host,
): readonly string[] {
  const kind = master === null ? null : linkOf(host, master)?.type.kind;
  if (kind !== "bridge" && kind !== "bond") return [];
  const uppers = host.links.filter(
    (upper) =>
      parentOf(upper) === link &&
      (upper.type.kind === "other" ? TAKES_FRAMES.test(upper.type.name) : upper.type.kind === "ethernet"),
  );
  return uppers.length === 0
    ? []
    : [
        `the kernel does not let \`${link}\` join \`${master}\` while ${quoted(uppers.map(({ name }) => name))} is on it`,
      ];
}

const TAKES_FRAMES = /^(?:(?:mac|ip)v(?:lan|tap)|macsec)$/;

/** The interfaces that an operation deletes, or takes out of their master. */
function evaluateLeft({ before, after, end }: Around): readonly string[] {
  return before.links.flatMap((link) => {
    const left = linkOf(after, link.name);
    if (left === null) return evaluateDeleted(before, link);
    if (link.master === null || link.master === left.master) return [];
    return [
      ...evaluateReleased(before, link),
      ...evaluateMinLinks(end, link.master),
      ...evaluateSharedMac(end, link.name, link.master),
    ];
  });
}

function evaluateCreated(link: Link): readonly string[] {
  if (!isWhole(link)) return [`\`${link.name}\` is ${kindText(link)}, which a plan cannot create`];
  return Object.entries(link.attributes ?? {}).flatMap(([attribute, value]) => {
    const text = `\`${link.name}\` would get \`${attributeText(attribute, value)}\``;
    if (!canSet(attribute, value)) return `${text}, which a plan cannot set`;
    return ATTRIBUTE_RULES.get(attribute)?.isFilter ? `${text}, ${FILTERS}` : [];
  });
}

const FILTERS = "and the proof does not cover which frames that blocks";

function evaluateSet(
  { link, attribute, value }: Extract<Operation, { kind: "link-set" }>,
  { start, before }: Around,
): readonly string[] {
  const text = `\`${link}\` would get \`${attributeText(attribute, value)}\``;
  if (ATTRIBUTE_RULES.get(attribute)?.isFilter) return [`${text}, ${FILTERS}`];
  const [first, now] = [linkOf(start, link), linkOf(before, link)];
  const isNew = first === null || now === null || (isOfPort(attribute) && first.master !== now.master);
  if (isNew || canSet(attribute, attributeOf(first, attribute))) return [];
  return [
    `${text}, and a rollback could not restore \`${attributeText(attribute, attributeOf(first, attribute))}\``,
  ];
}

/** Below `min_links` an LACP bond has no carrier; drivers/net/bonding/bond_3ad.c, bond_3ad_set_carrier. */
function evaluateMinLinks(end: Host, name: Link["name"]): readonly string[] {
  const bond = linkOf(end, name);
  if (bond?.type.kind !== "bond" || bond.type.mode !== "802.3ad") return [];
  const [least, ports] = [Number(attributeOf(bond, "bond.min_links")), portsOfLink(end, name).length];
  return least > ports && ports > 0
    ? [`\`${name}\` would have fewer ports than its \`min_links ${least}\`, and so no carrier`]
    : [];
}

/** A bond keeps the MAC address of its first port when that port leaves; drivers/net/bonding/bond_main.c, __bond_release_one. */
function evaluateSharedMac(end: Host, name: Link["name"], master: Link["name"]): readonly string[] {
  const [port, bond] = [linkOf(end, name), linkOf(end, master)];
  if (bond?.type.kind !== "bond" || !port?.isUp || port.master === master) return [];
  return port.mac !== null && port.mac === bond.mac
    ? [
        `\`${master}\` would keep the MAC address of its former port \`${name}\`, which stays up (\`macs\` in the fleet file sets no different address)`,
      ]
    : [];
}

function evaluateDeleted(host: Host, link: Link): readonly string[] {
  const start = `\`${link.name}\` would be deleted`;
  if (!isWhole(link)) return [`${start}, and a rollback cannot create ${kindText(link)}`];
  if (link.hasUnreadAttributes)
    return [`${start}, and a rollback could not restore its options, because they are not in the snapshot`];
  if (link.isNoArp && link.type.kind !== "dummy" && link.type.kind !== "vrf")
    return lostText(start, ["arp off"]);
  const uppers = host.links.filter((upper) => parentOf(upper) === link.name);
  if (uppers.length > 0)
    return [
      `${start}, and with it ${quoted(uppers.map(({ name }) => name))}, which a rollback cannot create`,
    ];
  return lostText(
    start,
    unrestored(host, link, () => true),
  );
}

function evaluateReleased(host: Host, port: Link): readonly string[] {
  return lostText(`\`${port.name}\` would leave \`${port.master}\``, unrestored(host, port, isOfPort));
}

function lostText(start: string, lost: readonly string[]): readonly string[] {
  return lost.length === 0 ? [] : [`${start}, and a rollback could not restore its ${quoted(lost)}`];
}

/** Attributes that no command sets, and forwarding entries that were added by hand. */
function unrestored({ fdb }: Host, link: Link, isLost: (attribute: string) => boolean): readonly string[] {
  return [
    ...Object.entries(link.attributes ?? {}).flatMap(([attribute, value]) =>
      isLost(attribute) && !canSet(attribute, value) ? attributeText(attribute, value) : [],
    ),
    ...fdb.flatMap((entry) =>
      entry.link === link.name && entry.master !== null && entry.isStatic ? `fdb ${entry.mac} static` : [],
    ),
  ];
}

/** Whether the model has everything that `ip link add` needs for the link. */
function isWhole({ type }: Link): boolean {
  return type.kind !== "ethernet" && type.kind !== "other";
}

function kindText({ type }: Link): string {
  return type.kind === "other"
    ? `an interface of type \`${type.name}\``
    : "a physical, tap, veth or macvlan interface";
}
