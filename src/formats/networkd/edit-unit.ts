import {
  type Anchor,
  dropEntry,
  dropSection,
  findEntry,
  type PlacedEntry,
  type Proposal,
  type Section,
  type SectionEntry,
  type TextFile,
} from "#formats/editing/index.js";
import { parseUnitFile, type UnitEntry } from "#formats/systemd/index.js";
import {
  type ConfigurationTree,
  countBelow,
  groupBy,
  type LinkName,
  memoized,
  type Source,
} from "#model/index.js";
import type { NetdevDocument, NetworkDocument } from "./document.js";
import { dropInsOf, findFiles, readUnitFiles } from "./files.js";
import { parseFiles } from "./parse-files.js";
import { surroundingsOf } from "./read.js";
import { assignFiles } from "./select.js";

/** One text, a file or a drop-in, with its sections. */
interface EditedUnit extends TextFile {
  readonly sections: readonly Section[];
}

/** The files of a host, and which of them is for which link. */
export interface EditedUnits {
  readonly tree: ConfigurationTree;
  readonly path: string;
  readonly documents: readonly NetworkDocument[];
  readonly units: readonly EditedUnit[];
  readonly networks: ReadonlyMap<string, NetworkDocument>;
  readonly netdevs: readonly NetdevDocument[];
}

/** Reads the files again, to edit them. */
export function openUnits(tree: ConfigurationTree, path: string): EditedUnits {
  const paths = findFiles(tree, path);
  const surroundings = surroundingsOf(tree, path);
  const documents = parseFiles(readUnitFiles(tree, paths), surroundings);
  const assignments = assignFiles(documents, surroundings, []);
  return {
    ...{ tree, path, documents: documents.networks },
    units: paths.flatMap((file) =>
      [file, ...dropInsOf(tree, file)].map((each) => openUnit(each, tree.read(each) ?? "")),
    ),
    networks: new Map(
      assignments.flatMap(({ link, network }) => (network === null ? [] : [[link, network]])),
    ),
    netdevs: documents.netdevs,
  };
}

function openUnit(path: string, text: string): EditedUnit {
  const file = { path, text };
  let sections: readonly Section[] | undefined;
  return {
    path,
    text,
    get sections() {
      sections ??= openSections(file);
      return sections;
    },
  };
}

function openSections(file: TextFile): readonly Section[] {
  return parseUnitFile(file.text, file.path).sections.map((section): Section => {
    const entries = section.entries.map((entry) => openEntry(file, entry));
    const lastLine = entries.at(-1)?.lastLine ?? section.source.line;
    return { ...section, file, entries, lastLine, writeEntry, counting: "last" };
  });
}

function openEntry(file: TextFile, { key, value, source, pieces }: UnitEntry): SectionEntry {
  const [piece, more] = pieces;
  const quotes = /^".*"$/.test(value) ? 1 : 0;
  const isWhole = piece !== undefined && more === undefined;
  return {
    file,
    key,
    source,
    value: value.slice(quotes, value.length - quotes),
    valueSource: isWhole ? { ...source, line: piece.line, column: piece.column + quotes } : null,
    firstLine: source.line,
    lastLine: pieces.at(-1)?.line ?? source.line,
  };
}

function writeEntry(key: string, value: string): string {
  return `${key}=${value}`;
}

/** The file that configures or creates a link, followed by its drop-ins. */
export function unitsOf(
  { units, networks, netdevs }: EditedUnits,
  link: LinkName,
  kind: "network" | "netdev" = "network",
): readonly EditedUnit[] {
  const file = (kind === "network" ? networks.get(link) : netdevs.find(({ name }) => name === link))?.source
    .file;
  return units.filter(({ path }) => file !== undefined && (path === file || path.startsWith(`${file}.d/`)));
}

/** The sections of one name in the files of a link. */
export function sectionsFor(units: EditedUnits, link: LinkName, name: string): readonly Section[] {
  return unitsOf(units, link)
    .map(({ sections }) => sectionsByName(sections).get(name) ?? [])
    .reduce<readonly Section[]>((all, own) => (all.length === 0 ? own : all.concat(own)), []);
}

const sectionsByName = memoized((sections: readonly Section[]) =>
  groupBy(sections, (section) => section.name),
);

/** The entry at a location; the first entry of a section represents its header. */
export function findInUnits({ units }: EditedUnits, place: Source): PlacedEntry | null {
  const sections = units.find(({ path }) => path === place.file)?.sections ?? [];
  const next = sections[countBelow(sections, ({ source }) => source.line, place.line)];
  const headed = next?.source.line === place.line ? next : undefined;
  return findEntry(sections, headed?.entries[0]?.source ?? place);
}

/** Removes a value: its line in `[Network]`, or its own section. */
export function dropValue({ section, entry }: PlacedEntry): readonly Proposal[] {
  return [section.name === "Network" ? dropEntry(entry) : dropSection(section, ["above", "below"])];
}

/** Where a new section goes: after the last section with one of those names, else at the end of the text. */
export function anchorIn(unit: EditedUnit, ...names: readonly string[]): Anchor {
  const like = unit.sections.findLast(({ name }) => names.includes(name)) ?? unit.sections.at(-1);
  return like ?? { file: unit, lastLine: 0, writeEntry };
}
