import {
  type Address,
  addressText,
  type Host,
  isOneWay,
  isSameWay,
  type Route,
  routeSlot,
  routesMissingFrom,
  routeText,
  withoutAutomatic,
} from "#model/index.js";
import { samePrefix } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { BootedEnds } from "./carry-links.js";
import { findLackingAddresses, findLackingRoutes, isSet } from "./lacking.js";

/** Describes each difference between a live host and its files, among the items about to change. */
export function findDrift(view: Host, ends: BootedEnds): readonly string[] {
  const [live, was, is] = [withoutAutomatic(view), withoutAutomatic(ends.was), withoutAutomatic(ends.is)];
  const lacksOf = (old: Host, now: Host) =>
    findLackingAddresses(live, findLackingAddresses(now, old.addresses));
  const awaited = new Set(lacksOf(is, was).map(({ link }) => link));
  const routes = findLackingRoutes(live, routesMissingFrom(is.routes, was.routes).filter(isSet));
  return [
    ...lacksOf(was, is)
      .filter(({ link }) => awaited.has(link))
      .map((address) => describeAddress(address, view)),
    ...routes.flatMap((route) => describeRoute(route, live, is)),
  ];
}

function describeAddress(address: Address, live: Host): string {
  const held = live.addresses.filter(({ link, scope }) => link === address.link && scope === "global");
  const found = held.length === 0 ? "no address on that interface" : quoted(held.map(addressText));
  return `its config files set \`${addressText(address)}\`, but it has ${found}`;
}

/** A missing route is drift only if it was replaced by one that is not in the new files either. */
function describeRoute(route: Route, live: Host, is: Host): readonly string[] {
  const instead = live.routes.find(
    (one) =>
      samePrefix(one.destination, route.destination) &&
      (routeSlot(one) === routeSlot(route) || isOneWay(one, route)) &&
      !is.routes.some((wanted) => isSameWay(wanted, one)),
  );
  return instead === undefined
    ? []
    : [`its config files set \`${routeText(route)}\`, but it has \`${routeText(instead)}\``];
}
