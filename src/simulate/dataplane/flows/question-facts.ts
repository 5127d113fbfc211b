import { cached, memoized } from "#model/index.js";
import { formatIp, IPV6, type Ip } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { isBroadcastAddress, isLocalAddress, lookupRoute, preferLink } from "../routing/route-lookup.js";
import { selectAddress, sourceFor } from "../routing/source-address.js";
import type { Question } from "../walk/asked.js";

const textsOf = memoized((_state: CompiledHost) => new Map<string, string>());

/**
 * Everything that a rule can inspect, as a comparison key: questions with the same key get the same answer. It covers the packet, its
 * links, and the host's table entries for its addresses, but not a route's prefix or next hop, which no match or `fib` expression
 * exposes.
 */
export function describeQuestion(question: Question): string {
  const { host, state, hook, carrying, source, destination, incoming, outgoing, nextHop, ports } = question;
  const links = [incoming?.name ?? "-", outgoing?.name ?? "-", ...ports];
  const packet = `${host} ${hook} ${carrying} ${source} ${destination} ${links.join(" ")} ${question.seen ?? ""}`;
  const texts = textsOf(state);
  return cached(texts, `${packet} ${nextHop}`, () => {
    const own =
      outgoing === null
        ? ""
        : selectAddress(state, outgoing, state.family === IPV6 ? destination : nextHop, "global");
    const facts = [
      factsOf(state, { address: source, other: destination, incoming, outgoing }),
      factsOf(state, { address: destination, other: source, incoming, outgoing }),
    ];
    return `${packet} ${own} ${facts.join(" ")}`;
  });
}

interface Asked {
  readonly address: Ip;
  /** The other address of the packet. */
  readonly other: Ip;
  readonly incoming: CompiledLink | null;
  readonly outgoing: CompiledLink | null;
}

/**
 * `addrtype` and `fib ... type` query the local table, for one link with `--limit-iface`; `rpfilter` and `fib ... oif` look up the
 * route.
 */
function factsOf(state: CompiledHost, { address, other, incoming, outgoing }: Asked): string {
  const isOf = (link: CompiledLink | null): boolean =>
    link?.addresses.some(({ ip }) => ip === address) === true;
  const type = isLocalAddress(state, address)
    ? "local"
    : isBroadcastAddress(state, address)
      ? "broadcast"
      : "";
  return `${type} ${isOf(incoming)} ${isOf(outgoing)} ${routeFacts(state, other, address)}`;
}

function routeFacts(state: CompiledHost, source: Ip, destination: Ip): string {
  const found = lookupRoute(state, {
    source,
    destination,
    incoming: null,
    outgoing: null,
    pick: preferLink(null),
  });
  if (found.kind !== "found") return found.kind;
  const others = found.route.nextHops?.map((hop) => hop.link) ?? [];
  const { type, link, preferredSource } = found.route;
  const out = link === null ? undefined : state.linkByName.get(link);
  const own = out === undefined ? preferredSource : sourceFor(state, found.route, out, destination);
  return `${type} ${[link, ...others]} ${own === null ? "-" : formatIp(own)}`;
}

/** Whether a mark that a firewall may set would change the packet's path, because one of the host's rules matches on it. */
export function dependsOnMark({ state, hook, source, destination, incoming }: Question): boolean {
  if (hook === "own" || hook === "bridge") return false;
  const marks = new Set(state.rules.flatMap(({ mark }) => (mark === null ? [] : [mark.value])));
  const routeBy = (mark: number): string => {
    const found = lookupRoute(state, {
      source,
      destination,
      incoming,
      outgoing: null,
      mark,
      pick: preferLink(null),
    });
    if (found.kind !== "found") return found.kind;
    const { type, link, gateway } = found.route;
    return `${type} ${link} ${gateway}`;
  };
  return [...marks].some((mark) => routeBy(mark) !== routeBy(0));
}
