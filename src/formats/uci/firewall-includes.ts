import {
  openChain,
  type RuleDraft,
  type RuleScript,
  readNftRules,
  readNftTables,
  readRuleScript,
  sayOfRules,
  unreadTarget,
} from "#formats/netfilter/index.js";
import { baseName, filesIn } from "#formats/reading/index.js";
import { type ConfigurationTree, isAtLeast } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { isFalse, isTrue, type UciSection } from "./document.js";
import { textOf } from "./firewall-tests.js";
import { say } from "./messages.js";

/** The `include` sections of a file, with its file tree. */
export interface Includes {
  readonly draft: RuleDraft;
  readonly family: Family;
  readonly tree: ConfigurationTree;
  readonly file: string;
  readonly sections: readonly UciSection[];
}

/** nft rules for the start or end of fw4's chains. A file missing from the config directory affects the packets that reach it. */
export function includeInChains(includes: Includes, position: "prepend" | "append"): void {
  const wanted = position === "prepend" ? /^chain-pre/ : /^chain-(?:app|post)/;
  for (const section of includes.sections.filter((each) => wanted.test(textOf(each, "position")))) {
    const chain = openChain(
      includes.draft,
      ...placeOf(textOf(section, "chain").replace(/[^\w.-]/g, "_")),
      section.source,
    );
    const script = open(includes, textOf(section, "path"));
    if (script === null) chain.add(section.source, unreadTarget(`include ${textOf(section, "path")}`));
    else readNftRules(chain, script);
  }
}

/** Scripts, whole chains and tables, and the files of /etc/nftables.d. */
export function includeOthers(includes: Includes): void {
  const { draft, tree, sections } = includes;
  for (const section of sections.filter((each) => hangsOnVersion(each, includes)))
    draft.issues.push(say.scriptVersion(section.source, OF_USER));
  for (const section of sections.filter((each) => isWhole(each, includes))) {
    const script = open(includes, textOf(section, "path"));
    if (script === null) draft.issues.push(sayOfRules.missingFile(section.source, textOf(section, "path")));
    else if (textOf(section, "type") !== "nftables") includeScript(draft, script);
    else includeTables(draft, script, textOf(section, "position"));
  }
  for (const file of filesIn(tree, `${etcOf(includes)}nftables.d`, /\.nft$/)) {
    const script = open(includes, `/etc/nftables.d/${baseName(file)}`);
    if (script !== null) includeTables(draft, script, "table");
  }
}

/** It only prepares the chains in which miniupnpd opens ports at run time. */
const OF_MINIUPNPD = "/usr/share/miniupnpd/firewall.include";
/** By convention it copies the NAT rules to ip6tables, but it may contain anything. */
const OF_NAT6 = "/etc/firewall.nat6";
const OF_USER = "/etc/firewall.user";

/** fw3, before OpenWrt 22.03, runs every script; fw4 runs /etc/firewall.user only if it is marked as compatible (fw4.uc, parse_include). */
function isWhole(section: UciSection, includes: Includes): boolean {
  const path = textOf(section, "path");
  if (textOf(section, "type") === "nftables") return !textOf(section, "position").startsWith("chain-");
  if (path === OF_MINIUPNPD) return false;
  if (
    path === OF_NAT6 &&
    includes.family === IPV4 &&
    !/\b(?:iptables(?:-restore)?|nft|ip)\s/.test(commandsOf(includes, path))
  )
    return false;
  if (isAtLeast(includes.tree.host, "openwrt", "22.03") === false) return true;
  return path === OF_USER ? isTrue(section, "fw4_compatible") : !isFalse(section, "fw4_compatible");
}

/** Whether the config directory has commands in a script that only fw3 would run, and the version is not given. */
function hangsOnVersion(section: UciSection, includes: Includes): boolean {
  return (
    isAtLeast(includes.tree.host, "openwrt", "22.03") === null &&
    textOf(section, "path") === OF_USER &&
    !isWhole(section, includes) &&
    commandsOf(includes, OF_USER) !== ""
  );
}

function commandsOf(includes: Includes, path: string): string {
  return (open(includes, path)?.text ?? "").replace(/^[ \t]*#.*/gm, "").trim();
}

/** fw4's own table may still drop a packet that iptables accepts, so the two are kept separate. */
function includeScript(draft: RuleDraft, script: RuleScript): void {
  const own: RuleDraft = { rules: [], issues: draft.issues };
  readRuleScript(own, script);
  for (const rule of own.rules)
    draft.rules.push({
      ...rule,
      table: rule.table === "filter" ? "included" : rule.table,
      isTolerated: true,
    });
}

function includeTables(draft: RuleDraft, script: RuleScript, position: string): void {
  const { text, sourceOf } = script;
  const shared = /^[ \t]*chain (?:input|output|forward|dstnat|srcnat|mangle|raw|accept)(?:_\w+)? /m.exec(
    text,
  )?.[0];
  if (position.startsWith("ruleset") && !text.includes(" fw4")) readNftTables(draft, script);
  else if (shared === undefined) readNftTables(draft, { ...script, text: `table inet fw4 { ${text}\n}` });
  else
    draft.issues.push(
      sayOfRules.unread(sourceOf(0), "a custom chain (additions to fw4's chains are not modelled)", shared),
    );
}

function placeOf(chain: string): readonly [table: string, chain: string] {
  const [, table, hook = ""] = /^(raw|mangle)_(\w+)$/.exec(chain) ?? [];
  if (table !== undefined) return [table, hook.toUpperCase()];
  if (/^(?:input|output|forward)$/.test(chain)) return ["filter", chain.toUpperCase()];
  if (/^(?:dst|src)nat$/.test(chain)) return ["nat", chain === "dstnat" ? "PREROUTING" : "POSTROUTING"];
  return [/^(?:dst|src)nat_/.test(chain) ? "nat" : "filter", chain];
}

/** The location of the host's /etc in the file tree: above `config`, else next to the file. */
function etcOf({ file }: Includes): string {
  return file.slice(0, file.lastIndexOf("/") + 1).replace(/(?<=^|\/)config\/$/, "");
}

function open(includes: Includes, path: string): RuleScript | null {
  const etc = etcOf(includes);
  const file = path.startsWith("/etc/") ? etc + path.slice(5) : etc.replace(/etc\/$/, "") + path.slice(1);
  const text = /^(?:\/[\w-][\w.-]*)+$/.test(path) ? includes.tree.read(file) : null;
  if (text === null) return null;
  return {
    text: text.replace(/^\ufeff/, ""),
    family: includes.family,
    sourceOf: (line) => ({ file, line: line + 1, column: 1 }),
  };
}
