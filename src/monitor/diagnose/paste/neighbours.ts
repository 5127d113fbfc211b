import type { Ip, Mac } from "#model/ip/index.js";
import type { Line, Piece } from "./pieces.js";
import { addressesIn, behind, macsIn } from "./words.js";

/** A host's mapping for an address, from its cache or from a reply that it has just received. */
export interface NeighbourFact {
  readonly line: Line;
  readonly ip: Ip;
  /** null if there was no reply. */
  readonly mac: Mac | null;
  readonly link: string;
  readonly isAnswer: boolean;
}

const CACHED =
  /^[\d.]+ (?:dev \S+ )?(?:lladdr |FAILED|INCOMPLETE)|\([\d.]+\) at |^[\d.]+ (?:ether|0x1|\(incomplete\)) |^[\d.]+ [\da-f-]{17} dynamic|^Internet [\d.]+ \S+ [\da-f.]{14} /;
const ANSWERED =
  /(?:reply from [\d.]+ \[|bytes from [\da-f:]{17} \(|Reply [\d.]+ is-at |"ip":"[\d.]+".*"responseMAC"|^[\d.]+ [\da-f:]{17}(?: |$)).*/i;

const MASKED =
  /(?<![\w:])(?=[\da-f:]{0,16}[x-z*])[\da-fx-z*]{2}(?::[\da-fx-z*]{2}){5}(?![\w:])|(?<=lladdr |is-at |\) at )<(?!incomplete)\w+>/i;

/** A neighbour whose MAC address the operator has fully or partly masked, so two that appear equal may differ. */
export interface MaskedFact {
  readonly line: Line;
  readonly ip: Ip;
  readonly mac: string;
}

/** Parses lines with one address followed by a masked MAC address. */
export function parseMasked({ lines }: Piece): readonly MaskedFact[] {
  return lines.flatMap((line) => {
    const found = MASKED.exec(line.text);
    const [ip, other] = found === null ? [] : addressesIn(line.text.slice(0, found.index));
    return found === null || ip === undefined || other !== undefined ? [] : [{ line, ip, mac: found[0] }];
  });
}

/** Reads `ip neigh`, `arp`, both programs called `arping`, `arp-scan`, and ARP replies in `tcpdump -n` and in MetalLB's log. */
export function parseNeighbours({ command, lines }: Piece): readonly NeighbourFact[] {
  return lines.flatMap((line) => {
    const answer = ANSWERED.exec(line.text)?.[0];
    if ((answer === undefined && !CACHED.test(line.text)) || MASKED.test(line.text)) return [];
    const text = answer ?? line.text;
    const [ip] = addressesIn(text);
    if (ip === undefined) return [];
    const last = / (?:ether|0x1) .* (\S+)$/.exec(text)?.[1];
    const link = behind("dev", text) ?? behind("on", text) ?? last ?? behind("dev", command) ?? "";
    return [{ line, ip, mac: macsIn(text)[0] ?? null, link, isAnswer: answer !== undefined }];
  });
}
