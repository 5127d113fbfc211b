import { type RuleFile, sayOfRules } from "#formats/netfilter/index.js";
import { maskSecrets } from "#formats/secrets/index.js";
import { err, type Issue, ok, type Result, type Source } from "#model/index.js";

/** An element of one of firewalld's files. */
export interface XmlElement {
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: readonly XmlElement[];
  /** The text between its tags, without that of its children. */
  readonly text: string;
  readonly source: Source;
  /** The offsets of its first character, and of the one after its last. */
  readonly start: number;
  readonly end: number;
}

interface OpenElement extends XmlElement {
  readonly children: XmlElement[];
  text: string;
  end: number;
}

const TOKEN =
  /<!--.*?-->|<\?.*?\?>|<!\[CDATA\[.*?\]\]>|<\/(?<closed>[\w-]+)\s*>|<(?<opened>[\w-]+)(?<attributes>(?:\s+[\w:-]+\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)\s*(?<empty>\/)?>|(?<words>[^<]+)/sy;
const ATTRIBUTE = /([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g;

const NO_ATTRIBUTES: ReadonlyMap<string, string> = new Map();

/** Reads the root element of a file. Entities stay as they are written: no name, address or port contains one. */
export function parseXml({ file, text }: RuleFile): Result<XmlElement, Issue> {
  const parser: XmlParser = { root: undefined, open: [] };
  let [start, line] = [0, 1];
  while (start < text.length) {
    TOKEN.lastIndex = start;
    const found = TOKEN.exec(text);
    const source = { file, line, column: 1 };
    if (found === null || !take(parser, found, source))
      return err(sayOfRules.unread(source, "well-formed XML", quoteLine(file, text, line)));
    if (found[0].includes("\n")) line += found[0].split("\n").length - 1;
    start += found[0].length;
  }
  const unclosed = parser.open.at(-1);
  if (parser.root !== undefined && unclosed === undefined) return ok(parser.root);
  const expected = unclosed === undefined ? "an XML element" : `\`</${unclosed.name}>\``;
  return err(sayOfRules.cutOff({ file, line, column: 1 }, expected));
}

function quoteLine(file: string, text: string, line: number): string {
  const rest = maskSecrets(file, text)
    .split("\n")
    .slice(line - 1);
  return rest.find((each) => each.trim() !== "") ?? "";
}

interface XmlParser {
  root: XmlElement | undefined;
  /** The outermost first. */
  readonly open: OpenElement[];
}

/** Whether the token may be where it is. */
function take(parser: XmlParser, token: RegExpExecArray, source: Source): boolean {
  const { closed, opened, attributes = "", empty, words = "" } = token.groups ?? {};
  const [start, end] = [token.index, token.index + token[0].length];
  const parent = parser.open.at(-1);
  if (parent !== undefined) {
    parent.text += words;
    parent.end = end;
  }
  if (closed !== undefined) return parser.open.pop()?.name === closed;
  if (opened === undefined) return parent !== undefined || words.trim() === "";
  const own = attributes === "" ? NO_ATTRIBUTES : parseAttributes(attributes);
  const whole: OpenElement = { name: opened, attributes: own, source, start, end, children: [], text: "" };
  if (empty === undefined) parser.open.push(whole);
  parent?.children.push(whole);
  parser.root ??= whole;
  return parent !== undefined || parser.root === whole;
}

function parseAttributes(text: string): ReadonlyMap<string, string> {
  return new Map(
    [...text.matchAll(ATTRIBUTE)].map(([, name = "", one, other]) => [name, one ?? other ?? ""]),
  );
}

/** The value of an attribute; empty if it is missing. */
export function attributeOf(element: XmlElement | undefined, name: string): string {
  return element?.attributes.get(name) ?? "";
}

/** The children with this name. */
export function childrenOf({ children }: XmlElement, name: string): readonly XmlElement[] {
  return children.filter((child) => child.name === name);
}

/** The start tag of an element, for a message. */
export function renderTag({ name, attributes }: XmlElement): string {
  return `<${[name, ...[...attributes].map(([key, value]) => `${key}="${value}"`)].join(" ")}>`;
}
