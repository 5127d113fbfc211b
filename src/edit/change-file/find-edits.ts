import {
  ADDRESS_FLAGS,
  changedFiles,
  type Edit,
  type EditedRoute,
  editedRoute,
  type FlagEdit,
  flagsOf,
  type GatewayEdit,
  namesOfFlag,
  type RouteEdit,
  replaceDefault,
} from "#formats/editing/index.js";
import { isSameValue, type LinkName, linkOf, linksBelow, nodeIpsOf, type Route } from "#model/index.js";
import { type Cidr, formatIp, IPV6, parseIp } from "#model/ip/index.js";
import type { HostEdits } from "./edit-hosts.js";
import { type AimedAddress, type AimedDefault, type HostAim, isDynamic } from "./host-aim.js";

/** The edits that bring a host's files to the desired state; null if they are there. */
export function findHostEdits(aim: HostAim): HostEdits | null {
  const { host, linkEdits, tree } = aim;
  const edits = findEdits(aim);
  const linked = new Map(changedFiles(tree).map(({ path, text }) => [path, text]));
  const isSame = edits.length + linked.size === 0 && aim.device === (host.device ?? null);
  return isSame ? null : { host, linkEdits, linked, edits };
}

/** The edits of single values, removals before additions. */
function findEdits(aim: HostAim): readonly Edit[] {
  const { routes, original, discards, defaults } = aim;
  const routeFor = new Map([
    ...routes.map(({ was, route }) => [was, route] as const),
    ...discards.map((route) => [route, route] as const),
  ]);
  const edits: readonly Edit[] = [
    ...original.map(
      (from): Edit => ({ subject: "route", link: from.link, from, to: routeFor.get(from) ?? null }),
    ),
    ...[...aim.dhcp].map(([link, to]): Edit => ({ subject: "dhcp", link, from: !to, to })),
    // NetworkManager and ifupdown accept a gateway only with an address.
    ...defaults.filter(isEndOfIpv6).flatMap((each) => defaultEdits(aim, each)),
    ...addressEdits(aim),
    ...mtuEdits(aim),
    ...defaults.filter((each) => !isEndOfIpv6(each)).flatMap((each) => defaultEdits(aim, each)),
    ...routes
      .filter(({ was }) => was === null)
      .map(({ route: to }): Edit => ({ subject: "route", link: to.link, from: null, to })),
    ...flagEdits(aim),
    ...addressFlagEdits(aim),
  ];
  return edits.filter(({ from, to }) => !isSameValue(from, to));
}

function isEndOfIpv6({ family, gateway }: AimedDefault): boolean {
  return family === IPV6 && gateway === null;
}

/** In the order that the kernel needs: MTUs fall from the top of a stack down, and rise from its bottom up. */
function mtuEdits({ mtus, keptMtus, facts, booted }: HostAim): readonly Edit[] {
  const rank = ([name, mtu]: readonly [LinkName, number]): number => {
    const link = linkOf(booted, name);
    return link === null ? 0 : linksBelow(booted.links, link).length * Math.sign(mtu - link.mtu);
  };
  const changed = [...mtus]
    .filter(([link, to]) => facts.mtus.get(link) !== to)
    .sort((a, b) => rank(a) - rank(b));
  return [
    ...changed.map(([link, to]): Edit => ({ subject: "mtu", link, from: facts.mtus.get(link) ?? null, to })),
    ...[...keptMtus].map(([link, to]): Edit => ({ subject: "mtu", link, from: null, to })),
  ];
}

function addressEdits({ addresses, originalAddresses }: HostAim): readonly Edit[] {
  const cidr = (one: AimedAddress["was"]): Cidr | null => one && { address: one.ip, length: one.length };
  const edit = ({ link, was }: AimedAddress, to: Cidr | null): Edit => ({
    subject: "address",
    link,
    from: cidr(was),
    to,
  });
  const kept = new Set(addresses.map(({ was }) => was));
  return [
    ...originalAddresses.filter(({ was }) => !kept.has(was)).map((each) => edit(each, null)),
    ...addresses.map((each) => edit(each, cidr(each))),
  ];
}

/** "The gateway" of a link means nothing if the link has another default route, in the files or from a lease. The edits then name the route. */
function defaultEdits(aim: HostAim, aimed: AimedDefault): readonly Edit[] {
  const edit = gatewayEdit(aimed);
  const { was, link, family, isNamed } = aimed;
  if (was === null || isSameValue(edit.from, edit.to)) return [edit];
  const others = aim.defaults.filter((each) => each !== aimed && each.family === family);
  const isShared = others.some((each) => each.was?.link === was.link || each.link === link);
  if (!isShared && !(isNamed && isDynamic(aim, link, family))) return [edit];
  const isHelperNeeded = others.some(({ gateway }) => gateway === was.gateway);
  const helper = was.helper === null || isHelperNeeded ? null : movedRoute(was.helper, was.link);
  // A new route without a metric would keep that of any removed default route whose line it takes.
  const withMetric = (each: RouteEdit): RouteEdit =>
    each.to?.destination.length === 0 && link === was.link
      ? { ...each, to: { ...each.to, metric: was.route.metric } }
      : each;
  return replaceDefault(edit, movedRoute(was.route, was.link), helper).map(withMetric);
}

/** An earlier entry may have moved the route to a VLAN, bond or bridge. */
function movedRoute(route: Route, link: LinkName): EditedRoute {
  return { ...editedRoute(route, link), link };
}

function gatewayEdit(aimed: AimedDefault): GatewayEdit {
  const value = (one: Omit<AimedDefault, "was"> | null): GatewayEdit["to"] =>
    one === null || one.gateway === null
      ? null
      : { link: one.link, gateway: one.gateway, isOnlink: one.isOnlink };
  return { subject: "gateway", link: aimed.link, from: value(aimed.was), to: value(aimed) };
}

function flagEdits({
  nodeIps,
  backend,
  flannelLink,
  server,
  newSan,
  configuration,
}: HostAim): readonly Edit[] {
  const flags = { ...flagsOf(configuration.k3s), "tls-san": null };
  const stated = nodeIpsOf(configuration.k3s).map(formatIp);
  const edit = (subject: FlagEdit["subject"], to: string | null): readonly Edit[] =>
    to === null ? [] : [{ subject, link: null, from: flags[subject] ?? null, to }];
  return [
    ...nodeIps.map(
      (to, at): Edit => ({ subject: "node-ip", link: null, from: stated[at] ?? null, to: formatIp(to) }),
    ),
    ...edit("flannel-backend", backend),
    ...edit("flannel-iface", flannelLink),
    ...edit("tls-san", newSan),
    ...edit("server", server),
  ];
}

/** A list that has the new address already stays as it is. */
function addressFlagEdits({ configuration, moved, movedNodes }: HostAim): readonly Edit[] {
  return ADDRESS_FLAGS.flatMap((subject) => {
    const names = namesOfFlag(configuration.k3s, subject);
    const isForOthers = subject === "tls-san" || subject === "node-external-ip";
    const moves = isForOthers ? moved : new Map([...movedNodes, ...moved]);
    return names.flatMap((from) => {
      const ip = parseIp(from);
      const to = ip === null ? undefined : moves.get(ip);
      return to === undefined || names.includes(formatIp(to))
        ? []
        : [{ subject, link: null, from, to: formatIp(to) }];
    });
  });
}
