import { formatIp, isIPv6, parseIp } from "./ip.js";
import type { Ip } from "./ipv4.js";

/** An address in a longer text. */
interface WrittenIp {
  readonly ip: Ip;
  readonly text: string;
  readonly start: number;
}

/** A label such as `IP:` may precede an IPv6 address, but another group may not. */
const CANDIDATES =
  /(?<![\w.])(?:\d{1,3}(?:\.\d{1,3}){3}(?![\w.])|(?<!(?<!\w)[\da-f]{0,4}:)(?:[\da-f]{0,4}:){2,8}[\da-f]{0,4}(?![\w:]|\.\d))/gi;

/** The addresses of both families in a text, in order. */
export function findIps(text: string): readonly WrittenIp[] {
  return [...text.matchAll(CANDIDATES)].flatMap(({ 0: written, index }) => {
    const ip = parseIp(written);
    return ip === null ? [] : { ip, text: written, start: index };
  });
}

/** Replaces addresses in a text. One for which `next` returns undefined keeps its spelling. */
export function replaceIps(text: string, next: (ip: Ip) => Ip | undefined): string {
  return text.replace(CANDIDATES, (written) => {
    const ip = parseIp(written);
    const to = ip === null ? undefined : next(ip);
    return to === undefined ? written : formatIp(to);
  });
}

/** The text with each address as `ip` writes it. */
export function canonicalIps(text: string): string {
  return replaceIps(text, (ip) => ip);
}

/**
 * A word, and its variants with each spelling that a text has for the word's IPv6 address.
 *
 * @example spellingsIn("via FD00:0::1", "fd00::1/64") // ["fd00::1/64", "FD00:0::1/64"]
 */
export function spellingsIn(text: string, word: string): readonly string[] {
  const own = findIps(word).find(({ ip }) => isIPv6(ip));
  if (own === undefined) return [word];
  const others = findIps(text).filter(({ ip }) => ip === own.ip);
  return [...new Set([word, ...others.map((other) => word.replace(own.text, other.text))])];
}
