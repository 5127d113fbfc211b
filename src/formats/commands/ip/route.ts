import { parseRouteType } from "#formats/reading/index.js";
import {
  defaultRouteScope,
  err,
  LOCAL_TABLE,
  linkName,
  MAIN_TABLE,
  ok,
  operation,
  type Result,
  type RouteKey,
  type RouteType,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import {
  type KeywordValues,
  keywordTable,
  optional,
  type ParsedCommand,
  parseAction,
  readKeywords,
  SHOWING,
} from "./keywords.js";
import {
  type CommandError,
  parseGatewayWord,
  parseNetworkWord,
  parseNumberWord,
  parseScopeWord,
  parseTableWord,
} from "./network.js";

/** Keywords whose effect is modelled, and those of TCP that change no path. */
const KEYWORDS = keywordTable(
  [
    "value to",
    "value via",
    "value dev oif",
    "value metric priority preference prio",
    "value table tab",
    "value src",
    "value scope",
    "value protocol proto",
    "flag onlink",
    "value advmss",
    "value initcwnd",
    "value initrwnd",
    "value congctl",
    "value quickack",
    "value rtt",
    "value rttvar",
    "value rto_min",
    "value ssthresh",
    "value cwnd",
    "value window",
  ],
  ["to"],
);

/** Reads the arguments of `ip route`; ip-route(8). */
export function parseRouteCommand(words: readonly string[]): ParsedCommand {
  return parseAction("route", words, ACTIONS);
}

const ACTIONS: Parameters<typeof parseAction>[2] = {
  ...SHOWING,
  get: SHOWING.show,
  add: (rest) => readRoute("route-add", rest),
  replace: (rest) => readRoute("route-replace", rest),
  append: (rest) => readRoute("route-append", rest),
  delete: readRouteKey,
  flush: (rest) => (rest.join(" ") === "cache" ? ok([]) : err("`ip route flush` is not modelled")),
};

function readRoute(
  kind: "route-add" | "route-replace" | "route-append",
  words: readonly string[],
): ParsedCommand {
  const parts = readParts(words);
  if (!parts.ok) return parts;
  const { key, values } = parts.value;
  const preferredSource = optional(values.get("src"), parseGatewayWord);
  if (!preferredSource.ok) return preferredSource;
  const { type: givenType, metric, scope, table, destination, gateway, link } = key;
  const type = givenType ?? "unicast";
  const route = operation.route({
    table,
    destination,
    link,
    // The kernel treats `via 0.0.0.0` as no gateway, but `ip` has already chosen the scope.
    gateway: gateway === familyOf(destination.address).unspecified ? null : gateway,
    type,
    metric: metric ?? 0,
    scope: scope ?? defaultRouteScope(type, key.gateway !== null),
    preferredSource: preferredSource.value,
    isOnlink: values.has("onlink"),
    protocol: values.get("protocol") ?? "boot",
  });
  return ok([{ kind, route }]);
}

function readRouteKey(words: readonly string[]): ParsedCommand {
  const parts = readParts(words);
  return parts.ok ? ok([{ kind: "route-delete", route: parts.value.key }]) : parts;
}

function readParts(
  words: readonly string[],
): Result<{ readonly key: RouteKey; readonly values: KeywordValues }, CommandError> {
  const type = parseRouteType(words[0] ?? "");
  const read = readKeywords(withoutFamily(type === null ? words : words.slice(1)), KEYWORDS);
  if (!read.ok) return read;
  const values = read.value;
  const destination = values.get("to");
  if (destination === undefined) return err("the route has no destination");
  const network = parseNetworkWord(destination);
  if (!network.ok) return network;
  const gateway = optional(values.get("via"), parseGatewayWord);
  if (!gateway.ok) return gateway;
  const table = optional(values.get("table"), parseTableWord);
  if (!table.ok) return table;
  const scope = optional(values.get("scope"), parseScopeWord);
  if (!scope.ok) return scope;
  const metric = parseNumberWord("metric", values.get("metric"));
  if (!metric.ok) return metric;
  const dev = values.get("dev");
  const key: RouteKey = {
    table: table.value ?? defaultTable(type),
    destination: network.value,
    type,
    gateway: gateway.value,
    link: dev === undefined ? null : linkName(dev),
    metric: metric.value,
    scope: scope.value,
  };
  return ok({ key, values });
}

/** `via inet ADDRESS` gives the gateway's family as a separate word. */
function withoutFamily(words: readonly string[]): readonly string[] {
  return words.filter((word, index) => !(/^inet6?$/.test(word) && words[index - 1] === "via"));
}

/** iproute2's ip/iproute.c, iproute_modify: types that belong to the host itself go to table local. */
function defaultTable(type: RouteType | null): number {
  return type === "local" || type === "broadcast" || type === "anycast" ? LOCAL_TABLE : MAIN_TABLE;
}
