import {
  broadcastOf,
  type Cidr,
  type Family,
  familyOf,
  formatIp,
  IPV6,
  isIPv6,
  maskOf,
  parseIPv4,
  parseIPv6,
} from "#model/ip/index.js";
import type { Old } from "./network-editor.js";
import {
  countingEntry,
  entriesOf,
  type PlacedEntry,
  type Section,
  type SectionEntry,
  setEntry,
} from "./sections.js";
import type { Proposal } from "./text.js";

/** Writes a prefix length as `like` is written: a dotted netmask, or a number. */
export function formatLength(length: number, like: string): string {
  return like.includes(".") ? formatIp(maskOf(length)) : String(length);
}

/** The entries of a key that hold an address of a family without a length: they take the `netmask` of their section. */
export function bareEntries(section: Section, key: string, family: Family): readonly SectionEntry[] {
  return entriesOf(section, key).filter(
    ({ value }) => (family === IPV6 ? parseIPv6 : parseIPv4)(value) !== null,
  );
}

/**
 * Replaces the address in a section that may have `netmask` and `broadcast`. A bare address stays bare and the netmask changes, unless
 * another bare address uses that netmask too.
 *
 * @param form how the address is written if it is not bare, and whether the netmask applies even then.
 */
export function replaceAddress(
  old: Old<PlacedEntry, Cidr>,
  to: Cidr,
  form: { readonly withLength: string; readonly isMaskRead: boolean },
): Proposal {
  const { section, entry, from } = old;
  const netmask = countingEntry(section, "netmask");
  const bare = bareEntries(section, entry.key, familyOf(to.address));
  const isResized = from.length !== to.length;
  const staysBare = netmask !== null && bare.includes(entry) && (!isResized || bare.length === 1);
  const hasNewMask = netmask !== null && isResized && (staysBare || form.isMaskRead);
  return [
    ...setEntry(entry, staysBare ? formatIp(to.address) : form.withLength),
    ...(hasNewMask ? setEntry(netmask, formatLength(to.length, netmask.value)) : []),
    ...followBroadcast(old, to, "broadcast"),
  ];
}

/** Updates the broadcast address if it matched the old address and the new address has one (up to /30). */
export function followBroadcast({ section, from }: Old<PlacedEntry, Cidr>, to: Cidr, key: string): Proposal {
  if (isIPv6(to.address)) return [];
  const textOf = ({ address, length }: Cidr): string => formatIp(broadcastOf(address, length));
  return entriesOf(section, key)
    .filter(({ value }) => value === textOf(from) && to.length <= 30)
    .flatMap((entry) => setEntry(entry, textOf(to)));
}
