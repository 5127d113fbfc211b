import { wordSet } from "#formats/reading/index.js";
import { type Command, type CommandWord, splitCommands } from "#formats/shell/index.js";
import { findKnown } from "./by-form.js";
import { findInComment } from "./in-comments.js";
import { isPlain } from "./names.js";
import { findWithin, type Span, without } from "./spans.js";

/**
 * Programs whose arguments a reader inspects, or that take secrets only as named arguments. Add a program here when a reader starts to
 * support it.
 */
const UNDERSTOOD =
  wordSet(`ip ifconfig route arp brctl bridge vconfig ifenslave sysctl ethtool tc rfkill batctl ovs-vsctl wg wg-quick
  nft ipset conntrack ifup ifdown ifreload dhclient dhcpcd modprobe systemctl service invoke-rc.d networkctl resolvconf
  k3s k3s-server k3s-agent rke2 rke2-server rke2-agent
  cat cp mv ln rm tee touch mkdir chmod chown sleep test [ [[ for case exit return set cd . source`);
const FIREWALL_TOOL = /^(?:ip(?:4?6)?|eb|arp)tables\b/;
/** These uses of `ip` take keys as bare words. */
const IP_WITH_KEYS = wordSet("xfrm macsec l2tp");

/** Words that precede the program in a command. */
const LEADS = wordSet(
  "if then elif else while until do ! { sudo doas env exec export local nohup nice timeout command",
);
const SHELLS = wordSet("sh bash dash ash");

/** Subcommands. */
const VERBS =
  wordSet(`up down start stop restart reload status enable disable add del delete set get show list flush
  dev login logout connect join run nameserver xfrm macsec l2tp GET POST PUT - --`);

/** How deep `sh -c` and `$(...)` are followed; below that everything is masked. */
const MAX_DEPTH = 4;

/**
 * Finds the secrets in lines of shell. A program that is not understood may take one anywhere, so every argument is a secret unless it
 * cannot be one: the name of a flag, an address, a system path, the host of a URL.
 */
export function findInCommands(text: string, depth = 0): readonly Span[] {
  if (depth > MAX_DEPTH) return [[0, text.length]];
  const { commands: all, syntax, substitutions, comments, hereDocuments, hereStrings } = splitCommands(text);
  const commands = all.filter(({ words }) => words.length > 0);
  const deeper = (span: Span): readonly Span[] =>
    findWithin(text, span, (inner) => findInCommands(inner, depth + 1));
  const scripts = commands.flatMap(({ words }) => findScript(text, words));
  const own = [
    ...commands.flatMap((command, index) => findInCommand(text, command, commands[index + 1])),
    ...hereStrings.flatMap((word) => findBehind(text, word, 0)),
  ];
  return [
    ...without(own, [...syntax, ...scripts]).filter((span) => /[^\s/:.,=@-]/.test(text.slice(...span))),
    ...[...substitutions, ...scripts].flatMap(deeper),
    ...comments.flatMap((span) => findWithin(text, span, findInComment)),
    ...hereDocuments.flatMap((span) => findWithin(text, span, findKnown)),
  ];
}

/** The same for `ExecStart=` and its like. No shell reads those, so its operators are plain characters there; systemd.service(5). */
export function findInExec(text: string): readonly Span[] {
  const quotedOrOperator = /'[^']*'|"[^"]*"|[&|<>()`#]|(?<=\S);|;(?=\S)/g;
  return findInCommands(text.replaceAll(quotedOrOperator, (part) => (part.length === 1 ? "," : part)));
}

/** The quoted script of `sh -c`. */
function findScript(text: string, words: readonly CommandWord[]): readonly Span[] {
  const [program, flags, script] = words.slice(findProgram(words));
  if (script === undefined || !SHELLS.has(nameOf(program)) || !/^-[a-z]{0,5}c$/.test(flags?.text ?? ""))
    return [];
  const [start, end] = script.span;
  const isOneString = end - start === script.text.length + 2 && /["']/.test(text.charAt(start));
  return isOneString && text[start] === text[end - 1] && !script.text.includes('\\"')
    ? [[start + 1, end - 1]]
    : [];
}

function findInCommand(text: string, command: Command, next: Command | undefined): readonly Span[] {
  const { words } = command;
  const at = findProgram(words);
  const whole: Span = [words[0]?.span[0] ?? 0, words.at(-1)?.span[1] ?? 0];
  const assignments = words.slice(0, at).filter((word) => /^\w+=/.test(word.text));
  const unknown = isUnderstood(command, next) ? [] : words.slice(at + 1);
  return [
    ...findWithin(text, whole, findKnown),
    ...assignments.flatMap((word) => findBehind(text, word, word.text.indexOf("=") + 1)),
    ...unknown.flatMap((word) => findBehind(text, word, lengthOfOpenPart(word.text))),
  ];
}

/** The name of a command's program, and its arguments. */
export function splitProgram({ words }: Command): {
  readonly name: string;
  readonly args: readonly CommandWord[];
} {
  const at = findProgram(words);
  return { name: nameOf(words[at]), args: words.slice(at + 1) };
}

/** Whether a program takes secrets only as named arguments. */
export function isKnownProgram(name: string): boolean {
  return UNDERSTOOD.has(name) || FIREWALL_TOOL.test(name);
}

/** The index of the word that names the program. */
function findProgram(words: readonly CommandWord[]): number {
  let at = 0;
  for (let word = words[0]; word !== undefined; word = words[at]) {
    const isInNamespace = nameOf(word) === "ip" && words[at + 2]?.text === "exec";
    const isOption = at > 0 && /^(?:-[a-zA-Z]|--[a-z-]+|\d{1,4}s?)$/.test(word.text);
    if (!(isInNamespace || isOption || LEADS.has(nameOf(word)) || /^\w+=/.test(word.text))) break;
    at += isInNamespace ? 4 : 1;
  }
  return at;
}

/** Without its directory, and without the prefixes of `ExecStart=`; systemd.service(5). */
function nameOf(word: CommandWord | undefined): string {
  const path = word?.text ?? "";
  return path.slice(path.lastIndexOf("/") + 1).replace(/^[-@:+!|]+(?=\w)/, "");
}

/** The output of `echo` is understood only if its destination is. */
function isUnderstood({ words, redirections, after }: Command, next: Command | undefined): boolean {
  const name = nameOf(words[findProgram(words)]);
  if (name === "ip") return !words.some(({ text }) => IP_WITH_KEYS.has(text));
  if (name !== "echo" && name !== "printf") return isKnownProgram(name);
  const target = redirections.findLast(({ operator }) => /^1?>+$/.test(operator))?.word?.text ?? "";
  const reader = after === "|" && next !== undefined ? nameOf(next.words[findProgram(next.words)]) : "";
  const file = reader === "tee" ? (next?.words.at(-1)?.text ?? "") : target;
  return (
    /^\/(?:proc|sys|etc\/iproute2)\//.test(file) ||
    /^(?:ip|nft|ipset)$/.test(reader) ||
    FIREWALL_TOOL.test(reader)
  );
}

/** A flag, or a flag or name with its sign, or a URL up to its path. `-pX` is a password. */
const OPEN_PART =
  /^(?:(?:--?)?[a-z][a-z._-]{0,30}\d?=(?=[^=])|[A-Z_]{1,30}=(?=[^=]))?(?:[a-z]{2,10}:\/\/[\w.-]+(?::\d+)?(?:\/|$))?/;
const FLAG = /^(?:--[a-z][a-z-]{0,30}\d?$|-(?!p)[a-zA-Z]{1,5}$|-[a-zA-Z\d])/;

function lengthOfOpenPart(word: string): number {
  return OPEN_PART.exec(word)?.[0].length || (FLAG.exec(word)?.[0].length ?? 0);
}

/** The rest of a word after its first characters, unless that cannot be a secret. */
function findBehind(
  text: string,
  { span: [start, end], text: word }: CommandWord,
  length: number,
): readonly Span[] {
  const isOpen = (part: string): boolean => isPlain(part) || VERBS.has(part) || /^\d{1,3}$/.test(part);
  if (word.slice(length).split(" ").every(isOpen)) return [];
  let at = start;
  for (let left = length; left > 0; at += 1) if (!/["']/.test(text.charAt(at))) left -= 1;
  return [[at, end]];
}
