import { type ConfigurationDraft, hasNoLink, parseRouteType } from "#formats/reading/index.js";
import { type Route, routeMtuIssue, type Source } from "#model/index.js";
import { formatIp, formatPrefix, parseIPv4 } from "#model/ip/index.js";
import { optionReader, readIp, readNetwork, readNumber } from "./addresses.js";
import { isTrue, optionValue, type UciSection } from "./document.js";
import { familyOfSection } from "./draft.js";
import { say } from "./messages.js";
import type { UciTables } from "./tables.js";

/** A route with the fields that it does not inherit from its interface. */
export type GivenRoute = Pick<Route, "destination"> & Partial<Route> & { readonly source: Source };

/** A `route` section that was understood, before its interface is known. */
export interface StaticRoute {
  readonly section: UciSection;
  readonly interfaceName: string | null;
  readonly route: GivenRoute;
  readonly facts: string;
}

const readType = optionReader("a route type", parseRouteType);
/** netifd accepts a prefix length after the address (interface_ip_add_route). */
const readSource = optionReader("an IPv4 address", (text) => parseIPv4(text.replace(/\/\d+$/, "")));

/** Reads a `route` or `route6` section; reports an issue and returns null if netifd would install nothing. */
export function readRoute(
  section: UciSection,
  tables: UciTables,
  draft: ConfigurationDraft,
): StaticRoute | null {
  if (isTrue(section, "disabled")) return null;
  const target = optionValue(section, "target");
  if (target === null) draft.issues.push(say.missingOption(section, "target"));
  const destination = readNetwork(section, "target", draft);
  const written = readIp(section, "gateway", draft);
  const type = optionValue(section, "type") === null ? "unicast" : readType(section, "type", draft);
  const isBad = type === null || (written === null && optionValue(section, "gateway") !== null);
  const place = readPlace(section, tables, draft);
  if (target === null || destination === null || isBad || place === null) return null;
  const gateway = written === familyOfSection(section).unspecified ? null : written;
  reportUnmodelled(section, draft);
  const route = {
    destination,
    type,
    gateway,
    preferredSource: readPreferredSource(section, draft),
    isOnlink: isTrue(section, "onlink"),
    source: target.source,
    ...place,
    ...(hasNoLink(type) ? { link: null } : {}),
  };
  const facts = `\`${formatPrefix(destination)}\`${gateway === null ? "" : ` via \`${formatIp(gateway)}\``}`;
  return { section, interfaceName: optionValue(section, "interface")?.text ?? null, route, facts };
}

/** In IPv6, `source` limits the route to packets from there. */
function readPreferredSource(section: UciSection, draft: ConfigurationDraft): Route["preferredSource"] {
  if (section.type === "route") return readSource(section, "source", draft) || null;
  const value = optionValue(section, "source");
  if (value !== null) draft.issues.push(say.unmodelledOption(section, "source", value));
  return null;
}

/** null for a table whose number is not known: the rules that lead to it are not modelled either. */
function readPlace(
  section: UciSection,
  tables: UciTables,
  draft: ConfigurationDraft,
): Partial<Pick<Route, "metric" | "table">> | null {
  const metric = readNumber(section, "metric", draft);
  const name = optionValue(section, "table");
  const table = name === null ? null : tables(name.text);
  if (name === null || table !== null)
    return { ...(metric === null ? {} : { metric }), ...(table === null ? {} : { table }) };
  draft.issues.push({ ...say.tableName(section, name), concerns: "rule" });
  return null;
}

function reportUnmodelled(section: UciSection, draft: ConfigurationDraft): void {
  const [mtu, valid] = [optionValue(section, "mtu"), optionValue(section, "valid")];
  if (mtu !== null) draft.issues.push(routeMtuIssue("uci", mtu.text, mtu.source));
  if (valid !== null) draft.issues.push(say.unmodelledOption(section, "valid", valid));
}

/** netifd's order: longer prefixes first, then lower metrics (interface-ip.c, route_cmp). */
export function inOrder(routes: readonly StaticRoute[]): readonly GivenRoute[] {
  return routes
    .map(({ route }) => route)
    .sort((a, b) => b.destination.length - a.destination.length || (a.metric ?? 0) - (b.metric ?? 0));
}
