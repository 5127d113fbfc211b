import {
  type Anchor,
  addSection,
  countingEntry,
  type EditedKeys,
  indentOf,
  type Proposal,
  type Rewrites,
  type Section,
  type SectionEntry,
  type TextFile,
} from "#formats/editing/index.js";
import { newDraft } from "#formats/reading/index.js";
import { type ConfigurationTree, type LinkName, memoized } from "#model/index.js";
import { type Ip, isIPv6 } from "#model/ip/index.js";
import { optionValues, type UciDocument, type UciOption, type UciSection } from "./document.js";
import { bootInterfaces, carrierLink, interfaceLink } from "./interface-links.js";
import { lexUci } from "./lex.js";
import { parseUci } from "./parse.js";

/** A section as it appears in the text; its lines exclude any parts under another `config`. */
export interface EditedSection extends Section {
  readonly parsed: UciSection;
}

/** The sections of a file. */
export interface Sections {
  readonly tree: ConfigurationTree;
  readonly document: UciDocument;
  readonly sections: readonly EditedSection[];
  /** After the last command. */
  readonly end: Anchor;
}

interface UciFile extends TextFile {
  readonly lines: readonly string[];
}

/** Reads the sections again, to edit them. */
export function openSections(tree: ConfigurationTree, path: string): Sections {
  const text = tree.read(path) ?? "";
  const lines = text.split(/\r?\n/);
  const file = { path, text, lines };
  const document = parseUci(text, path);
  const lastLines = findLastLines(text);
  const models = document.sections.flatMap(({ options }) => options.slice(0, 1));
  const sections = document.sections.map((parsed): EditedSection => {
    let entries: readonly SectionEntry[] | undefined;
    return {
      file,
      parsed,
      name: parsed.type,
      source: parsed.source,
      counting: "first",
      lastLine: lastLines.get(parsed.source.line) ?? parsed.source.line,
      writeEntry: (key, text) => writeLike(file, parsed.options[0] ?? models[0])(key, text),
      get entries() {
        entries ??= parsed.options.flatMap((option) => openEntries(file, parsed, option));
        return entries;
      },
    };
  });
  const lastLine = [...lastLines.values()].at(-1) ?? 0;
  return { tree, document, sections, end: { file, lastLine, writeEntry: writeLike(file, models.at(-1)) } };
}

/** Whether a line holds one whole command and no other. */
function isAlone(line: string, above = ""): boolean {
  const commands = [...lexUci(line)].filter(({ words }) => words.length > 0);
  return commands.length === 1 && !line.endsWith("\\") && !above.endsWith("\\");
}

const HEADS: ReadonlySet<string> = new Set(["config", "c", "package", "p"]);

/** Maps the line of each section header to that of its last command. */
function findLastLines(text: string): ReadonlyMap<number, number> {
  const lastLines = new Map<number, number>();
  let head = 0;
  for (const { words } of lexUci(text)) {
    if (words[0] !== undefined && HEADS.has(words[0].text)) head = words[0].line;
    for (const { line } of words) lastLines.set(head, line);
  }
  return lastLines;
}

/** One value of `ipaddr` may hold several addresses, and one of `ports` several ports: each is an entry. */
function openEntries(
  file: UciFile,
  section: UciSection,
  { name, values }: UciOption,
): readonly SectionEntry[] {
  return (/^(?:ip6?addr|ports|ifname)$/.test(name) ? optionValues(section, name) : values).map(
    ({ text, source }) => {
      const parts = rawWord(file.lines[source.line - 1] ?? "", source.column - 1).split(/([\s'"]+)/);
      const at = parts.indexOf(text);
      const column = source.column + parts.slice(0, at).join("").length;
      return {
        file,
        source,
        key: name,
        value: text,
        valueSource: at !== -1 && at === parts.lastIndexOf(text) ? { ...source, column } : null,
        firstLine: source.line,
        lastLine: source.line,
        isSharingLines: !isAlone(file.lines[source.line - 1] ?? "", file.lines[source.line - 2]),
      };
    },
  );
}

/** Indents and quotes lines like an existing option. */
function writeLike({ lines }: UciFile, model: UciOption | undefined): Anchor["writeEntry"] {
  const indent = model === undefined ? "\t" : indentOf(lines[model.source.line - 1] ?? "");
  const value = model?.values[0]?.source;
  const first = value === undefined ? "'" : lines[value.line - 1]?.[value.column - 1];
  const quote = first === "'" || first === '"' ? first : "";
  return (key, text) =>
    `${indent}${/^(?:ip6?addr|dns|dns_search|ports)$/.test(key) ? "list" : "option"} ${key} ${quote}${text}${quote}`;
}

/** Single quotes are literal, while double quotes and bare words support backslash escapes; none spans lines. */
const RAW_WORD = /(?:'[^'\n]*'|"(?:[^"\\\n]|\\.)*"|\\.|[^\s;#'"\\])*/y;

/** The raw word that starts at an offset: with its quotes, up to whitespace, `;` or `#`. */
export function rawWord(text: string, start: number): string {
  RAW_WORD.lastIndex = start;
  return RAW_WORD.exec(text)?.[0] ?? "";
}

/** The `interface` sections that come up on a link, in the order of the file. */
export function interfacesOf(files: Sections, link: LinkName): readonly EditedSection[] {
  return interfacesByLink(files)(link);
}

const interfacesByLink = memoized((files: Sections) =>
  memoized((link: LinkName) => findInterfaces(files, link)),
);

function findInterfaces({ document, sections }: Sections, link: LinkName): readonly EditedSection[] {
  const up = new Set(bootInterfaces(document, newDraft([])));
  return sections.filter(
    ({ parsed }) =>
      up.has(parsed) && [interfaceLink(document, parsed), carrierLink(document, parsed)].includes(link),
  );
}

/** How an interface gets its addresses. */
export function protoOf(section: Section): string {
  return countingEntry(section, "proto")?.value ?? "";
}

/** Adds an unnamed section after the last one of its type, else at the end of the file. */
export function addConfig({ sections, end }: Sections, type: string, keys: EditedKeys): Proposal {
  return addSection(sections.findLast(({ name }) => name === type) ?? end, `config ${type}`, keys);
}

/** The sections of a type in which an option has this value. */
export function sectionsWith(
  { sections }: Sections,
  type: string,
  key: string,
  value: string,
): readonly EditedSection[] {
  return sections.filter((section) => section.name === type && countingEntry(section, key)?.value === value);
}

/** Rewrites the `device` section that creates a link. Older files create bridges and bonds in their interfaces, which is an obstacle. */
export function withDevice(
  files: Sections,
  link: LinkName,
  rewrite: (device: EditedSection) => Rewrites,
): Rewrites {
  const device = sectionsWith(files, "device", "name", link).at(-1);
  if (device !== undefined) return rewrite(device);
  const source = interfacesOf(files, link)[0]?.source ?? null;
  return [
    { found: `the syntax before OpenWrt 21.02, in which \`${link}\` has no \`device\` section`, source },
  ];
}

/** The options and the type of section that hold the values of an address's family. */
export function keysFor(ip: Ip): Readonly<Record<"address" | "gateway" | "route", string>> {
  return isIPv6(ip)
    ? { address: "ip6addr", gateway: "ip6gw", route: "route6" }
    : { address: "ipaddr", gateway: "gateway", route: "route" };
}
