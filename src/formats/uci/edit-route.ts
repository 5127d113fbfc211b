import {
  addEntries,
  asGatewayKey,
  changedKeys,
  countingEntry,
  dropEntry,
  dropSection,
  type EditedKeys,
  type EditedRoute,
  entriesOf,
  formatGateway,
  lineCount,
  type Old,
  type PlacedEntry,
  type Proposal,
  type RouteWays,
  setEntry,
  setKeys,
} from "#formats/editing/index.js";
import { formatIp, formatPrefix, isIPv6, maskOf } from "#model/ip/index.js";
import {
  addConfig,
  type EditedSection,
  interfacesOf,
  keysFor,
  protoOf,
  type Sections,
} from "./edit-section.js";

/** A route is a `route` section, or the `gateway` of an interface, which netifd adds without onlink. */
export const ROUTE_WAYS: RouteWays<Sections, PlacedEntry<EditedSection>> = { add, drop, replace };

/** A default route is written as its interface's gateway, after the address and netmask, if that is equivalent. */
function add(files: Sections, route: EditedRoute): readonly Proposal[] {
  const home = interfaceFor(files, route);
  if (home === undefined || home.parsed.name === null) return [];
  const keys = keysFor(route.destination.address);
  const last = files.sections.findLast(({ name }) => name === keys.route);
  const target = targetKeys(route, last !== undefined && countingEntry(last, "netmask") !== null);
  const asSection = addConfig(files, keys.route, {
    interface: home.parsed.name,
    ...target,
    ...hopKeys(route),
  });
  const gateway = asGatewayKey(route, { isOnlink: false });
  const isFree = countingEntry(home, keys.gateway) === null && countingEntry(home, keys.address) !== null;
  if (gateway === null || !isFree) return [asSection];
  return [addEntries(home, { [keys.gateway]: gateway }, entriesOf(home, keys.address, "netmask")), asSection];
}

function drop({ section, from }: Old<PlacedEntry, EditedRoute>): readonly Proposal[] {
  if (section.name === "interface")
    return [entriesOf(section, keysFor(from.destination.address).gateway).flatMap(dropEntry)];
  return [dropSection(section, [section.lastLine < lineCount(section.file.text) ? "below" : "above"])];
}

function replace(
  { section, from }: Old<PlacedEntry, EditedRoute>,
  to: EditedRoute,
  files: Sections,
): readonly Proposal[] {
  if (section.name === "interface") {
    const entry = countingEntry(section, keysFor(from.destination.address).gateway);
    const gateway = asGatewayKey(to, { isOnlink: false });
    return entry !== null && gateway !== null && from.link === to.link ? [setEntry(entry, gateway)] : [];
  }
  const isBare = countingEntry(section, "target")?.value.includes("/") === false;
  const hasMask = isBare && countingEntry(section, "netmask") !== null;
  const keys = {
    ...(from.destination === to.destination ? {} : targetKeys(to, hasMask)),
    ...changedKeys(from, to, hopKeys),
    ...(from.link === to.link ? {} : { interface: interfaceFor(files, to)?.parsed.name ?? null }),
  };
  return [setKeys(section, keys)];
}

/** The target has one of two forms: with a length, or with a netmask beside it. */
function targetKeys({ destination }: EditedRoute, hasMask: boolean): EditedKeys {
  if (!hasMask || isIPv6(destination.address)) return { target: formatPrefix(destination) };
  return { target: formatIp(destination.address), netmask: formatIp(maskOf(destination.length)) };
}

function hopKeys(route: EditedRoute): EditedKeys {
  return { gateway: formatGateway(route), metric: route.metric, onlink: route.isOnlink ? 1 : null };
}

/** The interface whose routes go to the link: the static ones first. */
function interfaceFor(files: Sections, { link }: EditedRoute): EditedSection | undefined {
  const interfaces = interfacesOf(files, link);
  return interfaces.find((section) => protoOf(section) === "static") ?? interfaces[0];
}
