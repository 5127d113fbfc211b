import type { RuleCommand, Source } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { sayOfRules } from "./file-messages.js";
import { parseIpsetCommand, parseIptablesCommand } from "./iptables-command.js";
import { type RuleFile, readRestore } from "./read-restore.js";
import { UNREAD_LABEL } from "./released-labels.js";
import { type ScriptCommand, splitScript } from "./split-script.js";
import { blindIpv6, type RuleDraft, unreadTest } from "./write-rules.js";

/** Lines of shell that write rules. */
export interface RuleScript {
  readonly text: string;
  /** The family whose rules are read. */
  readonly family: Family;
  /** The source location of a line, counted from 0. */
  readonly sourceOf: (line: number) => Source;
  /** Maps a host path to a file in the config directory. */
  readonly open?: (path: string) => RuleFile | null;
}

const KEYWORD = /^(?:if|then|elif|else|fi|while|until|do|done|!)$/;
const HARMLESS =
  /^(?:|true|:|echo|sleep|logger|modprobe|test|\[|\[\[|for|set|ip6tables(?:-legacy|-nft)?-save)$/;
const TOOL = /^(?:ip(?:4?6)?tables(?:-legacy|-nft)?(?:-restore)?|ipset)$/;

/** Whether a line of shell calls iptables, ip6tables or ipset, and nothing that could change anything else. */
export function isRuleScript(text: string): boolean {
  const commands = (splitScript(text) ?? []).map(({ words }) => withoutKeywords(words));
  const isOwn = (words: readonly string[]): boolean =>
    (TOOL.test(toolOf(words)) || HARMLESS.test(toolOf(words))) &&
    !words.some((word) => /^>|`|\$\(/.test(word));
  return commands.some((words) => TOOL.test(toolOf(words))) && commands.every(isOwn);
}

/** For any other line of shell: what it may do to the rules for IPv6. */
export function findUnreadIpv6(text: string, source: Source): readonly RuleCommand[] {
  if (text.includes("nf-call-ip6tables") && /ip6tables ?= ?1|echo "?1/.test(text))
    return [{ verb: "see-bridged", table: "filter", name: "", text: "", isIpv6: true, source }];
  if (!/^[^#]*(?<!-)ip6tables(?!(?:-legacy|-nft)?-save)/.test(text) || isRuleScript(text)) return [];
  return [blindIpv6(sayOfRules.unread(source, "a plain ip6tables command", text))];
}

/**
 * Interprets a script. A rule in a conditional or loop may or may not exist, and any other program may have changed the rules
 * arbitrarily.
 */
export function readRuleScript(draft: RuleDraft, script: RuleScript): void {
  const commands = splitScript(script.text);
  if (commands === null) draft.issues.push(sayOfRules.cutOff(script.sourceOf(0), "a closing quote"));
  let depth = 0;
  for (const [index, command] of (commands ?? []).entries()) {
    const words = withoutKeywords(command.words);
    depth += countOpened(command.words.slice(0, command.words.length - words.length + 1));
    const source = script.sourceOf(command.line);
    const read = readCommand(words, source, script);
    const isCertain = depth === 0 && isReached(command, commands?.[index - 1]);
    const rules = read && qualify(read.rules, command, isCertain);
    if (rules === null)
      draft.issues.push(sayOfRules.unread(source, "a plain iptables or ipset command", words.join(" ")));
    for (const rule of rules ?? []) draft.rules.push(rule);
    draft.issues.push(...(read?.issues ?? []));
  }
}

function withoutKeywords(words: readonly string[]): readonly string[] {
  const first = words.findIndex((word) => !KEYWORD.test(word) && !/^\w+=/.test(word));
  return first < 0 ? [] : words.slice(first);
}

function toolOf([path = ""]: readonly string[]): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function countOpened(words: readonly string[]): number {
  const count = (pattern: RegExp): number => words.filter((word) => pattern.test(word)).length;
  return count(/^(?:if|for|while|until)$/) - count(/^(?:fi|done)$/);
}

/** `-C RULE || -A RULE` leaves the rule there either way, and `-N CHAIN || -F CHAIN` an empty chain. */
function isReached({ before, words }: ScriptCommand, last: ScriptCommand | undefined): boolean {
  if (before === ";" || last === undefined) return true;
  const objectOf = (all: readonly string[]): string =>
    all.join(" ").replace(/ -[CAINF] (\S+)(?: \d+)?/, " $1");
  if (before === "||") return objectOf(last.words) === objectOf(words);
  return before === "&&" && (parseIptablesCommand(last.words.slice(1))?.length ?? 0) > 0;
}

function readCommand(words: readonly string[], source: Source, script: RuleScript): RuleDraft | null {
  const [tool, rest] = [toolOf(words), words.slice(1)];
  if (words.some((word) => word.startsWith(">"))) return null;
  if (HARMLESS.test(tool) || tool.startsWith(script.family === IPV4 ? "ip6tables" : "iptables"))
    return { rules: [], issues: [] };
  if (!TOOL.test(tool)) return null;
  if (tool.endsWith("-restore")) return restore(rest, source, script);
  const commands = tool === "ipset" ? parseIpsetCommand(rest) : parseIptablesCommand(rest);
  return commands && { rules: commands.map((command) => ({ ...command, source })), issues: [] };
}

function restore(words: readonly string[], source: Source, { open }: RuleScript): RuleDraft | null {
  const [path, ...more] = words.filter((word) => !/^(?:<|-[nwc]|--(?:noflush|wait|counters))$/.test(word));
  if (path === undefined || more.length > 0) return null;
  const file = open?.(path) ?? null;
  if (file === null) return { rules: [], issues: [sayOfRules.missingFile(source, path)] };
  return readRestore(file, words.includes("-n") || words.includes("--noflush") ? "keep" : "flush");
}

function qualify(
  rules: readonly RuleCommand[],
  { words, after }: ScriptCommand,
  isCertain: boolean,
): readonly RuleCommand[] | null {
  if (!isCertain && rules.some(({ verb }) => !["append", "insert", "new-chain"].includes(verb))) return null;
  return rules.map((rule) => ({
    ...rule,
    ...(isCertain ? {} : { text: `${rule.text} ${unreadTest(UNREAD_LABEL.shellCondition)}` }),
    ...(after === "||" || !isCertain ? { isTolerated: true } : {}),
    ...(toolOf(withoutKeywords(words)).includes("-legacy") ? { isLegacy: true } : {}),
  }));
}
