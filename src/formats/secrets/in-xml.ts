import { findKnown } from "./by-form.js";
import { findInComment, findInDescription } from "./in-comments.js";
import { isSecretSetting } from "./names.js";
import { findWithin, matchesOf, type Span } from "./spans.js";

/** A comment, character data, a tag or text. One that is not closed ends with the file, or where the next tag starts. */
const TOKEN =
  /<!--(.*?)(?:-->|$)|<!\[CDATA\[(.*?)(?:\]\]>|$)|(<(?:[^<>"']|"[^"<]*"|'[^'<]*'){0,9999}>)|<?[^<]+/dgs;
const ATTRIBUTE = /(?<![\w:-])([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/dg;
/** Other files refer to an element by these. */
const IDENTIFIER = /^(?:name|ipset|service|chain)$/;

/** Finds the secrets of XML. Each is within one comment, text or value of an attribute, so the markup stays. */
export function findInXml(text: string): readonly Span[] {
  let element = "";
  return matchesOf(TOKEN, text).flatMap(({ 0: token, 3: tag, index, indices }) => {
    const whole: Span = [index, index + token.length];
    if (indices?.[1]) return findWithin(text, indices[1], findInComment);
    if (tag === undefined) return findWithin(text, indices?.[2] ?? whole, (own) => findInValue(element, own));
    element = /^<([\w:-]+)(?:>|\s.*[^/]>)$/s.exec(tag)?.[1] ?? "";
    return findWithin(text, whole, findInTag);
  });
}

function findInTag(tag: string): readonly Span[] {
  return matchesOf(ATTRIBUTE, tag).flatMap(({ 1: name = "", indices }) =>
    IDENTIFIER.test(name)
      ? []
      : findWithin(tag, indices?.[2] ?? indices?.[3] ?? [0, 0], (value) => findInValue(name, value)),
  );
}

function findInValue(name: string, value: string): readonly Span[] {
  if (isSecretSetting(name, value.trim())) return [[0, value.length]];
  if (/^(?:description|short|prefix)$/.test(name)) return findInDescription(value);
  // A list of blocked networks has many thousands of these.
  return /^[\s\d./-]{0,31}$/.test(value) ? [] : findKnown(value);
}
