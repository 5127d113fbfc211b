import {
  combine,
  ESTABLISHED,
  loadRules,
  newRuleCache,
  openChain,
  type RuleDraft,
  readFirewall,
  ruleWord,
  sayOfRules,
  UNREAD_LABEL,
  unreadTest,
} from "#formats/netfilter/index.js";
import {
  type Cluster,
  HOST_WORD,
  type Host,
  type HostConfiguration,
  type HostId,
  type Issue,
  type RuleCommand,
  roleOf,
} from "#model/index.js";
import { formatPrefix, prefix } from "#model/ip/index.js";

/** Gives booted hosts the firewall rules in their files. If no file in the fleet has any, cluster rules have no effect and are omitted. */
export function deriveFirewalls(
  booted: ReadonlyMap<HostId, Host>,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
  clusters: readonly Cluster[],
): { readonly hosts: ReadonlyMap<HostId, Host>; readonly issues: readonly Issue[] } {
  if ([...configurations.values()].every(({ rules = [] }) => rules.length === 0))
    return { hosts: new Map([...booted].map(([id, host]) => [id, blindIpv6(host)])), issues: [] };
  const cache = newRuleCache();
  const issues: Issue[] = [];
  const withRules = (host: Host): Host => {
    const cluster = clusters.find((each) => roleOf(each, host.id) !== null);
    const own = (configurations.get(host.id)?.rules ?? []).flatMap((rule) => fillIn(rule, host));
    const loaded = loadRules([...own, ...(cluster === undefined ? [] : deriveClusterRules(cluster, host))]);
    const [issue] = loaded.issues;
    if (issue !== undefined) {
      issues.push(issue);
      return { ...host, filter: { issue, seesBridged: true } };
    }
    const read = (name: string): string | null => loaded.files.get(name) ?? null;
    return {
      ...host,
      ...readFirewall({
        folder: `hosts/${host.id}`,
        read,
        cache,
        links: [],
        filteredBridges: [],
        hairpinPorts: [],
      }),
    };
  };
  // A part that was not understood may have removed any rule, or inserted one before it.
  const hosts = new Map(
    [...booted].map(([id, host]) => [
      id,
      blindIpv6(host.filter === undefined ? withRules(host) : host, configurations.get(id)?.rules?.[0]),
    ]),
  );
  return { hosts, issues };
}

/** A host with rules has an unknown firewall for IPv6. */
function blindIpv6(host: Host, rule?: RuleCommand): Host {
  const issue = host.filter?.issue ?? (rule && sayOfRules.ofIpv6(rule.source));
  return host.ipv6 && issue
    ? { ...host, ipv6: { ...host.ipv6, filter: { issue, seesBridged: true } } }
    : host;
}

/** If a rule refers to one value and the host has several, the rule may apply to each. */
function fillIn(rule: RuleCommand, host: Host): readonly RuleCommand[] {
  const word = Object.values(HOST_WORD).find((each) => rule.text.includes(each));
  if (word === undefined) return [rule];
  const wired = host.addresses.filter(({ link }) => isWired(host, link));
  const addresses = wired.length > 0 ? wired : host.addresses.filter(({ scope }) => scope === "global");
  const values = new Set(
    addresses.map(({ link, ip, length }) =>
      word === HOST_WORD.network ? formatPrefix(prefix(ip, length)) : link,
    ),
  );
  const doubt =
    values.size > 1 && word !== HOST_WORD.cable
      ? ` ${unreadTest(UNREAD_LABEL.which(word.slice(1, -1)))}`
      : "";
  return [...values].flatMap((value) =>
    fillIn({ ...rule, text: rule.text.replaceAll(word, () => ruleWord(value)) + doubt }, host),
  );
}

function isWired({ links }: Host, name: string): boolean {
  return links.some(
    (link) =>
      (link.name === name || link.master === name) && ["ethernet", "vlan", "bond"].includes(link.type.kind),
  );
}

/**
 * The rules that cluster software adds to a member, which are in no file. flannel accepts and masquerades after the host's rules; a
 * network policy controller may accept pod packets before them.
 */
function deriveClusterRules({ podCidr, source }: Cluster, host: Host): readonly RuleCommand[] {
  const draft: RuleDraft = {
    rules: [{ verb: "see-bridged", table: "filter", name: "", text: "", source }],
    issues: [],
  };
  const pods = formatPrefix(podCidr);
  const add = (
    verb: "append" | "insert",
    [table, hook, name]: readonly [string, string, string],
    rules: readonly string[],
  ): void => {
    openChain(draft, table, name, source).add(source, ...rules);
    draft.rules.push({ verb, table, name: hook, text: `-j ${name}`, source });
  };
  const isFlannel = host.links.some(({ name }) => name === "cni0");
  const [from, to] = isFlannel ? ["-i cni0", "-o cni0"] : [`-s ${pods}`, `-d ${pods}`];
  const maybe = `${unreadTest(UNREAD_LABEL.clusterRules)} -j ACCEPT`;
  add("insert", ["filter", "INPUT", "KUBE-ROUTER-INPUT"], combine(from, maybe));
  add("insert", ["filter", "OUTPUT", "KUBE-ROUTER-OUTPUT"], combine(to, maybe));
  add(
    "insert",
    ["filter", "FORWARD", "KUBE-FORWARD"],
    [`${ESTABLISHED} -j ACCEPT`, ...combine([from, to], maybe)],
  );
  if (!isFlannel) return draft.rules;
  add("append", ["filter", "FORWARD", "FLANNEL-FWD"], combine([`-s ${pods}`, `-d ${pods}`], "-j ACCEPT"));
  add("append", ["nat", "POSTROUTING", "FLANNEL-POSTRTG"], [`-s ${pods} ! -d ${pods} -j MASQUERADE`]);
  return draft.rules;
}
