import { type Cidr, isLinkLocalIp, isLoopbackIp, prefix } from "#model/ip/index.js";
import { type GatewayFact, parseDeclared, parseGateways } from "./files.js";
import { type DropFact, parseDrops, parseFirewalls } from "./firewalls.js";
import { kindOfLink, type LinkFact, type NetworkFact, parseLinks } from "./links.js";
import { type MaskedFact, type NeighbourFact, parseMasked, parseNeighbours } from "./neighbours.js";
import { type NodeFact, parseNodes } from "./nodes.js";
import { isInWords, type Line, type Piece } from "./pieces.js";
import { type FailureFact, parseFailures, parseRedirects, type RedirectFact } from "./replies.js";
import { type PolicyFact, parsePolicy, parseRoutes, type RouteFact } from "./routes.js";
import { parseRanges, parseSettings, type RangeFact, type SettingFact } from "./settings.js";
import { buildPartialSnapshot, type PartialSnapshot } from "./snapshot.js";

/** The facts in a paste. Lines are recognised by their format, so the command above them may be missing. */
export interface Evidence {
  readonly pieces: readonly Piece[];
  readonly lines: readonly Line[];
  readonly links: readonly LinkFact[];
  readonly addresses: readonly AddressFact[];
  readonly networks: readonly NetworkFact[];
  /** The networks on interfaces that lead to other hosts. */
  readonly wired: readonly NetworkFact[];
  readonly snapshot: PartialSnapshot;
  readonly routes: readonly RouteFact[];
  readonly policy: readonly PolicyFact[];
  readonly neighbours: readonly NeighbourFact[];
  readonly masked: readonly MaskedFact[];
  readonly nodes: readonly NodeFact[];
  readonly settings: readonly SettingFact[];
  readonly ranges: readonly RangeFact[];
  readonly declared: readonly NetworkFact[];
  readonly gateways: readonly GatewayFact[];
  /** This field and the next three contain the last matches, excluding those pasted for comparison. */
  readonly firewalls: readonly Line[];
  readonly drops: readonly DropFact[];
  readonly redirects: readonly RedirectFact[];
  readonly failures: readonly FailureFact[];
}

/** An address on a link. */
export type AddressFact = LinkFact & { readonly cidr: Cidr };

/** Parses all pieces in linear time and memory. */
export function buildEvidence(pieces: readonly Piece[]): Evidence {
  const output = pieces.filter(({ isTold }) => !isTold);
  const links = output.flatMap(parseLinks);
  const addresses = links.filter((each): each is AddressFact => each.cidr !== null);
  const routes = output.flatMap(parseRoutes);
  const networks = [
    ...addresses.map(({ line, link, cidr: { address, length } }) => ({
      ...{ line, link },
      ...{ prefix: prefix(address, length), own: address },
    })),
    ...routes
      .filter(({ via, to, table }) => via === null && to.length > 0 && table === "main")
      .map(({ line, link, to, source }) => ({ line, link, prefix: to, own: source })),
  ];
  const wired = networks.filter(
    ({ link, prefix: { address } }) =>
      kindOfLink(link) === "wire" && !isLoopbackIp(address) && !isLinkLocalIp(address),
  );
  const last = <T>(parse: (piece: Piece) => readonly T[]): readonly T[] =>
    pieces.flatMap((piece) => (piece.isGood ? [] : parse(piece))).slice(-MAX_FOUND);
  return {
    ...{ pieces, links, addresses, networks, wired, routes },
    snapshot: buildPartialSnapshot(links, wired),
    lines: pieces.flatMap(({ lines }) => lines),
    policy: output.flatMap(parsePolicy),
    neighbours: output.flatMap(parseNeighbours),
    masked: output.flatMap(parseMasked),
    nodes: pieces.flatMap(parseNodes),
    settings: pieces.flatMap(parseSettings),
    ranges: pieces.flatMap(parseRanges),
    declared: output.flatMap(parseDeclared),
    gateways: output.flatMap(parseGateways),
    firewalls: last(parseFirewalls),
    drops: last(parseDrops),
    redirects: last(parseRedirects),
    failures: last(parseFailures),
  };
}

/** A rule may compare each of them with all others. */
const MAX_FOUND = 500;

/** The last lines that match all patterns, excluding those pasted for comparison. */
export function logged({ lines }: Evidence, ...patterns: readonly RegExp[]): readonly Line[] {
  return lines
    .filter(({ text, piece }) => !piece.isGood && patterns.every((each) => each.test(text)))
    .slice(-MAX_FOUND);
}

/** The same, but a pattern may also match the command above the line. */
export function said({ pieces }: Evidence, ...patterns: readonly RegExp[]): readonly Line[] {
  const found = pieces.flatMap(({ command, lines, isGood }) => {
    const open = patterns.filter((each) => !each.test(command));
    return isGood ? [] : lines.filter(({ text }) => open.every((each) => each.test(text)));
  });
  return found.slice(-MAX_FOUND);
}

/** The same for patterns of everyday words, which every long log has somewhere. */
export function described(evidence: Evidence, ...patterns: readonly RegExp[]): readonly Line[] {
  return said(evidence, ...patterns).filter(isInWords);
}

/** The settings with a matching key and value, excluding those pasted for comparison. */
export function settingsOf({ settings }: Evidence, key: RegExp, value = /./): readonly SettingFact[] {
  return settings.filter((each) => !each.line.piece.isGood && key.test(each.key) && value.test(each.value));
}

/** The rows of `calicoctl node status` whose peer does not accept the connection. One that refuses it has answered. */
export function findSilentPeers(evidence: Evidence): readonly Line[] {
  return logged(
    evidence,
    /^[\d.]{7,15} *\|[^|]*\| *start *\|[^|]*\| *(?:Connect|Active)\b(?!.*Connection (?:refused|closed|reset))/,
  );
}
