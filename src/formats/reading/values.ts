import {
  DEFAULT_TABLE,
  LOCAL_TABLE,
  MAIN_TABLE,
  ROUTE_TYPES,
  type RouteType,
  type Rule,
  type Scope,
} from "#model/index.js";
import {
  type Cidr,
  type Family,
  IPV4,
  type Prefix,
  parseIpCidr,
  parseNetmask,
  prefix,
} from "#model/ip/index.js";
import { familyOfText } from "./families.js";

/** The largest metric, table, priority and mark. */
export const MAX_U32 = 0xffffffff;

/** Reads a number of 32 bits as strtoul(3) does with base 0, which `ip`, systemd and netifd use: `010` is 8. Null for any other text. */
export function parseUnsigned(text: string): number | null {
  if (!/^(?:0x[0-9a-f]{1,8}|0[0-7]{0,11}|[1-9]\d{0,9})$/i.test(text)) return null;
  const value = /^0\d/.test(text) ? Number.parseInt(text, 8) : Number(text);
  return value <= MAX_U32 ? value : null;
}

/** Reads the length of a prefix, as a number or as an IPv4 netmask. */
export function parseLength(text: string, family: Family = IPV4): number | null {
  if (/^1?\d{1,2}$/.test(text)) return Number(text) <= family.bits ? Number(text) : null;
  return family === IPV4 ? parseNetmask(text) : null;
}

const SCOPES: ReadonlyMap<string, Scope> = new Map([
  ["global", "global"],
  ["universe", "global"],
  ["0", "global"],
  ["site", "site"],
  ["200", "site"],
  ["link", "link"],
  ["253", "link"],
  ["host", "host"],
  ["254", "host"],
  ["nowhere", "nowhere"],
  ["255", "nowhere"],
]);

/** Reads a scope by name or by number; /etc/iproute2/rt_scopes. */
export function parseScope(text: string): Scope | null {
  return SCOPES.get(text) ?? null;
}

const TABLES = new Map(Object.entries({ main: MAIN_TABLE, local: LOCAL_TABLE, default: DEFAULT_TABLE }));

/** Reads one of the three names of tables that every system has. */
export function parseTableName(text: string): number | null {
  return TABLES.get(text) ?? null;
}

/** Reads the type of a route. */
export function parseRouteType(text: string): RouteType | null {
  return ROUTE_TYPES.find((type) => type === text) ?? null;
}

/** Whether a route of this type leads to no link, whichever link it is written for. */
export function hasNoLink(type: RouteType): boolean {
  return type === "blackhole" || type === "unreachable" || type === "prohibit" || type === "throw";
}

/** Reads the mark of a rule: `7`, or `0x7/0xff`. */
export function parseMark(text: string): Rule["mark"] {
  const [value = null, mask = MAX_U32, ...more] = text.split("/").map(parseUnsigned);
  return value === null || mask === null || more.length > 0 ? null : { value, mask };
}

/** The words of a text, for long lists of keys. */
export function wordSet(text: string): ReadonlySet<string> {
  return new Set(text.match(/\S+/g));
}

/** `10.0.0.1/24`, or a bare address as /32 or /128, as `ip` accepts it; null if it is invalid. */
export function parseAddressText(text: string): Cidr | null {
  return parseIpCidr(text.includes("/") ? text : `${text}/${familyOfText(text).bits}`);
}

/** The same as a network, with its host bits cleared. `default` is none: only `ip` and netplan have that word. */
export function parseNetworkText(text: string): Prefix | null {
  const cidr = parseAddressText(text);
  return cidr === null ? null : prefix(cidr.address, cidr.length);
}
