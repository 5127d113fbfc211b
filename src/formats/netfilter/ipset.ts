import {
  type Element,
  err,
  type IpSet,
  type Issue,
  ok,
  type Pattern,
  PROTOCOL,
  type Result,
} from "#model/index.js";
import { exactly } from "./build.js";
import { say } from "./messages.js";
import { named, parseAddresses, parseIcmp, parsePorts, parseProtocol } from "./values.js";

type Dimension = Extract<IpSet, { readonly kind: "elements" }>["dimensions"][number];

/** Reads `ipset save`; the elements of a set when they are asked for. `written`: sets that rules add to or take from. */
export function parseIpsets(
  file: string,
  text: string,
  written: ReadonlySet<string>,
): Result<ReadonlyMap<string, IpSet>, Issue> {
  const drafts = new Map<string, { readonly head: string; readonly members: string[] }>();
  for (const [index, line] of text.split("\n").entries()) {
    const [, verb, name = "", rest = ""] = /^(create|add) (\S+) (.*)/.exec(line.trim()) ?? [];
    const draft = drafts.get(name);
    if (verb === "create") drafts.set(name, { head: rest, members: [] });
    else if (draft !== undefined) draft.members.push(rest);
    else if (!/^\s*(?:#|$)/.test(line))
      return err(say.notIpset({ file, line: index + 1, column: 1 }, line.trim()));
  }
  const sets = [...drafts].map(
    ([name, { head, members }]) => [name, written.has(name) ? CHANGING : buildSet(head, members)] as const,
  );
  return ok(new Map(sets));
}

const CHANGING: IpSet = { kind: "unknown", what: "rules change it" };

const DIMENSIONS = { ip: "address", net: "address", port: "port", iface: "link" } as const;

function buildSet(head: string, members: readonly string[]): IpSet {
  const [type = ""] = head.split(" ");
  if (type === "list:set")
    return { kind: "list", members: members.map((member) => member.split(" ")[0] ?? "") };
  const names = type.replace(/^\w+:/, "").split(",");
  const dimensions =
    type === "bitmap:port"
      ? ["bare-port" as const]
      : names.flatMap((name) => named<Dimension>(DIMENSIONS, name) ?? []);
  if (dimensions.length < names.length || head.includes(" bitmask "))
    return { kind: "unknown", what: `it has the type \`${type}\`` };
  if (members.some((member) => member.includes(",physdev:")))
    return { kind: "unknown", what: "it holds ports of bridges" };
  const netmask = / netmask (\d+)/.exec(head)?.[1];
  let read: readonly Element<boolean>[] | null = null;
  const elements = (): readonly Element<boolean>[] => {
    read ??= inOrder(
      members.flatMap((member) => parseMember(member, dimensions, netmask) ?? []),
      dimensions,
    );
    return read;
  };
  return { kind: "elements", dimensions, elements };
}

/** null for what no packet that is followed can be: an address of IPv6, another protocol. */
function parseMember(
  member: string,
  dimensions: readonly Dimension[],
  netmask: string | undefined,
): Element<boolean> | null {
  const [element = "", ...flags] = member.replace(/ comment ".*"/, "").split(" ");
  const parts = element.split(",");
  const key = dimensions.flatMap((dimension, index): readonly (Pattern | null)[] => {
    const part = parts[index] ?? "";
    if (dimension === "address") return [parseAddresses(netmask === undefined ? part : `${part}/${netmask}`)];
    if (dimension === "link") return [{ name: part, isPrefix: flags.includes("wildcard") }];
    return dimension === "port" ? parseService(part) : [parsePorts(part)];
  });
  return key.every((pattern) => pattern !== null) ? { key, value: !flags.includes("nomatch") } : null;
}

/** Of ICMP the port is type and code; net/netfilter/ipset/ip_set_getport.c. */
function parseService(text: string): readonly (Pattern | null)[] {
  const [name = "", port = ""] = text.includes(":") ? text.split(":") : ["tcp", text];
  const protocol = parseProtocol(name);
  if (protocol === null) return [null];
  if (protocol !== PROTOCOL.icmp) return [exactly(protocol), parsePorts(port)];
  const icmp = parseIcmp(port);
  return [exactly(protocol), icmp && exactly(icmp.type * 256 + (icmp.code ?? 0))];
}

/** The longest prefix decides, in `hash:net,iface` also where it is listed for other links only; ip_set_hash_netiface.c, `multi`. */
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
  const width = (pattern: Pattern | undefined): number =>
    pattern !== undefined && "from" in pattern ? pattern.to - pattern.from : 0;
  return a.key.reduce((order, pattern, index) => order || width(pattern) - width(b.key[index]), 0);
}
