import { parseIpCommand, whyOfCommand } from "#formats/commands/index.js";
import { statedMetric } from "#formats/editing/index.js";
import {
  bareOperation,
  type Issue,
  MAIN_TABLE,
  type Operation,
  type Route,
  type Source,
} from "#model/index.js";
import { findIps, isIPv6 } from "#model/ip/index.js";
import type { Wish } from "./change.js";
import { checkFamilies } from "./check-families.js";
import { say } from "./messages.js";

/** Reads the arguments of `ip route add`; returns a request or an issue. */
export function convertNewRoute(text: string, source: Source): Wish | Issue {
  const operation = parseRoute("add", text, source);
  if (operation && "code" in operation) return operation;
  if (operation?.kind !== "route-add") return say.wrongRoute(source, text, "it is not a route");
  const { route } = operation;
  const why = whyNotPlain(route);
  if (why !== null) return say.wrongRoute(source, text, why);
  const { destination, gateway, link, isOnlink } = route;
  const metric = isIPv6(destination.address) && / metric /.test(text) ? route.metric : statedMetric(route);
  return { kind: "route-add", route: { destination, gateway, link, metric, isOnlink }, source };
}

/** This is all that every config format can express about a route. */
function whyNotPlain(route: Route): string | null {
  if (route.type !== "unicast") return `change files cannot add \`${route.type}\` routes`;
  if (route.table !== MAIN_TABLE) return "change files support only the main table";
  if (route.preferredSource !== null) return "change files do not support `src`";
  return route.isOnlink && route.gateway === null ? "`onlink` needs `via`" : null;
}

/** Reads what `ip route del` matches. */
export function convertOldRoute(text: string, source: Source): Wish | Issue {
  const operation = parseRoute("del", text, source);
  if (operation && "code" in operation) return operation;
  if (operation?.kind !== "route-delete") return say.wrongRoute(source, text, "it is not a route");
  return { kind: "route-remove", route: operation.route, source };
}

/** The addresses tell the family, so `default` alone is IPv4. */
function parseRoute(verb: "add" | "del", text: string, source: Source): Operation | Issue | undefined {
  const addresses = findIps(text).map(({ ip }) => ip);
  const [mixed] = checkFamilies(source, addresses);
  if (mixed !== undefined) return mixed;
  const words = text.split(/\s+/).filter((word) => word !== "" && (verb === "add" || word !== "onlink"));
  const parsed = parseIpCommand(["ip", addresses.some(isIPv6) ? "-6" : "-4", "route", verb, ...words]);
  return parsed.ok
    ? parsed.value.map(bareOperation)[0]
    : say.wrongRoute(source, text, whyOfCommand(parsed.error));
}
