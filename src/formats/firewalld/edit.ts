import { maskForReview, SECRET_MARK } from "#formats/secrets/index.js";
import { attributeOf, parseXml, type XmlElement } from "./xml.js";

/** What becomes of an address or network that hosts leave. */
export interface MovedWord {
  readonly successors: readonly string[];
  /** The old one is still needed. */
  readonly isKept: boolean;
}

/** More copies than one rule can plausibly be meant to have. */
const MAX_COPIES = 1024;

/**
 * Repeats each source, rich rule and entry of an IP set for the successors of its addresses, and removes it unless those are kept.
 * Everything else stays as it is written.
 */
export function moveAddresses(text: string, move: (word: string) => MovedWord): string {
  const elements = rootOf(text)?.children ?? [];
  const moves = (part: XmlElement): boolean =>
    wordOf(part) !== "" && move(wordOf(part)).successors.length > 0;
  const moving = elements.filter((each) => canRepeat(each) && [each, ...each.children].some(moves));
  if (moving.length === 0) return text;
  const present = new Set(elements.map(meaningOf));
  let edited = text;
  for (const element of moving.toReversed()) {
    const own = text.slice(element.start, element.end);
    const versions = listVersions(own, element, move).filter((version) => {
      const meaning = meaningOf(rootOf(version) ?? element);
      const isNew = !present.has(meaning);
      present.add(meaning);
      return version === own || isNew;
    });
    const gap = gapBefore(text, element);
    const written = versions.map((version) => gap + version).join("");
    edited = edited.slice(0, element.start - gap.length) + written + edited.slice(element.end);
  }
  return edited;
}

function wordOf(part: XmlElement): string {
  return part.name === "entry" ? part.text.trim() : attributeOf(part, "address");
}

function listVersions(
  own: string,
  element: XmlElement,
  move: (word: string) => MovedWord,
): readonly string[] {
  let versions: readonly string[] = [own];
  for (const part of [element, ...element.children]) {
    const word = wordOf(part);
    if (word === "") continue;
    const { successors, isKept } = move(word);
    const words = [...(isKept ? [word] : []), ...successors];
    // The word may also be in the other end of a rule, so it is looked for in its own element.
    const place = new RegExp(`(<${part.name}\\b[^<]*?)${word.replace(/\W/g, "\\$&")}`);
    versions = versions.flatMap((version) =>
      words.map((next) => version.replace(place, (_, head: string) => head + next)),
    );
  }
  return versions.length > MAX_COPIES ? [own] : versions;
}

const ADDED_FIRST = /^(?:interface|port|source-port|protocol|service)$/;

/**
 * The old text of a zone, policy or IP set, with the members, ports and rich rules that only the new text has. Loaded first, it allows
 * what either of them allows.
 */
export function addNewEntries(old: string, young: string): string {
  const [before, after] = [rootOf(old), rootOf(young)];
  if (before === undefined || after === undefined) return old;
  const present = new Map(before.children.map((element) => [meaningOf(element), element]));
  const last = before.children.at(-1);
  if (last === undefined) return young;
  // Each goes where the new text has it, so that the step from here to that text only removes lines.
  const added = new Map<number, string>();
  let at = last.end;
  for (const element of after.children.toReversed()) {
    const same = present.get(meaningOf(element));
    const text = gapBefore(young, element) + young.slice(element.start, element.end);
    if (same !== undefined) at = same.start - gapBefore(old, same).length;
    else if (canRepeat(element) || ADDED_FIRST.test(element.name))
      added.set(at, text + (added.get(at) ?? ""));
  }
  return [...added]
    .sort(([a], [b]) => b - a)
    .reduce((text, [offset, part]) => text.slice(0, offset) + part + text.slice(offset), old);
}

const REMARK = /<!--.*?-->|<(short|description)>.*?<\/\1>/gs;

/**
 * A file with the same rules that a plan may hold: if it may have a secret, it loses its comments and descriptions. null if a rule
 * itself may have one.
 */
export function withoutSecrets(path: string, text: string): string | null {
  const isClean = (some: string): boolean =>
    maskForReview(path, some) === some && !some.includes(SECRET_MARK);
  return [text, text.replace(REMARK, "")].find(isClean) ?? null;
}

function rootOf(text: string): XmlElement | undefined {
  const parsed = parseXml({ file: "", text });
  return parsed.ok ? parsed.value : undefined;
}

/** Two rules for "all but this address" would match everything, and a port is forwarded to only one address. */
function canRepeat({ name, children }: XmlElement): boolean {
  const isSingle = (child: XmlElement): boolean =>
    child.name === "forward-port" || /^(?:yes|true)$/i.test(attributeOf(child, "invert"));
  return name === "source" || name === "entry" || (name === "rule" && !children.some(isSingle));
}

function meaningOf({ name, attributes, text, children }: XmlElement): string {
  const inner = children.map((child) => [child.name, [...child.attributes].sort()]);
  return JSON.stringify([name, [...attributes].sort(), text.trim(), inner]);
}

/** The line break and indentation before an element. */
function gapBefore(text: string, { start }: XmlElement): string {
  let from = start;
  while (/[ \t]/.test(text[from - 1] ?? "")) from -= 1;
  const lineBreak = /\r?\n$/.exec(text.slice(Math.max(0, from - 2), from))?.[0] ?? "";
  return lineBreak + text.slice(from, start);
}
