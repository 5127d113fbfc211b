import { issueIn } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import {
  contains,
  IPV6,
  type Ip,
  type Mac,
  parseIPv4,
  parseMac,
  parseNetmask,
  prefix,
} from "#model/ip/index.js";
import { say } from "./messages.js";
import { type DnsmasqSetting, refuse } from "./parse.js";

/** The tags that a line requires, each optionally with `!`, and those that it sets. */
export interface Tagged {
  readonly needs: readonly string[];
  readonly sets: readonly string[];
  readonly source: Source;
}

/** A `dhcp-range` of IPv4. */
export interface DnsmasqRange extends Tagged {
  readonly first: Ip;
  /** null: the range serves only reservations. */
  readonly last: Ip | null;
  /** null: the prefix length of the server's own address. */
  readonly length: number | null;
}

/** A `dhcp-host`. */
export interface Client extends Tagged {
  readonly macs: readonly Mac[];
  readonly name: string | null;
  readonly ip: Ip | null;
  readonly isIgnored: boolean;
}

/** A `dhcp-option` for the mask, the router or classless routes. */
export interface DnsmasqOption extends Tagged {
  readonly code: number;
  readonly values: readonly string[];
}

/** Extracts `tag:` and `set:` from the fields of a line. `net:` is an older spelling of either. */
export function splitTags(
  { fields, source }: DnsmasqSetting,
  net: "tag" | "set",
): Tagged & { readonly rest: readonly string[] } {
  const spelt = fields.map((field) => field.replace(/^net:/, `${net}:`));
  const behind = (word: string): readonly string[] =>
    spelt.flatMap((field) => (field.startsWith(word) ? field.slice(word.length) : []));
  return {
    needs: behind("tag:"),
    sets: behind("set:"),
    rest: spelt.filter((field) => !/^(?:tag|set):/.test(field)),
    source,
  };
}

/** Reads a `dhcp-range`; null for an IPv6, proxy or rejected range. */
export function parseRange(setting: DnsmasqSetting, issues: Issue[]): DnsmasqRange | null {
  const { rest, ...tags } = splitTags(setting, "set");
  const label = /[^\da-f.: ]/i.test(rest[0] ?? "") ? rest.slice(0, 1) : [];
  const [start = "", end = "", mask = ""] = rest.slice(label.length);
  if (tags.sets.length + label.length > 1) {
    issues.push(refuse(setting, "the range to set at most one tag", [...label, ...tags.sets].join()));
    return null;
  }
  if (start.includes(":")) issues.push(issueIn(IPV6, say.ipv6Range(setting.source, rest.join())));
  if (start.includes(":") || end === "proxy") return null;
  const [one, other] = [parseIPv4(start), end === "static" ? null : parseIPv4(end)];
  const length = mask.includes(".") ? parseNetmask(mask) : null;
  const isApart = one !== null && other !== null && length !== null && !contains(prefix(one, length), other);
  if (one === null || (other === null && end !== "static") || isApart) {
    issues.push(refuse(setting, "a start and end address in the same subnet", setting.fields.join()));
    return null;
  }
  const [first, last] = other !== null && other < one ? [other, one] : [one, other];
  return { ...tags, sets: [...tags.sets, ...label], first, last, length };
}

const HARDWARE = /^(?:0?1-)?((?:(?:[\da-f]{1,2}|\*):){5}(?:[\da-f]{1,2}|\*))$/i;

/** Reads a `dhcp-host`, whose fields may be in any order; null if it is rejected. */
export function parseClient(setting: DnsmasqSetting, issues: Issue[]): Client | null {
  const { rest, ...tags } = splitTags(setting, "set");
  const own = rest.filter((field) => !/^(?:id:|\[|\d+[smhdw]?$|infinite$|ignore$|$)/i.test(field));
  const hardware = own.flatMap(
    (field) =>
      HARDWARE.exec(field)?.[1]
        ?.toLowerCase()
        .replace(/\b\w\b/g, "0$&") ?? [],
  );
  const wrong = own.find((field) => !(field.includes(":") ? /^[\da-f*:-]+$/i : /^\w[\w.-]*$/).test(field));
  if (wrong !== undefined) {
    issues.push(refuse(setting, "a MAC address, an IP address or a name", wrong));
    return null;
  }
  return {
    ...tags,
    macs: hardware.flatMap((text) => parseMac(text) ?? []),
    name: own.findLast((field) => !field.includes(":") && parseIPv4(field) === null)?.split(".")[0] ?? null,
    ip: own.map(parseIPv4).findLast((ip) => ip !== null) ?? null,
    isIgnored: rest.includes("ignore"),
  };
}

const CODES = new Map(
  Object.entries({ "option:netmask": 1, "option:router": 3, "option:classless-static-route": 121 }),
);

/**
 * Reads a `dhcp-option`; null unless it sets the mask, router or classless routes. A field before its number is a tag, even without
 * `tag:`.
 */
export function parseOption({ fields, source }: DnsmasqSetting): DnsmasqOption | null {
  const at = fields.findIndex((field) => /^(?:\d+$|option6?:|vendor:|encap:|vi-encap:)/.test(field));
  const word = fields[at]?.toLowerCase() ?? "";
  const code = CODES.get(word) ?? Number(word);
  if (code !== 1 && code !== 3 && code !== 121) return null;
  const needs = fields.slice(0, at).map((field) => field.replace(/^(?:tag|net):/, ""));
  return { needs, sets: [], code, values: fields.slice(at + 1).filter((value) => value !== ""), source };
}
