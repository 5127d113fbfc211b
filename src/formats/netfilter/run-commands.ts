import { type Firewall, type Host, iptablesOf, type RuleCommand, type Source } from "#model/index.js";
import { type Family, IPV6 } from "#model/ip/index.js";
import { newRuleCache, placeLines } from "./iptables-save.js";
import { loadRules } from "./load-rules.js";
import { readFirewall } from "./read-firewall.js";
import { ruleFilesOf } from "./rule-files.js";

/** The commands that would load the rules of iptables that a host has, each rule in the words in which it was saved. */
export function listSavedCommands(view: Host, family: Family): readonly RuleCommand[] {
  return ruleFilesOf(family)
    .slice(0, 2)
    .flatMap((name) => {
      const text = view.firewall?.files.get(name) ?? "";
      const flags = {
        ...(name.includes("legacy") && { isLegacy: true as const }),
        ...(family === IPV6 && { isIpv6: true as const }),
      };
      return readSaved(text, placeLines(`hosts/${view.id}/${name}`, text)).map((each) => ({
        ...each,
        ...flags,
      }));
    });
}

function readSaved(saved: string, sourceOf: (line: number) => Source): readonly RuleCommand[] {
  let table = "";
  return saved.split("\n").flatMap((line, at): readonly RuleCommand[] => {
    table = /^\*(\w+)/.exec(line)?.[1] ?? table;
    const [, kind, name, text = ""] = /^(?:\[\d+:\d+\] )?(:|-A )(\S+) ?(.*)$/.exec(line) ?? [];
    if (name === undefined) return [];
    const own = { table, name, source: sourceOf(at + 1) };
    if (kind !== ":") return [{ ...own, verb: "append", text }];
    const [policy = "-"] = text.split(" ");
    return [
      policy === "-" ? { ...own, verb: "new-chain", text: "" } : { ...own, verb: "policy", text: policy },
    ];
  });
}

/** One family of a host after commands of iptables, which use the backend that has its rules. null if one of them would fail. */
export function runCommands(view: Host, family: Family, commands: readonly RuleCommand[]): Host | null {
  const saved = listSavedCommands(view, family);
  const rules = saved.filter(({ verb }) => verb === "append");
  const isLegacy = rules.length > 0 && rules.every((rule) => rule.isLegacy);
  const own = commands.map(({ isIpv6: _, ...command }) => ({
    ...command,
    ...(isLegacy && { isLegacy }),
    ...(family === IPV6 && { isIpv6: true as const }),
  }));
  const loaded = loadRules([...saved, ...own], family);
  if (loaded.issues.length > 0) return null;
  const { firewall: old, filter: _, ...bare } = view;
  const kept: Partial<Firewall> = old ?? {};
  const read = (name: string): string | null => {
    const [was, is] = [old?.files.get(name), loaded.files.get(name)];
    // The comments of iptables-save say which tables it cannot print.
    const notes = was?.match(/^# (?!at ).*\n/gm)?.join("") ?? "";
    return name.startsWith(iptablesOf(family)) ? notes + is : (was ?? is ?? null);
  };
  const { filteredBridges = [], hairpinPorts = [] } = kept;
  const links = view.links.map(({ name }) => name);
  const input = {
    folder: `hosts/${view.id}`,
    read,
    cache: newRuleCache(),
    links,
    filteredBridges,
    hairpinPorts,
  };
  return { ...bare, ...readFirewall(input, family) };
}
