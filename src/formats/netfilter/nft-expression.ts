import {
  type Element,
  ETHER_TYPE,
  type FilterExpression,
  type PacketField,
  type Test,
} from "#model/filter/index.js";
import type { FilterTable } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { any, bits, constant, equals, field, NEVER } from "./build.js";
import { unclear } from "./messages.js";
import { fieldsOf, listOf, type NftFields, textOf, unwrap } from "./nft-json.js";
import { renderNft } from "./nft-text.js";
import { parseKey, parseValue, partsOf, type ValueType } from "./nft-value.js";
import { named, parseProtocol } from "./values.js";

/** The table that contains a statement. */
export interface NftScope {
  readonly family: FilterTable["family"];
  /** The packets for which it is read. A rule ends where it reads a header of the other family. */
  readonly packets: Family;
  /** The elements of named sets and maps, by `@NAME`; maps that rules change are not among them. */
  readonly sets: ReadonlyMap<string, readonly unknown[]>;
  /** The bit of each set that rules change. */
  readonly written: ReadonlyMap<string, number>;
  /** Named sets already parsed for an earlier rule. */
  readonly members: Map<string, readonly Element<boolean>[] | null>;
  /**
   * Collects the conditions that a packet must meet before the statement can read it: nft adds such tests implicitly and does not print
   * them.
   */
  readonly needs: Test[];
}

/** An expression, and the type of each of its parts. */
export interface Typed {
  readonly expression: FilterExpression;
  readonly types: readonly ValueType[];
}

/** Reads an expression; `wanted` is the type for an untyped one, such as a constant. */
export function parseExpression(
  value: unknown,
  scope: NftScope,
  wanted: readonly ValueType[] = ["number"],
): Typed {
  return (
    understand(value, scope, wanted) ?? {
      expression: { kind: "unknown", what: unclear.word(renderNft(value)) },
      types: ["number"],
    }
  );
}

/** The elements of `{ ... }`, `@NAME` or a single value, with the catch-all last; null if the set is unknown. */
export function elementsOf(value: unknown, { sets }: NftScope): readonly unknown[] | null {
  const [name, body] = unwrap(value);
  const written = name === "set" ? listOf(body) : [value];
  const elements = typeof value === "string" && value.startsWith("@") ? sets.get(value) : written;
  const isLast = (element: unknown): number => Number(listOf(element)[0] === "*");
  return elements === undefined ? null : [...elements].sort((a, b) => isLast(a) - isLast(b));
}

/** Key and elements of a `map` or `vmap`. */
export function parseMap<T>(
  fields: NftFields,
  scope: NftScope,
  parse: (value: unknown) => T | null,
): { readonly key: FilterExpression; readonly elements: readonly Element<T>[] } | null {
  const { expression, types } = parseExpression(fields["key"], scope);
  const elements = elementsOf(fields["data"], scope)?.map((pair) => {
    const [left, right] = listOf(pair);
    const [key, value] = [expression.kind === "unknown" ? [] : parseKey(left, types), parse(right)];
    return key === null || value === null ? null : { key, value };
  });
  return elements?.every((element) => element !== null) ? { key: expression, elements } : null;
}

function understand(value: unknown, scope: NftScope, wanted: readonly ValueType[]): Typed | null {
  const plain = parseValue(value, wanted[0] ?? "number");
  if (plain !== null) return { expression: constant(plain), types: wanted };
  const [name, body] = unwrap(value);
  const fields = fieldsOf(body);
  switch (name) {
    case "payload":
      return payload(textOf(fields["protocol"]), textOf(fields["field"]), scope);
    case "meta":
      return meta(textOf(fields["key"]), scope);
    case "ct":
      return connection(textOf(fields["key"]), textOf(fields["dir"]), scope);
    case "fib":
      return fib(textOf(fields["result"]), listOf(fields["flags"]));
    case "numgen":
    case "jhash":
    case "symhash":
      return choice(Number(textOf(fields["offset"])), Number(textOf(fields["mod"])));
    case "concat":
      return concat(
        listOf(body).map((part, index) => parseExpression(part, scope, wanted.slice(index, index + 1))),
      );
    case "map":
      return map(fields, scope, wanted);
    case "&":
    case "|":
    case "^":
    case "<<":
    case ">>": {
      const [first, ...others] = listOf(body);
      const { expression, types } = parseExpression(first, scope, wanted);
      return {
        types,
        expression: others.reduce<FilterExpression>(
          (left, right) => bits(left, name, parseExpression(right, scope, types).expression),
          expression,
        ),
      };
    }
    default:
      return null;
  }
}

function typed(name: PacketField, type: ValueType): Typed {
  return { expression: field(name), types: [type] };
}

const PAYLOAD = {
  "ip saddr": typed("source", "IPv4"),
  "ip daddr": typed("destination", "IPv4"),
  "ip6 saddr": typed("source", "IPv6"),
  "ip6 daddr": typed("destination", "IPv6"),
  "ip6 nexthdr": typed("protocol", "protocol"),
  "ip6 hoplimit": typed("hop-limit", "number"),
  "ip protocol": typed("protocol", "protocol"),
  "ip length": typed("length", "number"),
  "tcp flags": typed("tcp-flags", "tcp-flags"),
  "icmp type": typed("icmp-type", "icmp-type"),
  "icmp code": typed("icmp-code", "icmp-code"),
  "icmpv6 type": typed("icmp-type", "icmpv6-type"),
  "icmpv6 code": typed("icmp-code", "icmpv6-code"),
  "ether saddr": typed("source-mac", "mac"),
  "ether type": typed("ether-type", "ether-type"),
  sport: typed("source-port", "port"),
  dport: typed("destination-port", "port"),
};

/** Whether a header or family of nft is of the IP version that these packets do not have. */
export function isOfOtherFamily(word: unknown, packets: Family): boolean {
  return (packets === IPV4 ? ["ip6", "icmpv6"] : ["ip", "icmp", "arp"]).includes(textOf(word));
}

function payload(header: string, name: string, { needs, family, packets }: NftScope): Typed | null {
  const protocol = parseProtocol(header);
  if (isOfOtherFamily(header, packets)) needs.push(NEVER);
  else if (header === "arp" || (header === "ip" && family !== "ip"))
    needs.push(equals(field("ether-type"), ETHER_TYPE[header]));
  else if (protocol !== null && protocol !== 0) needs.push(equals(field("protocol"), protocol));
  return named(PAYLOAD, `${header} ${name}`) ?? named(PAYLOAD, name);
}

const META: Readonly<Record<string, Typed>> = {
  l4proto: typed("protocol", "protocol"),
  protocol: typed("ether-type", "ether-type"),
  mark: typed("mark", "number"),
  length: typed("length", "number"),
  iif: typed("incoming", "name"),
  iifname: typed("incoming", "name"),
  oif: typed("outgoing", "name"),
  oifname: typed("outgoing", "name"),
};

function meta(key: string, { needs, family, packets }: NftScope): Typed | null {
  // A packet that comes in may have its socket already, by early demux.
  if (key === "skuid" || key === "skgid")
    needs.push(any(equals(field("has-owner"), 1), equals(field("outgoing"), "")));
  if (key === "pkttype" && family === "ip") return typed("packet-type", "packet-type");
  if (key === "nfproto") return { expression: constant(packets === IPV4 ? 2 : 10), types: ["family"] };
  return named(META, key);
}

const CONNECTION = {
  state: typed("state", "state"),
  status: typed("status", "status"),
  mark: typed("connection-mark", "number"),
  direction: typed("direction", "direction"),
};

const ENDS = {
  saddr: "source",
  daddr: "destination",
  "proto-src": "source-port",
  "proto-dst": "destination-port",
} as const;

/** The `bridge` family has its own conntrack, which is not modelled. */
function connection(key: string, direction: string, { needs, family, packets }: NftScope): Typed | null {
  if (family !== "ip") return null;
  if (isOfOtherFamily(key.split(" ")[0], packets)) needs.push(NEVER);
  if (direction !== "original" && direction !== "reply") return named(CONNECTION, key);
  const end = named<(typeof ENDS)[keyof typeof ENDS]>(ENDS, key.replace(/^ip6? /, ""));
  return end && typed(`${direction}-${end}`, end.endsWith("port") ? "port" : packets.name);
}

function fib(result: string, flags: readonly unknown[]): Typed | null {
  const of = flags.includes("saddr") ? "source" : "destination";
  const out = flags.includes("oif") ? "outgoing" : null;
  const link = flags.includes("iif") ? "incoming" : out;
  if (result === "type") return { expression: { kind: "address-type", of, link }, types: ["name"] };
  if (!["oif", "oifname", "check"].includes(result)) return null;
  return {
    expression: { kind: "route-link", of, link, usesMark: flags.includes("mark"), acceptsLocal: false },
    types: ["name"],
  };
}

function choice(from: number, count: number): Typed | null {
  return count >= 1 && from >= 0
    ? { expression: { kind: "choice", from, to: from + count - 1 }, types: ["number"] }
    : null;
}

function concat(parts: readonly Typed[]): Typed {
  const whole: Typed = {
    expression: { kind: "concat", parts: parts.map(({ expression }) => expression) },
    types: parts.flatMap(({ types }) => types),
  };
  return parts.find(({ expression }) => expression.kind === "unknown") ?? whole;
}

function map(fields: NftFields, scope: NftScope, types: readonly ValueType[]): Typed | null {
  const read = parseMap(fields, scope, (value) => {
    const parts = partsOf(value).map((part, index) => parseValue(part, types[index] ?? "number"));
    return parts.every((part) => part !== null) ? parts : null;
  });
  return read && { expression: { kind: "map", ...read }, types };
}
