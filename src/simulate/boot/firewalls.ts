import {
  combine,
  ESTABLISHED,
  loadRules,
  newRuleCache,
  openChain,
  type RuleCache,
  type RuleDraft,
  readFirewall,
  ruleWord,
  UNREAD_LABEL,
  unreadTest,
} from "#formats/netfilter/index.js";
import {
  type Address,
  type Cluster,
  clustersIn,
  familyOfRule,
  HOST_WORD,
  type Host,
  type HostConfiguration,
  type HostId,
  type Issue,
  memoized,
  type RuleCommand,
  roleOf,
  viewOf,
  withView,
} from "#model/index.js";
import { FAMILIES, type Family, formatPrefix, IPV4, IPV6, isIPv6, prefix } from "#model/ip/index.js";

/** Gives booted hosts the firewall rules in their files. If no file in the fleet has any, cluster rules have no effect and are omitted. */
export function deriveFirewalls(
  booted: ReadonlyMap<HostId, Host>,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
  clusters: readonly Cluster[],
): { readonly hosts: ReadonlyMap<HostId, Host>; readonly issues: readonly Issue[] } {
  const [hosts, cache] = [new Map(booted), newRuleCache()];
  const issues: Issue[] = [];
  for (const family of FAMILIES) {
    const rulesOf = (id: HostId): readonly RuleCommand[] =>
      configurations.get(id)?.rules?.filter((rule) => familyOfRule(rule) === family) ?? [];
    const hasRules = [...configurations.keys()].some((id) => rulesOf(id).length > 0);
    const own = hasRules ? clustersIn(clusters, family) : [];
    const listCommands = (host: Host): readonly RuleCommand[] => {
      const cluster = own.find((each) => roleOf(each, host.id) !== null);
      const added =
        cluster === undefined ? [] : deriveClusterRules(cluster, host, masquerades(cluster, configurations));
      return [
        ...rulesOf(host.id).flatMap((rule) => fillIn(rule, host)),
        ...added.map((rule): RuleCommand => (family === IPV4 ? rule : { ...rule, isIpv6: true })),
      ];
    };
    const derive = (host: Host): Host => {
      const unread = findUnread(host, family, configurations);
      if (unread === null && !hasRules) return host;
      const filters = unread ?? loadOnce(host.id, listCommands(host), family, cache);
      if (unread === null && family === IPV4 && filters.filter) issues.push(filters.filter.issue);
      return withView(host, { ...viewOf(host, family), ...filters });
    };
    for (const [id, host] of hosts) if (family === IPV4 || host.ipv6) hosts.set(id, derive(host));
  }
  return { hosts, issues };
}

type Configurations = ReadonlyMap<HostId, HostConfiguration>;
type Filters = Pick<Host, "firewall" | "filter">;

/** A part that was not understood may have removed any rule of either family, or inserted one before it. */
function findUnread({ id, filter }: Host, family: Family, configurations: Configurations): Filters | null {
  if (filter !== undefined) return { filter };
  const issue = configurations
    .get(id)
    ?.issues.find(({ concerns }) => family === IPV6 && concerns === "packet-filter");
  return issue === undefined ? null : { filter: { issue, seesBridged: true } };
}

interface Loaded {
  readonly commands: readonly RuleCommand[];
  readonly filters: Filters;
}

/** The last rules of each host that began with this command. It lasts as long as the reading of its file. */
const loadedFrom = memoized((_first: RuleCommand) => new Map<HostId, Loaded>());

/** Most changes leave a host's rules alone. Both ends then share one firewall, and all that is computed from its sets. */
function loadOnce(id: HostId, commands: readonly RuleCommand[], family: Family, cache: RuleCache): Filters {
  const known = commands[0] && loadedFrom(commands[0]);
  const last = known?.get(id);
  if (last !== undefined && areSame(last.commands, commands)) return last.filters;
  const filters = load(id, commands, family, cache);
  known?.set(id, { commands, filters });
  return filters;
}

/** The cluster's rules, and those that are filled in, are new objects each time. */
function areSame(some: readonly RuleCommand[], others: readonly RuleCommand[]): boolean {
  return (
    some.length === others.length &&
    some.every((one, at) => one === others[at] || JSON.stringify(one) === JSON.stringify(others[at]))
  );
}

function load(id: HostId, commands: readonly RuleCommand[], family: Family, cache: RuleCache): Filters {
  const { files, issues } = loadRules(commands, family);
  if (issues[0] !== undefined) return { filter: { issue: issues[0], seesBridged: true } };
  const read = (name: string): string | null => files.get(name) ?? null;
  return readFirewall(
    { folder: `hosts/${id}`, read, cache, links: [], filteredBridges: [], hairpinPorts: [] },
    family,
  );
}

/** If a rule refers to one value and the host has several, the rule may apply to each. */
function fillIn(rule: RuleCommand, host: Host): readonly RuleCommand[] {
  if (rule.verb === "add-member") return [rule];
  const word = Object.values(HOST_WORD).find((each) => rule.text.includes(each));
  if (word === undefined) return [rule];
  const family = familyOfRule(rule);
  const addresses = [
    ...wiredAddressesOf(viewOf(host, family)),
    ...(word === HOST_WORD.network ? [] : wiredAddressesOf(host)),
  ];
  // The name of a dual-stack host may resolve to either family.
  const isOfEither = family === IPV6 && word === HOST_WORD.network && wiredAddressesOf(host).length > 0;
  const values = new Set(
    addresses.map(({ link, ip, length }) =>
      word === HOST_WORD.network ? formatPrefix(prefix(ip, length)) : link,
    ),
  );
  const doubt =
    isOfEither || (values.size > 1 && word !== HOST_WORD.cable)
      ? ` ${unreadTest(UNREAD_LABEL.which(word.slice(1, -1)))}`
      : "";
  return [...values].flatMap((value) =>
    fillIn({ ...rule, text: rule.text.replaceAll(word, () => ruleWord(value)) + doubt }, host),
  );
}

function wiredAddressesOf(host: Host): readonly Address[] {
  const usable = host.addresses.filter(({ origin }) => origin !== "kernel");
  const wired = usable.filter(({ link }) => isWired(host, link));
  return wired.length > 0 ? wired : usable.filter(({ scope }) => scope === "global");
}

function isWired({ links }: Host, name: string): boolean {
  return links.some(
    (link) =>
      (link.name === name || link.master === name) && ["ethernet", "vlan", "bond"].includes(link.type.kind),
  );
}

/** k3s masquerades the IPv6 of pods only with `flannel-ipv6-masq`. */
function masquerades({ podCidr, distribution, servers }: Cluster, configurations: Configurations): boolean {
  if (!isIPv6(podCidr.address) || distribution !== "k3s") return true;
  return servers.some(({ host }) =>
    configurations
      .get(host)
      ?.k3s?.otherSettings?.some(({ key, value }) => key === "flannel-ipv6-masq" && value !== "false"),
  );
}

/**
 * The rules that cluster software adds to a member, which are in no file. flannel accepts and masquerades after the host's rules; a
 * network policy controller may accept pod packets before them.
 */
function deriveClusterRules(
  { podCidr, source }: Cluster,
  host: Host,
  isMasqueraded: boolean,
): readonly RuleCommand[] {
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
  if (isMasqueraded)
    add("append", ["nat", "POSTROUTING", "FLANNEL-POSTRTG"], [`-s ${pods} ! -d ${pods} -j MASQUERADE`]);
  return draft.rules;
}
