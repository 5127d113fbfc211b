import { type Ip, parseIPv4 } from "#model/ip/index.js";
import type { Source } from "./issue.js";

/** What a DHCP or DNS server tells its clients. They ask again only after a run has ended, so no gate sees a wrong one. */
export interface ServedAnswer {
  readonly kind: "router" | "dns" | "record";
  /** The name of a record; empty for an option. */
  readonly name: string;
  /** Its IPv4 addresses. In an option, `0.0.0.0` is the server itself. */
  readonly addresses: readonly Ip[];
  readonly source: Source;
}

const KINDS: Readonly<Partial<Record<string, ServedAnswer["kind"]>>> = {
  3: "router",
  "option:router": "router",
  6: "dns",
  "option:dns-server": "dns",
};

/** Reads the fields of dnsmasq's `dhcp-option`, which OpenWrt passes on. Empty for other options, and for those of a vendor. */
export function parseServedOption(fields: readonly string[], source: Source): readonly ServedAnswer[] {
  const at = fields.findIndex((field) => /^(?:\d+$|(?:option6?|vendor|encap|vi-encap):)/.test(field));
  const [option = "", ...values] = fields.slice(at);
  // A client that gets classless routes ignores the router option, and takes their default route; RFC 3442.
  const isClassless = /^(?:121|option:classless-static-route)$/i.test(option);
  const words = isClassless ? values.filter((_, place) => values[place - 1]?.endsWith("/0")) : values;
  const kind = isClassless && words.length > 0 ? "router" : KINDS[option.toLowerCase()];
  const addresses = words.flatMap((word) => parseIPv4(word) ?? []);
  return kind === undefined ? [] : [{ kind, name: "", addresses, source }];
}

/** One record for each of the words that is a name, with those that are addresses. */
export function parseServedRecords(words: readonly string[], source: Source): readonly ServedAnswer[] {
  const addresses = words.flatMap((word) => parseIPv4(word) ?? []);
  return words
    .filter((word) => /^[a-z][\w.-]*$/i.test(word))
    .map((name) => ({ kind: "record", name: name.toLowerCase(), addresses, source }));
}
