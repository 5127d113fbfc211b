import { runFirewallCmd } from "#formats/firewalld/index.js";
import {
  listSavedCommands,
  parseIptablesCommand,
  runCommands,
  splitScript,
} from "#formats/netfilter/index.js";
import { countUfwRules, parseUfwCommand, readStoredUfw, runUfw } from "#formats/ufw/index.js";
import {
  type ConfigurationTree,
  familyOfRule,
  type Host,
  type HostId,
  type RuleCommand,
  type Source,
  viewOf,
  withView,
} from "#model/index.js";
import { FAMILIES, type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { keepFilters, type NetworkEnds } from "#plan/planner/index.js";
import { type Network, type OpenedChange, readFirewalldOnce } from "#simulate/boot/index.js";
import { emptyChains } from "./copied-rules.js";
import { withRulesOf } from "./with-rules.js";

/** A call of a firewall's tool in an `activate`. */
interface Call {
  readonly tool: string;
  readonly words: readonly string[];
  /** It runs whenever the step succeeds. */
  readonly isCertain: boolean;
  readonly source: Source;
}

/** The rules after the operator's own commands. */
interface CommandedRules {
  /** null if no command is known to change a rule. */
  readonly ends: NetworkEnds | null;
  readonly changed: readonly HostId[];
  /** The hosts with a command whose effect on the rules is not known. */
  readonly unfollowed: readonly HostId[];
}

const TOOL = /^(?:ufw|ip6?tables(?:-legacy|-nft)?|nft|firewall-cmd)$/;
/** The words before a command that do not change what it does. */
const WRAPPER = /^(?:sudo|env|exec|command|timeout|\d+s?|then|else|do|if|!|\w+=.*)$/;
/** These only show rules, or load the files that are compared anyway. */
const ONLY_LOADS =
  /^(?:nft (?:-\w+ )*(?:list |-f )|firewall-cmd (?:-q )?--(?:reload|state|check-config|list-|query-))/;

/** These replace the rules of iptables with those of a file. */
const RESTORES =
  /^(?:ip6?tables(?:-legacy|-nft)?-restore|netfilter-persistent (?:re)?(?:load|start)|(?:systemctl (?:re)?(?:load|start)|service) (?:netfilter-persistent|ip6?tables)\b)/;

/** Runs the commands of ufw, iptables and firewalld in a change file on the target. `loaded` has both ends with the rules of their files, if those differ. */
export function runOwnCommands(change: OpenedChange, loaded: NetworkEnds | null): CommandedRules {
  const calls = [...change.requested].flatMap(([host, { activations }]) => {
    const own = activations.flatMap(({ tool, activate }) => (tool === "command" ? listCalls(activate) : []));
    return own.length === 0 ? [] : { host, own };
  });
  if (calls.length === 0) return { ends: loaded, changed: [], unfollowed: [] };
  let ends = loaded ?? loadPresent(change);
  const [changed, unfollowed]: [HostId[], HostId[]] = [[], []];
  for (const { host, own } of calls) {
    const isOfFirewalld = own.every(({ tool }) => tool === "firewall-cmd");
    const isCertain = own.every((call) => call.isCertain);
    const next = isCertain ? (isOfFirewalld ? editZones : editRunning)(ends, host, own) : null;
    if (next !== ends) (next === null ? unfollowed : changed).push(host);
    ends = next ?? ends;
  }
  return { ends: changed.length === 0 ? loaded : ends, changed, unfollowed };
}

function listCalls(script: string): readonly Call[] {
  const commands = splitScript(script) ?? [];
  const isPlain = commands.every(({ words }) => !/^(?:if|for|while|until|case)$/.test(words[0] ?? ""));
  const named = commands.map(({ words: all, before }) => {
    const at = all.findIndex((word) => !WRAPPER.test(word));
    const [tool, words] = [all[at]?.replace(/.*\//, "") ?? "", all.slice(at + 1)];
    return { tool, words, text: [tool, ...words].join(" "), runs: isPlain && before !== "||" };
  });
  const restored = named.findLastIndex(({ text }) => RESTORES.test(text));
  return named.flatMap(({ tool, words, text, runs }, at): readonly Call[] => {
    if (/^(?:ba|da)?sh$/.test(tool) && /^-[a-z]*c$/.test(words[0] ?? ""))
      return listCalls(words[1] ?? "").map((call) => ({ ...call, isCertain: call.isCertain && runs }));
    if (!TOOL.test(tool) || ONLY_LOADS.test(text)) return [];
    // A later restore replaces whatever a call of iptables has done. Without that exception, a flush that a restore
    // follows would be taken for the end of all rules.
    const isCertain = runs && !/[$`]/.test(text) && !(at < restored && tool.includes("tables"));
    return [{ tool, words, isCertain, source: { file: "activate", line: 1, column: 1 } }];
  });
}

/** Without a snapshot, a cluster's own rules are derived only where files have rules. */
function loadPresent({ before, after }: OpenedChange): NetworkEnds {
  if (before.directory !== undefined)
    return { before, after: { ...after, snapshot: keepFilters(before.snapshot, after.snapshot) } };
  const load = (network: Network): Network => {
    const configurations = [...network.configurations].map(
      ([id, own]) => [id, { ...own, rules: [...(own.rules ?? []), ...emptyChains("activate")] }] as const,
    );
    return withRulesOf(network, new Map(configurations), [...network.configurations.keys()]);
  };
  return { before: load(before), after: load(after) };
}

/** firewalld's rules are known only from its files, so both ends get those. null if the effect is not known. */
function editZones({ before, after }: NetworkEnds, id: HostId, calls: readonly Call[]): NetworkEnds | null {
  const [host, own] = [after.fleet?.hosts.find((each) => each.id === id), after.configurations.get(id)];
  const tree =
    host &&
    calls.reduce<ConfigurationTree | null>(
      (sum, { words }) => sum && runFirewallCmd(host, sum, words),
      after.tree,
    );
  if (!host || !tree || !own) return null;
  const { rules: zoned = [], issues } = readFirewalldOnce(host, tree);
  if (issues.some(({ concerns }) => concerns === "packet-filter")) return null;
  const others =
    own.rules?.filter(
      ({ source }) =>
        !/(?:^|\/)firewalld\//.test(source.file) && !zoned.some((rule) => rule.source.file === source.file),
    ) ?? [];
  const configurations = new Map([...after.configurations, [id, { ...own, rules: [...others, ...zoned] }]]);
  return {
    before: withRulesOf(before, before.configurations, [id]),
    after: withRulesOf(after, configurations, [id]),
  };
}

/** The same for ufw and iptables, which change the rules that a host has. */
function editRunning(ends: NetworkEnds, id: HostId, calls: readonly Call[]): NetworkEnds | null {
  const { snapshot } = ends.after;
  const host = snapshot.hosts.get(id);
  const next = host && runOnHost(host, calls, ends.after);
  if (!next || next === host) return next === null ? null : ends;
  const hosts = new Map([...snapshot.hosts, [id, next]]);
  return { ...ends, after: { ...ends.after, snapshot: { ...snapshot, hosts } } };
}

function runOnHost(host: Host, calls: readonly Call[], target: Network): Host | null {
  if (host.filter !== undefined) return null;
  let result = host;
  for (const family of FAMILIES) {
    const view = viewOf(host, family);
    if (family === IPV6 && (host.ipv6 === undefined || view.filter !== undefined)) continue;
    const commands = translate(host, calls, family, target);
    const next = commands?.length === 0 ? view : commands && runCommands(view, family, commands);
    if (next === null) return null;
    if (next !== view) result = withView(result, next);
  }
  return result;
}

function translate(
  host: Host,
  calls: readonly Call[],
  family: Family,
  target: Network,
): readonly RuleCommand[] | null {
  const ofUfw = calls.flatMap(({ tool, words, source }) => {
    const command = tool === "ufw" ? parseUfwCommand(words) : undefined;
    return command === undefined ? [] : [command && { ...command, source }];
  });
  const ofIptables = calls.flatMap(({ tool, words, source }) => {
    if (tool === "ufw" || tool.startsWith(family === IPV4 ? "ip6tables" : "iptables")) return [];
    const commands = tool.includes("tables") ? parseIptablesCommand(words) : null;
    const flags = tool.endsWith("-legacy") && { isLegacy: true as const };
    return commands?.map((command) => ({ ...command, ...flags, source })) ?? [null];
  });
  const { fleet, tree } = target;
  const stated = fleet?.hosts.find(({ id }) => id === host.id);
  const known = ofUfw.filter((each) => each !== null).filter(({ kind }) => kind !== "none");
  const stored = () =>
    (stated && tree ? readStoredUfw(stated, tree) : []).filter((rule) => familyOfRule(rule) === family);
  const running = listSavedCommands(viewOf(host, family), family);
  const skipped = family === IPV4 ? 0 : countUfwRules(listSavedCommands(host, IPV4));
  const made = known.length === 0 ? [] : runUfw({ family, running, stored, skipped }, known);
  const plain = ofIptables.filter((each) => each !== null);
  return made === null || ofUfw.includes(null) || plain.length < ofIptables.length
    ? null
    : [...made, ...plain];
}
