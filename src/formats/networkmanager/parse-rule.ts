import type { SectionEntry } from "#formats/editing/index.js";
import {
  onlyIn,
  parseMark,
  parseNetworkText,
  parseTableName,
  parseUnsigned,
} from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import { type Issue, linkName, MAIN_TABLE, type Rule, type RuleAction } from "#model/index.js";
import { DEFAULT_PREFIX, type Family } from "#model/ip/index.js";
import { say } from "./messages.js";
import type { Setting } from "./settings.js";

const SYNONYMS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    pref: "priority",
    preference: "priority",
    order: "priority",
    lookup: "table",
    dev: "iif",
  }),
);
const MODELLED = /^(?:priority|from|to|iif|oif|fwmark|table|type|suppress_prefixlength)$/;
const OTHERS = /^(?:tos|dsfield|ipproto|sport|dport|uidrange)$/;
const ACTIONS = ["blackhole", "unreachable", "prohibit"] as const;

type Words = ReadonlyMap<string, string>;

/** Reads `routing-ruleN`, which has the words of `ip rule` and needs a priority; nm_ip_routing_rule_from_string. */
export function parseRule(
  setting: Setting,
  entry: SectionEntry,
  family: Family,
  gaps: Issue[],
): Placed<Rule> | null {
  const { source, key, value } = entry;
  const words = splitRule(value);
  const rule = words === null ? null : ruleOf(words, family);
  if (words === null || rule === null) {
    setting.issues.push(say.ignoredValue(source, "a rule with a `priority`", key, value));
    return null;
  }
  const other = [...words.keys()].find((word) => OTHERS.test(word));
  if (other === undefined) return { value: rule, source };
  gaps.push({ ...say.notModelled(source, `a rule with \`${other}\``), concerns: "rule" });
  return { value: { ...rule, action: { kind: "unmodelled", text: value } }, source };
}

function splitRule(text: string): Words | null {
  const words = new Map<string, string>();
  const left = text.trim().split(/\s+/, 100).reverse();
  for (let word = left.pop(); word !== undefined; word = left.pop()) {
    const isAction = ACTIONS.some((action) => action === word);
    const name = isAction ? "type" : (SYNONYMS.get(word) ?? word);
    const value = isAction || name === "not" ? word : left.pop();
    const isKnown = name === "not" || MODELLED.test(name) || OTHERS.test(name);
    if (!isKnown || value === undefined || words.has(name)) return null;
    words.set(name, value);
  }
  return words;
}

function ruleOf(words: Words, family: Family): Rule | null {
  const priority = parseUnsigned(words.get("priority") ?? "");
  const [from = null, to = null] = [words.get("from"), words.get("to")].map((text = "all") =>
    text === "all" ? DEFAULT_PREFIX : onlyIn(family, parseNetworkText)(text),
  );
  const mark = parseMark(words.get("fwmark") ?? "0/0");
  const action = actionOf(words);
  if (priority === null || from === null || to === null || mark === null || action === null) return null;
  const [incoming = null, outgoing = null] = [words.get("iif"), words.get("oif")].map((name) =>
    name === undefined ? null : linkName(name),
  );
  return {
    priority,
    isInverted: words.has("not"),
    from: from.length === 0 ? null : from,
    to: to.length === 0 ? null : to,
    incoming,
    outgoing,
    mark: mark.mask === 0 ? null : mark,
    action,
  };
}

function actionOf(words: Words): RuleAction | null {
  const kind = ACTIONS.find((action) => action === words.get("type"));
  if (kind !== undefined) return { kind };
  const name = words.get("table") ?? String(MAIN_TABLE);
  const table = parseTableName(name) ?? parseUnsigned(name);
  if (table === null || table === 0 || words.has("type")) return null;
  const suppressPrefixLength = parseUnsigned(words.get("suppress_prefixlength") ?? "");
  return { kind: "lookup", table, suppressPrefixLength };
}
