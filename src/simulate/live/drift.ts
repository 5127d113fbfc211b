import {
  type Address,
  addressText,
  diffLists,
  type Host,
  type HostLists,
  type Ignored,
  isOneWay,
  isSameWay,
  type Route,
  routeSlot,
  routeText,
  withoutAutomatic,
} from "#model/index.js";
import { samePrefix } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { BootedEnds } from "./carry-links.js";

/** The kernel creates no route with a gateway, whatever its protocol says (ifupdown2 writes `kernel`). */
export function isSet({ protocol, gateway }: Route): boolean {
  return gateway !== null || protocol !== "kernel";
}

/** Describes each difference between a live host and its files, among the items about to change. */
export function findDrift(view: Host, ends: BootedEnds): readonly string[] {
  const [live, was, is] = [withoutAutomatic(view), withoutAutomatic(ends.was), withoutAutomatic(ends.is)];
  const gone = findLacking(live, findLacking(is, was));
  const awaited = new Set(
    findLacking(live, { addresses: findLacking(was, is).addresses }).addresses.map(({ link }) => link),
  );
  return [
    ...gone.addresses
      .filter(({ link }) => awaited.has(link))
      .map((address) => describeAddress(address, view)),
    ...gone.routes.filter(isSet).flatMap((route) => describeRoute(route, live, is)),
  ];
}

/** Flags, scope and preferred source do not make an address or route different, because a host's tools add them implicitly. */
const DETAILS: Ignored = {
  kinds: ["order", "route-order"],
  fields: {
    address: ["scope", "broadcast", "isSecondary", "hasNoPrefixRoute", "dad", "isDeprecated"],
    route: ["scope", "preferredSource", "isOnlink", "isDead", "nextHops", "options"],
  },
};

/** The addresses and routes of `wanted` that a host lacks. */
function findLacking(host: Host, wanted: HostLists): Pick<Host, "addresses" | "routes"> {
  const held = { addresses: host.addresses, routes: wanted.routes?.length ? host.routes : [] };
  const found = diffLists(held, { addresses: wanted.addresses ?? [], routes: wanted.routes ?? [] }, DETAILS);
  return {
    addresses: found.flatMap((each) => (each.kind === "address" && each.after !== null ? [each.after] : [])),
    routes: found.flatMap((each) => (each.kind === "route" && each.after !== null ? [each.after] : [])),
  };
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
