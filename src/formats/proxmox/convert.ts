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
import type { ProxmoxBackend } from "./backend.js";
import type { FirewallDocument, ProxmoxLine } from "./parse.js";
import { addRules, linkTest, type RuleDirection, targetOf } from "./rules.js";

const WAYS = [
  { direction: "in", hook: "INPUT", cableHook: "PREROUTING", link: "-i" },
  { direction: "out", hook: "OUTPUT", cableHook: "POSTROUTING", link: "-o" },
] as const;

/** The chains of nftables apply in addition to those of iptables. */
const NFT_TABLE = "proxmox_firewall";

/** The TCP ports that the built-in rules open between the nodes: SSH, the consoles and the web interface. */
export const MANAGEMENT_PORTS = "22,3128,5900:5999,8006";

/** No line of a file has these rules, so a message that quotes one must show what decides it. */
const BUILT_IN = '-m comment --comment "built in: local_network, +management"';

/** A node's own rules, then the cluster's, then the management rules, then the policy; PVE/Firewall.pm, enable_host_firewall. */
export function convertNode(scope: ProxmoxScope, node: FirewallDocument, source: Source): void {
  const { draft, cluster, isNft } = scope;
  const table = isNft ? NFT_TABLE : "filter";
  const start = (direction: RuleDirection["direction"], hook: string, name: string): RuleDirection => {
    openChain(draft, table, hook, source).add(source, `-j ${name}`);
    return { ...scope, direction, chain: openChain(draft, table, name, source) };
  };
  const lines = [node, cluster].flatMap(({ sections }) => sections.get("rules") ?? []);
  // With nftables, bridged frames meet only the rules of guests and VNets.
  if (!isNft) draft.rules.push({ verb: "see-bridged", table, name: "", text: "", source });
  const forward = start("forward", "FORWARD", "PVEFW-FORWARD");
  forward.chain.add(source, ...stateRules(scope, "ACCEPT"));
  if (node.options.get("enable")?.text === "0") return;
  if (isNft) {
    addRules(forward, lines);
    addPolicy(forward, cluster, source);
  }
  for (const { direction, hook, link } of WAYS) {
    const way = start(direction, hook, `PVEFW-HOST-${direction.toUpperCase()}`);
    way.chain.add(source, `${link} lo -j ACCEPT`, ...stateRules(scope, "ACCEPT"));
    filterDiscovery(way, node, source);
    if (isNft) addNftDefaults(way, node, node.options.get("nftables")?.source ?? source);
    else dropBlacklist(way, source);
    addRules(way, lines);
    if (!isNft) allowManagement(way, source);
    addPolicy(way, cluster, source);
  }
}

/**
 * The node applies a guest's rules at its tap; the model puts them at the other end of that cable, before all of the guest's own rules.
 * If the nodes differ, a packet may meet the rules of any backend.
 */
export function convertGuest(
  scope: ProxmoxScope,
  guest: FirewallDocument,
  backends: readonly ProxmoxBackend[],
  source: Source,
): void {
  const { draft } = scope;
  for (const { direction, cableHook, link } of WAYS) {
    const name = `PVEFW-GUEST-${direction.toUpperCase()}`;
    const entry = openChain(draft, "mangle", name, source);
    const text = `${link} ${HOST_WORD.cable} -j ${name}`;
    draft.rules.push({ verb: "insert", table: "mangle", name: cableHook, text, source });
    for (const [index, backend] of backends.entries()) {
      const suffix = index === backends.length - 1 ? "" : `-${index}`;
      const chain = suffix === "" ? entry : openChain(draft, "mangle", name + suffix, source);
      if (suffix !== "") entry.add(source, `${unreadTest("the node of this guest")} -g ${name}${suffix}`);
      addGuestRules({ ...scope, ...backend, direction, chain }, guest, suffix, source);
    }
  }
}

function addGuestRules(way: RuleDirection, guest: FirewallDocument, suffix: string, source: Source): void {
  way.chain.add(source, ...stateRules(way, "RETURN"));
  if (!way.isNft) dropBlacklist(way, source);
  if (way.direction === "out") filterSources(way, guest, suffix, source);
  filterDiscovery(way, guest, source);
  addRules(way, guest.sections.get("rules") ?? []);
  addPolicy(way, guest, source);
}

function stateRules({ dropsInvalid }: ProxmoxBackend, target: string): readonly string[] {
  return [...(dropsInvalid ? [`${INVALID} -j DROP`] : []), `${ESTABLISHED} -j ${target}`];
}

/** With `ndp` off, pve-firewall leaves neighbour discovery to the rules (ruleset_chain_add_ndp), and proxmox-firewall drops it. */
function filterDiscovery(
  { chain, family, isNft }: RuleDirection,
  { options }: FirewallDocument,
  source: Source,
): void {
  const isOn = options.get("ndp")?.text !== "0";
  if (family !== IPV4 && (isOn || isNft))
    chain.add(source, ...combine(icmpTests(family, "135", "136"), isOn ? "-j RETURN" : "-j DROP"));
}

function dropBlacklist(way: RuleDirection, source: Source): void {
  if (way.direction === "in" && way.cluster.sections.has("ipset blacklist"))
    way.chain.add(source, ...combine(addressTests(way, "-s", "+dc/blacklist"), "-j DROP"));
}

/** Before a policy that accepts, these rules would decide nothing, and only seem to depend on the node's network. */
function allowManagement(way: RuleDirection, source: Source): void {
  if (policyOf(way, way.cluster, source).text === "accept") return;
  const tests =
    way.direction === "in"
      ? combine(addressTests(way, "-s", "+management"), `-p tcp --dport ${MANAGEMENT_PORTS},60000:60050`)
      : combine(addressTests(way, "-d", "local_network"), `-p tcp --dport ${MANAGEMENT_PORTS}`);
  const corosync = `-p udp --dport 5404:5412 ${unreadTest(UNREAD_LABEL.corosync)}`;
  way.chain.add(source, ...combine([...combine(tests, BUILT_IN), corosync], "-j RETURN"));
}

/**
 * The nftables firewall puts its built-in rules first, lets nothing out by itself, and has no blacklist; proxmox-firewall 1.2.3, chains
 * `default-in` and `default-out`.
 */
function addNftDefaults(way: RuleDirection, { options }: FirewallDocument, source: Source): void {
  const { chain, family } = way;
  const errors = family === IPV4 ? ["3", "4", "11"] : ["1", "2", "3", "4"];
  chain.add(source, ...combine(icmpTests(family, ...errors), "-j RETURN"));
  if (way.direction === "out") return;
  chain.add(
    source,
    ...combine(
      addressTests(way, "-s", "+management"),
      `-p tcp --dport ${MANAGEMENT_PORTS}`,
      BUILT_IN,
      "-j RETURN",
    ),
    "-p udp --dport 5405:5412 -j RETURN",
    "-p udp --dport 135,137:139,445 -j REJECT",
    "-p tcp --dport 135,139,445 -j REJECT",
    "-p udp --dport 1900 -j DROP",
  );
  // Each helper opens its port; chain `ct-in`.
  const helpers = options.get("nf_conntrack_helpers");
  if (helpers !== undefined)
    chain.add(
      helpers.source,
      ...combine(["-p tcp", "-p udp"], unreadTest("nf_conntrack_helpers"), "-j RETURN"),
    );
}

function policyOf({ direction }: RuleDirection, { options }: FirewallDocument, source: Source): ProxmoxLine {
  return options.get(`policy_${direction}`) ?? { text: direction === "in" ? "drop" : "accept", source };
}

function addPolicy(way: RuleDirection, document: FirewallDocument, otherwise: Source): void {
  const { chain, family } = way;
  const { text, source } = policyOf(way, document, otherwise);
  const errors = family === IPV4 ? ["3/4", "11"] : ["1", "2", "3"];
  chain.add(source, ...combine(icmpTests(family, ...errors), "-j RETURN"), targetOf(way, text));
}

/** The node sees a guest's forwarded packets after the guest's own SNAT, but these chains see them before it. */
function filterSources(
  way: RuleDirection,
  { sections, options }: FirewallDocument,
  suffix: string,
  source: Source,
): void {
  const implied = options.get("ipfilter");
  // proxmox-firewall ignores these sets without the option; rule.rs, Ipfilter.
  const titles = way.isNft && implied?.text !== "1" ? [] : [...sections.keys()];
  const nics = titles.flatMap((title) => /^ipset ipfilter-(net\d+)$/.exec(title)?.[1] ?? []);
  const asksSource = sections.get("rules")?.some(({ text }) => /^out .*-source /i.test(text)) === true;
  if (nics.length > 0 || asksSource)
    way.chain.add(source, `-m addrtype ! --src-type LOCAL ${unreadTarget(UNREAD_LABEL.guestSource)}`);
  for (const nic of nics) {
    const name = `PVEFW-ipfilter-${nic}${suffix}`;
    // pve-firewall adds the link-local address that follows from the NIC's MAC address.
    const own = way.family === IPV4 || way.isNft ? [] : [`-s fe80::/10 ${unreadTest(`ipfilter-${nic}`)}`];
    const allowed = combine([...addressTests(way, "-s", `+guest/ipfilter-${nic}`), ...own], "-j RETURN");
    openChain(way.draft, "mangle", name, source).add(source, ...allowed, "-j DROP");
    way.chain.add(source, `${linkTest(way, nic)} -j ${name}`);
  }
  if (implied?.text === "1" && nics.length === 0)
    way.chain.add(implied.source, `${unreadTest("ipfilter: 1")} -j DROP`);
}
