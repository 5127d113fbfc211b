import { contains, IPV6, linkLocalOf } from "#model/ip/index.js";
import { routeSlot } from "../compare/keys.js";
import { LINK_KEY, linkOfSysctl } from "../compare/sysctl-value.js";
import type { Address, Route } from "../host.js";
import type { Link } from "../link.js";
import { operation } from "../operation.js";
import { linkSysctl, linkSysctlKey, readSysctl } from "../sysctl.js";
import { addressesOn, type Draft, findLink, forgetSysctls, setSysctl } from "./draft.js";
import { addAddress6, addRoutesOf, removeAddress6 } from "./ipv6-addresses.js";
import { isBalanced, isDisabled } from "./ipv6-routes.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { keepRows, setRow } from "./rows.js";

/** What a change of a link does to its IPv6, which ends altogether below an MTU of 1280 (net/ipv6/addrconf.c, addrconf_notify). */
export function followLink(draft: Draft, { old, now }: Draft["linkEvents"][number]): void {
  if (now === null || now.mtu < IPV6.minMtu) {
    stopLink(draft, old, false);
    keepRows(draft.routes, ({ link }) => link !== old.name);
    forgetSysctls(draft, old.name);
    return;
  }
  if (old.mac !== now.mac) keepRows(draft.neighbours, ({ link, isProxy }) => link !== now.name || isProxy);
  if (old.isUp && !now.isUp) stopLink(draft, now, keepsAddresses(draft, now));
  else if (!old.isUp || (!old.hasCarrier && now.hasCarrier) || old.mtu < IPV6.minMtu) startLink(draft, now);
}

function keepsAddresses({ sysctls }: Draft, { name }: Link): boolean {
  return (
    (readSysctl(sysctls, "conf.all.keep_addr_on_down") || linkSysctl(sysctls, name, "keep_addr_on_down")) > 0
  );
}

/** addrconf_ifdown. */
function stopLink(draft: Draft, link: Link, keepsStatic: boolean): void {
  for (const address of addressesOn(draft, link.name))
    if (!keepsStatic || address.origin !== undefined || address.scope !== "global")
      removeAddress6(draft, link, address);
  keepRows(draft.neighbours, (neighbour) => neighbour.link !== link.name);
  // Routes that discard packets are on the loopback.
  markRoutes(
    draft,
    (route) => route.link === link.name || (route.link === null && link.type.kind === "loopback"),
    true,
  );
  // A next hop stays, unused, while another one of its route works; net/ipv6/route.c, fib6_ifdown.
  const alive = new Set(
    draft.routes.list.filter((route) => isBalanced(route) && !route.isDead).map(routeSlot),
  );
  keepRows(draft.routes, (route) => !route.isDead || (isBalanced(route) && alive.has(routeSlot(route))));
}

function markRoutes({ routes }: Draft, isMeant: (route: Route) => boolean, isDead: boolean): void {
  for (const [place, route] of routes.list.entries())
    if (route.isDead !== isDead && isMeant(route)) setRow(routes, place, { ...route, isDead });
}

/** Gives a link that is up the routes of its addresses, and the address that the kernel chooses. */
export function startLink(draft: Draft, link: Link): void {
  if (!link.isUp || findLink(draft, link.master)?.type.kind === "bond") return;
  if (!isDisabled(draft, link)) markRoutes(draft, (route) => route.link === link.name, false);
  const addresses = addressesOn(draft, link.name);
  for (const address of addresses) addRoutesOf(draft, link, address);
  const own = addresses.some(({ origin }) => origin === "kernel") ? null : kernelAddress(draft, link);
  if (own !== null) addAddress6(draft, own);
}

/** IN6_ADDR_GEN_MODE_NONE. The modes that hash a secret get the address of EUI-64 as a placeholder. */
const NO_LINK_LOCAL = 1;

function kernelAddress({ sysctls }: Draft, { name, type, mac, hasCarrier }: Link): Address | null {
  const base = { link: name, origin: "kernel" } as const;
  if (type.kind === "loopback") return operation.address({ ...base, ip: IPV6.loopback, length: 128 });
  if (mac === null || !hasCarrier || type.kind === "vrf") return null;
  if (linkSysctl(sysctls, name, "addr_gen_mode") === NO_LINK_LOCAL) return null;
  return operation.address({ ...base, ip: linkLocalOf(mac), length: 64 });
}

/** Keys whose value for `all` is written to the default and to every link. */
const SPREADING: ReadonlySet<string> = new Set([
  "forwarding",
  "disable_ipv6",
  "addr_gen_mode",
  "ignore_routes_with_linkdown",
]);

/** `sysctl -w net.ipv6.KEY=VALUE`. A default holds only for links that are created later. */
export function writeSysctl6(draft: Draft, key: string, value: number): Refusal | null {
  const [, owner, name = ""] = LINK_KEY.exec(key) ?? [];
  const links = draft.links.list.filter(({ mtu }) => mtu >= IPV6.minMtu);
  const named = linkOfSysctl(key);
  const isSpread = owner === "all" && SPREADING.has(name);
  const written = isSpread ? links : links.filter((link) => link.name === named);
  if (named !== null && written.length === 0) return refuse.noSuchSysctl(key, "ipv6");
  for (const link of owner === "default" ? links : [])
    setSysctl(draft, linkSysctlKey(link.name, name), linkSysctl(draft.sysctls, link.name, name));
  for (const link of written) writeForLink(draft, link, name, value);
  if (isSpread) setSysctl(draft, linkSysctlKey("default", name), value);
  setSysctl(draft, key, value);
  if (name === "forwarding" && owner !== "default" && value !== 0) purgeRouters(draft);
  return null;
}

function writeForLink(draft: Draft, link: Link, name: string, value: number): void {
  const isChange = linkSysctl(draft.sysctls, link.name, name) !== value;
  setSysctl(draft, linkSysctlKey(link.name, name), value);
  if (!isChange || (name !== "disable_ipv6" && name !== "addr_gen_mode")) return;
  if (isDisabled(draft, link)) stopLink(draft, link, false);
  else startLink(draft, link);
}

/**
 * Forwarding on any link makes the kernel forget the routers that it learnt on all of them, and the routes of their prefixes, except with
 * `accept_ra=2` (net/ipv6/route.c, rt6_purge_dflt_routers). With 0, a daemon has set the route, and it stays.
 */
function purgeRouters(draft: Draft): void {
  const { routes, sysctls } = draft;
  const hasRouter = routes.list.some(({ protocol }) => protocol === "ra");
  keepRows(routes, ({ protocol, link, destination, type }) => {
    if (!hasRouter || link === null || linkSysctl(sysctls, link, "accept_ra") !== 1) return true;
    if (protocol !== "kernel" || type !== "unicast") return protocol !== "ra";
    const own = addressesOn(draft, link).filter(({ ip }) => contains(destination, ip));
    return own.length === 0 || own.some(({ origin }) => origin !== "dynamic" && origin !== "temporary");
  });
}
