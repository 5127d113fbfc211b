import {
  combine,
  ESTABLISHED,
  INVALID,
  icmpTests,
  openChain,
  UNREAD_LABEL,
  unreadTarget,
  unreadTest,
} from "#formats/netfilter/index.js";
import { HOST_WORD, type Source } from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { addressTests, type ProxmoxScope } from "./addresses.js";
import type { FirewallDocument } from "./parse.js";
import { addRules, linkTest, type RuleDirection, targetOf } from "./rules.js";

const WAYS = [
  { direction: "in", hook: "INPUT", cableHook: "PREROUTING", link: "-i" },
  { direction: "out", hook: "OUTPUT", cableHook: "POSTROUTING", link: "-o" },
] as const;

/** A node's own rules, then the cluster's, then the management rules, then the policy; PVE/Firewall.pm, enable_host_firewall. */
export function convertNode(scope: ProxmoxScope, node: FirewallDocument, source: Source): void {
  const { draft, cluster } = scope;
  const lines = [node, cluster].flatMap(({ sections }) => sections.get("rules") ?? []);
  const states = node.options.get("nf_conntrack_allow_invalid")?.text === "1" ? [] : [`${INVALID} -j DROP`];
  draft.rules.push({ verb: "see-bridged", table: "filter", name: "", text: "", source });
  openChain(draft, "filter", "FORWARD", source).add(source, "-j PVEFW-FORWARD");
  const forward = openChain(draft, "filter", "PVEFW-FORWARD", source);
  forward.add(source, ...states, `${ESTABLISHED} -j ACCEPT`);
  if (node.options.get("enable")?.text === "0") return;
  const nftables = node.options.get("nftables");
  const isNft = nftables?.text === "1";
  const filtersForward =
    lines.some(({ text }) => /^forward /i.test(text)) ||
    cluster.options.get("policy_forward")?.text === "drop";
  if (isNft && filtersForward) forward.add(nftables.source, unreadTarget(UNREAD_LABEL.nftForward));
  for (const { direction, hook, link } of WAYS) {
    const name = `PVEFW-HOST-${direction.toUpperCase()}`;
    const way = { ...scope, direction, chain: openChain(draft, "filter", name, source) };
    openChain(draft, "filter", hook, source).add(source, `-j ${name}`);
    way.chain.add(source, `${link} lo -j ACCEPT`, ...states, `${ESTABLISHED} -j ACCEPT`);
    allowDiscovery(way, node, source);
    if (isNft) addNftDefaults(way, node, nftables.source);
    else dropBlacklist(way, source);
    addRules(way, lines);
    if (!isNft) allowManagement(way, source);
    addPolicy(way, cluster, source);
  }
}

/** The node applies a guest's rules at its tap; the model puts them at the other end of that cable, before all of the guest's own rules. */
export function convertGuest(scope: ProxmoxScope, guest: FirewallDocument, source: Source): void {
  const { draft } = scope;
  const lines = guest.sections.get("rules") ?? [];
  for (const { direction, cableHook, link } of WAYS) {
    const name = `PVEFW-GUEST-${direction.toUpperCase()}`;
    const way = { ...scope, direction, chain: openChain(draft, "mangle", name, source) };
    draft.rules.push({
      verb: "insert",
      table: "mangle",
      name: cableHook,
      text: `${link} ${HOST_WORD.cable} -j ${name}`,
      source,
    });
    way.chain.add(source, `${INVALID} -j DROP`, `${ESTABLISHED} -j RETURN`);
    dropBlacklist(way, source);
    if (direction === "out") filterSources(way, guest, source);
    allowDiscovery(way, guest, source);
    addRules(way, lines);
    addPolicy(way, guest, source);
  }
}

/** Unless `ndp` is off; ruleset_chain_add_ndp. */
function allowDiscovery(
  { chain, family }: RuleDirection,
  { options }: FirewallDocument,
  source: Source,
): void {
  if (family !== IPV4 && options.get("ndp")?.text !== "0")
    chain.add(source, ...combine(icmpTests(family, "135", "136"), "-j RETURN"));
}

function dropBlacklist(way: RuleDirection, source: Source): void {
  if (way.direction === "in" && way.cluster.sections.has("ipset blacklist"))
    way.chain.add(source, ...combine(addressTests(way, "-s", "+dc/blacklist"), "-j DROP"));
}

function allowManagement(way: RuleDirection, source: Source): void {
  const tests =
    way.direction === "in"
      ? combine(addressTests(way, "-s", "+management"), "-p tcp --dport 22,3128,5900:5999,8006,60000:60050")
      : combine(addressTests(way, "-d", "local_network"), "-p tcp --dport 22,3128,5900:5999,8006");
  const corosync = `-p udp --dport 5404:5412 ${unreadTest(UNREAD_LABEL.corosync)}`;
  way.chain.add(source, ...combine([...tests, corosync], "-j RETURN"));
}

/**
 * The nftables firewall puts its built-in rules first, lets nothing out by itself, and has no blacklist; proxmox-firewall 1.2.3, chains
 * `default-in` and `default-out`.
 */
function addNftDefaults(way: RuleDirection, { options }: FirewallDocument, source: Source): void {
  const { chain, family } = way;
  const errors = family === IPV4 ? ["3", "4", "11"] : ["1", "2", "3", "4"];
  chain.add(source, ...combine(icmpTests(family, ...errors), "-j RETURN"));
  if (family !== IPV4 && options.get("ndp")?.text === "0")
    chain.add(source, ...combine(icmpTests(family, "135", "136"), "-j DROP"));
  if (way.direction === "out") return;
  chain.add(
    source,
    ...combine(addressTests(way, "-s", "+management"), "-p tcp --dport 22,3128,5900:5999,8006 -j RETURN"),
    "-p udp --dport 5405:5412 -j RETURN",
    "-p udp --dport 135,137:139,445 -j REJECT",
    "-p tcp --dport 135,139,445 -j REJECT",
    "-p udp --dport 1900 -j DROP",
  );
}

function addPolicy(
  { chain, direction, family }: RuleDirection,
  { options }: FirewallDocument,
  otherwise: Source,
): void {
  const { text, source } = options.get(`policy_${direction}`) ?? {
    text: direction === "in" ? "drop" : "accept",
    source: otherwise,
  };
  const errors = family === IPV4 ? ["3/4", "11"] : ["1", "2", "3"];
  chain.add(source, ...combine(icmpTests(family, ...errors), "-j RETURN"), targetOf(text));
}

/** The node sees a guest's forwarded packets after the guest's own SNAT, but these chains see them before it. */
function filterSources(way: RuleDirection, { sections, options }: FirewallDocument, source: Source): void {
  const nics = [...sections.keys()].flatMap((title) => /^ipset ipfilter-(net\d+)$/.exec(title)?.[1] ?? []);
  const asksSource = sections.get("rules")?.some(({ text }) => /^out .*-source /i.test(text)) === true;
  if (nics.length > 0 || asksSource)
    way.chain.add(source, `-m addrtype ! --src-type LOCAL ${unreadTarget(UNREAD_LABEL.guestSource)}`);
  for (const nic of nics) {
    const name = `PVEFW-ipfilter-${nic}`;
    // The set also gets the link-local address that follows from the NIC's MAC address.
    const own = way.family === IPV4 ? [] : [`-s fe80::/10 ${unreadTest(`ipfilter-${nic}`)}`];
    const allowed = combine([...addressTests(way, "-s", `+guest/ipfilter-${nic}`), ...own], "-j RETURN");
    openChain(way.draft, "mangle", name, source).add(source, ...allowed, "-j DROP");
    way.chain.add(source, `${linkTest(way, nic)} -j ${name}`);
  }
  const implied = options.get("ipfilter");
  if (implied?.text === "1" && nics.length === 0)
    way.chain.add(implied.source, `${unreadTest("ipfilter: 1")} -j DROP`);
}
