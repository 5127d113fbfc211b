import {
  type Anchor,
  addSection,
  dropSection,
  type EditedKeys,
  insertLines,
  lineAt,
  type Proposal,
  removeLines,
  replaceAt,
  setKeys,
} from "#formats/editing/index.js";
import { type EditedStanza, isIPv4Stanza, type Stanzas, stanzasOf } from "./edit-stanza.js";
import { linkOfName } from "./interfaces.js";

/** The stanza that holds an interface's own options. */
export function mainStanza({ stanzas }: Stanzas, link: string): EditedStanza | undefined {
  const own = stanzas.filter(({ name }) => name === link);
  return own.find((stanza) => levelOf(stanza) > 0) ?? own.find(isIPv4Stanza) ?? own[0];
}

/** How high an interface stands: 0 for a NIC, 1 for a bond, 2 for a bridge or VLAN. */
export function levelOf({ name, entries }: Pick<EditedStanza, "name" | "entries">): number {
  const has = (form: RegExp): boolean => entries.some(({ key, value }) => form.test(`${key} ${value}`));
  if (name.includes(".") || has(/^(?:bridge-ports|vlan-raw-device|use bridge)/)) return 2;
  return Number(has(/^(?:bond-(?:slaves|members|mode)|use bond)/));
}

/** Proxmox VE keeps an interface's comment on the lines right below its stanza. */
export function withComments(stanza: EditedStanza): EditedStanza {
  const textOf = (line: number): string => lineAt(stanza.file.text, line)?.text.trim() ?? "";
  let { lastLine } = stanza;
  while (textOf(lastLine + 1).startsWith("#")) lastLine += 1;
  return textOf(lastLine + 1) === "" ? { ...stanza, lastLine } : stanza;
}

/** Where a new stanza goes. Debian's ifupdown starts interfaces in order, so it follows those that it stands on. */
export function placeStanza(
  { stanzas, top }: Stanzas,
  given: { readonly level: number; readonly parent?: string },
): Anchor {
  const { level, parent } = given;
  const higher = stanzas.findIndex((stanza) => levelOf(stanza) >= level + Number(parent === undefined));
  const last =
    stanzas.findLast(({ name }) => linkOfName(name) === parent || name.startsWith(`${parent}.`)) ??
    (higher === -1 ? stanzas.at(-1) : stanzas[higher - 1]);
  return last === undefined ? top : withComments(last);
}

/** Sets keys in an interface's stanza, and adds one if it has none. */
export function writeStanza(
  files: Stanzas,
  link: string,
  keys: EditedKeys,
  place = placeStanza(files, { level: 0 }),
): Proposal {
  const stanza = mainStanza(files, link);
  if (stanza !== undefined) return setKeys(stanza, keys);
  return [
    ...addSection(place, `auto ${link}\niface ${link} inet manual`, keys),
    ...(place.lastLine === 0 ? insertLines(place.file, 0, [""]) : []),
  ];
}

/** Adds `auto` above an interface's stanza, unless a boot starts it already. */
export function startAtBoot(files: Stanzas, link: string): Proposal {
  const [first] = stanzasOf(files, link);
  return first === undefined || isStarted(files, link)
    ? []
    : insertLines(first.file, first.source.line - 1, [`auto ${link}`]);
}

/** Whether an `auto` line or its like has this name. */
export function isStarted({ lists }: Stanzas, name: string): boolean {
  return lists.some(
    ({ keyword, names }) =>
      /^(?:auto|allow-(?:auto|hotplug))$/.test(keyword) && names.some(({ text }) => text === name),
  );
}

/** Takes stanzas out, and their names out of the `auto` lines unless another stanza has them. */
export function dropStanzas({ stanzas, lists }: Stanzas, dropped: readonly EditedStanza[]): Proposal {
  const kept = new Set(stanzas.flatMap((stanza) => (dropped.includes(stanza) ? [] : stanza.name)));
  const gone = new Set(dropped.flatMap(({ name }) => (kept.has(name) ? [] : name)));
  const emptied = lists.filter(({ names }) => names.every(({ text }) => gone.has(text)));
  const above = dropped.map(({ source: { file, line } }) =>
    emptied.find(({ source }) => source.file === file && source.line === line - 1),
  );
  return [
    ...dropped.flatMap((stanza, at) =>
      dropSection({ ...withComments(stanza), source: (above[at] ?? stanza).source }, ["above"]),
    ),
    ...lists.flatMap((list) => {
      const { file, source, names } = list;
      if (emptied.includes(list))
        return above.includes(list) ? [] : removeLines(file, source.line, source.line);
      return names
        .filter(({ text }) => gone.has(text))
        .flatMap((name) => replaceAt(file.text, name.source, { before: name.text, after: "" }))
        .map((splice) => ({ ...splice, start: splice.start - 1 }));
    }),
  ];
}
