import { wordSet } from "#formats/reading/index.js";
import { evaluateName, isPlain, onlySoundsSecret } from "./names.js";
import { findGroups, findWithin, matchesOf, SECRET_MARK, type Span } from "./spans.js";

/** Keywords of daemons whose spelling hides what they take, such as `requirepass` of Redis and `rocommunity` of snmpd. */
const TAKES_SECRET =
  /^(?:[a-z]*(?<!by|com)(?:pass|pwd?)|(?:master|basic)auth|\w*authtok|(?:ro|rw|trap|auth)community6?|com2sec6?|createuser|(?:trap2?|inform)sink|trapsess|(?:incoming|outgoing)user|auth-?str(?:ing)?)$/i;

/** Within a line, these are BGP's communities and the cookies of a load balancer. */
const ROUTING = /^(?:cookie|(?:large-)?community(?:-list)?)$/;

/** Secrets that only their place tells. Each is the first group. */
const PLACES = [
  // SNMP, as switches and YAML write it. A BGP community starts with a digit or a bracket, or follows a verb.
  /(?:^[ \t]{0,40}|snmp[\w-]{0,9} |option )community[ \t=:]{1,9}["']?([^\s"'(]+)/dgim,
  // upsmon.conf(5), a user of Redis, and a login of Docker or Squid.
  /^MONITOR(?:[ \t]+\S+){3}[ \t]+(\S+)/dgm,
  /(?<=^user [^\n]{1,200} >)(\S+)/dgm,
  /\b(?:auth["']?[ \t]?[:=][ \t]?["']?|login=[^\s:]{1,99}:)([^\s"',]+)/dg,
  // A login of monit, the gossip key of Consul, and HAProxy's check of Redis.
  /(?:\ballow [a-z][\w-]{0,40}:(?![\da-f]{0,4}:)"?|\bencrypt"? ?[=:] ?"|\bAUTH\\ )([^\s"\\]+)/dg,
  // The value is on the next line.
  /(?:password|secret|token|psk)s?[ \t]{0,9}=[ \t]{0,9}(?:(?:"""|\[)\s{1,99}"?|\r?\n[ \t]{1,99})([^\s"=]+)(?=["\r\n]|$)/dgi,
  // RIP and NHRP in FRR.
  /\b(?:authentication string|nhrp authentication) (\S+)/dg,
];

/** Words between a keyword and its secret. */
export const MANNERS = wordSet(
  "md5 sha sha1 sha256 sha512 hmac-sha-256 aes des clear plain encrypted ascii hex chain value",
);

/** A closing tag, or a word without its quotes. */
const WORD = /<\/[\w:-]{1,99}>|[^\s"'<>=:,;(){}[\]]+/g;

/**
 * Finds the secrets of lines whose grammar is unknown, such as `isis password md5 X`. Any word after a keyword may be the secret, so all
 * are masked that could be one.
 */
export function findInDirectives(text: string): readonly Span[] {
  const lines = matchesOf(/[^\r\n]+/g, text);
  return [
    ...findByPlace(text),
    ...lines.flatMap(({ 0: line, index }) => findWithin(text, [index, index + line.length], findInLine)),
  ];
}

/** Those of them that no keyword on their line announces. */
export function findByPlace(text: string): readonly Span[] {
  const isSecret = (value: string): boolean => !isPlain(value) && !/^[{[]/.test(value);
  return PLACES.flatMap((place) => findGroups(place, text)).filter((span) => isSecret(text.slice(...span)));
}

/** In a command, only the next word that could be a secret. */
export function findAfterKeywords(line: string): readonly Span[] {
  const words = matchesOf(WORD, line);
  return words.flatMap(({ 0: word, index }, at): readonly Span[] => {
    const name = word.replace(/^-(?!-)|^\S*\/(?=require)/, "");
    if (line[index + word.length] !== " " || name.endsWith(".key") || !isKeyword(name)) return [];
    const [value] = skipManners(words.slice(at + 1, at + 5));
    return value === undefined || /^[-|&]/.test(value[0])
      ? []
      : [[value.index, value.index + value[0].length]];
  });
}

function findInLine(line: string): readonly Span[] {
  const words = matchesOf(WORD, line);
  const at = words.findIndex(
    ({ 0: word, index }, place) => isKeyword(word) && !(place > 0 && isInList(line, index, word)),
  );
  if (at === -1 || line.startsWith("-----")) return [];
  const values = words.slice(at + 1).filter(({ 0: word }) => !/^<\/|^[/|\\]$/.test(word));
  const secrets = skipManners(values).filter(({ 0: word }) => !isPlain(word));
  const last = secrets.at(-1);
  return last === undefined ? [] : [[secrets[0]?.index ?? 0, last.index + last[0].length]];
}

/** The last word is never a manner or a key's number: `password 123`. */
function skipManners(words: readonly RegExpExecArray[]): readonly RegExpExecArray[] {
  const first = words.findIndex(({ 0: word }) => !MANNERS.has(word.toLowerCase()) && !/^\d{1,3}$/.test(word));
  return words.slice(first);
}

function isKeyword(word: string): boolean {
  if (/^-|\//.test(word) || word.includes(SECRET_MARK) || ROUTING.test(word) || onlySoundsSecret(word))
    return false;
  return evaluateName(word) === "secret" || TAKES_SECRET.test(word);
}

/** In `user=a,password=b,uid=7`, the value has a clear end, and is found by its name. */
function isInList(line: string, index: number, word: string): boolean {
  const isAssigned = /^=[^\s>]/.test(line.slice(index + word.length, index + word.length + 2));
  return isAssigned && evaluateName(word) === "secret";
}
