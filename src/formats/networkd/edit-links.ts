import {
  addEntries,
  addSection,
  bootLinks,
  dropEntry,
  dropWritten,
  type EditedKeys,
  entriesOf,
  givenKeys,
  insertLines,
  type LinkWriter,
  type Proposal,
  type Rewrites,
  replaceEntries,
  type Section,
  type SectionEntry,
  stepwiseWriter,
  writtenLines,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { isShared, newUnit, ownNetwork } from "./edit-own-unit.js";
import { anchorIn, type EditedUnits, openUnits, sectionsFor, unitsOf } from "./edit-unit.js";
import { readNetworkd } from "./read.js";
import {
  COPIED_KEYS,
  IP_KEYS,
  IP_SECTIONS,
  type UnitPlace,
  type UnitVlans,
  unitWays,
} from "./unit-writer.js";

type Now = () => EditedUnits;

/** Writes a `.netdev` and a `.network` file for each VLAN, bond and bridge. */
export const writeNetworkdLinks: LinkWriter = stepwiseWriter(
  openUnits,
  unitWays((now) => ({
    links: () => bootLinks(readNetworkd(now().tree, now().path)),
    own: (link) => [ownNetwork(now(), link)],
    create: (link, sections) => [newUnit(now(), `${link}.netdev`, sections)],
    remove: (link) => [remove(now(), link)],
    set: (place, keys) => set(now, place, keys),
    stack: (lower, vlan, isOn) => [stack(now(), lower, vlan, isOn)],
    setVlans: (link, vlans) => setVlans(now, link, vlans),
    move: (from, to) => move(now, from, to),
  })),
);

function remove(units: EditedUnits, link: LinkName): Proposal {
  const isOwn = !isShared(units, link) && units.networks.get(link)?.match.exactNames.has(link);
  const files = [...unitsOf(units, link, "netdev"), ...(isOwn ? unitsOf(units, link) : [])];
  return files.map(({ path }) => ({ path, text: null }));
}

function* set(now: Now, [link, unit, name]: UnitPlace, keys: EditedKeys | null): Rewrites {
  if (keys === null) return yield* dropSections(now, link, (section) => section.name === name);
  const files = unitsOf(now(), link, unit);
  const sections = files.flatMap((file) => file.sections.filter((section) => section.name === name));
  const [[home], [first]] = [files, sections];
  if (first !== undefined)
    yield Object.entries(keys).flatMap(([key, value]) =>
      replaceEntries(first, entriesIn(sections, key), key, String(value ?? "")),
    );
  else if (home !== undefined && givenKeys(keys).length > 0)
    yield addSection(anchorIn(home, ...(unit === "network" ? ["Match", "Link"] : [])), `[${name}]`, keys);
}

function entriesIn(sections: readonly Section[], key: string): readonly SectionEntry[] {
  return sections.flatMap((section) => entriesOf(section, key));
}

/** A drop-in goes with its last section. */
function* dropSections(now: Now, link: LinkName, isDropped: (section: Section) => boolean): Rewrites {
  yield unitsOf(now(), link).flatMap(
    ({ path, sections }): Proposal =>
      sections.length > 0 && sections.every(isDropped)
        ? [{ path, text: null }]
        : sections.filter(isDropped).flatMap(dropWritten),
  );
}

function stack(units: EditedUnits, lower: LinkName, vlan: LinkName, isOn: boolean): Proposal {
  const sections = sectionsFor(units, lower, "Network");
  if (!isOn)
    return entriesIn(sections, "VLAN")
      .filter(({ value }) => value === vlan)
      .flatMap(dropEntry);
  const home = sections.findLast((section) => entriesOf(section, "VLAN").length > 0);
  return home === undefined
    ? addLines(units, lower, "Network", [`VLAN=${vlan}`])
    : addEntries(home, { VLAN: vlan }, entriesOf(home, "VLAN"));
}

/** Appends to a section, which is created if necessary. */
function addLines(units: EditedUnits, link: LinkName, name: string, lines: readonly string[]): Proposal {
  if (lines.length === 0) return [];
  const [section] = sectionsFor(units, link, name);
  return section === undefined
    ? append(units, link, ["", `[${name}]`, ...lines])
    : insertLines(section.file, section.lastLine, lines);
}

function append(units: EditedUnits, link: LinkName, lines: readonly string[]): Proposal {
  const [home] = unitsOf(units, link);
  return home === undefined ? [] : insertLines(home, anchorIn(home).lastLine, lines);
}

/** The first section also states the untagged VLAN: since systemd 256, a port loses the VLANs that are not listed. */
function* setVlans(now: Now, link: LinkName, { ranges, pvid }: UnitVlans): Rewrites {
  const sections = sectionsFor(now(), link, "BridgeVLAN");
  const old = entriesIn(sections, "VLAN");
  yield old.filter(({ value }) => !ranges.includes(value) && value !== String(pvid)).flatMap(dropEntry);
  yield addLines(now(), link, "BridgeVLAN", [
    ...(sections.length === 0 && pvid !== null ? [`PVID=${pvid}`, `EgressUntagged=${pvid}`] : []),
    ...ranges.filter((range) => !old.some(({ value }) => value === range)).map((range) => `VLAN=${range}`),
  ]);
  yield* dropSections(now, link, ({ name, entries }) => name === "BridgeVLAN" && entries.length === 0);
}

function* move(now: Now, from: LinkName, to: LinkName): Rewrites {
  const entries = sectionsFor(now(), from, "Network").flatMap((section) =>
    section.entries.filter(({ key }) => IP_KEYS.test(key)),
  );
  const sections = unitsOf(now(), from).flatMap((unit) =>
    unit.sections.filter(({ name }) => IP_SECTIONS.test(name)),
  );
  const renamed = (line: string): string =>
    line.replace(/(?<=^\s*(?:(?:Incoming|Outgoing)Interface\s*=\s*|MultiPathRoute.*@))\S+/, (name) =>
      name === from ? to : name,
    );
  yield entries.filter(({ key }) => !COPIED_KEYS.includes(key)).flatMap(dropWritten);
  yield* dropSections(
    now,
    from,
    ({ name, entries: left }) => IP_SECTIONS.test(name) || (name === "Network" && left.length === 0),
  );
  yield addLines(now(), to, "Network", entries.flatMap(writtenLines));
  yield append(
    now(),
    to,
    sections.flatMap((section) => ["", ...writtenLines(section).map(renamed)]),
  );
}
