import {
  type BaseChain,
  err,
  type FilterChain,
  type FilterRule,
  type FilterTable,
  type Hook,
  type Issue,
  ok,
  type Result,
  type Source,
} from "#model/index.js";
import { parseIptablesRule } from "./iptables-rule.js";
import { say } from "./messages.js";
import { named } from "./values.js";

/** What the hosts of one reading share: their files differ, most of their lines and chains do not. */
export interface RuleCache {
  readonly rules: Map<string, FilterRule>;
  readonly chains: Map<string, readonly FilterRule[]>;
}

/** A cache that has seen no line yet. */
export function newRuleCache(): RuleCache {
  return { rules: new Map(), chains: new Map() };
}

/** The output of one `iptables-save`. */
export interface Saved {
  readonly file: string;
  readonly text: string;
  readonly backEnd: "iptables-legacy" | "iptables-nft";
  readonly cache: RuleCache;
}

/** Finds the tables and where their chains stand; a rule is read when its chain is asked for. */
export function parseIptablesSave(saved: Saved): Result<readonly FilterTable[], Issue> {
  const { file, text } = saved;
  const tables: FilterTable[] = [];
  let open: Draft | null = null;
  let line = 0;
  for (const written of text.split("\n")) {
    line += 1;
    const words = written.trim();
    if (words === "" || words.startsWith("#")) continue;
    if (open === null && /^\*\w+$/.test(words))
      open = { name: words.slice(1), policies: new Map(), chains: new Map() };
    else if (open !== null && words === "COMMIT") {
      tables.push(buildTable(saved, open));
      open = null;
    } else if (open === null || !takeLine(open, words, line))
      return err(say.notSaved({ file, line, column: 1 }, words));
  }
  return open === null ? ok(tables) : err(say.noCommit({ file, line, column: 1 }, open.name));
}

interface Draft {
  readonly name: string;
  readonly policies: Map<string, { readonly policy: string; readonly line: number }>;
  readonly chains: Map<string, Lines | null>;
}

interface Lines {
  readonly texts: string[];
  readonly numbers: number[];
}

function takeLine({ policies, chains }: Draft, written: string, line: number): boolean {
  if (written.startsWith(":")) {
    const [name = "", policy = "-"] = written.slice(1).split(" ", 2);
    if (policy !== "-") policies.set(name, { policy, line });
    chains.set(name, null);
    return true;
  }
  const words = written.startsWith("[") ? written.replace(/^\[\d+:\d+\] /, "") : written;
  if (!words.startsWith("-A ")) return false;
  const end = words.indexOf(" ", 3);
  const name = end < 0 ? words.slice(3) : words.slice(3, end);
  const lines = chains.get(name) ?? { texts: [], numbers: [] };
  if (lines.texts.length === 0) chains.set(name, lines);
  lines.texts.push(end < 0 ? "" : words.slice(end + 1));
  lines.numbers.push(line);
  return true;
}

const HOOKS: readonly Hook[] = ["prerouting", "input", "forward", "output", "postrouting"];

function buildTable(saved: Saved, draft: Draft): FilterTable {
  const read = new Map<string, FilterChain>();
  const sourceAt = placeLines(saved);
  const chain = (name: string): FilterChain | null => {
    const known = read.get(name);
    if (known !== undefined || !draft.chains.has(name)) return known ?? null;
    const { texts, numbers } = draft.chains.get(name) ?? { texts: [], numbers: [] };
    const made = {
      name,
      rules: readRules(texts, saved.cache),
      sourceOf: (index: number) => sourceAt(numbers[index] ?? 1),
    };
    read.set(name, made);
    return made;
  };
  const bases = HOOKS.flatMap((hook): readonly BaseChain[] => {
    const name = hook.toUpperCase();
    const { policy, line } = draft.policies.get(name) ?? { policy: "ACCEPT", line: 1 };
    if (policy === "ACCEPT" && !draft.chains.get(name)) return [];
    const place = placeInHook(draft.name, hook, saved.backEnd);
    return [
      {
        name,
        hook,
        ...place,
        policy: policy === "ACCEPT" ? "accept" : "drop",
        links: null,
        source: sourceAt(line),
      },
    ];
  });
  return {
    backEnd: saved.backEnd,
    family: "ip",
    name: draft.name,
    bases,
    chain,
    chainNames: () => [...draft.chains.keys()],
  };
}

/** include/uapi/linux/netfilter_ipv4.h; iptables-nft has `security` behind nat. */
function placeInHook(
  table: string,
  hook: Hook,
  backEnd: Saved["backEnd"],
): Pick<BaseChain, "priority" | "type"> {
  if (table === "nat")
    return { type: "nat", priority: hook === "input" || hook === "postrouting" ? 100 : -100 };
  const priority =
    named({ raw: -300, mangle: -150, security: backEnd === "iptables-nft" ? 150 : 50 }, table) ?? 0;
  return { type: table === "mangle" && hook === "output" ? "route" : "filter", priority };
}

function readRules(texts: readonly string[], { rules, chains }: RuleCache): readonly FilterRule[] {
  const key = texts.join("\n");
  const known = chains.get(key);
  if (known?.length === texts.length) return known;
  const read = texts.map((text) => {
    const rule = rules.get(text) ?? parseIptablesRule(text);
    rules.set(text, rule);
    return rule;
  });
  chains.set(key, read);
  return read;
}

/** A line below `# at FILE:LINE:COLUMN` was made of that place of a configuration file. */
function placeLines({ file, text }: Saved): (line: number) => Source {
  const lines = text.includes("\n# at ") ? text.split("\n") : [];
  return (line) => {
    const [, origin, ...at] = /^# at (.+):(\d+):(\d+)\s*$/.exec(lines[line - 2] ?? "") ?? [];
    return origin === undefined
      ? { file, line, column: 1 }
      : { file: origin, line: Number(at[0]), column: Number(at[1]) };
  };
}
