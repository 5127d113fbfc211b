import { bootOperation } from "#formats/reading/index.js";
import {
  type BootStep,
  bareOperation,
  DEFAULT_MTU,
  inFamily,
  installedRoute,
  type Link,
  type LinkName,
  type LinkType,
  linkName,
  linkSysctlKey,
  type Operation,
  operation,
  type Route,
  type Source,
  VRF_MTU,
  VXLAN_BYTES,
} from "#model/index.js";
import { isIPv6 } from "#model/ip/index.js";
import type { DeclaredHost, DeclaredLink, DeclaredRule, DeclaredSysctl } from "./declared-link.js";

type LinksByName = ReadonlyMap<LinkName, DeclaredLink>;

/**
 * The kernel operations of a boot under systemd-networkd, in its order: netdevs (lower links first), sysctls, ports into their masters,
 * links up, networkd's implicit defaults, addresses, routes, rules. networkd continues after a refusal, and configures a route through
 * a gateway only once the gateway is reachable, so routes without a gateway come first (networkd-route.c, route_is_ready_to_configure).
 * It appends routes, so two default routes with the same metric are both accepted (netlink-message-rtnl.c, sd_rtnl_message_new_route).
 * It takes routes and rules from hash tables, whose order differs at each start; here they come as they are written.
 */
export function bootSteps(host: DeclaredHost): readonly BootStep[] {
  const byName = new Map(host.links.map((link) => [link.name, link]));
  const links = lowerFirst(host.links, byName);
  const each = (steps: (link: DeclaredLink) => readonly BootStep[]): readonly BootStep[] =>
    links.flatMap(steps);
  const routes = each(routeSteps).map((step): BootStep => ({ ...step, byChance: "order" }));
  return [
    ...host.sysctls.map((sysctl) => sysctlStep(sysctl, "systemd-networkd")),
    ...each(hardwareSteps),
    ...each((link) => creationSteps(link, byName)),
    ...each((link) => link.sysctls.map((sysctl) => sysctlStep(sysctl, link.unit))),
    ...each((link) => masterSteps(link, byName)),
    ...each(activationSteps),
    ...each(implicitDefaultSteps),
    ...each(addressSteps),
    ...each((link) => (link.entries ?? []).map(({ value, source }) => buildStep(value, source, link.unit))),
    ...routes.filter((step) => !hasGateway(step)),
    ...routes.filter(hasGateway),
    ...host.rules.map(ruleStep),
  ];
}

function ruleStep({ value, source, family, isUnranked }: DeclaredRule): BootStep {
  const step = buildStep(inFamily({ kind: "rule-add", rule: value }, family), source, "systemd-networkd");
  return { ...step, byChance: isUnranked ? "priority" : "order" };
}

function buildStep(operation: Operation, source: Source, unit: string): BootStep {
  return { operation: bootOperation(operation), source, unit, onRefusal: "continue" };
}

function sysctlStep({ value, source, family, isHabit }: DeclaredSysctl, unit: string): BootStep {
  const step = buildStep(bootOperation({ kind: "sysctl", ...value }, family), source, unit);
  return isHabit ? { ...step, habitOf: "systemd-networkd" } : step;
}

function lowerOf(type: LinkType | null): LinkName | null {
  return type?.kind === "vlan" || type?.kind === "vxlan" ? type.lower : null;
}

/** Orders links so that lower links and masters precede the links that need them; a cycle is broken where it closes. */
function lowerFirst(links: readonly DeclaredLink[], byName: LinksByName): readonly DeclaredLink[] {
  const ordered = new Set<DeclaredLink>();
  for (const start of links) {
    const chain: DeclaredLink[] = [];
    let next: DeclaredLink | undefined = start;
    while (next !== undefined && !ordered.has(next) && !chain.includes(next)) {
      chain.push(next);
      const lower = lowerOf(next.created);
      next = lower === null ? undefined : byName.get(lower);
    }
    for (const link of chain.reverse()) ordered.add(link);
  }
  return [...ordered];
}

function hardwareSteps({ name: link, created, mac, mtu, unit }: DeclaredLink): readonly BootStep[] {
  if (created !== null) return [];
  const steps: BootStep[] = [];
  if (mac !== null) steps.push(buildStep({ kind: "link-mac", link, mac: mac.value }, mac.source, unit));
  if (mtu !== null) steps.push(buildStep({ kind: "link-mtu", link, mtu: mtu.value }, mtu.source, unit));
  return steps;
}

function creationSteps(link: DeclaredLink, byName: LinksByName): readonly BootStep[] {
  if (link.created === null) return [];
  const { bridgeVlans, attributes = {}, source } = link;
  const given = { source, mac: link.mac?.value ?? null, mtu: mtuOf(link, byName), attributes };
  const created = { ...newLink(link.name, link.created, given), ...(bridgeVlans && { bridgeVlans }) };
  return [buildStep({ kind: "link-add", link: created }, link.source, link.unit)];
}

/**
 * A new link as `ip link add` creates it: down, without ports, and with an address and MTU if udev or networkd sets them when it
 * appears.
 */
export function newLink(
  name: string,
  type: LinkType,
  given: { readonly source: Source; readonly mtu?: number | null } & Partial<
    Pick<Link, "mac" | "attributes">
  >,
): Link {
  const isNoArp = type.kind === "dummy" || type.kind === "vrf" || type.kind === "other";
  return operation.link({ ...given, name: linkName(name), type, mtu: given.mtu ?? DEFAULT_MTU, isNoArp });
}

/** Deeper stacks of links than the kernel allows (MAX_NEST_DEV) end the search for a lower link's MTU. */
const MAX_NESTING = 8;

/** A link's configured MTU, or its default. */
export function mtuOf(link: DeclaredLink, byName: LinksByName, depth = 0): number {
  if (link.mtu !== null) return link.mtu.value;
  if (link.created?.kind === "vrf") return VRF_MTU;
  const lowerName = lowerOf(link.created);
  if (lowerName === null || depth === MAX_NESTING) return DEFAULT_MTU;
  const lower = byName.get(lowerName);
  const lowerMtu = lower === undefined ? DEFAULT_MTU : mtuOf(lower, byName, depth + 1);
  return link.created?.kind === "vxlan" ? lowerMtu - VXLAN_BYTES : lowerMtu;
}

/** A bond refuses a port that is up, so networkd takes it down first (networkd-setlink.c, link_is_ready_to_set_link). */
function masterSteps(link: DeclaredLink, byName: LinksByName): readonly BootStep[] {
  if (link.master === null) return [];
  const { value: master, source } = link.master;
  const join = buildStep({ kind: "link-master", link: link.name, master }, source, link.unit);
  if (byName.get(master)?.created?.kind !== "bond") return [join];
  const down = buildStep({ kind: "link-down", link: link.name }, source, link.unit);
  return [{ ...down, habitOf: "systemd-networkd" }, join];
}

function activationSteps(link: DeclaredLink): readonly BootStep[] {
  if (link.activation === "untouched") return [];
  const kind = link.activation === "up" ? "link-up" : "link-down";
  return [buildStep({ kind, link: link.name }, link.source, link.unit)];
}

/** The loopback is left out (networkd-sysctl.c, link_is_configured_for_family). */
function implicitDefaultSteps(link: DeclaredLink): readonly BootStep[] {
  return link.isManaged && link.name !== "lo" ? [promotingStep(link)] : [];
}

/**
 * systemd-networkd lets secondary addresses outlive their primary on each link that it configures, so that a new DHCP lease survives
 * the old one (networkd-sysctl.c, link_set_ipv4_promote_secondaries; no setting of systemd.network(5) turns it off).
 */
function promotingStep(link: DeclaredLink): BootStep {
  const key = linkSysctlKey(link.name, "promote_secondaries");
  const step = buildStep({ kind: "sysctl", key, value: 1 }, link.source, link.unit);
  return { ...step, habitOf: "systemd-networkd" };
}

function addressSteps(link: DeclaredLink): readonly BootStep[] {
  return link.addresses.map((address) =>
    buildStep({ kind: "address-add", address }, address.source ?? link.source, link.unit),
  );
}

function routeSteps(link: DeclaredLink): readonly BootStep[] {
  return link.routes.flatMap(splitHops).map((route) => {
    const step = buildStep({ kind: "route-append", route }, route.source ?? link.source, link.unit);
    if (link.hasGatewaysOnLink !== true || route.gateway === null || route.isOnlink) return step;
    return { ...step, becomes: bootOperation({ kind: "route-append", route: { ...route, isOnlink: true } }) };
  });
}

/** An IPv6 route has one row for each next hop. */
function splitHops(route: Route): readonly Route[] {
  if (route.nextHops === undefined || !isIPv6(route.destination.address)) return [route];
  const { nextHops, ...shared } = route;
  return nextHops.map((hop) => ({ ...shared, ...hop }));
}

function hasGateway(step: BootStep): boolean {
  return installedRoute(bareOperation(step.operation))?.gateway !== null;
}
