import { parseIpOf, parseScope, parseTableName } from "#formats/reading/index.js";
import { LOCAL_TABLE, linkName, operation, type Route } from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { child, children, type NixFact, readInteger, readText, reportUnmodelled, wrongType } from "./fact.js";
import { readIp, readNetworkPair } from "./read-addresses.js";

const TYPES = ["unicast", "local", "broadcast", "multicast"] as const;
/** Options of `ip route` that do not affect a packet's path. */
const SILENT_OPTIONS: ReadonlySet<string> = new Set([
  "mtu",
  "advmss",
  "window",
  "rtt",
  "rttvar",
  "initcwnd",
  "initrwnd",
  "hoplimit",
  "ssthresh",
  "realms",
  "quickack",
  "pref",
  "congctl",
  "features",
  "fastopen_no_cookie",
  "rto_min",
  "proto",
  "protocol",
]);

/** The options that affect a path and that network-interfaces-systemd.nix passes on; it drops unknown ones. */
const OF_UNITS: ReadonlySet<string> = new Set(["onlink", "metric", "src", "scope", "table", "from"]);

/** One entry of `networking.interfaces.LINK.ipv4.routes` as `ip route add TYPE CIDR OPTIONS via VIA dev LINK proto static` would make it. */
export function readRoute(fact: NixFact, link: string, isNetworkd: boolean, family: Family): Route | null {
  const destination = readNetworkPair(fact, family);
  if (destination === null) return null;
  const type = readType(child(fact, "type"));
  const via = child(fact, "via");
  const gateway = readIp(via, family);
  if (type === null || (via !== null && gateway === null)) return null;
  const options = readOptions(child(fact, "options"), isNetworkd, family);
  if (options === null) return null;
  return operation.route({
    destination,
    gateway,
    link: linkName(link),
    type,
    protocol: "static",
    source: fact.source,
    ...typeDefaults(type),
    ...options,
  });
}

/** Tables and scopes of other types than unicast; ip/iproute.c, iproute_modify. */
function typeDefaults(type: Route["type"]): Partial<Pick<Route, "table" | "scope">> {
  if (type === "local") return { table: LOCAL_TABLE, scope: "host" };
  if (type === "broadcast") return { table: LOCAL_TABLE, scope: "link" };
  return type === "multicast" ? { scope: "link" } : {};
}

function readType(fact: NixFact | null): Route["type"] | null {
  if (fact === null) return "unicast";
  const text = readText(fact);
  if (text === null) return null;
  return (
    TYPES.find((type) => type === text) ?? wrongType(fact, "`unicast`, `local`, `broadcast` or `multicast`")
  );
}

type RouteOptions = {
  -readonly [K in "metric" | "preferredSource" | "isOnlink" | "scope" | "table" | "gateway"]?: Route[K];
};

/** Returns null if a relevant option is unknown: the route is then omitted, and an issue reports this. */
function readOptions(fact: NixFact | null, isNetworkd: boolean, family: Family): RouteOptions | null {
  const options: RouteOptions = {};
  for (const [name, inner] of children(fact)) {
    if (isNetworkd && !OF_UNITS.has(name)) continue;
    if (!readOption(name, inner, options, family)) return null;
  }
  return fact !== null && fact.value.kind === "unknown" ? null : options;
}

function readOption(name: string, fact: NixFact, options: RouteOptions, family: Family): boolean {
  if (SILENT_OPTIONS.has(name)) return true;
  if (name === "onlink") return keep(options, "isOnlink", true);
  const text = readText(fact);
  if (text === null) return false;
  switch (name) {
    case "metric":
    case "preference":
    case "priority":
      return keep(options, "metric", readInteger(fact));
    case "src":
      return keep(options, "preferredSource", readIp(fact, family));
    case "via":
      return keep(
        options,
        "gateway",
        parseIpOf(family, text) ?? wrongType(fact, `an ${family.name} address`),
      );
    case "scope":
      return keep(options, "scope", parseScope(text) ?? wrongType(fact, "a scope"));
    case "table":
      return keep(options, "table", parseTableName(text) ?? readInteger(fact));
    default:
      reportUnmodelled(fact, `the option \`${name} ${text}\` is not supported, so the route is ignored`);
      return false;
  }
}

function keep<Key extends keyof RouteOptions>(
  options: RouteOptions,
  key: Key,
  value: RouteOptions[Key] | null,
): boolean {
  if (value !== null) options[key] = value;
  return value !== null;
}
