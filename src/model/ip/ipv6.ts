declare const brand: unique symbol;

/** An IPv6 address in the form of RFC 5952. As text it works with `===`, as a key and in JSON. */
export type IPv6 = string & { readonly [brand]: "IPv6" };

const GROUPS = 8;

/**
 * Reads an address as inet_pton(3) does: groups of up to four hex digits, one `::` at most, and a dotted quad for the last two groups.
 *
 * @example parseIPv6("FD00:0::01") // "fd00::1"
 * @returns null where the text is anything else, one with a zone (`fe80::1%eth0`) too.
 */
export function parseIPv6(text: string): IPv6 | null {
  if (!text.includes(":")) return null;
  // Files mostly have the canonical form, and each is read several times.
  if (PARSED.has(text as IPv6)) return text as IPv6;
  const groups = readGroups(withoutQuad(text));
  if (groups === null) return null;
  const address = writeGroups(groups);
  if (!PARSED.has(address)) keepNumbers(address, groups);
  return address;
}

/** The same text with its dotted quad, if any, as two groups. */
function withoutQuad(text: string): string {
  const match = /^(.*:)(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/.exec(text);
  if (match === null) return text;
  const octets = match.slice(2);
  if (octets.some((octet) => Number(octet) > 255 || /^0\d/.test(octet))) return "";
  const [a, b, c, d] = octets.map(Number) as [number, number, number, number];
  return `${match[1]}${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`;
}

function readGroups(text: string): readonly number[] | null {
  const [head = "", tail, more] = text.split("::");
  if (more !== undefined) return null;
  const [first, last] = [head, tail ?? ""].map((part) => (part === "" ? [] : part.split(":")));
  const written = [...(first ?? []), ...(last ?? [])];
  const missing = GROUPS - written.length;
  if (tail === undefined ? missing !== 0 : missing < 1) return null;
  if (!written.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return null;
  const zeros = Array.from({ length: missing }, () => "0");
  return [...(first ?? []), ...zeros, ...(last ?? [])].map((group) => Number.parseInt(group, 16));
}

/** The address with these 128 bits. */
export function ipv6(bits: bigint): IPv6 {
  const groups: number[] = [];
  for (const shift of [96n, 64n, 32n, 0n]) {
    const word = Number((bits >> shift) & 0xffffffffn);
    groups.push(word >>> 16, word & 0xffff);
  }
  return writeGroups(groups);
}

interface Numbers {
  readonly groups: readonly number[];
  readonly bits: bigint;
  /** By prefix length, as far as they were asked for. */
  readonly networks: Map<number, IPv6>;
}

/** Walks compare the same few addresses millions of times. */
const PARSED = new Map<IPv6, Numbers>();

/** `watch` meets new addresses for as long as it runs. */
const MAX_PARSED = 65_536;

/** The eight groups and the 128 bits of an address. */
export function numbersOf(address: IPv6): Numbers {
  return PARSED.get(address) ?? keepNumbers(address, readGroups(address) ?? []);
}

function keepNumbers(address: IPv6, groups: readonly number[]): Numbers {
  if (PARSED.size >= MAX_PARSED) PARSED.clear();
  const parsed = {
    groups,
    networks: new Map(),
    bits: groups.reduce((sum, group) => (sum << 16n) | BigInt(group), 0n),
  };
  PARSED.set(address, parsed);
  return parsed;
}

/** `networkPart` for IPv6. */
export function networkOfIPv6(address: IPv6, length: number): IPv6 {
  const { bits, networks } = numbersOf(address);
  const network = networks.get(length) ?? ipv6(bits & (-1n << BigInt(128 - length)));
  networks.set(length, network);
  return network;
}

/** The longest run of zero groups is `::`; RFC 5952, 4.2. */
function writeGroups(groups: readonly number[]): IPv6 {
  const run = longestZeros(groups);
  const write = (some: readonly number[]): string => some.map((group) => group.toString(16)).join(":");
  if (run.length < 2) return write(groups) as IPv6;
  return `${write(groups.slice(0, run.start))}::${write(groups.slice(run.start + run.length))}` as IPv6;
}

function longestZeros(groups: readonly number[]): { readonly start: number; readonly length: number } {
  let best = { start: 0, length: 0 };
  for (let start = 0; start < groups.length; start += 1) {
    let end = start;
    while (groups[end] === 0) end += 1;
    if (end - start > best.length) best = { start, length: end - start };
  }
  return best;
}

/** An address with the length of its prefix. */
export interface IPv6Cidr {
  readonly address: IPv6;
  readonly length: number;
}

/** Reads `fd00::1/64`; an address alone has the length 128. */
export function parseIPv6Cidr(text: string): IPv6Cidr | null {
  const [, bare = "", digits = "128"] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const address = parseIPv6(bare);
  return address === null || Number(digits) > 128 ? null : { address, length: Number(digits) };
}

/** Writes the network that an address is in, `fd00::/64`. */
export function formatIPv6Network({ address, length }: IPv6Cidr): string {
  const below = BigInt(128 - length);
  return `${ipv6((numbersOf(address).bits >> below) << below)}/${length}`;
}

/** fe80::/10; RFC 4291, 2.5.6. */
export function isLinkLocalIPv6(address: IPv6): boolean {
  return /^fe[89ab].:/.test(address);
}

/** Whether a host can have this address beyond its link: it is not link-local, multicast or below 2000::. */
export function isRoutableIPv6(address: IPv6): boolean {
  return /^(?!ff)[2-9a-f]\w{3}:/.test(address) && !isLinkLocalIPv6(address);
}
