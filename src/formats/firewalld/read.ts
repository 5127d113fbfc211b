import {
  combine,
  forBothFamilies,
  icmpTests,
  openChain,
  parseAddressRange,
  type RuleDraft,
  sayOfRules,
  unreadTest,
} from "#formats/netfilter/index.js";
import { maskOutput, maskSecrets } from "#formats/secrets/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type FleetHost,
  type HostConfiguration,
  type ManagedLink,
} from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { writeChains } from "./chains.js";
import { type FirewalldReading, familyWord, holdsAddresses, isOfFamily, reportUnread } from "./matches.js";
import { fileOfZone, listMembers } from "./members.js";
import { findFirewalldFiles } from "./paths.js";
import { parseSetup } from "./setup.js";
import { attributeOf, childrenOf, type XmlElement } from "./xml.js";

/**
 * The rules that firewalld loads on a host: none unless the config directory has files of it. Only then is `listManaged` called. The
 * files are parsed as they are, and what is quoted from them is masked.
 */
export function readFirewalld(
  host: FleetHost,
  tree: ConfigurationTree,
  listManaged: () => readonly ManagedLink[] = () => [],
): HostConfiguration {
  const paths = findFirewalldFiles(host, tree);
  if (paths.size === 0) return emptyConfiguration();
  const setup = parseSetup(
    new Map([...paths].map(([at, file]) => [at, { file, text: tree.read(file) ?? "" }])),
  );
  const managed = listManaged();
  const { rules, issues } = forBothFamilies((family) => {
    const draft: RuleDraft = { rules: [], issues: [...setup.issues] };
    const reading = { setup, family, draft };
    checkSettings(reading);
    for (const [name, set] of setup.ipsets) writeSet(reading, name, set);
    writeChains({ ...reading, members: listMembers(reading, managed) });
    if (family === IPV6) writeSourceValidation(reading);
    if (setup.direct !== undefined) writeDirectRules(reading, setup.direct);
    return draft;
  });
  const masked = issues.map((issue) => ({ ...issue, message: maskOutput(issue.message) }));
  return { ...emptyConfiguration(), rules, issues: masked };
}

/** With the iptables backend, zones share their chains with other programs, in an order that no file gives. */
function checkSettings({ setup: { settings, zones, defaultZone }, draft }: FirewalldReading): void {
  const backend = settings.get("FirewallBackend");
  if (backend !== undefined && backend.value !== "nftables")
    draft.issues.push(sayOfRules.unread(backend.source, "the backend `nftables`", backend.value));
  if (!zones.has(defaultZone.value))
    draft.issues.push(sayOfRules.missingFile(defaultZone.source, fileOfZone(defaultZone.value)));
}

/** nftables rejects entries that overlap. */
function writeSet(reading: FirewalldReading, name: string, set: XmlElement): void {
  const { family, draft } = reading;
  if (!holdsAddresses(set) || !isOfFamily(set, family)) return;
  const type = `hash:net family ${family === IPV4 ? "inet" : "inet6"}`;
  draft.rules.push({ verb: "new-set", table: "ipset", name, text: type, source: set.source });
  const entries = childrenOf(set, "entry").flatMap((element) => {
    const text = element.text.trim();
    const span = parseAddressRange(text, family);
    if (span !== null) return { from: span.from, to: span.to, text, source: element.source };
    draft.issues.push(sayOfRules.unread(element.source, "an address, a range or a network", text));
    return [];
  });
  entries.sort((a, b) => Number(a.from > b.from) - Number(a.from < b.from));
  for (const [index, { from, text, source }] of entries.entries()) {
    const earlier = entries[index - 1];
    if (earlier !== undefined && earlier.to >= from && earlier.text !== text)
      draft.issues.push(sayOfRules.unread(source, `an entry outside \`${earlier.text}\``, text));
    draft.rules.push({ verb: "add-member", table: "ipset", name, text, source });
  }
}

/** `build_rpfilter_rules` in firewall/core/nftables.py. The other values of version 2.2 drop less. */
function writeSourceValidation({ setup, draft }: FirewalldReading): void {
  const { value = "yes", source = setup.defaultZone.source } = setup.settings.get("IPv6_rpfilter") ?? {};
  if (/^(?:no|false)$/i.test(value)) return;
  const doubt = /^(?:yes|true|strict)$/i.test(value) ? "" : unreadTest(`IPv6_rpfilter=${value}`);
  openChain(draft, "firewalld", "PREROUTING", source).add(
    source,
    ...combine(icmpTests(IPV6, "134", "135"), "-j ACCEPT"),
    ...combine("-m rpfilter --validmark --invert", doubt, "-j DROP"),
  );
}

/** Direct rules go to iptables. They can drop more, but cannot accept what a zone rejects; firewalld.direct(5). */
function writeDirectRules(reading: FirewalldReading, direct: XmlElement): void {
  const priorityOf = (element: XmlElement): number => Number(attributeOf(element, "priority"));
  for (const element of direct.children.toSorted((a, b) => priorityOf(a) - priorityOf(b))) {
    const [ipv, table, chain] = ["ipv", "table", "chain"].map((key) => attributeOf(element, key));
    const isPlain = /^(?:rule|chain) ipv[46] \w+ [\w-]+$/.test(`${element.name} ${ipv} ${table} ${chain}`);
    if (!isPlain || table === undefined || chain === undefined)
      reportUnread(reading, element, "a direct rule or chain for IPv4 or IPv6");
    else if (ipv === familyWord(reading.family)) {
      const rules = element.name === "rule" ? [maskSecrets("rule", withoutComment(element.text))] : [];
      openChain(reading.draft, table, chain, element.source).add(element.source, ...rules);
    }
  }
}

/** A word as the shell splits it. XML may write its quotes as entities. */
const WORD = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|&quot;.*?&quot;|&apos;.*?&apos;|\S)+/g;

/** A comment has no effect on packets, and may hold a secret that no mask would find. */
function withoutComment(rule: string): string {
  const words = rule.replace(/\s+/g, " ").match(WORD) ?? [];
  return words
    .filter((word, at) => !/^--comment(?:=|$)/.test(word) && words[at - 1] !== "--comment")
    .join(" ");
}
