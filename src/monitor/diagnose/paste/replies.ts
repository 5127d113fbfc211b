import { formatIp, type Ip, isLoopbackIp, parseIPv4 } from "#model/ip/index.js";
import type { Line, Piece } from "./pieces.js";
import { addressesIn, hostAddressesIn } from "./words.js";

/** A gateway has named a better next hop. */
export interface RedirectFact {
  readonly line: Line;
  readonly from: string;
  readonly nextHop: string;
  /** The original destination, or the next hop if the paste does not show it. */
  readonly target: string;
}

/** Reads the redirects of `ping`, `tcpdump -n` and the kernel's log. */
export function parseRedirects({ lines }: Piece): readonly RedirectFact[] {
  return lines.flatMap((line) => {
    if (
      !/Redirect .*New (?:nexthop|addr)|ICMP redirect .* to (?:host|net)|Redirect from .* about/.test(
        line.text,
      )
    )
      return [];
    const all = addressesIn(line.text).map(formatIp);
    const [from, nextHop] = [all[0], all.at(-1)];
    if (from === undefined || nextHop === undefined || all.length < 2) return [];
    return {
      line,
      from,
      nextHop,
      target: /redirect ([\d.]+) to/.exec(line.text)?.[1] ?? targetOf(line) ?? nextHop,
    };
  });
}

/** An address that could not be reached. */
export interface FailureFact {
  readonly line: Line;
  readonly ip: Ip;
  readonly port: string | null;
}

const FAILED =
  /no route to host|unreachable|timed out|(?<![\w-])time-?out(?![=\w])|100(?:\.0)?% (?:packet )?loss|deadline exceeded|prohibited/i;
const FAILED_IN_WORDS =
  /\b(?:cannot|can'?t|unable|fails?|failing|unreachable|no longer|not|times out|no route)\b/i;
const CONTACTED = [
  /(?:dial (?:tcp|udp)4? |->)([\d.]{7,15}):(\d+)/,
  /(?:\/\/|(?:to|host|server) \(?)([\d.]{7,15})(?:(?::|\)? port )(\d+))?/,
];

/** Parses program errors, from their text or else their command, and the operator's statements of failure. */
export function parseFailures({ command, lines, isTold }: Piece): readonly FailureFact[] {
  return lines.flatMap((line, index): readonly FailureFact[] => {
    if (isTold)
      return line.text
        .split(/[.;] /)
        .filter((sentence) => FAILED_IN_WORDS.test(sentence))
        .flatMap((sentence) =>
          hostAddressesIn(sentence.slice(sentence.search(/\b(?:reach|ping|connect|access|resolve)/) + 1)),
        )
        .map((ip) => ({ line, ip, port: null }));
    if (!FAILED.test(line.text) || /^unreachable |\bREJECT\b|reject with/.test(line.text)) return [];
    // One piece may hold several pings.
    const pinged = /^--- ([\d.]+) ping statistics/.exec(lines[index - 1]?.text ?? "")?.[1];
    const [
      ,
      address = pinged ?? targetOf(line) ?? "",
      port = /\d[: ](\d{2,5})(?:\/|$)/.exec(command)?.[1] ?? null,
    ] = CONTACTED.map((each) => each.exec(line.text)).find((found) => found !== null) ?? [];
    const ip = parseIPv4(address);
    return ip === null || isLoopbackIp(ip) ? [] : [{ line, ip, port }];
  });
}

/** The target address of the `ping` or `traceroute` that printed a line. A command that sets a route contacts none of its addresses. */
export function targetOf({ piece }: Line): string | undefined {
  if (/\b(?:route|ro?) (?:add|replace|change|del)/.test(piece.command)) return undefined;
  return (piece.lines[0]?.text.match(/^(?:PING|traceroute to) \S+ \(.*?\)/)?.[0] ?? piece.command)
    .match(/(?:\d{1,3}\.){3}\d{1,3}/g)
    ?.at(-1);
}
