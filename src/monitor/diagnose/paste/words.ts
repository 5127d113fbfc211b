import {
  commonLength,
  type Ip,
  LIMITED_BROADCAST,
  type Mac,
  type Prefix,
  parseIPv4,
  parseMac,
  parsePrefix,
  UNSPECIFIED,
} from "#model/ip/index.js";

/** The word after a keyword, as `ip` prints its attributes. */
export function behind(keyword: string, text: string): string | null {
  const words = text.split(" ");
  const at = words.indexOf(keyword);
  return at < 0 ? null : (words[at + 1] ?? null);
}

/** The IPv4 addresses in a text, in order, including those followed by a port or prefix length. */
export function addressesIn(text: string): readonly Ip[] {
  return (text.match(/(?<![\d.])\d{1,3}(?:\.\d{1,3}){3}(?!\d)/g) ?? []).flatMap(
    (each) => parseIPv4(each) ?? [],
  );
}

/** The same without those that stand for a network or a mask. */
export function hostAddressesIn(text: string): readonly Ip[] {
  return addressesIn(text.replace(/\.\d+\/\d+/g, "")).filter(
    (ip) => ip !== UNSPECIFIED && commonLength(ip, LIMITED_BROADCAST) < 8,
  );
}

/** The addresses and networks of a text as they are written, without masks, broadcast addresses and 0.0.0.0. */
export function cidrsIn(text: string): readonly string[] {
  const found = text.match(
    /(?<![\d.]|brd |broadcast )(?!0\.|255\.)\d{1,3}(?:\.\d{1,3}){3}(?:\/\d\d?)?(?!\d)/g,
  );
  return (found ?? []).filter((each) => addressesIn(each).length > 0);
}

/** The networks of a text that are written with a length. */
export function prefixesIn(text: string): readonly Prefix[] {
  return (text.match(/(?<![\d.])\d{1,3}(?:\.\d{1,3}){3}\/\d{1,2}/g) ?? []).flatMap(
    (each) => parsePrefix(each) ?? [],
  );
}

const MAC =
  /(?<![\da-f]|[\da-f]{2}:)[\da-f]{2}(?::[\da-f]{2}){5}(?!:?[\da-f])|(?<![\w.-])(?:[\da-f]{2}(?:-[\da-f]{2}){5}|[\da-f]{4}(?:\.[\da-f]{4}){2})(?![\w-])/gi;

/** The MAC addresses in a text that a link could own, including Windows and switch notation. */
export function macsIn(text: string): readonly Mac[] {
  return (text.match(MAC) ?? [])
    .flatMap((each) => parseMac(each.replace(/\W/g, "").replace(/..\B/g, "$&:")) ?? [])
    .filter((each) => each !== "00:00:00:00:00:00" && each !== "ff:ff:ff:ff:ff:ff");
}

/** Phrases that people use for things on different nodes. */
export const APART =
  /\b(?:other|another|across|between|different|cross|inter|remote)\W(?:\w+ )?(?:nodes?|hosts?|workers?)/i;
