import { CONNECTION_STATE } from "#model/filter/index.js";
import type { Source } from "#model/index.js";
import { formatIp, formatUrlHost, type Ip, isIPv6 } from "#model/ip/index.js";
import type { Question } from "../walk/asked.js";
import type { Hop } from "../walk/explanation.js";
import { isDiscovery, portOf, type Tuple } from "../walk/header.js";
import type { Held, Station } from "../walk/held.js";
import { note, type Walk } from "../walk/walk.js";
import type { Base, ChainOutcome, RulePlace } from "./chain.js";

/** A held packet at one station of a walk. */
export interface FirewallPassage {
  readonly walk: Walk;
  readonly held: Held;
  readonly station: Station;
}

/** Adds a line to the explanation. */
export function noteAt({ walk, held, station }: FirewallPassage, hop: Omit<Hop, "host" | "link">): void {
  note(walk, held.host, { link: (station.outgoing ?? station.incoming)?.name ?? null, ...hop });
}

/** Records which rule ended a chain; `before` is the packet as it arrived there. */
export function noteOutcome(
  passage: FirewallPassage,
  base: Base,
  { ending, place, hasFailedReversePath }: ChainOutcome,
  before: Tuple,
): void {
  const { walk, held, station } = passage;
  if (walk.hops === null) return;
  const port = portOf(before);
  const translated =
    held.tuple === before ? "already has that address" : `becomes ${describeTuple(held.tuple)}`;
  const done =
    ending.kind === "translate"
      ? translated
      : `is ${ending.kind === "reject" ? "rejected" : "dropped"}${describeState(held)}`;
  noteAt(passage, {
    decision: ending.kind === "translate" ? "translate" : "drop",
    rule: describeRule(base, place),
    why: `${describeTuple(before)} ${done}${describeWay(place)}`,
    ruleKey: `${base.table.name} ${(place ?? base).chain.name} ${place?.chain.rules[place.index]?.text ?? ""}`,
    filter: {
      source: sourceOf(base, place),
      hook: station.hook,
      carrying: walk.carrying,
      ...(port === null ? {} : { port }),
      ...(isDiscovery(passage.held) && { isOfDiscovery: true }),
      ...(hasFailedReversePath ? { failedReversePath: true } : {}),
    },
  });
}

/** How nft names the link-layer header and its types, in an expression that is not modelled. */
const NFT_ETHER = /\bether/;

/** Records an unknown decision. If `answer` is given, all answers are explored, and it is the one for this walk. */
export function askAbout(
  passage: FirewallPassage,
  { rule, what, answer }: { readonly rule: string; readonly what: string; readonly answer?: number },
): void {
  const { walk, held, station } = passage;
  const { host, state, tuple, type, mark, tracked, connection, sourceMac } = held;
  const { incoming, outgoing, nextHop = null } = station;
  walk.questions.push({
    host,
    state,
    incoming,
    outgoing,
    nextHop,
    hook: hookOf(station),
    carrying: walk.carrying,
    source: tuple.source,
    destination: tuple.destination,
    ports: [held.incomingPort, held.outgoingPort].filter((port) => port !== null),
    offered: null,
    isTranslated: false,
    reason: `${rule}: ${what}`,
    seen: JSON.stringify([
      station.hook,
      rule,
      type,
      tuple,
      mark,
      tracked,
      connection?.mark,
      held.isMacInDoubt || NFT_ETHER.test(what) ? sourceMac : null,
    ]),
    ...(answer === undefined ? {} : { answer }),
  });
  noteAt(passage, { decision: "unknown", rule, why: what });
}

/** A rule or policy with its table and place. */
export function describeRule(base: Base, place: RulePlace | null): string {
  const { table, chain } = base;
  const isNative = table.backEnd === "nftables";
  const at = `(table ${table.name}, ${describePlace(sourceOf(base, place))})`;
  if (place === null)
    return `the policy ${isNative ? chain.policy : chain.policy.toUpperCase()} of \`${chain.name}\` ${at}`;
  const text = place.chain.rules[place.index]?.text ?? "";
  return isNative
    ? `\`${text}\` in \`${place.chain.name}\` ${at}`
    : `\`-A ${place.chain.name} ${text}\` ${at}`;
}

/** File and line. */
export function describePlace({ file, line }: Source): string {
  return `${file}:${line}`;
}

/** Both ends of a packet. */
export function describeTuple(tuple: Tuple): string {
  const protocol = portOf(tuple)?.protocol;
  const end = (address: Ip, port: number): string =>
    protocol === undefined ? formatIp(address) : `${formatUrlHost(address)}:${port}`;
  return `\`${protocol ?? (isIPv6(tuple.source) ? "icmpv6" : "icmp")} ${end(tuple.source, tuple.sourcePort)} > ${end(tuple.destination, tuple.destinationPort)}\``;
}

function sourceOf({ chain }: Base, place: RulePlace | null): Source {
  return place === null ? chain.source : place.chain.sourceOf(place.index);
}

function describeState({ firewall, tracked, type }: Held): string {
  const state = firewall.isTracking
    ? Object.entries(CONNECTION_STATE).find(([, bit]) => bit === tracked)?.[0]
    : undefined;
  return ` (${type}${state === undefined ? "" : `, state ${state}`})`;
}

/** nft rejects deeper nesting of jumps (NFT_JUMP_STACK_SIZE). */
const SHOWN_JUMPS = 16;

function describeWay(place: RulePlace | null): string {
  const file = place?.chain.sourceOf(place.index).file;
  const jumps: string[] = [];
  for (let at = place?.from ?? null; at !== null && jumps.length < SHOWN_JUMPS; at = at.from) {
    const source = at.chain.sourceOf(at.index);
    const line = source.line === 1 ? "" : ` line ${source.line}`;
    jumps.unshift(`\`${at.chain.name}\`${source.file === file ? line : ` at ${describePlace(source)}`}`);
  }
  return jumps.length === 0 ? "" : `; reached via ${jumps.join(", ")}`;
}

function hookOf({ family, incoming, outgoing }: Station): Question["hook"] {
  if (family !== "ip") return "bridge";
  if (outgoing === null) return "in";
  return incoming === null ? "out" : "forward";
}
