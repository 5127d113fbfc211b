import { findKnown } from "./by-form.js";
import { evaluateName, isPlain, onlySoundsSecret } from "./names.js";
import { findGroups, findWithin, matchesOf, type Span } from "./spans.js";

/** The options, or the places, in which programs take a secret without saying so. Both are patterns. */
const ARGUMENTS: readonly (readonly [program: string, before: string])[] = [
  ["(?:redis|valkey)-cli", "-a|auth|AUTH|requirepass|masterauth"],
  ["ipmitool|mosquitto_[ps]ub|sqlcmd|(?:un)?zip", "-P"],
  ["login|mongo(?:sh|dump|restore)?|racadm|useradd|usermod", "-p"],
  ["ldap(?:search|add|modify|delete|whoami|passwd)", "-w"],
  ["snmp(?:get|set|walk|trap|bulk)[a-z]{0,4}", "-[cAX]"],
  ["check_snmp", "-[CAX]"],
  ["openssl", "-k|-pass(?:in|out)"],
  ["smbclient|rpcclient|net ads|lftp", "-[uU](?= \\S{1,99}[%,])"],
  ["node\\.session\\.auth\\.password(?:_in)?", "-v"],
  ["htpasswd", "-(?:nb|bn)\\w? \\S{1,99}|-[^\\sn]{0,3}b[^\\sn]{0,3} \\S{1,200} \\S{1,99}"],
  ["rabbitmqctl|wpa_passphrase", `(?:add_user|change_password|wpa_passphrase) (?:"[^"]{1,99}"|\\S{1,99})`],
  ["vault", "login|unseal"],
  ["nmcli|vtysh", "(?<!service )[\\w.-]{0,40}(?:password|psk|secret|authentication-key)(?: md5| clear)?"],
  ["ipmi-[a-z]{1,20}|ipmipower", "-p"],
  ["identified", "by|BY"],
  ["create secret", "--from-literal[= ][\\w.-]{1,99}"],
];

const PLACES = ARGUMENTS.map(([program, before]) => ({
  program: new RegExp(`(?<![\\w.@-])(?:${program})\\s`, "i"),
  value: new RegExp(
    `(?<![\\w.-])(?:${before})(?:=|[ \\t]{1,40})(?:"([^"]+)"|'([^']+)'|((?!-)[^\\s"']+))`,
    "dg",
  ),
}));

const ANY_PROGRAM = new RegExp(PLACES.map(({ program }) => program.source).join("|"), "i");

/** `${DB_PASSWORD:-X}`. */
const DEFAULT_VALUE = /\$\{\w{0,60}(?:pass|secret|token|psk|_key)\w{0,20}:?[-=]([^}$]{1,500})\}/dgi;

/** Finds the secrets of one command, or of a line of any file that may hold one, by their name, form or place. */
export function findInArguments(line: string): readonly Span[] {
  const named = [...findKnown(line), ...findGroups(DEFAULT_VALUE, line)];
  return [...named, ...findAfterPrograms(line)].filter((span) => !isOtherValue(line, span));
}

/** Finds the secrets that known programs take, as in `redis-cli -a X`, wherever a text quotes such a command. */
export function findPlaced(text: string): readonly Span[] {
  if (!ANY_PROGRAM.test(text)) return [];
  return matchesOf(/[^\r\n]+/g, text).flatMap(({ 0: line, index }) =>
    findAfterPrograms(line)
      .filter((span) => !isOtherValue(line, span))
      .map(([start, end]): Span => [index + start, index + end]),
  );
}

function findAfterPrograms(line: string): readonly Span[] {
  return PLACES.flatMap(({ program, value }) => {
    const start = line.search(program);
    return start === -1 ? [] : findWithin(line, [start, line.length], (rest) => findGroups(value, rest));
  });
}

const FILE =
  /^(?:~|\.{1,2})\/|^(?:file|env):|^[\w./-]{1,200}\.(?:key|pem|crt|pub|gpg|asc|keyring|conf|json|ya?ml|txt|env)$/;

/** What precedes a value that only stands where a secret could. */
const BEFORE_OTHER = [
  // A user and a group, and the name of an object.
  /\b(?:docker|podman|nerdctl) (?:run|exec|create)\b(?!.*\bcurl\b).*(?:-u|--user)[ =]?["']?\w{1,32}:$/,
  /\b(?:kubectl|oc|docker|podman)\b(?!.* -- ).* (?:secrets?|create token) $/,
  /\b(?:sort|taint|label)\b.*\bkey.$/,
  // `-t` is a token only to k3s and its installer.
  /^(?!.*(?:\b(?:k3s|rke2)\b(?! (?:kubectl|ctr|crictl))|\bsh -s\b)).*(?<![\w-])-t[\s\\="']+$/s,
];

/** Whether a value says where a secret is, or is none at all. */
export function isOtherValue(line: string, [start, end]: Span): boolean {
  const value = line.slice(start, end);
  const before = line.slice(Math.max(0, start - 400), start).replace(/["']$/, "");
  const name = nameBefore(line, [start, end]);
  // A line for sha256sum(1).
  const isDigest =
    /^[\da-f]{32,}$/.test(value) &&
    /^ [ *][\w./]/.test(line.slice(end, end + 3)) &&
    evaluateName(name) === "plain";
  return (
    isPlain(value) ||
    FILE.test(value) ||
    isDigest ||
    onlySoundsSecret(name) ||
    BEFORE_OTHER.some((form) => form.test(before))
  );
}

/** The word that a value follows. */
export function nameBefore(text: string, [start]: Span): string {
  return (
    /(?<![\w.-])([\w.-]+)["']?[ \t=:]+["']?$/.exec(text.slice(Math.max(0, start - 80), start))?.[1] ?? ""
  );
}
