import {
  type Anchor,
  type EditObstacle,
  entriesOf,
  indentOf,
  lineCount,
  type PlacedEntry,
  type Section,
  type SectionEntry,
  type TextFile,
} from "#formats/editing/index.js";
import { type ConfigurationTree, cached, type Source } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import type { IfaceStanza, InterfaceOption, Stanza } from "./document.js";
import type { Flavour } from "./draft.js";
import { detectFlavour, isNextGeneration } from "./flavour.js";
import { canonicalName } from "./interfaces.js";
import { joinSources } from "./sources.js";

/** A stanza as it appears in the text; the keys of its entries are canonical. */
export interface EditedStanza extends Section {
  readonly parsed: IfaceStanza;
  readonly lastLineOfHead: number;
}

/** The stanzas of a host's files. */
export interface Stanzas {
  readonly stanzas: readonly EditedStanza[];
  /** The `auto` lines and their like. */
  readonly lists: readonly (Extract<Stanza, { kind: "names" }> & { readonly file: TextFile })[];
  /** The start of the main file. */
  readonly top: Anchor;
  readonly flavour: Flavour;
  readonly isNextGeneration: boolean;
}

/** A line of a stanza. */
export type StanzaLine = PlacedEntry<EditedStanza>;

/** The keys of the commands that run when an interface goes down. */
export const DOWN = ["down", "pre-down", "post-down"];

/** Reads the stanzas again, to edit them. */
export function openStanzas(tree: ConfigurationTree, path: string): Stanzas {
  const document = joinSources(tree, path);
  const all = document.stanzas.filter((stanza) => stanza.kind === "iface");
  const files = new Map<string, InterfacesFile>();
  const fileOf = (name: string): InterfacesFile => cached(files, name, () => openFile(tree, name, all));
  return {
    stanzas: all.map((stanza) => openStanza(fileOf(stanza.source.file), stanza)),
    lists: document.stanzas.flatMap((each) =>
      each.kind === "names" ? { ...each, file: fileOf(each.source.file) } : [],
    ),
    top: {
      file: fileOf(document.stanzas[0]?.source.file ?? path),
      lastLine: 0,
      writeEntry: (key, value) => `\t${key} ${value}`,
    },
    flavour: detectFlavour(document),
    isNextGeneration: isNextGeneration(document),
  };
}

interface InterfacesFile extends TextFile {
  readonly lines: readonly string[];
  readonly firstOption: InterfaceOption | undefined;
}

function openFile(tree: ConfigurationTree, path: string, all: readonly IfaceStanza[]): InterfacesFile {
  const text = tree.read(path) ?? "";
  const first = all.find(({ source, options }) => source.file === path && options.length > 0);
  return { path, text, lines: text.split(/\r?\n/, lineCount(text)), firstOption: first?.options[0] };
}

/** New lines are indented like the first in the stanza, else like the first in the file, else with a tab. */
function openStanza(file: InterfacesFile, parsed: IfaceStanza): EditedStanza {
  const model = parsed.options[0] ?? file.firstOption;
  const indent = model === undefined ? "\t" : indentOf(file.lines[model.name.source.line - 1] ?? "");
  const lastLineOfHead = lastLineOf(file, parsed.source);
  const entries = parsed.options.map((option) => ({
    file,
    key: canonicalName(option),
    value: option.value.text,
    source: option.value.source,
    valueSource: option.value.source,
    firstLine: option.name.source.line,
    lastLine: lastLineOf(file, option.name.source),
  }));
  return {
    file,
    parsed,
    entries,
    lastLineOfHead,
    name: parsed.name.text,
    source: parsed.source,
    counting: "first",
    lastLine: entries.at(-1)?.lastLine ?? lastLineOfHead,
    writeEntry: (key, value) => `${indent}${key} ${value}`,
  };
}

/** A backslash joins the next line. */
function lastLineOf({ lines }: InterfacesFile, start: Source): number {
  let { line } = start;
  while (line < lines.length && lines[line - 1]?.endsWith("\\")) line += 1;
  return line;
}

/** The stanzas of a link, those of its own name before those of its aliases. */
export function stanzasOf({ stanzas }: Stanzas, link: string): readonly EditedStanza[] {
  const aliases = stanzas.filter(({ name }) => name.startsWith(`${link}:`));
  return [...stanzas.filter(({ name }) => name === link), ...aliases];
}

/** Whether a stanza is for IPv4, as one without a family is under ifupdown2. */
export function isIPv4Stanza({ parsed }: EditedStanza): boolean {
  return parsed.family === "inet" || parsed.family === null;
}

/** Whether a stanza is meant for a family. Under ifupdown2, any stanza may hold IPv6 addresses. */
export function isStanzaFor(stanza: EditedStanza, family: Family): boolean {
  if (family === IPV4) return isIPv4Stanza(stanza);
  return (stanza.parsed.family ?? "inet6") === "inet6" || addressLines(stanza, family).length > 0;
}

/** The `address` lines of a family. */
export function addressLines(stanza: Section, family: Family): readonly SectionEntry[] {
  return entriesOf(stanza, "address").filter(({ value }) => value.includes(":") === (family === IPV6));
}

/** The key of a line as the file spells it. */
export function spellingOf({ section, entry }: StanzaLine): string {
  return section.parsed.options[section.entries.indexOf(entry)]?.name.text ?? entry.key;
}

/** The obstacle for a value whose command cannot be edited. */
export function setByCommand(line: StanzaLine): EditObstacle {
  return { found: `a command that sets it (\`${spellingOf(line)}\`)`, source: line.entry.source };
}
