import {
  type Address,
  DEFAULT_TABLE,
  defaultRouteScope,
  destinationText,
  LOCAL_TABLE,
  MAIN_TABLE,
  type Operation,
  type Route,
  type RouteKey,
  type Rule,
  type RuleAction,
  routeOptions,
  type Scope,
} from "#model/index.js";
import { broadcastOf, formatIp, formatPrefix, isIPv6, isLoopbackIp } from "#model/ip/index.js";

/** The words of a command. */
export type Words = readonly (string | number)[];

type AddressDelete = Extract<Operation, { kind: "address-delete" }>;

/** What follows `ip addr add`. */
export function addressWords(address: Address): Words {
  const scope = address.scope === defaultAddressScope(address) ? [] : ["scope", address.scope];
  const flag = address.hasNoPrefixRoute ? ["noprefixroute"] : [];
  if (isIPv6(address.ip)) {
    const lifetime = address.isDeprecated ? ["preferred_lft", 0] : [];
    return [
      ...addressKeyWords(address),
      "dev",
      address.link,
      ...lifetime,
      ...flag,
      ...(address.dad ? [] : ["nodad"]),
    ];
  }
  return [...addressKeyWords(address), ...broadcastWords(address), "dev", address.link, ...scope, ...flag];
}

/** An address with its prefix length, which belongs to the peer if it has one. */
export function addressKeyWords({ ip, length, peer = null }: Omit<AddressDelete, "kind">): Words {
  if (peer === null) return [formatPrefix({ address: ip, length })];
  return [formatIp(ip), "peer", formatPrefix({ address: peer, length })];
}

function broadcastWords(address: Address): Words {
  if (address.broadcast === null) return [];
  const isUsual =
    address.length < 31 && address.broadcast === broadcastOf(address.peer ?? address.ip, address.length);
  return ["brd", isUsual ? "+" : formatIp(address.broadcast)];
}

/** The default scope of `ip addr add` (ip/ipaddress.c, default_scope). */
function defaultAddressScope(address: Address): Scope {
  return isLoopbackIp(address.ip) ? "host" : "global";
}

/** What follows `ip route add`, `append` and `replace`. */
export function routeWords(route: Route): Words {
  const isUsualScope = route.scope === defaultRouteScope(route.type, route.gateway !== null);
  return [
    ...(route.type === "unicast" ? [] : [route.type]),
    ...pathWords(route),
    ...(route.protocol === "boot" ? [] : ["proto", route.protocol]),
    ...(isUsualScope ? [] : ["scope", route.scope]),
    ...(route.metric === 0 ? [] : ["metric", route.metric]),
    ...(route.preferredSource === null ? [] : ["src", formatIp(route.preferredSource)]),
    ...routeOptions(route, "settable").flatMap((option) => option.split(" ")),
    ...(route.isOnlink ? ["onlink"] : []),
  ];
}

/** What follows `ip route del`. */
export function routeKeyWords(key: RouteKey): Words {
  return [
    ...(key.type === null ? [] : [key.type]),
    ...pathWords(key),
    ...(key.scope === null ? [] : ["scope", key.scope]),
    ...(key.metric === null || key.metric === 0 ? [] : ["metric", key.metric]),
  ];
}

/** Destination, next hop and table. The table is omitted if `ip` would default to it. */
function pathWords({ destination, from, gateway, link, table, type }: RouteKey): Words {
  const isLocalType = type === "local" || type === "broadcast" || type === "anycast";
  return [
    destinationText(destination),
    ...(from === undefined ? [] : ["from", formatPrefix(from)]),
    ...(gateway === null ? [] : ["via", formatIp(gateway)]),
    ...(link === null ? [] : ["dev", link]),
    ...(table === (isLocalType ? LOCAL_TABLE : MAIN_TABLE) ? [] : ["table", tableName(table)]),
  ];
}

/** The standard name for each of the three built-in tables, else the number. */
export function tableName(table: number): string {
  if (table === LOCAL_TABLE) return "local";
  if (table === MAIN_TABLE) return "main";
  return table === DEFAULT_TABLE ? "default" : String(table);
}

/** What follows `ip rule add` and `ip rule del`. */
export function ruleWords(rule: Rule): Words {
  return [
    ...(rule.isInverted ? ["not"] : []),
    "from",
    rule.from === null ? "all" : formatPrefix(rule.from),
    ...(rule.to === null ? [] : ["to", formatPrefix(rule.to)]),
    ...(rule.incoming === null ? [] : ["iif", rule.incoming]),
    ...(rule.outgoing === null ? [] : ["oif", rule.outgoing]),
    ...(rule.mark === null ? [] : ["fwmark", `${rule.mark.value}/${rule.mark.mask}`]),
    "priority",
    rule.priority,
    ...actionWords(rule.action),
  ];
}

function actionWords(action: RuleAction): Words {
  if (action.kind === "unmodelled") return [action.text];
  if (action.kind !== "lookup") return [action.kind];
  const suppressed = action.suppressPrefixLength;
  return [
    "lookup",
    tableName(action.table),
    ...(suppressed === null ? [] : ["suppress_prefixlength", suppressed]),
  ];
}
