import {
  addEntries,
  addSection,
  asGatewayKey,
  changedKeys,
  countingEntry,
  type EditedKeys,
  type EditedRoute,
  entriesOf,
  familyOfRoute,
  formatGateway,
  type Old,
  type PlacedEntry,
  type Proposal,
  type RouteWays,
  setEntry,
  setKeys,
  statedMetric,
} from "#formats/editing/index.js";
import { formatPrefix, IPV4 } from "#model/ip/index.js";
import { anchorIn, dropValue, type EditedUnits, sectionsFor, unitsOf } from "./edit-unit.js";

/** A route is a `[Route]`; `Gateway=` in `[Network]` is a default route without options. */
export const ROUTE_WAYS: RouteWays<EditedUnits, PlacedEntry> = { add, drop: dropValue, replace };

function add(units: EditedUnits, route: EditedRoute): readonly Proposal[] {
  const [first] = unitsOf(units, route.link);
  if (first === undefined) return [];
  const isDefault = route.destination.length === 0 && route.gateway !== null;
  const isBare = ["Network", "Address"].every((name) =>
    sectionsFor(units, route.link, name).every((section) => entriesOf(section, "Address").length === 0),
  );
  const asSection = addSection(sectionsFor(units, route.link, "Route").at(-1) ?? anchorIn(first), "[Route]", {
    ...keysOf(route, "GatewayOnLink"),
    ...(isDefault ? { Destination: null } : {}),
    Metric: statedMetric(route),
    // Without a static address networkd takes a gateway to be on-link unless it is told otherwise.
    ...(isBare && familyOfRoute(route) === IPV4 && route.gateway !== null && !route.isOnlink
      ? { GatewayOnLink: "no" }
      : {}),
  });
  const gateway = asGatewayKey(route, { isOnlink: false });
  const [network] = sectionsFor(units, route.link, "Network");
  if (gateway === null || network === undefined || statedMetric(route) !== null) return [asSection];
  return [addEntries(network, { Gateway: gateway }, entriesOf(network, "Address", "Gateway")), asSection];
}

function replace(
  { section, entry, from }: Old<PlacedEntry, EditedRoute>,
  to: EditedRoute,
): readonly Proposal[] {
  if (from.link !== to.link) return [];
  if (section.name === "Network") {
    const gateway = asGatewayKey(to, { isOnlink: false });
    return gateway !== null && entry.key === "Gateway" ? [setEntry(entry, gateway)] : [];
  }
  const onlinkKey = countingEntry(section, "GatewayOnlink")?.key ?? "GatewayOnLink";
  const keys = changedKeys(from, to, (route) => keysOf(route, onlinkKey));
  return [setKeys(section, keys)];
}

function keysOf(route: EditedRoute, onlinkKey: string): EditedKeys {
  return {
    Destination: formatPrefix(route.destination),
    Gateway: formatGateway(route),
    Metric: route.metric,
    [onlinkKey]: route.isOnlink ? "yes" : null,
  };
}
