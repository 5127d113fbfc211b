import { CONNECTION_STATE, type FilterExpression, type Test } from "#model/filter/index.js";
import { IPV4 } from "#model/ip/index.js";
import {
  ALWAYS,
  all,
  among,
  any,
  equals,
  exactly,
  field,
  hasBits,
  isMulticast,
  NEVER,
  negate,
  unknownTest,
} from "./build.js";
import { parseMark, parseOption } from "./iptables-option.js";
import { type Option, renderOption, wordOf } from "./iptables-words.js";
import { unclear } from "./messages.js";
import { named } from "./values.js";

/** The tests of one `-m NAME` with its options. Rate counters are assumed fresh: the packet is the first for a while. */
export function parseMatch(name: string, options: readonly Option[]): readonly Test[] {
  if (name === "comment" || name === "nfacct" || name === "limit") return [];
  if (EXTENSION_HEADERS.has(name)) return [NEVER];
  if (BY_OPTION.has(name)) return options.map(parseOption);
  return [named(WHOLE, name)?.(options) ?? unknownMatch(name, options)];
}

/** These fail for a packet without their header, negated or not; net/ipv6/netfilter/ip6t_rt.c. */
const EXTENSION_HEADERS = new Set(["rt", "frag", "hbh", "dst", "srh"]);

const BY_OPTION = new Set([
  "",
  "tcp",
  "udp",
  "sctp",
  "icmp",
  "icmp6",
  "icmpv6",
  "hl",
  "multiport",
  "iprange",
  "length",
  "mark",
  "mac",
  "pkttype",
  "set",
  "state",
]);

/** Matches whose options mean something only together. */
const WHOLE: Readonly<Record<string, (options: readonly Option[]) => Test | null>> = {
  addrtype,
  connmark: ([mark]) => (mark === undefined ? null : parseMark(field("connection-mark"), mark)),
  conntrack,
  hashlimit: (options) => (wordOf(options, "--hashlimit-above") === null ? ALWAYS : NEVER),
  ipvs: (options) =>
    options.length === 1 && options[0]?.name === "--ipvs"
      ? equals(field("is-balanced"), 1, options[0].isNegated)
      : all(equals(field("is-balanced"), 1), unknownMatch("ipvs", options)),
  owner: (options) => whereThere(equals(field("has-owner"), 1), options, unknownMatch("owner", options)),
  physdev: (options) =>
    whereThere(equals(field("incoming-port"), "", true), options, all(...options.map(parseOption))),
  recent,
  rpfilter,
  // Of ICMP, only errors belong to a socket; net/ipv4/netfilter/nf_socket_ipv4.c.
  socket: (options) =>
    all(
      negate(any(...[0, 8, 128, 129, 135, 136].map((type) => equals(field("icmp-type"), type))), true),
      unknownMatch("socket", options),
    ),
  statistic,
};

function unknownMatch(name: string, options: readonly Option[]): Test {
  return unknownTest(unclear.word(["-m", name, ...options.map(renderOption)].join(" ")));
}

/** If a packet lacks the matched property, the match succeeds when every option is negated; net/netfilter/xt_owner.c and xt_physdev.c. */
function whereThere(isThere: Test, options: readonly Option[], test: Test): Test {
  return options.every(({ isNegated }) => isNegated) ? any(negate(isThere, true), test) : all(isThere, test);
}

function addrtype(options: readonly Option[]): Test {
  const out = wordOf(options, "--limit-iface-out") === null ? null : "outgoing";
  const link = wordOf(options, "--limit-iface-in") === null ? out : "incoming";
  const tests = options.flatMap(({ name, values: [types = ""], isNegated, family }) => {
    const of = named({ "--src-type": "source", "--dst-type": "destination" } as const, name);
    if (of === null) return [];
    const key = { kind: "address-type", of, link, isOfIptables: true } as const;
    const names = types.toLowerCase().split(",");
    return family === IPV4
      ? (among(key, names.map(exactly), isNegated) ?? [])
      : negate(hasIpv6Types(key, names), isNegated);
  });
  return all(...tests);
}

/** The address must have each listed class, and one of the listed kinds of route; net/netfilter/xt_addrtype.c, match_type6. */
function hasIpv6Types(
  key: Extract<FilterExpression, { readonly kind: "address-type" }>,
  names: readonly string[],
): Test {
  const classes = {
    multicast: isMulticast(key.of),
    unicast: negate(isMulticast(key.of), true),
    unspec: NEVER,
  };
  const routes = names
    .filter((name) => named(classes, name) === null)
    .flatMap((name) => (name === "unreachable" ? [name, "blackhole", "prohibit"] : name));
  return all(
    ...names.flatMap((name) => named(classes, name) ?? []),
    routes.length === 0 ? ALWAYS : any(...routes.map((type) => equals(key, type))),
  );
}

/** For a packet without a connection, only the state is tested; net/netfilter/xt_conntrack.c, conntrack_mt. */
function conntrack(options: readonly Option[]): Test {
  const state = options.find(({ name }) => name === "--ctstate");
  if (state !== undefined && options.length === 1) return parseOption(state);
  const rest = all(...options.filter((option) => option !== state).map(parseOption));
  const hasNone = hasBits(field("state"), CONNECTION_STATE.invalid | CONNECTION_STATE.untracked);
  return state === undefined ? all(negate(hasNone, true), rest) : all(parseOption(state), any(hasNone, rest));
}

/** The most packets that one end of a flow sends: SYN and ACK. */
const PACKETS_OF_ONE_END = 2;

/** The list's members are not read; a count that one flow cannot reach is treated as a rate limit. */
function recent(options: readonly Option[]): Test | null {
  const verb = options.find(({ name }) => ["--set", "--rcheck", "--update"].includes(name));
  if (verb === undefined) return null;
  if (verb.name === "--set") return negate(ALWAYS, verb.isNegated);
  return Number(wordOf(options, "--hitcount")) > PACKETS_OF_ONE_END ? negate(NEVER, verb.isNegated) : null;
}

/** `--fib` is no option of iptables: the readers of configuration files write it for nft's `fib`. */
function rpfilter(options: readonly Option[]): Test {
  const has = (name: string): boolean => wordOf(options, name) !== null;
  const link = has("--loose") ? null : "incoming";
  const asked = { usesMark: has("--validmark"), acceptsLocal: has("--accept-local") };
  return equals(
    { kind: "route-link", of: "source", link, ...asked, ...(!has("--fib") && { isOfIptables: true }) },
    "",
    !has("--invert"),
  );
}

function statistic(options: readonly Option[]): Test | null {
  const share = options.find(({ name }) => name === "--probability" || name === "--every");
  if (share === undefined) return null;
  const value = Number(share.values[0]);
  if (value === 0 || value === 1) return negate(value === 1 ? ALWAYS : NEVER, share.isNegated);
  return equals({ kind: "choice", from: 0, to: 1 }, 0);
}
