import { parseServedOption, type StatedDnsmasq } from "#model/index.js";
import { UNSPECIFIED } from "#model/ip/index.js";
import type { DnsmasqRange } from "./entries.js";
import type { DnsmasqSetting } from "./parse.js";
import { hasAll, type TagRules, tagsOf } from "./tags.js";

/** Reads where dnsmasq listens, and the DNS servers that the clients of each range get. */
export function readService(
  settings: readonly DnsmasqSetting[],
  ranges: readonly DnsmasqRange[],
  rules: TagRules,
): StatedDnsmasq {
  const valuesOf = (pattern: RegExp): readonly string[] =>
    settings.flatMap(({ name, fields }) => (pattern.test(name) ? fields : []));
  const servesDns = (valuesOf(/^port$/).at(-1) ?? "53") === "53";
  const options = settings.flatMap(({ name, fields, source }) => {
    const [answer] = /^dhcp-option(?:-force)?$/.test(name) ? parseServedOption(fields, source) : [];
    const at = fields.findIndex((field) => /^(?:6|option:dns-server)$/i.test(field));
    const needs = fields.slice(0, at).map((field) => field.replace(/^(?:tag|net):/, ""));
    return answer?.kind === "dns" ? { needs, servers: answer.addresses, source } : [];
  });
  const told = ranges.flatMap((range) => {
    const { first: client, source } = range;
    const anyone = { needs: [], sets: [], macs: [], name: null, ip: null, isIgnored: false, source };
    const tags = tagsOf(rules, anyone, range, range.sets);
    const fitting = options.filter(({ needs }) => hasAll(tags, needs) !== false);
    const tagged = fitting.filter(({ needs }) => needs.length > 0);
    // An option with tags wins over one without. Without any, dnsmasq names itself.
    const [option = { needs: [], servers: servesDns ? [UNSPECIFIED] : [], source }, ...others] =
      tagged.length > 0 ? tagged : fitting;
    const isKnown = others.length === 0 && hasAll(tags, option.needs) === true;
    return isKnown ? { client, servers: option.servers, source: option.source } : [];
  });
  return {
    links: valuesOf(/^interface$/),
    addresses: valuesOf(/^listen-address$/),
    exceptLinks: valuesOf(/^except-interface$/),
    noDhcpLinks: valuesOf(/^no-dhcp(?:v4)?-interface$/),
    servesDns,
    told,
  };
}
