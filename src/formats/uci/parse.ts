import type { Issue, Source } from "#model/index.js";
import { truncate } from "#model/text/index.js";
import type { UciDocument, UciOption, UciValue } from "./document.js";
import { type LexCommand, lexUci, type UciWord } from "./lex.js";
import { say } from "./messages.js";

interface Builder {
  type: string;
  readonly name: string | null;
  /** The parser owns the arrays until it returns; appending in place keeps a long list linear. */
  readonly options: Map<string, UciOption & { readonly values: UciValue[] }>;
  readonly source: Source;
}

interface Parser {
  readonly file: string;
  readonly sections: Builder[];
  readonly byName: Map<string, Builder>;
  readonly issues: Issue[];
  /** null before the first section and after a `config` line that failed to parse. */
  current: Builder | null;
  complaints: number;
  lastComplaint: Source | null;
}

/** A file in a completely different format is reported once, not on every line. */
const MAX_COMPLAINTS = 1000;

/**
 * Reads a file of /etc/config by libuci's rules. Never throws; a line that libuci would refuse becomes an issue and is left
 * out. Sections of one name are joined, a later `option` takes the place of an earlier one, an empty one unsets it.
 *
 * @example parseUci("config interface 'lan'\n\toption proto 'static'\n", "network").sections[0]?.name // "lan"
 */
export function parseUci(text: string, file: string): UciDocument {
  const parser: Parser = {
    file,
    sections: [],
    byName: new Map(),
    issues: [],
    current: null,
    complaints: 0,
    lastComplaint: null,
  };
  for (const command of lexUci(text)) parseCommand(parser, command);
  if (parser.lastComplaint !== null)
    parser.issues.push(say.tooMany(parser.lastComplaint, parser.complaints - MAX_COMPLAINTS));
  const sections = parser.sections.map((builder) => ({ ...builder, options: [...builder.options.values()] }));
  return { file, sections, issues: parser.issues };
}

function parseCommand(parser: Parser, command: LexCommand): void {
  for (const problem of command.words[0]?.text === "\ufeff" ? [] : command.problems) {
    const source = { file: parser.file, line: problem.line, column: problem.column };
    complain(
      parser,
      problem.kind === "comment-in-word"
        ? say.commentInWord(source)
        : say.syntax(source, "a closing quote on the same line", "an unclosed quote"),
    );
  }
  if (command.problems.some((problem) => problem.kind === "unterminated-quote")) return;
  parseWords(parser, command.words);
}

function parseWords(parser: Parser, words: readonly UciWord[]): void {
  const [keyword] = words;
  switch (keyword?.text) {
    case undefined:
    case "package":
    case "p":
      break;
    case "config":
    case "c":
      parseConfig(parser, words);
      break;
    case "option":
    case "o":
      parseOption(parser, words, false);
      break;
    case "list":
    case "l":
      parseOption(parser, words, true);
      break;
    case "\ufeff":
      if (words.length === 1) complain(parser, say.mark(sourceOf(parser, keyword)));
      else refuse(parser, { word: keyword, expected: "a file without a byte-order mark" });
      break;
    default:
      refuse(parser, {
        word: keyword,
        expected: keyword?.text.startsWith("\ufeff")
          ? "a file without a byte-order mark"
          : "`package`, `config`, `option` or `list`",
      });
  }
}

/** Why a line is left out; a null word stands for one that is missing. */
interface Complaint {
  readonly word: UciWord | null | undefined;
  readonly expected: string;
}

function parseConfig(parser: Parser, words: readonly UciWord[]): void {
  const [keyword, type, name] = words;
  const complaint = complainOfConfig(words);
  parser.current = null;
  if (complaint !== null) refuse(parser, complaint, keyword);
  else if (keyword !== undefined)
    parser.current = openSection(parser, keyword, type?.text ?? "", name?.text ?? "");
}

function complainOfConfig(words: readonly UciWord[]): Complaint | null {
  const [, type, name, extra] = words;
  if (type === undefined) return { word: null, expected: "`config TYPE` with or without a name" };
  if (!/^[\x21-\x7e]+$/.test(type.text)) return { word: type, expected: "a section type in printable ASCII" };
  if (name !== undefined && !/^\w*$/.test(name.text)) return { word: name, expected: NAME };
  return extra === undefined ? null : { word: extra, expected: "nothing after the name" };
}

const NAME = "a name with only letters, digits and `_`";

function openSection(parser: Parser, keyword: UciWord, type: string, name: string): Builder {
  const known = name === "" ? undefined : parser.byName.get(name);
  if (known !== undefined) {
    known.type = type;
    return known;
  }
  const source = sourceOf(parser, keyword);
  const builder: Builder = { type, name: name === "" ? null : name, options: new Map(), source };
  parser.sections.push(builder);
  if (name !== "") parser.byName.set(name, builder);
  return builder;
}

function parseOption(parser: Parser, words: readonly UciWord[], isList: boolean): void {
  const [keyword] = words;
  const complaint = complainOfOption(words, isList);
  if (complaint !== null) refuse(parser, complaint, keyword);
  else if (parser.current !== null) setOption(parser, parser.current, words, isList);
  else if (parser.sections.length === 0)
    refuse(parser, { word: keyword, expected: "`config` before the first option" });
}

function complainOfOption(words: readonly UciWord[], isList: boolean): Complaint | null {
  const [, name, , extra] = words;
  const shape = `\`${isList ? "list" : "option"} NAME VALUE\``;
  if (name === undefined) return { word: null, expected: shape };
  if (!/^\w+$/.test(name.text)) return { word: name, expected: NAME };
  return extra === undefined ? null : { word: extra, expected: `${shape} and nothing after it` };
}

function setOption(parser: Parser, section: Builder, words: readonly UciWord[], isList: boolean): void {
  const [keyword, name, value] = words;
  if (keyword === undefined || name === undefined) return;
  if (!isList && (value === undefined || value.text === "")) {
    section.options.delete(name.text);
    return;
  }
  const added: UciValue = { text: value?.text ?? "", source: sourceOf(parser, value ?? name) };
  const known = section.options.get(name.text);
  if (isList && known !== undefined) {
    known.values.push(added);
    if (!known.isList) section.options.set(name.text, { ...known, isList: true });
    return;
  }
  section.options.set(name.text, {
    name: name.text,
    isList,
    values: [added],
    source: sourceOf(parser, keyword),
  });
}

function sourceOf(parser: Parser, word: UciWord): Source {
  return { file: parser.file, line: word.line, column: word.column };
}

function refuse(parser: Parser, complaint: Complaint, keyword?: UciWord): void {
  const word = complaint.word ?? keyword;
  const found = complaint.word ? `\`${truncate(complaint.word.text, 60)}\`` : "less";
  if (word !== undefined) complain(parser, say.syntax(sourceOf(parser, word), complaint.expected, found));
}

function complain(parser: Parser, issue: Issue): void {
  parser.complaints += 1;
  if (parser.complaints <= MAX_COMPLAINTS) parser.issues.push(issue);
  else parser.lastComplaint = issue.source;
}
