import type { Element, FilterRule } from "#model/filter/index.js";
import {
  type BaseChain,
  cached,
  type FilterChain,
  type FilterTable,
  type Hook,
  type Issue,
  ok,
  type Result,
  type Source,
} from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { SOFTWARE } from "#model/software/index.js";
import { outlineTables, type Stretch, type TableOutline, tidy } from "./iptables-outline.js";
import { parseIptablesRule } from "./iptables-rule.js";
import { named } from "./values.js";

/** A cache shared by hosts that are read together: their files differ, but most lines and chains do not. */
export interface RuleCache {
  readonly rules: Readonly<Record<Family["name"], Map<string, FilterRule>>>;
  readonly chains: Readonly<Record<Family["name"], Map<string, readonly FilterRule[]>>>;
  readonly sets: Map<string, readonly Element<boolean>[]>;
}

/** A cache that has seen no line yet. */
export function newRuleCache(): RuleCache {
  return {
    rules: { IPv4: new Map(), IPv6: new Map() },
    chains: { IPv4: new Map(), IPv6: new Map() },
    sets: new Map(),
  };
}

/** The output of one `iptables-save` or `ip6tables-save`. */
export interface Saved {
  readonly file: string;
  readonly text: string;
  readonly backEnd: "iptables-legacy" | "iptables-nft";
  readonly family: Family;
  readonly cache: RuleCache;
}

/** Locates the tables and their chains; a rule is parsed when its chain is requested. */
export function parseIptablesSave(saved: Saved): Result<readonly FilterTable[], Issue> {
  const { text } = saved;
  const outlines = outlineTables(saved.file, text);
  const tidied = outlines.ok && !text.includes("\r") ? text : tidy(text);
  if (tidied !== text) return parseIptablesSave({ ...saved, text: tidied });
  if (!outlines.ok) return outlines;
  const sourceAt = placeLines(saved.file, text);
  return ok(outlines.value.map((outline) => buildTable(saved, outline, sourceAt)));
}

const HOOKS: readonly Hook[] = ["prerouting", "input", "forward", "output", "postrouting"];

function buildTable(saved: Saved, outline: TableOutline, sourceAt: (line: number) => Source): FilterTable {
  const read = new Map<string, FilterChain | null>();
  const isDeclared = (name: string): boolean =>
    saved.text.slice(outline.start, outline.end).includes(`\n:${name} `);
  const build = (name: string): FilterChain | null => {
    const last = outline.chains.get(name);
    return last !== undefined || isDeclared(name) ? readChain(saved, { name, last }, sourceAt) : null;
  };
  const bases = HOOKS.flatMap((hook): readonly BaseChain[] => {
    const name = hook.toUpperCase();
    const { policy, line } = outline.policies.get(name) ?? { policy: "ACCEPT", line: 1 };
    if (policy === "ACCEPT" && !outline.chains.get(name)) return [];
    const place = placeInHook(outline.name, hook, saved.backEnd);
    const verdict = policy === "ACCEPT" ? "accept" : "drop";
    return [{ name, hook, ...place, policy: verdict, links: null, source: sourceAt(line) }];
  });
  return {
    backEnd: saved.backEnd,
    family: "ip",
    name: outline.name,
    bases,
    chain: (name) => cached(read, name, build),
    chainNames: () => [...new Set([...outline.policies.keys(), ...outline.chains.keys()])],
  };
}

/** include/uapi/linux/netfilter_ipv4.h; iptables-nft puts `security` after nat. */
function placeInHook(
  table: string,
  hook: Hook,
  backend: Saved["backEnd"],
): Pick<BaseChain, "priority" | "type"> {
  if (table === "nat")
    return { type: "nat", priority: hook === "input" || hook === "postrouting" ? 100 : -100 };
  const priority =
    named({ raw: -300, mangle: -150, security: backend === "iptables-nft" ? 150 : 50 }, table) ?? 0;
  return { type: table === "mangle" && hook === "output" ? "route" : "filter", priority };
}

const PROXY_CHAINS = new RegExp(
  `^(?:${SOFTWARE.flatMap(({ firewall }) => firewall?.proxyChains ?? []).join("|")})`,
);

function readChain(
  { text, cache, family }: Saved,
  { name, last }: { readonly name: string; readonly last: Stretch | undefined },
  sourceAt: (line: number) => Source,
): FilterChain {
  const stretches: Stretch[] = [];
  for (let at = last; at !== undefined; at = at.before) stretches.push(at);
  const parts = stretches.reverse().map(({ start, end }) => text.slice(start, end));
  const readRule = (line: string): FilterRule => parseIptablesRule(line.trim(), family);
  const isOfProxy = PROXY_CHAINS.test(name);
  const rules = cached(cache.chains[family.name], parts.join("\n"), (whole) =>
    (whole === "" ? [] : whole.split("\n")).map((line) => {
      const rule = cached(cache.rules[family.name], line.slice(`-A ${name} `.length), readRule);
      return isOfProxy && line.includes(" -m socket --transparent ") ? { ...rule, statements: [] } : rule;
    }),
  );
  let lines: readonly number[] | null = null;
  const sourceOf = (index: number): Source => {
    lines ??= stretches.flatMap(({ line }, part) =>
      (parts[part] ?? "").split("\n").map((_, offset) => line + offset),
    );
    return sourceAt(lines[index] ?? 1);
  };
  return { name, rules, sourceOf };
}

/** A line below `# at FILE:LINE:COLUMN` was generated from that location in a configuration file. */
export function placeLines(file: string, text: string): (line: number) => Source {
  const lines = text.includes("# at ") ? text.split("\n") : [];
  return (line) => {
    const [, origin, ...at] = /^# at (.+):(\d+):(\d+)\s*$/.exec(lines[line - 2] ?? "") ?? [];
    return origin === undefined
      ? { file, line, column: 1 }
      : { file: origin, line: Number(at[0]), column: Number(at[1]) };
  };
}
