import { addTo } from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { sayOfRules } from "./file-messages.js";
import type { RuleScript } from "./read-script.js";
import { UNREAD_LABEL } from "./released-labels.js";
import { findRefusedForm } from "./saved-form.js";
import { translateNftRule } from "./translate-nft-rule.js";
import { named } from "./values.js";
import { type ChainWriter, openChain, type RuleDraft, unreadTarget } from "./write-rules.js";

/** Reads rules of nft(8) that a platform puts into one of its own chains. */
export function readNftRules(chain: ChainWriter, { text, sourceOf, family }: RuleScript): void {
  const statements = splitNft(text);
  if (statements === null) chain.add(sourceOf(0), unreadTarget(UNREAD_LABEL.unpairedBraces));
  for (const rule of statements ?? []) chain.add(sourceOf(rule.line), ...translateNftRule(rule.text, family));
}

interface Reading extends RuleScript {
  readonly draft: RuleDraft;
  /** `$NAME` of `define`, and `@NAME` of sets whose elements are fixed. */
  readonly names: Map<string, string>;
}

/** Reads whole tables of nft(8). */
export function readNftTables(draft: RuleDraft, script: RuleScript): void {
  const refused = findRefusedForm(script.text, "nft", script.sourceOf);
  if (refused !== null) draft.issues.push(refused);
  const statements = splitNft(script.text);
  if (statements === null) draft.issues.push(sayOfRules.cutOff(script.sourceOf(0), "balanced braces"));
  const reading: Reading = { ...script, draft, names: new Map() };
  const ofOthers = script.family === IPV4 ? /^table ip6 / : /^table (?:ip )?\S+$/;
  for (const statement of withoutDeleted(statements ?? []).filter(({ text }) => !ofOthers.test(text))) {
    // An `ip6` table keeps that word in its name, which an `inet` table may share.
    const table = /^table (?:(?:ip|inet) )?((?:ip6 )?[\w.-]+)$/.exec(statement.text)?.[1]?.replace(" ", "_");
    if (table === undefined) readDefinition(reading, statement);
    else readTable({ ...reading, names: new Map(reading.names) }, table, statement.inner);
  }
}

/**
 * A file that leaves other programs' tables alone declares its own, and then deletes or flushes it. `flush` keeps the chains and their
 * policies, so it is understood only while the table is empty.
 */
function withoutDeleted(statements: readonly NftStatement[]): readonly NftStatement[] {
  const tableOf = (text: string): string => text.replace(/^table (?=\S+$)/, "table ip ");
  const tables = new Map<string, NftStatement[]>();
  const gone = new Set<NftStatement>();
  for (const statement of statements) {
    const [, verb, table = statement.text] =
      /^(add|delete|destroy|flush) (table [\w .-]+)$/.exec(statement.text) ?? [];
    const earlier = tables.get(tableOf(table)) ?? [];
    if (verb === undefined) addTo(tables, tableOf(table), statement);
    else if (verb === "add") gone.add(statement);
    else if (verb !== "flush" || earlier.every(({ inner }) => inner.length === 0))
      for (const each of [statement, ...earlier.splice(0)]) gone.add(each);
  }
  return statements.filter((statement) => !gone.has(statement));
}

function readDefinition({ names, draft, sourceOf }: Reading, { text, inner, line }: NftStatement): void {
  const [, name, value = ""] = /^define (\w+) ?= ?(.*)$/.exec(text) ?? [];
  const elements = inner.find((each) => each.text.startsWith("elements"))?.text.replace(/^[^{]*/, "");
  const isFixed = !inner.some((each) => /dynamic|timeout/.test(each.text));
  if (name !== undefined) names.set(`$${name}`, value);
  else if (text.startsWith("set ") && elements !== undefined && isFixed)
    names.set(`@${text.slice(4)}`, elements);
  else if (!/^(?:flush ruleset|set|map|flowtable|counter|limit|quota|comment)\b/.test(text))
    draft.issues.push(
      sayOfRules.unread(sourceOf(line), "`ip`, `ip6` or `inet` tables and their chains", text),
    );
}

const HEAD = /^type (\w+) hook (prerouting|input|forward|output|postrouting) priority (.+)$/;
const MAX_BASES = 32;

function readTable(reading: Reading, table: string, statements: readonly NftStatement[]): void {
  const isChain = ({ text }: NftStatement): boolean => /^chain \w[\w.-]*$/.test(text);
  const isBase = ({ inner }: NftStatement): boolean => inner.some(({ text }) => text.startsWith("type "));
  for (const statement of statements) if (!isChain(statement)) readDefinition(reading, statement);
  const chains = statements.filter(isChain);
  for (const [index, base] of chains.filter(isBase).entries()) {
    const head = base.inner.find(({ text }) => HEAD.test(text));
    if (head === undefined || index >= MAX_BASES) readDefinition(reading, base);
    else
      readBase(reading, {
        table,
        base,
        head,
        others: chains.filter((each) => each.text === base.text || !isBase(each)),
      });
  }
}

interface Base {
  readonly table: string;
  readonly base: NftStatement;
  readonly head: NftStatement;
  /** Includes the base chain itself. */
  readonly others: readonly NftStatement[];
}

/** `accept` ends only one base chain, so each gets its own table. */
function readBase({ draft, names, sourceOf, family }: Reading, { table, base, head, others }: Base): void {
  const [, type, hook = "", priority = ""] = HEAD.exec(head.text) ?? [];
  const own = `nft_${table}_${base.text.slice(6)}`.replace(/\W/g, "_");
  const [into, prefix] = type === "nat" ? ["nat", `${own}/`] : [own, `${table}/`];
  const source = sourceOf(head.line);
  const isInPlace = type === "nat" || isBetweenNat(hook, priority);
  for (const { text: title, inner } of others) {
    const chain = openChain(draft, into, prefix + title.slice(6), source);
    for (const { text, line } of inner.filter((each) => !/^(?:type|policy) /.test(each.text))) {
      const rules = translateNftRule(
        text.replace(/[$@][\w-]+/g, (name) => names.get(name) ?? name),
        family,
      );
      const isChain = (target: string): boolean => others.some((each) => each.text === `chain ${target}`);
      const renamed = rules.map((rule) =>
        rule.replace(/(?<=-[jg] )\S+$/, (to) => (isChain(to) ? prefix + to : to)),
      );
      chain.add(sourceOf(line), ...renamed.map((rule) => (isInPlace ? rule : outOfPlace(rule, head.text))));
    }
  }
  const entry = openChain(draft, into, hook.toUpperCase(), source);
  entry.add(source, `-j ${prefix}${base.text.slice(6)}`);
  if (base.inner.some(({ text }) => text === "policy drop")) entry.policy(source, "DROP");
}

/** Tables here run between DNAT and SNAT: a chain elsewhere sees different addresses and states. */
function isBetweenNat(hook: string, priority: string): boolean {
  const [, name = "filter", offset = "0"] = /^([a-z]+)?(.+)?$/.exec(priority.replaceAll(" ", "")) ?? [];
  const base = named({ raw: -300, mangle: -150, dstnat: -100, filter: 0, security: 50, srcnat: 100 }, name);
  const number = (base ?? Number.NaN) + Number(offset);
  return hook === "input" || hook === "forward" || (hook === "postrouting" ? number < 100 : number > -100);
}

function outOfPlace(rule: string, head: string): string {
  const isAlike =
    !/(?:^| )(?:-d|--dport|--ctstate|--dst-type|--mark) /.test(rule) && !head.includes("postrouting");
  return isAlike ? rule : unreadTarget(head);
}

/** A statement of nft(8); tables, chains and sets have others inside. */
interface NftStatement {
  readonly text: string;
  /** From 0. */
  readonly line: number;
  readonly inner: NftStatement[];
}

const TOKEN = /"[^"\n]*"|#.*|\\\r?\n|[{};\n]|[^"#\\{};\n]+|./g;
const BLOCK = /^(?:table|chain|set|map|flowtable|counter|limit|quota) [\w .-]+$/;

interface Splitter {
  readonly blocks: NftStatement[][];
  text: string;
  line: number;
  /** The number of open list braces, inside which a line continues. */
  lists: number;
}

/** Splits a text into statements; null if its braces are unbalanced. */
function splitNft(text: string): readonly NftStatement[] | null {
  const top: NftStatement[] = [];
  const state: Splitter = { blocks: [top], text: "", line: 0, lists: 0 };
  let line = 0;
  for (const [token] of `${text}\n`.matchAll(TOKEN)) {
    if (state.text === "") state.line = line;
    if (!token.startsWith("#")) take(state, token);
    if (token.endsWith("\n")) line += 1;
  }
  return state.blocks.at(-1) === top && state.lists === 0 ? top : null;
}

function take(state: Splitter, token: string): void {
  const opens = token === "{" && state.lists === 0 && state.text.length < 256 && BLOCK.test(state.text);
  if (!opens && (state.lists > 0 || !/^[};\n]$/.test(token))) {
    state.lists += Number(token === "{") - Number(token === "}");
    const words = token.replace(/[\\\s]+/g, " ");
    state.text += state.text === "" ? words.trimStart() : words;
    return;
  }
  const inner: NftStatement[] = [];
  if (state.text !== "") state.blocks.at(-1)?.push({ text: state.text.trim(), line: state.line, inner });
  state.text = "";
  if (opens) state.blocks.push(inner);
  if (token === "}") state.blocks.pop();
}
