import {
  asGatewayKey,
  countingEntry,
  dropEntry,
  type EditedRoute,
  familyOfRoute,
  formatGateway,
  type Old,
  type PlacedEntry,
  type Proposal,
  type RouteWays,
  type SectionEntry,
  setEntry,
  setKeys,
} from "#formats/editing/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { addKeys, groupFor, groupOf, listIn, splitAddress } from "./edit-profile.js";
import { indexOfKey, splitItem } from "./parse-list.js";
import type { Profiles } from "./read.js";

/** A route is `routeN` with its `routeN_options`; a default route without options is `gateway`, or follows an address. */
export const ROUTE_WAYS: RouteWays<Profiles, PlacedEntry> = { add, drop, replace };

type OldRoute = Old<PlacedEntry, EditedRoute>;

function add(profiles: Profiles, route: EditedRoute, _old?: OldRoute, pending?: number): readonly Proposal[] {
  const home = { link: route.link, name: groupFor(route.destination.address) };
  const group = groupOf(profiles, route.link, home.name);
  const { entries, nextKey } = listIn(group, "route", pending);
  const keys = {
    [nextKey]: writeRoute(route),
    [`${nextKey}_options`]: route.isOnlink ? "onlink=true" : null,
    method: group === null ? "auto" : null,
  };
  const asRoute = addKeys(profiles, home, keys, entries.slice(-1));
  const gateway = asGatewayKey(route, { isOnlink: false });
  if (gateway === null || route.metric !== null) return [asRoute];
  const hasGateway = group?.entries.some(
    (entry) => entry.key === "gateway" || (isAddress(entry) && /[1-9a-f]/i.test(splitAddress(entry).rest)),
  );
  if (hasGateway) return [asRoute];
  return [addKeys(profiles, home, { gateway }, listIn(group, "address").entries), asRoute];
}

function drop({ section, entry }: OldRoute): readonly Proposal[] {
  if (isAddress(entry)) return [setEntry(entry, splitAddress(entry).own)];
  const options = countingEntry(section, `${entry.key}_options`);
  return [[...dropEntry(entry), ...(options === null ? [] : dropEntry(options))]];
}

function replace({ section, entry, from }: OldRoute, to: EditedRoute): readonly Proposal[] {
  if (from.link !== to.link) return [];
  if (indexOfKey(entry.key, "route") === null) {
    const gateway = asGatewayKey(to, { isOnlink: false });
    if (gateway === null) return [];
    return [setEntry(entry, isAddress(entry) ? `${splitAddress(entry).own},${gateway}` : gateway)];
  }
  const hadMetric = Boolean(splitItem(entry.value)[6]);
  const isSameMetric = to.metric === null || to.metric === from.metric;
  const metric = isSameMetric && !hadMetric ? null : (to.metric ?? from.metric);
  const key = `${entry.key}_options`;
  const others = (countingEntry(section, key)?.value.split(",") ?? []).filter(
    (one) => !/^onlink\b/.test(one),
  );
  const options = [...others, ...(to.isOnlink ? ["onlink=true"] : [])].join(",") || null;
  const changed = from.isOnlink === to.isOnlink ? [] : setKeys(section, { [key]: options });
  return [[...setEntry(entry, writeRoute({ ...to, metric })), ...changed]];
}

function isAddress({ key }: SectionEntry): boolean {
  return indexOfKey(key, "address") !== null;
}

function writeRoute(route: EditedRoute): string {
  const gateway =
    formatGateway(route) ?? (route.metric === null ? null : formatIp(familyOfRoute(route).unspecified));
  return [formatPrefix(route.destination), gateway, route.metric].filter((field) => field !== null).join(",");
}
