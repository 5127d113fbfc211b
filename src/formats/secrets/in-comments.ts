import { findKnown } from "./by-form.js";
import { findPlaced } from "./in-arguments.js";
import { findInProse } from "./in-prose.js";
import { evaluateName, isPlain } from "./names.js";
import { findGroups, findWithin, SECRET_MARK, type Span } from "./spans.js";

/** A commented-out command: it follows an option that takes one, or has a flag with a value. */
const COMMAND =
  /^(?:(?:pre|post)-(?:up|down)\s|(?:up|down) +\S*\/|Exec\w+=)|(?<!\S)--?[a-zA-Z][\w-]{0,40}[ =]+[^\s-]/;
/** Network commands are the ones most often commented out, and are worth reading. */
const NETWORK_COMMAND =
  /^(?:[\w-]{2,9}\s+)?(?:\/\S{1,20}\/)?(?:ip|route|ip6?tables|ethtool|sysctl|brctl|nft) [^;&|`$]*$/;

/**
 * A comment has no syntax, so all of it is masked if it names a secret, or contains one of a known form or a command. The comment
 * marker is kept. Of a guess, only the word is masked, because readers find the program that wrote a file in its comments.
 */
export function findInComment(comment: string): readonly Span[] {
  const start = /^(?:\/\*|[#;!]+)?\s*/.exec(comment)?.[0].length ?? 0;
  const body = comment
    .slice(start, comment.startsWith("/*") && comment.endsWith("*/") ? -2 : undefined)
    .trimEnd();
  if (comment.startsWith("#!")) return findKnown(comment);
  const isCommand = COMMAND.test(body) && !NETWORK_COMMAND.test(body);
  const whole: Span = [start, start + body.length];
  if (isCommand || namesSecret(body) || findKnown(body).length > 0) return [whole];
  return findWithin(comment, whole, (text) => [
    ...findPlaced(text),
    ...findInProse(text),
    ...findEncoded(text),
  ]);
}

/** The same for a description, or the comment of a firewall rule, in which words such as `key` are too common to go by. */
export function findInDescription(text: string): readonly Span[] {
  return [...findKnown(text), ...findInProse(text)];
}

/** ufw stores the comment of a rule in hexadecimal. */
function findEncoded(body: string): readonly Span[] {
  const decode = (hex: string): string =>
    hex.replaceAll(/../g, (byte) => String.fromCharCode(Number.parseInt(byte, 16)));
  return findGroups(/\bcomment=([\da-f]{8,})/dg, body).filter(
    (span) => findInDescription(decode(body.slice(...span))).length > 0,
  );
}

function namesSecret(body: string): boolean {
  const words = body.split(/[\s,;:='"]+/).filter((word) => word !== "" && !word.includes(SECRET_MARK));
  const isName = (word: string): boolean => !word.includes("/") && evaluateName(word) === "secret";
  return words.some((word, index) => isName(word) && !isPlain(words[index + 1] ?? ""));
}
