import { cached } from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { isBroadcastAddress, isLocalAddress, lookupRoute, preferLink } from "../routing/route-lookup.js";
import { selectAddress, sourceFor } from "../routing/source-address.js";
import type { Question } from "../walk/asked.js";

const known = new WeakMap<CompiledHost, Map<string, string>>();

/**
 * All that a rule may look at, as a text to compare: two questions of one text get one answer. The packet, its links, and what the host's
 * own tables say of its addresses; neither prefix nor next hop of a route, which no match and no `fib` expression shows.
 */
export function describeQuestion(question: Question): string {
  const { host, state, hook, carrying, source, destination, incoming, outgoing, nextHop, ports } = question;
  const links = [incoming?.name ?? "-", outgoing?.name ?? "-", ...ports];
  const packet = `${host} ${hook} ${carrying} ${source} ${destination} ${links.join(" ")} ${question.seen ?? ""}`;
  const texts = cached(known, state, () => new Map());
  return cached(texts, `${packet} ${nextHop}`, () => {
    const own = outgoing === null ? "" : selectAddress(state, outgoing, nextHop, "global");
    const facts = [
      factsOf(state, { address: source, other: destination, incoming, outgoing }),
      factsOf(state, { address: destination, other: source, incoming, outgoing }),
    ];
    return `${packet} ${own} ${facts.join(" ")}`;
  });
}

interface Asked {
  readonly address: IPv4;
  /** The other address of the packet. */
  readonly other: IPv4;
  readonly incoming: CompiledLink | null;
  readonly outgoing: CompiledLink | null;
}

/** `addrtype` and `fib ... type` ask the local table, with `--limit-iface` for one link; `rpfilter` and `fib ... oif` ask for the route. */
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

function routeFacts(state: CompiledHost, source: IPv4, destination: IPv4): string {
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
  const own = out === undefined ? preferredSource : sourceFor(state, found.route, out);
  return `${type} ${[link, ...others]} ${own === null ? "-" : formatIPv4(own)}`;
}

/** Whether a mark that filters may set would send the packet another way than it is followed: a rule of the host asks for it. */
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
