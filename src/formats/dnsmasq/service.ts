import { parseServedOption, type Source, type StatedDnsmasq } from "#model/index.js";
import { contains, type Ip, parseIPv4, parsePrefix, UNSPECIFIED } from "#model/ip/index.js";
import type { DnsmasqRange } from "./entries.js";
import type { DnsmasqSetting } from "./parse.js";
import { hasAll, type TagRules, type Tags, tagsOf } from "./tags.js";

/** The options that give dnsmasq more names than its records and `/etc/hosts`. */
const MORE_NAMES = /^(?:addn-hosts|hostsdir|cname|interface-name|synth-domain|dynamic-host|conf-script)$/;

/** Reads where dnsmasq listens, where its names come from, and what the clients of each range get. */
export function readService(
  settings: readonly DnsmasqSetting[],
  ranges: readonly DnsmasqRange[],
  rules: TagRules,
): StatedDnsmasq {
  const all = (pattern: RegExp) => settings.filter(({ name }) => pattern.test(name));
  const valuesOf = (pattern: RegExp): readonly string[] => all(pattern).flatMap(({ fields }) => fields);
  const servesDns = (valuesOf(/^port$/).at(-1) ?? "53") === "53";
  const options = all(/^dhcp-option(?:-force)?$/);
  const told = ranges.flatMap((range) => {
    const { first: client, source } = range;
    const anyone = { needs: [], sets: [], macs: [], name: null, ip: null, isIgnored: false, source };
    const tags = tagsOf(rules, anyone, range, range.sets);
    const find = (names: RegExp) => findOption(options, names, tags);
    // Without an option, dnsmasq names itself.
    const addressesOf = ({ values }: Option, usual: readonly Ip[]): readonly Ip[] =>
      values?.flatMap((value) => parseIPv4(value) ?? []) ?? usual;
    const [dns, router] = [find(/^(?:6|option:dns-server)$/i), find(/^(?:3|option:router)$/i)];
    if (dns === null) return [];
    const routes = find(/^(?:121|option:classless-static-route)$/i)?.values;
    const domains = [/^(?:119|option:domain-search)$/i, /^(?:15|option:domain-name)$/i].map(find);
    const search = domains.find((each) => each?.values)?.values ?? findDomain(all(/^domain$/), client);
    return {
      client,
      servers: addressesOf(dns, servesDns ? [UNSPECIFIED] : []),
      ...(router !== null && routes === null && { routers: addressesOf(router, [UNSPECIFIED]) }),
      ...(routes?.[0]?.includes("/") && {
        gateways: parseServedOption(["121", ...routes], source).flatMap(({ addresses }) => addresses),
      }),
      search: search.map((domain) => domain.toLowerCase()),
      source: dns.source ?? source,
    };
  });
  const forwardsDomains = valuesOf(/^(?:server|local)$/).some((value) => /^\/.+\/./.test(value));
  return {
    links: valuesOf(/^interface$/),
    addresses: valuesOf(/^listen-address$/),
    exceptLinks: valuesOf(/^except-interface$/),
    noDhcpLinks: valuesOf(/^no-dhcp(?:v4)?-interface$/),
    servesDns,
    domains: all(/^domain$/).flatMap(({ fields }) => fields[0]?.toLowerCase() ?? []),
    hostsFile:
      all(/^no-hosts$/).length > 0 ? "none" : all(/^expand-hosts$/).length > 0 ? "expanded" : "plain",
    hasMoreNames: forwardsDomains || all(MORE_NAMES).length > 0,
    told,
  };
}

/** `values` is null if no line sets the option. */
interface Option {
  readonly values: readonly string[] | null;
  readonly source?: Source;
}

/** An option with tags wins over one without. null if the tags of a range do not decide it. */
function findOption(options: readonly DnsmasqSetting[], names: RegExp, tags: Tags): Option | null {
  const fitting = options.flatMap(({ fields, source }) => {
    const at = fields.findIndex((field) => /^(?:\d+$|(?:option6?|vendor|encap|vi-encap):)/.test(field));
    if (!names.test(fields[at] ?? "")) return [];
    const needs = fields.slice(0, at).map((field) => field.replace(/^(?:tag|net):/, ""));
    const values = fields.slice(at + 1).filter((value) => value !== "");
    return hasAll(tags, needs) === false ? [] : { needs, values, source };
  });
  const tagged = fitting.filter(({ needs }) => needs.length > 0);
  const [option, ...others] = tagged.length > 0 ? tagged : fitting;
  if (option === undefined) return { values: null };
  return others.length === 0 && hasAll(tags, option.needs) === true ? option : null;
}

/** A `domain` for the client's subnet wins over one for all. */
function findDomain(domains: readonly DnsmasqSetting[], client: Ip): readonly string[] {
  const own = domains.find(({ fields: [, scope = ""] }) => {
    const network = scope.includes("/") ? parsePrefix(scope) : null;
    return network !== null && contains(network, client);
  });
  return (own ?? domains.findLast(({ fields }) => fields.length === 1))?.fields.slice(0, 1) ?? [];
}
