import { combine, selectorOf } from "#formats/netfilter/index.js";
import { grouped, type RuleCommand, type Source } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { DIRECTIONS } from "./chains.js";
import type { UfwCommand, UfwRule } from "./parse-command.js";

/** One family of the host on which ufw runs. */
export interface UfwHost {
  readonly family: Family;
  /** The commands that load its present rules. */
  readonly running: readonly RuleCommand[];
  /** Those of `ufw enable`, by its files. */
  readonly stored: () => readonly RuleCommand[];
  /** The number of its rules for IPv4, which `ufw status numbered` lists first. */
  readonly skipped: number;
}

/** A command, and where it is written. */
export type PlacedUfwCommand = UfwCommand & { readonly source: Source };

type Rules = readonly RuleCommand[];

/**
 * The commands of iptables that have the effect of these calls of ufw; null if that is not known. A ufw that is off only stores its
 * rules, so nothing but the last state counts. `set_rule` in backend_iptables.py, 0.36.
 */
export function runUfw(host: UfwHost, commands: readonly PlacedUfwCommand[]): Rules | null {
  const ufw = host.family === IPV4 ? "ufw" : "ufw6";
  const chains = DIRECTIONS.map((direction) => `${ufw}-user-${direction}`);
  const wasOn = host.running.some(({ name }) => name === chains[0]);
  const last = commands.findLast(({ kind }) => kind === "enable" || kind === "disable" || kind === "reset");
  if (last === undefined && !wasOn) return [];
  if (last !== undefined && last.kind !== "enable") return wasOn ? switchOff(host.running, last.source) : [];
  const loading = wasOn ? [] : host.stored().map((each) => ({ ...each, isTolerated: true as const }));
  const loaded = [...host.running, ...loading];
  const present = chains.filter((chain) => loaded.some(({ name }) => name === chain));
  // With `IPV6=no`, ufw has no chains for that family.
  if (present.length === 0) return loading;
  let rules: Rules | null = loaded.filter(({ verb, name }) => verb === "append" && chains.includes(name));
  for (const command of commands) rules = rules && change(rules, command, host, ufw);
  const source = commands[0]?.source;
  if (rules === null || source === undefined) return null;
  const defaults = commands.flatMap((command) => (command.kind === "default" ? setPolicy(ufw, command) : []));
  const flushes = chains.flatMap((name) => empty(name, source));
  return [...loading, ...defaults, ...flushes, ...rules];
}

function empty(name: string, source: Source): Rules {
  const own = { table: "filter", name, text: "", source };
  return [
    { ...own, verb: "new-chain", isTolerated: true },
    { ...own, verb: "flush" },
  ];
}

function switchOff(running: Rules, source: Source): Rules {
  const own = running.filter(({ verb, name }) => verb === "new-chain" && /^ufw6?-/.test(name));
  return [
    ...own.flatMap(({ name }) => empty(name, source)),
    ...DIRECTIONS.map(
      (each): RuleCommand => ({
        verb: "policy",
        table: "filter",
        name: each.toUpperCase(),
        text: "ACCEPT",
        source,
      }),
    ),
  ];
}

type Default = Extract<PlacedUfwCommand, { kind: "default" }>;

function setPolicy(ufw: string, { direction, policy, source }: Default): Rules {
  const fill = (stage: string, texts: readonly string[]): Rules => {
    const name = `${ufw}-${stage}-${direction}`;
    const rules = texts.map((text): RuleCommand => ({ verb: "append", table: "filter", name, text, source }));
    return [...empty(name, source), ...rules];
  };
  const isOpen = policy === "ACCEPT";
  return [
    {
      verb: "policy",
      table: "filter",
      name: direction.toUpperCase(),
      text: isOpen ? policy : "DROP",
      source,
    },
    ...fill("skip-to-policy", [`-j ${policy}`]),
    ...fill("reject", policy === "REJECT" ? ["-j REJECT"] : []),
    ...fill("track", isOpen ? combine(["-p tcp", "-p udp"], "-m conntrack --ctstate NEW -j ACCEPT") : []),
  ];
}

function change(rules: Rules, command: PlacedUfwCommand, host: UfwHost, ufw: string): Rules | null {
  if (command.kind === "reset") return [];
  if (command.kind === "delete-number") {
    if (command.number <= host.skipped) return rules;
    const entries = listEntries(rules, host.family);
    return entries && rules.filter((rule) => !entries[command.number - host.skipped - 1]?.includes(rule));
  }
  if (command.kind !== "add" && command.kind !== "delete") return rules;
  if ((command.family ?? host.family) !== host.family) return rules;
  return changeRule(rules, command, host, `${ufw}-user-${command.direction}`);
}

type Edit = Extract<PlacedUfwCommand, UfwRule>;

function changeRule(rules: Rules, command: Edit, host: UfwHost, name: string): Rules | null {
  const { tests, target, source, position } = command;
  const found = tests.map((test) =>
    rules.filter(
      (rule) => rule.name === name && selectorOf(rule.text, host.family) === selectorOf(test, host.family),
    ),
  );
  const old = found.flat();
  const isThere = command.isNamed ? old.length > 0 : found.every((same) => same.length > 0);
  if (command.kind === "delete")
    return isThere && decidesLike(old, command) ? rules.filter((rule) => !old.includes(rule)) : rules;
  const made = tests.map(
    (test): RuleCommand => ({
      verb: "append",
      table: "filter",
      name,
      text: `${test} -j ${target}`.trim(),
      source,
    }),
  );
  // A rule that differs only in its action takes the place of the old one, unless it is inserted.
  if (isThere)
    return position
      ? rules
      : rules.flatMap((rule) => (rule === old[0] ? made : old.includes(rule) ? [] : rule));
  return insert(rules, made, command, host);
}

function insert(rules: Rules, made: Rules, { position, family }: Edit, host: UfwHost): Rules | null {
  if (position === undefined) return [...rules, ...made];
  if (position === 1) return [...made, ...rules];
  const entries = listEntries(rules, host.family);
  const next = entries?.[family === null ? position - 1 : position - host.skipped - 1]?.[0];
  return (
    entries &&
    (next ? rules.flatMap((rule) => (rule === next ? [...made, rule] : rule)) : [...rules, ...made])
  );
}

function decidesLike(rules: Rules, { target }: UfwRule): boolean {
  return rules.some(({ text }) => text.replace(/\S+-user-limit-accept/, "ACCEPT").includes(`-j ${target}`));
}

/** The rules of iptables for each of ufw's, in its order. null if the chains do not show that: one rule may also make one for TCP and one for UDP. */
function listEntries(rules: Rules, family: Family): readonly Rules[] | null {
  const entries = grouped(rules, ({ text }) => selectorOf(text, family));
  const bare = new Set(entries.map(([{ text }]) => selectorOf(text.replace(/-p (?:tcp|udp)/, ""), family)));
  return bare.size === entries.length && rules.every(({ name }) => name === rules[0]?.name) ? entries : null;
}

/** How many rules for IPv4 ufw has among these. */
export function countUfwRules(running: Rules): number {
  const own = running.filter(({ verb, name }) => verb === "append" && /^ufw-user-(?:in|out|for)/.test(name));
  return listEntries(own, IPV4)?.length ?? 0;
}
