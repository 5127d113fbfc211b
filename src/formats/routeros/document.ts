import { startOf } from "#formats/reading/index.js";
import { addTo, type Issue, type Source } from "#model/index.js";
import { kindOfMenu } from "./menus.js";
import { say } from "./messages.js";
import { type ExportLine, type ExportWord, parseExport, parseWords } from "./parse.js";

/** One entry of a menu, or the settings of a menu without entries. */
export interface Item {
  readonly menu: string;
  /** A flag such as `blackhole` has the empty text. */
  readonly values: Map<string, ExportWord>;
  /** The line that made it. */
  readonly line: ExportLine;
  readonly source: Source;
}

/** What an export says, menu by menu. */
export interface ExportDocument {
  readonly file: string;
  /** From its first line; null if that was removed. */
  readonly version: string | null;
  readonly menus: Map<string, Item[]>;
  /** Entries that start a routing protocol. */
  readonly learning: Item[];
  /** The commands of `/ip dns`. They move no packet, so one that only a script can evaluate is no issue. */
  readonly dns: Item[];
  readonly issues: Issue[];
}

/** The first line of an export, or the line that backup tools write instead. */
const VERSION = /(?:RouterOS|installed-version)[ :=]+(\d+(?:\.\d+)+)/i;

const VERBS = /^(?:add|set|remove|enable|disable|unset|move|edit|import|reset\S*|print|export)$/;

/** Carries out the commands of an export on a router without configuration. */
export function readDocument(text: string, file: string): ExportDocument {
  const { lines, comments, issues } = parseExport(text, file);
  const [version = null] = comments.flatMap((comment) => VERSION.exec(comment.text)?.[1] ?? []);
  const document: ExportDocument = {
    file,
    version,
    menus: new Map(),
    learning: [],
    dns: [],
    issues: [...issues],
  };
  for (const { text: comment, source } of comments)
    if (isOfLoss(comment)) document.issues.push(say.incomplete(source, comment.trim()));
  if (lines.length + issues.length === 0) document.issues.push(say.empty(startOf(file)));
  const named = new Map<string, Item>();
  // Output from ssh or a banner before the export is not a command.
  const start = comments.find((comment) => VERSION.test(comment.text))?.source.line ?? 0;
  lines
    .filter(({ words, source }) => source.line > start || /^(?:\/|add$|set$)/.test(words[0]?.text ?? ""))
    .reduce((menu, line) => carryOut({ document, named }, menu, line), "");
  return document;
}

/** Some releases print these for `yes` and `no`. */
const BOOLEANS = new Map(Object.entries({ true: "yes", false: "no" }));

/** The text of a setting; empty where it is not set. */
export function textOf({ values }: Item, key: string): string {
  const text = values.get(key)?.text ?? "";
  return key === "name" ? text : (BOOLEANS.get(text) ?? text);
}

/** The parts of a setting between its commas. */
export function listOf(item: Item, key: string): readonly string[] {
  return textOf(item, key).match(/[^,]+/g) ?? [];
}

/** The entries of a menu that are not disabled. */
export function enabledIn({ menus }: ExportDocument, menu: string): readonly Item[] {
  return (menus.get(menu) ?? []).filter((item) => textOf(item, "disabled") !== "yes");
}

/** An export without its first line is assumed to be from RouterOS 7, unless it contains something that only 6 prints. */
export function isVersion6({ version, menus }: ExportDocument): boolean {
  if (version !== null) return Number.parseInt(version, 10) < 7;
  const isOld = ({ values }: Item): boolean => values.has("routing-mark") || values.has("type");
  return menus.has("ip route rule") || (menus.get("ip route") ?? []).some(isOld);
}

function isOfLoss(comment: string): boolean {
  const path = /^#\s*error exporting "?([\w/ -]+)/.exec(comment)?.[1];
  if (path === undefined) return /^#\s*interrupted\s*$/.test(comment);
  return kindOfMenu(path.replaceAll("/", " ").trim(), "add") !== "none";
}

interface Reading {
  readonly document: ExportDocument;
  /** Entries by menu, key and value, for the keys by which `set` finds them. */
  readonly named: Map<string, Item>;
}

/** Returns the current menu for the next line. */
function carryOut(reading: Reading, current: string, line: ExportLine): string {
  const { words, source } = line;
  const at = words.findIndex(({ key, text }) => key !== null || VERBS.test(text.split("/").at(-1) ?? ""));
  const path = words.slice(0, at === -1 ? undefined : at + 1).map(({ key, text }) => key ?? text);
  const names = path.flatMap((part) => part.match(/[^/]+/g) ?? []);
  const verb = at === -1 ? "" : (names.pop() ?? "");
  const isAbsolute = path[0]?.startsWith("/") === true;
  const menu = [...(isAbsolute || current === "" ? [] : [current]), ...names].join(" ");
  if (!names.every((name) => /^[a-z\d][a-z\d-]*$/.test(name)) || (at === -1 && !isAbsolute))
    reading.document.issues.push(say.script(source, /^\S{0,24}/.exec(path[0] ?? "")?.[0] ?? ""));
  else if (at === -1) return menu;
  else if (verb !== "print" && verb !== "export")
    runCommand(reading, { menu, verb, line }, words.slice(at + 1));
  return current;
}

interface Command {
  readonly menu: string;
  readonly verb: string;
  readonly line: ExportLine;
}

const CHANGES_NETWORK =
  /\b(?:route|address|interface|filter|nat|mangle)\b[^\n;]{0,60}\b(?:set|add|remove|enable|disable)\b/;

function runCommand(reading: Reading, command: Command, words: readonly ExportWord[]): void {
  const { menu, verb, line } = command;
  const { issues, learning } = reading.document;
  const item: Item = { menu, values: valuesOf(words), line, source: line.source };
  const kind = kindOfMenu(menu, verb);
  if (kind === "read") store(reading, command, words);
  else if (textOf(item, "disabled") === "yes") return;
  else if (menu === "ip dns") reading.document.dns.push(item);
  else if (kind === "learning") learning.push(item);
  else if (kind === "unknown") issues.push(say.unmodelledMenu(line.source, menu));
  else if (kind === "script" && words.some(({ text }) => CHANGES_NETWORK.test(text)))
    issues.push(say.changingScript(line.source, menu));
}

/** `!key` says that a setting has no value. */
function valuesOf(words: readonly ExportWord[]): Map<string, ExportWord> {
  const given = words.filter(({ key, text }) => key !== null || !text.startsWith("!"));
  return new Map(
    given.map((word) => [word.key ?? word.text, word.key === null ? { ...word, text: "" } : word]),
  );
}

function store(reading: Reading, command: Command, words: readonly ExportWord[]): void {
  const { menu, verb, line } = command;
  const selector =
    verb === "set" && words[0]?.key === null && !words[0].text.startsWith("!") ? words[0] : null;
  const settings = selector === null ? words : words.slice(1);
  const odd = settings.find(isOfScript);
  const isPlain = odd === undefined && (verb === "add" || verb === "set");
  const item = isPlain ? findItem(reading, command, selector) : null;
  if (item === null) {
    reading.document.issues.push(
      say.script(line.source, `/${menu} ${verb}${odd?.key ? ` ${odd.key}=` : ""}`),
    );
    return;
  }
  setValues(reading, item, settings);
}

function setValues({ named }: Reading, item: Item, settings: readonly ExportWord[]): void {
  for (const { key, text } of settings)
    if (key === null && text.startsWith("!")) item.values.delete(text.slice(1));
  for (const [key, word] of valuesOf(settings)) item.values.set(key, word);
  for (const key of ["name", "default-name"])
    if (item.values.has(key)) named.set(`${item.menu} ${key}=${textOf(item, key)}`, item);
}

function isOfScript({ key, text, isComputed }: ExportWord): boolean {
  if (key === null) return !/^(?:!.*|blackhole|template)$/.test(text);
  return (
    (isComputed && !/comment|password|secret|key|user/.test(key)) ||
    /^(?:place-before|copy-from|numbers)$/.test(key)
  );
}

/** Menus in which `set` refers to built-in entries. */
const BUILT_IN =
  /^(?:interface (?:ethernet|wireless|wifi|w60g|pwr-line|lte|list$)|ip ipsec)|(?:settings|tracking|detect-internet)$/;

/** The entry that a command creates or changes; null if only the router can resolve it. */
function findItem(
  { document, named }: Reading,
  { menu, verb, line }: Command,
  selector: ExportWord | null,
): Item | null {
  const wanted = selector === null ? null : parseSelector(selector);
  const known = wanted === null ? undefined : named.get(`${menu} ${wanted.key}=${wanted.text}`);
  if (known !== undefined) return known;
  if (verb === "set" && (!BUILT_IN.test(menu) || (selector !== null && wanted === null))) return null;
  const item: Item = { menu, values: new Map(), line, source: line.source };
  if (wanted !== null) item.values.set(wanted.key === "name" ? "default-name" : (wanted.key ?? ""), wanted);
  addTo(document.menus, menu, item);
  return item;
}

/** `ether1`, `0` or `[ find default-name=ether1 ]`; `[ find ]` stands for the only modem. */
function parseSelector(selector: ExportWord): ExportWord | null {
  if (!selector.isComputed) return { ...selector, key: "name" };
  const [find, ...rest] = parseWords(selector.text.slice(1, -1)).filter(({ text }) => text !== "where");
  const [only = { ...selector, key: "any", isComputed: false }] = rest;
  return find?.text === "find" && rest.length <= 1 && only.key !== null && !only.isComputed ? only : null;
}
