import * as xml from "@rgrove/parse-xml";
import { type RuleFile, sayOfRules } from "#formats/netfilter/index.js";
import { buildPositions, type Positions } from "#formats/reading/index.js";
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

/** firewalld's deepest element is on the fourth level. The parser recurses, and throws a `RangeError` after some thousand. */
const MAX_DEPTH = 100;

/** Reads the root element of a file. */
export function parseXml({ file, text }: RuleFile): Result<XmlElement, Issue> {
  const positions = buildPositions(file, text);
  try {
    // The parser takes quadratic time to remove carriage returns.
    const { root, children } = xml.parseXml(text.replaceAll("\r", " "), {
      includeOffsets: true,
      preserveDocumentType: true,
    });
    // Its declarations may give attributes a default, which firewalld applies and the parser does not.
    const type = children.find((node) => node instanceof xml.XmlDocumentType);
    if (root !== null && !type?.internalSubset) return ok(convert(root, text, positions, 1));
    return err(describeFault(text, positions, type?.start ?? 0));
  } catch (error) {
    if (error instanceof RangeError)
      return err(sayOfRules.unread(positions.sourceAt(0), `at most ${MAX_DEPTH} levels of XML`, "more"));
    if (!(error instanceof xml.XmlError)) throw error;
    // `pos` counts code points.
    return err(describeFault(text, positions, [...text].slice(0, error.pos).join("").length));
  }
}

function convert(element: xml.XmlElement, text: string, positions: Positions, depth: number): XmlElement {
  if (depth > MAX_DEPTH) throw new RangeError();
  const { name, attributes, children, start, end } = element;
  return {
    name,
    attributes: new Map(Object.entries(attributes)),
    children: children
      .filter((node) => node instanceof xml.XmlElement)
      .map((child) => convert(child, text, positions, depth + 1)),
    text: children.map((node) => (node instanceof xml.XmlText ? node.text : "")).join(""),
    source: { ...positions.sourceAt(start), column: 1 },
    start,
    // In a text with a surrogate pair, the parser calls the last offset infinite.
    end: Math.min(end, text.length),
  };
}

function describeFault(text: string, { file, sourceAt }: Positions, offset: number): Issue {
  if (text.slice(offset).trim() === "")
    return sayOfRules.cutOff(sourceAt(text.length), "a complete XML element");
  const source = sourceAt(offset);
  const lines = maskSecrets(file, text)
    .split("\n")
    .slice(source.line - 1);
  return sayOfRules.unread(source, "well-formed XML", lines.find((line) => line.trim() !== "") ?? "");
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
