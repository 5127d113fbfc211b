import type { Issue, Source } from "#model/index.js";
import type { IfaceStanza, InterfaceOption, InterfacesDocument, Stanza, Word } from "./document.js";
import { type InterfacesLine, readLines } from "./lines.js";
import { INVISIBLE, say } from "./messages.js";

interface Parser {
  readonly stanzas: Stanza[];
  readonly issues: Issue[];
  /** Collects the lines of the open stanza; null outside a stanza and after an unreadable header. */
  options: InterfaceOption[] | null;
  isOutside: boolean;
  complaints: number;
  lastComplaint: Source | null;
}

/** A file in an entirely different format is reported once, not on every line. */
const MAX_COMPLAINTS = 1000;

const FAMILIES: ReadonlySet<string> = new Set(["inet", "inet6", "ipx", "can"]);

/**
 * Reads a file in the language of interfaces(5), with what ifupdown2 adds to it. Never throws; a line that cannot be read
 * becomes an issue and is left out, a template is reported and not run.
 *
 * @example parseInterfaces("auto eth0\niface eth0 inet dhcp\n", "interfaces").stanzas.length // 2
 */
export function parseInterfaces(text: string, file: string): InterfacesDocument {
  const { lines, issues, templates } = readLines(text, file);
  const parser: Parser = {
    stanzas: [],
    issues: [...issues],
    options: null,
    isOutside: true,
    complaints: 0,
    lastComplaint: null,
  };
  for (const line of lines) parseLine(parser, line);
  if (parser.lastComplaint !== null)
    parser.issues.push(say.tooMany(parser.lastComplaint, parser.complaints - MAX_COMPLAINTS));
  return {
    file,
    stanzas: parser.stanzas,
    isProxmox: text.includes("PVE will preserve these directives"),
    issues: parser.issues,
    templates,
  };
}

function parseLine(parser: Parser, line: InterfacesLine): void {
  const { keyword } = line;
  switch (keyword.text) {
    case "iface":
      openIface(parser, keyword, line.words());
      break;
    case "mapping":
      openMapping(parser, keyword, line.words());
      break;
    case "source":
    case "source-dir":
    case "source-directory":
      addSources(parser, keyword, line.words());
      break;
    default:
      if (isNamesKeyword(keyword.text)) addNames(parser, keyword, line.words());
      else addOption(parser, { name: keyword, value: line.rest });
  }
}

function addSources(parser: Parser, keyword: Word, patterns: readonly Word[]): void {
  const isDirectory = keyword.text !== "source";
  for (const pattern of patterns)
    addStanza(parser, { kind: "source", isDirectory, pattern, source: keyword.source });
  requireWords(parser, keyword, patterns, "a path");
}

function addNames(parser: Parser, keyword: Word, names: readonly Word[]): void {
  addStanza(parser, { kind: "names", keyword: keyword.text, names, source: keyword.source });
  requireWords(parser, keyword, names, "interface names");
}

function isNamesKeyword(text: string): boolean {
  return ["auto", "no-auto-down", "no-scripts", "rename"].includes(text) || text.startsWith("allow-");
}

function requireWords(parser: Parser, keyword: Word, words: readonly Word[], expected: string): void {
  if (words.length === 0)
    complain(parser, say.syntax(keyword.source, `${expected} after \`${keyword.text}\``, ""));
}

/** A stanza without lines of its own ends the one before. */
function addStanza(parser: Parser, stanza: Stanza): void {
  parser.stanzas.push(stanza);
  parser.options = null;
  parser.isOutside = true;
}

function openIface(parser: Parser, keyword: Word, words: readonly Word[]): void {
  parser.options = null;
  parser.isOutside = false;
  const inheritsAt = words.findIndex((word) => word.text === "inherits");
  const head = inheritsAt === -1 ? words : words.slice(0, inheritsAt);
  const inherits = inheritsAt === -1 ? null : (words[inheritsAt + 1]?.text ?? "");
  const [name, family, method, extra] = head;
  if (extra !== undefined) complain(parser, say.extraWords(extra.source, extra.text));
  const wrong = family !== undefined && !FAMILIES.has(family.text) ? family : undefined;
  if (
    name === undefined ||
    wrong !== undefined ||
    inherits === "" ||
    (inheritsAt !== -1 && words.length > inheritsAt + 2)
  ) {
    const found = wrong?.text ?? "iface";
    complain(parser, say.syntax((wrong ?? keyword).source, "`iface NAME FAMILY METHOD`", found));
    return;
  }
  const options: InterfaceOption[] = [];
  const stanza: IfaceStanza = {
    kind: "iface",
    name,
    family: family?.text ?? null,
    method: method?.text ?? null,
    inherits,
    options,
    source: keyword.source,
  };
  parser.stanzas.push(stanza);
  parser.options = options;
}

function openMapping(parser: Parser, keyword: Word, names: readonly Word[]): void {
  const options: InterfaceOption[] = [];
  parser.stanzas.push({ kind: "mapping", names, options, source: keyword.source });
  parser.options = options;
  parser.isOutside = false;
}

function addOption(parser: Parser, option: InterfaceOption): void {
  const { text, source } = option.name;
  if (parser.options !== null) parser.options.push(option);
  else if (text.search(INVISIBLE) !== -1) {
    // ifupdown2 drops only that line, which is harmless for a comment.
    const isComment = /^(?:#|$)/.test(`${text}${option.value.text}`.replace(INVISIBLE, ""));
    complain(parser, {
      ...say.invisibleCharacter(source, text),
      severity: isComment ? "warning" : "error",
    });
  } else if (parser.isOutside) complain(parser, say.syntax(source, "the start of a stanza", text));
}

function complain(parser: Parser, issue: Issue): void {
  parser.complaints += 1;
  if (parser.complaints <= MAX_COMPLAINTS) parser.issues.push(issue);
  else parser.lastComplaint = issue.source;
}
