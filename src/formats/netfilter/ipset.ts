import { type Element, type FilterPattern, PROTOCOL, widthOf } from "#model/filter/index.js";
import { cached, err, type IpSet, type Issue, ok, type Result } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { exactly } from "./build.js";
import { tidy } from "./iptables-outline.js";
import type { RuleCache } from "./iptables-save.js";
import { say } from "./messages.js";
import { named, parseAddressRange, parseIcmp, parsePorts, parseProtocol } from "./values.js";

type Dimension = Extract<IpSet, { readonly kind: "elements" }>["dimensions"][number];

interface Known {
  /** Sets that rules add to or take from. */
  readonly written: ReadonlySet<string>;
  readonly cache: RuleCache;
  readonly family: Family;
}

/**
 * Reads `ipset save`, which lists each set's members below its `create`. Members are parsed on demand, and only once for hosts with
 * identical sets.
 */
export function parseIpsets(
  file: string,
  text: string,
  known: Known,
): Result<ReadonlyMap<string, IpSet>, Issue> {
  const tidied = /\r|\n[ \t]|^[ \t]/.test(text) ? tidy(text) : text;
  const [before = "", ...blocks] = `\n${tidied}`.split("\ncreate ");
  const sets = new Map<string, IpSet>();
  for (const block of [`-\n${before}`, ...blocks]) {
    const [first = "", name = "", head = ""] = /^(\S*) ?(.*)/.exec(block) ?? [];
    const odd = new RegExp(`\\n(?!add ${name.replace(/\W/g, "\\$&")} |#)(.+)`).exec(block)?.[1];
    if (odd !== undefined)
      return err(say.notIpset({ file, line: tidied.split("\n").indexOf(odd) + 1, column: 1 }, odd));
    if (head !== "") sets.set(name, buildSet({ name, head, body: block.slice(first.length) }, known));
  }
  return ok(sets);
}

const DIMENSIONS = { ip: "address", net: "address", port: "port", iface: "link" } as const;

function buildSet(
  { name: own, head, body }: Readonly<Record<"name" | "head" | "body", string>>,
  { written, cache, family }: Known,
): IpSet {
  const lines = (): string[] => body.split("\n").filter((line) => line.startsWith("add "));
  const [type = ""] = head.split(" ");
  if (type === "list:set") return { kind: "list", members: lines().map((line) => line.split(" ")[2] ?? "") };
  const names = type.replace(/^\w+:/, "").split(",");
  const dimensions =
    type === "bitmap:port"
      ? ["bare-port" as const]
      : names.flatMap((name) => named<Dimension>(DIMENSIONS, name) ?? []);
  if (dimensions.length < names.length || head.includes(" bitmask "))
    return { kind: "unknown", what: `it has the type \`${type}\`` };
  if (body.includes(",physdev:")) return { kind: "unknown", what: "it contains bridge ports" };
  const netmask = / netmask (\d+)/.exec(head)?.[1];
  let read: readonly Element<boolean>[] | null = null;
  const elements = (): readonly Element<boolean>[] => {
    if (read !== null) return read;
    // The order of a hash differs from host to host.
    const sorted = lines().sort();
    const key = `${family.name} ${type} ${netmask} ${sorted.join("\n")}`;
    const parse = (line: string) =>
      parseMember(line.slice(`add ${own} `.length), dimensions, netmask, family) ?? [];
    read = cached(cache.sets, key, () => inOrder(sorted.flatMap(parse), dimensions));
    return read;
  };
  return { kind: "elements", dimensions, elements, isWritten: written.has(own) };
}

/** null for a member that no simulated packet can match: an address of the other family, or another protocol. */
function parseMember(
  member: string,
  dimensions: readonly Dimension[],
  netmask: string | undefined,
  family: Family,
): Element<boolean> | null {
  const [element = "", ...flags] = member.replace(/ comment ".*"/, "").split(" ");
  const parts = element.split(",");
  const key = dimensions.flatMap((dimension, index): readonly (FilterPattern | null)[] => {
    const part = parts[index] ?? "";
    if (dimension === "address")
      return [parseAddressRange(netmask === undefined ? part : `${part}/${netmask}`, family)];
    if (dimension === "link") return [{ name: part, isPrefix: flags.includes("wildcard") }];
    return dimension === "port" ? parseService(part) : [parsePorts(part)];
  });
  return key.every((pattern) => pattern !== null) ? { key, value: !flags.includes("nomatch") } : null;
}

/** For ICMP the port holds type and code; net/netfilter/ipset/ip_set_getport.c. */
function parseService(text: string): readonly (FilterPattern | null)[] {
  const [name = "", port = ""] = text.includes(":") ? text.split(":") : ["tcp", text];
  const protocol = parseProtocol(name);
  if (protocol === null) return [null];
  if (protocol !== PROTOCOL.icmp && protocol !== PROTOCOL.icmpv6)
    return [exactly(protocol), parsePorts(port)];
  const icmp = parseIcmp(port, protocol === PROTOCOL.icmp ? IPV4 : IPV6);
  return [exactly(protocol), icmp && exactly(icmp.type * 256 + (icmp.code ?? 0))];
}

/** The longest prefix wins; in `hash:net,iface` even if it is listed only for other links; ip_set_hash_netiface.c, `multi`. */
function inOrder(
  elements: readonly Element<boolean>[],
  dimensions: readonly Dimension[],
): readonly Element<boolean>[] {
  const elsewhere = dimensions.includes("link")
    ? elements.map(({ key }) => ({ key: key.slice(0, 1), value: false }))
    : [];
  return [...elements, ...elsewhere].sort(byWidth);
}

function byWidth(a: Element<boolean>, b: Element<boolean>): number {
  const width = (pattern: FilterPattern | undefined): number =>
    pattern !== undefined && "from" in pattern ? widthOf(pattern) : 0;
  return a.key.reduce((order, pattern, index) => order || width(pattern) - width(b.key[index]), 0);
}
