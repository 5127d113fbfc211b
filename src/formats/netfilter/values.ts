import { type FilterRange, valueOfIp } from "#model/filter/index.js";
import {
  type Family,
  familyOf,
  IPV4,
  parseIp,
  parseNetmask,
  prefix,
  spanOf,
  wideSpanOf,
} from "#model/ip/index.js";

/** An inclusive range of numbers. */
export interface ValueRange {
  readonly from: number;
  readonly to: number;
}

/** Looks a name up in a table, ignoring inherited object properties. */
export function named<T>(table: Readonly<Record<string, T>>, name: string): T | null {
  return Object.hasOwn(table, name) ? (table[name] ?? null) : null;
}

/** Decimal or `0x`, of 32 bits. */
export function parseNumber(text: string): number | null {
  return /^(?:\d{1,10}|0x[\da-f]{1,8})$/i.test(text) && Number(text) <= 0xffffffff ? Number(text) : null;
}

/** `0x4000/0x4000`; without a mask all bits count. */
export function parseMasked(text: string): { readonly value: number; readonly mask: number } | null {
  const [value = null, mask = 0xffffffff] = text.split("/").map(parseNumber);
  return value === null || mask === null ? null : { value, mask };
}

/** `parseAddressRange` for IPv4. */
export function parseAddresses(text: string): ValueRange | null {
  const range = parseAddressRange(text, IPV4);
  return range && { from: Number(range.from), to: Number(range.to) };
}

/** `A`, `A/24`, `A/255.255.255.0` or `A-B`; null for addresses of the other family. */
export function parseAddressRange(text: string, family: Family): FilterRange | null {
  if (text.includes("-")) return toRange(text.split("-").map((end) => parseAddressBits(end, family)));
  const [first = "", mask = String(family.bits)] = text.split("/");
  const address = parseIp(first);
  const length = mask.includes(".") && family === IPV4 ? parseNetmask(mask) : parseNumber(mask);
  if (address === null || familyOf(address) !== family || length === null || length > family.bits)
    return null;
  return (family === IPV4 ? spanOf : wideSpanOf)(prefix(address, length));
}

/** One address as the number that rules compare. */
export function parseAddressBits(text: string, family: Family): number | bigint | null {
  const address = parseIp(text);
  return address === null || familyOf(address) !== family ? null : valueOfIp(address);
}

/** `80`, `80:90`, `80-90`, `:90` or `80:`. */
export function parsePorts(text: string): ValueRange | null {
  const [from = "", to = from] = text.split(/[:-]/);
  return text === "" ? null : toRange([parsePort(from || "0"), parsePort(to || "65535")]);
}

/** A number, or one of the names that every /etc/services has. */
export function parsePort(text: string): number | null {
  return parseNumber(text) ?? named(SERVICES, text);
}

/** A number, or a name of /etc/protocols. */
export function parseProtocol(text: string): number | null {
  return parseNumber(text) ?? named(PROTOCOLS, text.toLowerCase());
}

/** `8`, `3/4` or a name; `code` is null if any code matches. */
export function parseIcmp(
  text: string,
  family: Family,
): { readonly type: number; readonly code: number | null } | null {
  const [type = null, code = null] = (
    named(family === IPV4 ? ICMP : ICMPV6, text.replace("neighbor", "neighbour")) ?? text
  )
    .split("/")
    .map(parseNumber);
  return type === null ? null : { type, code };
}

/** The combined bits of these names; null if one is not in the table. */
export function parseBits(table: Readonly<Record<string, number>>, names: readonly string[]): number | null {
  const values = names.map((name) => named(table, name.toLowerCase()));
  return values.reduce<number | null>((sum, bit) => (sum === null || bit === null ? null : sum | bit), 0);
}

function toRange<T>([from = null, to = null]: readonly (T | null)[]): {
  readonly from: T;
  readonly to: T;
} | null {
  return from === null || to === null ? null : { from, to };
}

const SERVICES = {
  ftp: 21,
  ssh: 22,
  smtp: 25,
  domain: 53,
  bootps: 67,
  bootpc: 68,
  http: 80,
  www: 80,
  ntp: 123,
  bgp: 179,
  https: 443,
};

const PROTOCOLS = {
  all: 0,
  ip: 0,
  icmp: 1,
  igmp: 2,
  ipencap: 4,
  ipv4: 4,
  tcp: 6,
  udp: 17,
  dccp: 33,
  ipv6: 41,
  gre: 47,
  esp: 50,
  ah: 51,
  "ipv6-icmp": 58,
  icmpv6: 58,
  ospf: 89,
  ipip: 94,
  pim: 103,
  comp: 108,
  vrrp: 112,
  l2tp: 115,
  sctp: 132,
  udplite: 136,
};

/** RFC 792 and RFC 1256, by the names of iptables, ipset and nft. */
const ICMP = {
  "echo-reply": "0",
  pong: "0",
  "destination-unreachable": "3",
  "network-unreachable": "3/0",
  "net-unreachable": "3/0",
  "host-unreachable": "3/1",
  "protocol-unreachable": "3/2",
  "prot-unreachable": "3/2",
  "port-unreachable": "3/3",
  "fragmentation-needed": "3/4",
  "frag-needed": "3/4",
  "net-prohibited": "3/9",
  "host-prohibited": "3/10",
  "admin-prohibited": "3/13",
  "source-quench": "4",
  redirect: "5",
  "echo-request": "8",
  ping: "8",
  "router-advertisement": "9",
  "router-solicitation": "10",
  "time-exceeded": "11",
  "ttl-exceeded": "11",
  "parameter-problem": "12",
  "timestamp-request": "13",
  "timestamp-reply": "14",
  "info-request": "15",
  "info-reply": "16",
  "address-mask-request": "17",
  "address-mask-reply": "18",
};

/** RFC 4443, RFC 4861 and RFC 3810, by the names of the same tools. */
const ICMPV6 = {
  "destination-unreachable": "1",
  "no-route": "1/0",
  "communication-prohibited": "1/1",
  "admin-prohibited": "1/1",
  "beyond-scope": "1/2",
  "address-unreachable": "1/3",
  "addr-unreachable": "1/3",
  "port-unreachable": "1/4",
  "failed-policy": "1/5",
  "policy-fail": "1/5",
  "reject-route": "1/6",
  "packet-too-big": "2",
  "time-exceeded": "3",
  "ttl-exceeded": "3",
  "ttl-zero-during-transit": "3/0",
  "ttl-zero-during-reassembly": "3/1",
  "parameter-problem": "4",
  "bad-header": "4/0",
  "unknown-header-type": "4/1",
  "unknown-option": "4/2",
  "echo-request": "128",
  ping: "128",
  "echo-reply": "129",
  pong: "129",
  "mld-listener-query": "130",
  "mld-listener-report": "131",
  "mld-listener-done": "132",
  "mld-listener-reduction": "132",
  "router-solicitation": "133",
  "nd-router-solicit": "133",
  "router-advertisement": "134",
  "nd-router-advert": "134",
  "neighbour-solicitation": "135",
  "nd-neighbour-solicit": "135",
  "neighbour-advertisement": "136",
  "nd-neighbour-advert": "136",
  redirect: "137",
  "nd-redirect": "137",
  "router-renumbering": "138",
  "ind-neighbour-solicit": "141",
  "ind-neighbour-advert": "142",
  "mld2-listener-report": "143",
};
