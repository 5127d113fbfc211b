import type { NewRoute, Wish } from "#formats/change/index.js";
import { type EditedRoute, familyOfRoute, formatRoute, statedMetric } from "#formats/editing/index.js";
import { type LinkName, linkOf, type RouteKey, type Source, vrfOf } from "#model/index.js";
import {
  type Family,
  formatIp,
  formatPrefix,
  IPV6,
  type Ip,
  isIPv6,
  isOnEveryLink,
  type Prefix,
  samePrefix,
} from "#model/ip/index.js";
import { type Granting, settle } from "./granting.js";
import { type AimedDefault, type HostAim, isInSubnet, leasesOfAim, mainFamily } from "./host-aim.js";
import { mistake, note } from "./messages.js";
import { linkNames, linksInScope, linkTowards } from "./scope.js";

/** Sets or removes the default gateway of one host. */
export function setGateway(
  granting: Granting,
  aim: HostAim,
  request: Extract<Wish, { kind: "gateway" }>,
): void {
  const { gateway, isOnlink, source } = request;
  const text = gateway === null ? "none" : formatIp(gateway);
  if (isItself(granting, aim, gateway, source) || isFarDevice(granting, aim, request)) return;
  const family = request.family ?? mainFamily(aim);
  settle(granting, aim, {
    what: family === IPV6 ? "the IPv6 gateway" : "the gateway",
    value: `${text} ${isOnlink}`,
    source,
  });
  const links = linksInScope(granting, aim);
  const all = aim.defaults.filter((each) => each.gateway !== null && each.family === family);
  const own = all.filter(({ link }) => links === null || links.has(link));
  // The gateway of a new interface replaces the host's.
  const candidates = own.length === 0 && gateway !== null && granting.subjects !== undefined ? all : own;
  if (candidates.length > 1) {
    granting.issues.push(mistake.severalDefaults(source, aim.host.id, candidates.map(defaultText)));
    return;
  }
  const [old] = candidates;
  if (gateway === null) {
    if (old === undefined) granting.notes.push(note.nothingToRemove(aim.host.id, "default route"));
    aim.defaults = aim.defaults.map((each) => (each === old ? { ...each, gateway } : each));
    return;
  }
  const link = linkTowards(granting, aim, { ip: gateway, what: `towards \`${text}\``, source });
  if (link === null || isInVrf(granting, aim, link, source)) return;
  const next = {
    family,
    link,
    gateway,
    isOnlink: isOnlink ?? old?.isOnlink ?? startsOnlink(aim, family),
    was: old?.was ?? null,
  };
  aim.defaults = [...aim.defaults.filter((each) => each !== old), next];
}

/** The `gateway` of ifupdown is on-link. A command in its place would fail next to an advertised route. */
function startsOnlink({ host }: HostAim, family: Family): boolean {
  return family === IPV6 && host.configuration.some(({ dialect }) => dialect === "ifupdown");
}

/**
 * A host cannot route via its own address. If several hosts are selected, the one with that address is skipped: it is the next hop of
 * the others.
 */
function isItself(granting: Granting, aim: HostAim, gateway: Ip | null, source: Source): boolean {
  const { aims, issues, notes } = granting;
  const links = isOnEveryLink(gateway) ? linksInScope(granting, aim) : null;
  const own = [...aim.addresses, ...aim.booted.addresses].filter(({ link }) => links?.has(link) ?? true);
  if (gateway === null || !own.some(({ ip }) => ip === gateway)) return false;
  const text = formatIp(gateway);
  if (aims.length > 1) notes.push(note.isGateway(aim.host.id, text));
  else issues.push(mistake.ownGateway(source, aim.host.id, text));
  return true;
}

/** `hosts: all` includes the provider's router, which cannot use a next hop of the LAN. */
function isFarDevice(
  { aims, notes }: Granting,
  { host, addresses }: HostAim,
  { gateway, isOnlink }: { readonly gateway: Ip | null; readonly isOnlink: boolean | null },
): boolean {
  if (host.device === undefined || aims.length === 1 || gateway === null || isOnlink) return false;
  if (addresses.some((own) => isInSubnet(own, gateway))) return false;
  notes.push(`${host.id}: skipped, because ${formatIp(gateway)} is in none of this device's subnets.`);
  return true;
}

function isInVrf({ issues }: Granting, { host, booted }: HostAim, link: LinkName, source: Source): boolean {
  if (vrfOf(booted, linkOf(booted, link)) === null) return false;
  issues.push(mistake.routeInVrf(source, host.id, link));
  return true;
}

/** Adds a static route to one host, unless it has it. */
export function addRoute(granting: Granting, aim: HostAim, desired: NewRoute, source: Source): void {
  if (isItself(granting, aim, desired.gateway, source) || isFarDevice(granting, aim, desired)) return;
  const what = `for the route to \`${formatPrefix(desired.destination)}\``;
  const link = desired.link ?? linkTowards(granting, aim, { ip: desired.gateway, what, source });
  if (link === null || isInVrf(granting, aim, link, source)) return;
  const known = linkNames(aim);
  if (!known.includes(link)) {
    granting.issues.push(mistake.unknownLink(source, aim.host.id, [link], known));
    return;
  }
  const route = { ...desired, link, isOnlink: desired.isOnlink || precedesLease(aim, link, desired.gateway) };
  const asked = [route, { ...desired, link }].map(formatRoute);
  const isThere = routesTo(aim, route.destination).some((own) =>
    asked.includes(formatRoute({ ...own, metric: desired.metric === null ? null : own.metric })),
  );
  if (!isThere) aim.routes = aim.routes.concat({ route, was: null });
}

/** Whether only a lease reaches the gateway, and the boot would add the route before it has that lease. */
function precedesLease(aim: HostAim, link: LinkName, gateway: Ip | null): boolean {
  return (
    gateway !== null &&
    !isIPv6(gateway) &&
    leasesOfAim(aim).some((lease) => lease.link === link && lease.comesAfterRoutes) &&
    !aim.addresses.some((own) => own.link === link && isInSubnet(own, gateway))
  );
}

/** This runs for each route of a change, so it makes no call for the others. */
function routesTo({ routes }: HostAim, { address, length }: Prefix): readonly EditedRoute[] {
  const found: EditedRoute[] = [];
  for (const { route } of routes)
    if (route.destination.address === address && route.destination.length === length) found.push(route);
  return found;
}

/** Removes the one route of a host that fits the key. */
export function removeRoute(granting: Granting, aim: HostAim, key: RouteKey, source: Source): void {
  const links = linksInScope(granting, aim);
  const mayBeUnicast = (key.type ?? "unicast") === "unicast";
  if (mayBeUnicast && key.destination.length === 0 && removeDefault(granting, aim, key, source)) return;
  const plain = routesTo(aim, key.destination).filter(
    (route) => matches(route, key) && (links === null || links.has(route.link)),
  );
  // If no type is given, a discard route matches only if no other route does.
  const found = plain.length > 0 ? plain : aim.discards.filter((route) => matches(route, key));
  if (found.length > 1) {
    const texts = found.map(formatRoute);
    granting.issues.push(mistake.severalRoutes(source, aim.host.id, texts));
    return;
  }
  if (found.length === 0) {
    const what = `matching route to \`${formatPrefix(key.destination)}\``;
    granting.notes.push(note.nothingToRemove(aim.host.id, what));
  }
  const place = aim.routes.findIndex(({ route }) => route === found[0]);
  if (place >= 0) aim.routes = aim.routes.toSpliced(place, 1);
  aim.discards = aim.discards.filter((route) => !found.includes(route));
}

/** Removes the matching default route; returns false if there is none. */
function removeDefault(granting: Granting, aim: HostAim, key: RouteKey, source: Source): boolean {
  const links = linksInScope(granting, aim);
  const near = aim.defaults.filter(
    ({ link, gateway, family }) =>
      gateway !== null &&
      family === familyOfRoute(key) &&
      (key.gateway ?? gateway) === gateway &&
      (key.link ?? link) === link &&
      (links?.has(link) ?? true),
  );
  const exact = near.filter(({ was, family }) => (was?.route.metric ?? family.defaultMetric) === key.metric);
  const found = exact.length > 0 || (key.metric ?? 0) > 0 ? exact : near;
  if (found.length > 1)
    granting.issues.push(mistake.severalRoutes(source, aim.host.id, found.map(defaultText)));
  else
    aim.defaults = aim.defaults.map((each) =>
      found.includes(each) ? { ...each, gateway: null, isNamed: true } : each,
    );
  return found.length > 0;
}

function defaultText({ gateway, link, was }: AimedDefault): string {
  const metric = was === null ? null : statedMetric(was.route);
  const text = `default via ${gateway === null ? "" : formatIp(gateway)} dev ${link}`;
  return metric === null ? text : `${text} metric ${metric}`;
}

function matches(route: EditedRoute, key: RouteKey): boolean {
  return (
    (key.type === null || key.type === (route.type ?? "unicast")) &&
    samePrefix(route.destination, key.destination) &&
    (key.gateway === null || route.gateway === key.gateway) &&
    (key.link === null || route.link === key.link) &&
    (key.metric === null ||
      key.metric === 0 ||
      (route.metric ?? familyOfRoute(route).defaultMetric) === key.metric)
  );
}
