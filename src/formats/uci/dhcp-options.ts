import { matchesGlob } from "#formats/reading/index.js";
import type { DhcpReservation } from "#model/index.js";
import {
  type Ip,
  type Mac,
  parseCidr,
  parseIPv4,
  parseNetmask,
  prefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { optionValue, optionValues, type UciSection } from "./document.js";

/** The settings that a lease provides in addition to its address. */
export type LeaseOptions = Pick<DhcpReservation, "length" | "gateway" | "routes">;

/** One `dhcp_option` that bears on routing, with the tags that a client needs for it. */
export interface DhcpOption {
  readonly code: number;
  readonly tags: readonly string[];
  readonly values: readonly string[];
}

/** The tags of one request: its own, that of its pool, and those that depend on what the client sends. */
export interface ClientTags {
  readonly own: ReadonlySet<string>;
  readonly pool: string;
  readonly open: ReadonlySet<string>;
}

const [NETMASK, ROUTER, CLASSFUL_ROUTES, ROUTES, MICROSOFT_ROUTES] = [1, 3, 33, 121, 249];
const CODES: ReadonlyMap<string, number> = new Map([
  ...[NETMASK, ROUTER, CLASSFUL_ROUTES, ROUTES, MICROSOFT_ROUTES].map((code) => [`${code}`, code] as const),
  ["option:netmask", NETMASK],
  ["option:router", ROUTER],
  ["option:static-route", CLASSFUL_ROUTES],
  ["option:classless-static-route", ROUTES],
]);

/** Sections that tag a client by what it sends. */
const CLASSIFIERS = ["vendorclass", "userclass", "circuitid", "remoteid", "subscrid", "match"];
/** The order in which /etc/init.d/dnsmasq writes the sections. */
const ORDER = ["dnsmasq", "host", "boot", "mac", "tag", ...CLASSIFIERS, "dhcp"];

/** The options of a file in the order of dnsmasq's configuration. */
export function readDhcpOptions(sections: readonly UciSection[]): readonly DhcpOption[] {
  return ORDER.flatMap((type) => sections.filter((section) => section.type === type)).flatMap((section) => {
    const tag = tagOf(section);
    if (!isWritten(section, tag)) return [];
    const words = ["dhcp_option", "dhcp_option_force"].flatMap((name) => optionValues(section, name));
    return words.flatMap(({ text }) => parseOption(tag === null ? text : `tag:${tag},${text}`) ?? []);
  });
}

/** Only `dnsmasq` and `boot` have options for all clients, and a `boot` without a file has none. */
function isWritten(section: UciSection, tag: string | null): boolean {
  if (section.type === "boot") return optionValue(section, "filename") !== null;
  return tag !== null || section.type === "dnsmasq";
}

/** The tag that a section gives its options. */
export function tagOf(section: UciSection): string | null {
  if (section.type === "tag") return section.name;
  const given =
    optionValue(section, "networkid") ?? (section.type === "dhcp" ? optionValue(section, "interface") : null);
  return given?.text ?? null;
}

function parseOption(text: string): DhcpOption | null {
  const words = text.split(",").map((word) => word.trim());
  const at = words.findIndex((word) => /^(?:\d+$|(?:option6?|vendor|encap|vi-encap):)/.test(word));
  const code = CODES.get(words[at]?.toLowerCase() ?? "");
  if (code === undefined) return null;
  const tags = words.slice(0, at).map((word) => word.replace(/^(?:tag|net):/, "").replace(/^#/, "!"));
  return { code, tags, values: words.slice(at + 1).filter((word) => word !== "") };
}

/** The tags that a file's sections assign to a client with one of these MAC addresses, and those that they may assign. */
export function classify(
  sections: readonly UciSection[],
  macs: readonly Mac[],
): { readonly sure: readonly string[]; readonly open: readonly string[] } {
  const tagsOf = (isWanted: (section: UciSection) => boolean): readonly string[] =>
    sections.filter(isWanted).flatMap((section) => tagOf(section) ?? []);
  const fits = (section: UciSection) => (mac: Mac) =>
    matchesGlob(optionValue(section, "mac")?.text.toLowerCase() ?? "", mac);
  return {
    sure: tagsOf((section) => section.type === "mac" && macs.length > 0 && macs.every(fits(section))),
    open: tagsOf((section) =>
      section.type === "mac"
        ? macs.length === 0 || macs.some(fits(section))
        : CLASSIFIERS.includes(section.type),
    ),
  };
}

/**
 * The options that dnsmasq sends to a client. Precedence: its own tags, then its pool, then global options; on a tie the last wins
 * (dhcp-common.c, option_filter).
 */
export function chooseOptions(options: readonly DhcpOption[], tags: ClientTags): LeaseOptions {
  const isOpen = (tag: string): boolean => tags.open.has(tag) && !tags.own.has(tag);
  if (options.some((option) => option.tags.some((tag) => isOpen(tag.replace(/^!/, "")))))
    return { routes: "unread" };
  const sentFor = (has: (tag: string) => boolean): readonly DhcpOption[] =>
    options.filter((option) => option.tags.every((tag) => (tag[0] === "!" ? !has(tag.slice(1)) : has(tag))));
  const all = sentFor((tag) => tags.own.has(tag) || tag === tags.pool);
  const own = new Set(sentFor((tag) => tags.own.has(tag)));
  const rank = (option: DhcpOption): number => (option.tags.length === 0 ? 0 : own.has(option) ? 2 : 1);
  const ranked = [...all].sort((a, b) => rank(a) - rank(b));
  return toLease(new Map(ranked.map(({ code, values }) => [code, values])));
}

function toLease(sent: ReadonlyMap<number, readonly string[]>): LeaseOptions {
  const [mask] = sent.get(NETMASK) ?? [];
  const length = mask === undefined ? undefined : parseNetmask(mask);
  const [router] = sent.get(ROUTER) ?? ["0.0.0.0"];
  const gateway = router === undefined ? null : parseIPv4(router);
  const isUnread = length === null || (router !== undefined && gateway === null);
  const routes = isUnread ? "unread" : routesOf(sent);
  return {
    ...(length === undefined || length === null ? {} : { length }),
    // dnsmasq(8): 0.0.0.0 stands for the server itself.
    ...(gateway === UNSPECIFIED ? {} : { gateway }),
    ...(routes === undefined ? {} : { routes }),
  };
}

/** Clients differ in how they interpret the two older route options. */
function routesOf(sent: ReadonlyMap<number, readonly string[]>): LeaseOptions["routes"] {
  const words = sent.get(ROUTES) ?? [];
  if (words.length === 0)
    return sent.has(CLASSFUL_ROUTES) || sent.has(MICROSOFT_ROUTES) ? "unread" : undefined;
  const routes = [];
  for (let at = 0; at < words.length; at += 2) {
    const network = parseCidr(words[at] ?? "");
    const gateway: Ip | null = parseIPv4(words[at + 1] ?? "");
    if (network === null || gateway === null) return "unread";
    routes.push({
      destination: prefix(network.address, network.length),
      gateway: gateway === UNSPECIFIED ? null : gateway,
    });
  }
  return routes;
}
