import { covers, type Family, formatPrefix, IPV6, type Prefix, parseIpPrefix } from "#model/ip/index.js";
import { AUTOMATIC_ADDRESSES, type ObservedFact, wordAfter } from "./fact.js";

/** What programs move at any time, whatever a run does. */
export interface MovingParts {
  /** Virtual addresses, and those of load balancers. */
  readonly addresses: ReadonlySet<string>;
  /** Of pods and Services. */
  readonly networks: readonly Prefix[];
}

function wordsOf(line: string): readonly string[] {
  return line.replaceAll("\\", " ").trim().split(/\s+/);
}

/** The cable decides these flags. */
const CARRIER_FLAGS = /^(?:LOWER_UP|NO-CARRIER|M-DOWN|DORMANT|RUNNING)$/;

/** A line of `ip -o link`. Each of its pairs of words is a fact, except for the state of the cable and what the kernel counts. */
export function parseLink(line: string): readonly ObservedFact[] {
  const [, named = "", flags = "", ...rest] = wordsOf(line);
  const link = named.replace(/(?:@.*)?:$/, "");
  const stated = flags
    .slice(1, -1)
    .split(",")
    .filter((flag) => !CARRIER_FLAGS.test(flag));
  const alias = rest.indexOf("alias");
  const pairs = (alias === -1 ? rest : rest.slice(0, alias)).flatMap((name, index, words) =>
    index % 2 === 0 ? { name: name.replace(/^link\/.*/, "address"), value: words[index + 1] ?? "" } : [],
  );
  return [
    { name: "flags", value: stated.join(",") },
    ...pairs
      .filter(({ name }) => !/^(?:state|mode|link-netns.*|altname|permaddr)$/.test(name))
      .filter(
        // A link gets its queue when it first comes up, and keeps it.
        ({ name }) => name !== "qdisc" || stated.includes("UP"),
      ),
    ...(alias === -1 ? [] : [{ name: "alias", value: rest.slice(alias + 1).join(" ") }]),
  ].map((pair) => ({ kind: "link", link, ...pair }));
}

/** The addresses of `ip -o addr` that a lease, a router or an election has given. Routes from them come and go too. */
export function listPassingAddresses(lines: readonly string[], moving: MovingParts): ReadonlySet<string> {
  const dynamic = lines.map(wordsOf).filter((words) => words.includes("dynamic"));
  return new Set([...moving.addresses, ...dynamic.map((words) => withoutLength(words[3] ?? ""))]);
}

function withoutLength(cidr: string): string {
  return cidr.replace(/\/.*/, "");
}

/** A line of `ip -o addr`. */
export function parseAddress(line: string, moving: MovingParts): readonly ObservedFact[] {
  const [, link = "", family = "", cidr = "", ...rest] = wordsOf(line.replace(/\\.*/, ""));
  if (!family.startsWith("inet") || moving.addresses.has(withoutLength(cidr))) return [];
  const fact = { kind: "address", link, value: "" } as const;
  if (rest.some((word) => word === "dynamic" || word === "temporary"))
    return [{ ...fact, name: AUTOMATIC_ADDRESSES[family === "inet" ? "leased" : "advertised"] }];
  if (cidr.startsWith("fe80:")) return [{ ...fact, name: AUTOMATIC_ADDRESSES.linkLocal }];
  // A daemon that adopts an address gives it its own broadcast address and flags. Its routes are facts of their own.
  const value = ` ${rest.join(" ")} `
    .replace(/ (?:brd|proto) \S+/g, "")
    .replace(/ (?:secondary|tentative|nodad|noprefixroute|permanent)(?= )/g, "")
    .replace(` ${link} `, " ");
  return [{ ...fact, name: cidr, value: value.trim() }];
}

/** Any other protocol names the program that owns a route, such as `dhcp` or `bird`. */
const OWN_PROTOCOLS = ["", "boot", "static", "kernel"];

const ROUTE_TYPES = /^(?:unicast|local|broadcast|multicast|anycast|blackhole|unreachable|prohibit|throw)$/;

/** These words, with the one after each, tell a route from the others to its destination. */
const ROUTE_NAME = ["from", "tos", "via", "table", "metric"];

/** What the kernel reports of a route by itself, and what a daemon writes differently from `ip` for the same route. */
const ROUTE_REMARKS =
  / (?:(?:proto|dev|nhid|error|scope|from|tos|via|table|metric) \S+|pref medium|onlink|linkdown|dead|notify|(?:rt_)?(?:offload|trap))(?= )/g;

/** A line of `ip -o route show table all`. Each next hop is a fact, because the kernel joins advertised routers and static ones. */
export function parseRoute(
  line: string,
  family: Family,
  { addresses, networks }: MovingParts,
): readonly ObservedFact[] {
  const [head = [], ...hops] = line.split(/\snexthop\s/).map(wordsOf);
  const type = head.slice(0, 1).filter((word) => ROUTE_TYPES.test(word));
  const [to = "", ...common] = head.slice(type.length);
  const destination = parseIpPrefix(
    to === "default" || to.includes("/") ? to : `${to}/${family.bits}`,
    family,
  );
  if (
    destination === null ||
    isOfKernel(to, common) ||
    (addresses.has(wordAfter(common, "src")) && wordAfter(common, "proto") !== "static") ||
    addresses.has(to)
  )
    return [];
  if (wordAfter(common, "proto") !== "static" && networks.some((network) => covers(network, destination)))
    return [];
  const isJoined = family === IPV6 && to === "default" && hops.length > 0;
  if (!isJoined && (!OWN_PROTOCOLS.includes(wordAfter(common, "proto")) || common.includes("expires")))
    return [];
  const own = isJoined ? hops.filter((hop) => !wordAfter(hop, "via").startsWith("fe80:")) : hops;
  return (hops.length === 0 ? [[]] : own).map((hop) => {
    const words = [...hop, ...common];
    const named = ROUTE_NAME.flatMap((word) => (words.includes(word) ? [word, wordAfter(words, word)] : []));
    const name = [formatPrefix(destination), ...type, ...named].join(" ");
    const value = isJoined ? "" : ` ${words.join(" ")} `.replace(ROUTE_REMARKS, "").trim();
    return { kind: "route", link: wordAfter(words, "dev"), name, value };
  });
}

/** These follow from the addresses. */
function isOfKernel(to: string, words: readonly string[]): boolean {
  return (
    wordAfter(words, "table") === "local" ||
    words.includes("cache") ||
    to === "fe80::/64" ||
    to === "ff00::/8"
  );
}

/** A line of `ip rule`. */
export function parseRule(line: string, family: Family): readonly ObservedFact[] {
  const [priority = "", ...words] = wordsOf(line.replace(/ proto \S+| \[detached\]/g, ""));
  const name = [priority.replace(":", ""), ...(family === IPV6 ? ["-6"] : []), ...words].join(" ");
  return [{ kind: "rule", link: wordAfter(words, "iif") || wordAfter(words, "oif"), name, value: "" }];
}

/** A permanent or proxy entry of `ip neigh`. */
export function parseNeighbour(line: string): readonly ObservedFact[] {
  const words = wordsOf(line);
  const name = `${words[0]}${words.includes("proxy") ? " proxy" : ""}`;
  return [{ kind: "neighbour", link: wordAfter(words, "dev"), name, value: wordAfter(words, "lladdr") }];
}

/** All lines of `bridge vlan show`, where an indented one belongs to the port above. */
export function parseVlans(lines: readonly string[]): readonly ObservedFact[] {
  let link = "";
  return lines.flatMap((line) => {
    const words = wordsOf(line);
    const isFirst = /^\S/.test(line);
    if (isFirst) link = words[0] ?? "";
    const [name = "", ...flags] = words.slice(isFirst ? 1 : 0);
    return /^\d/.test(name) ? { kind: "vlan", link, name, value: flags.join(" ") } : [];
  });
}
