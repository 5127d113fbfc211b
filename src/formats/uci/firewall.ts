import {
  type ChainWriter,
  combine,
  ESTABLISHED,
  forBothFamilies,
  INVALID,
  openChain,
  type RuleDraft,
  sayOfRules,
} from "#formats/netfilter/index.js";
import { startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  isAtLeast,
} from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import {
  isFalse,
  isTrue,
  optionValue,
  type UciDocument,
  type UciSection,
  type UciValue,
} from "./document.js";
import { includeInChains, includeOthers } from "./firewall-includes.js";
import { convertMasquerade, convertNat, convertRedirect, isMasquerading } from "./firewall-nat.js";
import type { FirewallZone, Fw4 } from "./firewall-reading.js";
import { convertFilterRule, convertForwarding, isZone, verdictOf } from "./firewall-rules.js";
import { textOf } from "./firewall-tests.js";
import { readNetworks, readSet, readZone } from "./firewall-zones.js";
import { say } from "./messages.js";

/** The rules that fw4 generates from /etc/config/firewall, with its chain names and order; firewall4, templates/ruleset.uc. */
export function convertFirewall(
  document: UciDocument,
  network: UciDocument,
  tree: ConfigurationTree,
): HostConfiguration {
  return {
    ...emptyConfiguration(),
    ...forBothFamilies((family) => convertFor(family, document, network, tree)),
  };
}

function convertFor(
  family: Family,
  document: UciDocument,
  network: UciDocument,
  tree: ConfigurationTree,
): RuleDraft {
  const { file } = document;
  const draft: RuleDraft = { rules: [], issues: [...document.issues] };
  const all = (type: string): readonly UciSection[] =>
    document.sections.filter(
      (each) => each.type === type && !isFalse(each, "enabled") && isFor(family, each),
    );
  const networks = readNetworks(network, family);
  const zones = all("zone")
    .map((section) => readZone(section, { networks, family }))
    .filter(({ name }) => /^[\w.-]+$/.test(name));
  const sets = new Map(
    all("ipset").map((section) => [textOf(section, "name"), readSet(draft, section, family)]),
  );
  const fw4: Fw4 = {
    draft,
    family,
    networks,
    sets,
    zones: new Map(zones.toReversed().map((zone) => [zone.name, zone])),
  };
  const usable = (type: string): readonly UciSection[] =>
    all(type).filter((section) => hasItsZones(fw4, section));
  const defaults = all("defaults")[0] ?? { type: "defaults", name: null, options: [], source: startOf(file) };
  const { source } = defaults;
  const includes = { draft, family, tree, file, sections: all("include") };
  const base = (hook: string): ChainWriter => openChain(draft, "filter", hook.toUpperCase(), source);
  base("input").add(source, "-i lo -j ACCEPT");
  base("output").add(source, "-o lo -j ACCEPT");
  includeInChains(includes, "prepend");
  const states = [
    `${ESTABLISHED} -j ACCEPT`,
    ...(isTrue(defaults, "drop_invalid") ? [`${INVALID} -j DROP`] : []),
  ];
  for (const hook of HOOKS) base(hook).add(source, ...states);
  const redirected = convertSections(fw4, usable);
  const own = zones.filter((zone) => fw4.zones.get(zone.name) === zone);
  for (const zone of own) enterZone(fw4, zone, redirected);
  includeInChains(includes, "append");
  for (const zone of own) endZone(fw4, zone, defaults);
  for (const hook of HOOKS)
    base(hook).add(policyOf(defaults, hook).source, verdictOf(policyOf(defaults, hook).text));
  includeOthers(includes);
  // Only fw3 knows this option.
  if (
    family !== IPV4 &&
    isTrue(defaults, "disable_ipv6") &&
    isAtLeast(tree.host, "openwrt", "22.03") !== true
  )
    draft.issues.push(sayOfRules.ofIpv6(source, "disable_ipv6"));
  return draft;
}

const HOOKS = ["input", "forward", "output"];

/** Without `family`, a set is for IPv4, and so is a translation that has no IPv6 address. */
function isFor(family: Family, section: UciSection): boolean {
  const stated = textOf(section, "family");
  if (family === IPV4) return !stated.endsWith("6");
  if (stated !== "") return !/^inet$|4/.test(stated);
  if (section.type !== "redirect" && section.type !== "nat") return section.type !== "ipset";
  return ["src_ip", "src_dip", "dest_ip", "snat_ip"].some((name) => textOf(section, name).includes(":"));
}

function hasItsZones({ zones, draft }: Fw4, section: UciSection): boolean {
  const missing = [textOf(section, "src"), textOf(section, "dest")].find(
    (name) => isZone(name) && !zones.has(name),
  );
  if (missing !== undefined) draft.issues.push(say.unknownZone(section, missing));
  return missing === undefined;
}

/** Rules precede forwardings, regardless of their position in the file. */
function convertSections(fw4: Fw4, all: (type: string) => readonly UciSection[]): ReadonlySet<FirewallZone> {
  for (const section of all("rule")) convertFilterRule(fw4, section);
  for (const section of all("forwarding")) convertForwarding(fw4, section);
  const redirected = new Set(all("redirect").flatMap((section) => convertRedirect(fw4, section)));
  for (const section of all("nat")) convertNat(fw4, section);
  return redirected;
}

function policyOf(defaults: UciSection, hook: string): UciValue {
  return optionValue(defaults, hook) ?? { text: "drop", source: defaults.source };
}

function enterZone(fw4: Fw4, zone: FirewallZone, redirected: ReadonlySet<FirewallZone>): void {
  const { name, from, to } = zone;
  const { source } = zone.section;
  const enter = (table: string, hook: string, chain: string, tests: readonly string[]): ChainWriter => {
    openChain(fw4.draft, table, hook, source).add(source, ...combine(tests, `-j ${chain}_${name}`));
    return openChain(fw4.draft, table, `${chain}_${name}`, source);
  };
  const translated = redirected.has(zone) ? ["-m conntrack --ctstate DNAT -j ACCEPT"] : [];
  enter("filter", "INPUT", "input", from).add(source, ...translated);
  enter("filter", "FORWARD", "forward", from).add(source, ...translated);
  enter("filter", "OUTPUT", "output", to);
  enter("nat", "PREROUTING", "dstnat", from);
  enter("nat", "POSTROUTING", "srcnat", to);
  convertMasquerade(fw4, zone);
}

/** A zone's `forward` applies between its own links; traffic that leaves the zone falls through to the defaults. */
function endZone({ draft, family }: Fw4, { name, section, to }: FirewallZone, defaults: UciSection): void {
  const chain = (prefix: string): ChainWriter =>
    openChain(draft, "filter", `${prefix}_${name}`, section.source);
  if (isMasquerading(section, family) && !isTrue(section, "masq_allow_invalid"))
    chain("accept_to").add(section.source, ...combine(to, `${INVALID} -j DROP`));
  for (const verdict of ["accept", "reject", "drop"])
    chain(`${verdict}_to`).add(section.source, ...combine(to, verdictOf(verdict)));
  for (const hook of HOOKS) {
    const { text, source } = optionValue(section, hook) ?? policyOf(defaults, hook);
    chain(hook).add(source, verdictOf(text, hook === "input" ? "" : name));
  }
}
