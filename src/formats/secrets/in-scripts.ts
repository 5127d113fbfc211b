import { findKnown } from "./by-form.js";
import { findInComment } from "./in-comments.js";
import { findInDirectives } from "./in-directives.js";
import { isPlain } from "./names.js";
import { findWithin, matchesOf, type Span } from "./spans.js";
import { type Command, splitCommands } from "./split-commands.js";

/** The options, or the places, in which programs take a secret without saying so. */
const ARGUMENTS: readonly (readonly [program: RegExp, before: string])[] = [
  [/\b(?:redis|valkey)-cli\b/, "-a"],
  [/\b(?:ipmitool|mosquitto_[ps]ub|sqlcmd|(?:un)?zip)\b/, "-P"],
  [/\b(?:login|mongo(?:sh|dump|restore)?|racadm|useradd|usermod)\b/, "-p"],
  [/\bldap(?:search|add|modify|delete|whoami|passwd)\b/, "-w"],
  [/\bsnmp(?:get|set|walk|trap|bulk)/, "-[cAX]"],
  [/\bopenssl\b/, "-k|-pass(?:in|out)"],
  [/\b(?:smbclient|rpcclient|net ads)\b/, "-U(?= \\S{1,99}%)"],
  [/\biscsiadm\b.{0,300}password/, "-v"],
  [/\bhtpasswd\b/, "-(?:nb|bn)\\w? \\S{1,99}|-[^\\sn]{0,3}b[^\\sn]{0,3} \\S{1,200} \\S{1,99}"],
  [
    /\b(?:rabbitmqctl|wpa_passphrase)\b/,
    `(?:add_user|change_password|wpa_passphrase) (?:"[^"]{1,99}"|\\S{1,99})`,
  ],
  [/\bvault\b/, "login|unseal"],
  [
    /\b(?:nmcli|vtysh|occtl|config set)\b/i,
    "[\\w.-]{0,40}(?:password|psk|secret|requirepass|masterauth|authentication-key)(?: md5| clear)?",
  ],
  [/\bidentified\b/i, "by|BY"],
  [/\bcreate secret\b/, "--from-literal[= ][\\w.-]{1,99}"],
];

const AFTER = ARGUMENTS.map(([program, before]) => ({
  program,
  value: new RegExp(
    `(?<![\\w.-])(?:${before})(?:=|[ \\t]{1,40})(?:"([^"]+)"|'([^']+)'|((?!-)[^\\s"']+))`,
    "dg",
  ),
}));

/** A command or a file that gets a secret as its input. */
const TAKES_SECRET =
  /passw|passphrase|secret|token|psk|cred|cryptsetup|kinit|sudo -S|(?:\b|_)(?:key|pass|auth)\b/i;

/**
 * Finds the secrets of shell that was written to be reviewed. Unlike in a config file's commands, an argument is shown unless its name,
 * its form or its place says that it is a secret.
 */
export function findInScript(text: string): readonly Span[] {
  const { commands, comments, hereDocuments, hereStrings } = splitCommands(text);
  const fed = [...hereDocuments, ...hereStrings.map(({ span }) => span)];
  return [
    ...commands.flatMap((command, index) => [
      ...findWithin(text, spanOf(command), findInCommandLine),
      ...findInPrinted(text, command, commands[index + 1]),
    ]),
    ...fed.flatMap((span) => findInInput(text, span)),
    // A comment that only mentions a flag is worth reading.
    ...comments.flatMap((span) => findWithin(text, span, findInRemark)),
  ];
}

/** The same for one command, or for a line of any file that may hold one. */
export function findInCommandLine(line: string): readonly Span[] {
  const placed = AFTER.filter(({ program }) => program.test(line))
    .flatMap(({ value }) => matchesOf(value, line))
    .map(({ indices }): Span => indices?.[1] ?? indices?.[2] ?? indices?.[3] ?? [0, 0]);
  return [...findKnown(line), ...placed].filter((span) => !isReference(line, span));
}

/** Whether a value says where a secret is, or only stands where one could. */
function isReference(line: string, [start, end]: Span): boolean {
  const value = line.slice(start, end);
  const before = line.slice(Math.max(0, start - 400), start).replace(/["']$/, "");
  // In single quotes, the shell looks nothing up.
  const isLookedUp = /^(?:(?:Bearer|Basic) )?(?:\$[({A-Za-z_]|`)/.test(value) && line[start - 1] !== "'";
  const isFile =
    /^(?:~|\.{1,2})\/|^(?:file|env):|^[\w./-]{1,200}\.(?:key|pem|crt|pub|gpg|asc|keyring|conf|json|ya?ml|txt|env)$/.test(
      value,
    );
  const isGroup =
    /(?:-u|--user)[ =]?["']?\w{1,32}:$/.test(before) &&
    /\b(?:docker|podman|nerdctl|ctr)\b(?!.*\b(?:curl|pull|push)\b)/.test(before);
  const isObject =
    /\b(?:kubectl|oc|docker|podman)\b.*[ -]secrets?[ =]$|\bcreate token $/.test(before) &&
    !/--(?!pull-)[\w-]*secret.$| -- /.test(before);
  const isOtherFlag =
    /(?<![\w-])-t[\s\\="']+$/.test(before) &&
    !/\b(?:k3s|rke2)\b(?! (?:kubectl|ctr|crictl))|\bsh -s\b/.test(before);
  const isOtherValue = /\bsort\b.*--key.$|-stdin\s+$|\bkernel\.keys\.\w+\s*=\s*$/.test(before);
  return isPlain(value) || isOtherValue || isLookedUp || isFile || isGroup || isObject || isOtherFlag;
}

function spanOf({ words }: Command): Span {
  return [words[0]?.span[0] ?? 0, words.at(-1)?.span[1] ?? 0];
}

/** What `echo` and `printf` send to a file or a pipe is data. */
function findInPrinted(text: string, command: Command, next: Command | undefined): readonly Span[] {
  const at = command.words.findIndex((word) => /(?:^|\/)(?:echo|printf)$/.test(word.text));
  const reader = command.isPiped && next !== undefined ? text.slice(...spanOf(next)) : command.target;
  if (at === -1 || reader === "") return [];
  const printed = command.words.slice(at + 1).filter((word) => !/^-[ne]+$|^%s(?:\\n)?$/.test(word.text));
  return printed
    .map(({ span }) => withoutQuotes(text, span))
    .flatMap((span) => (TAKES_SECRET.test(reader) ? [span] : findWithin(text, span, findInDirectives)))
    .filter((span) => !isReference(text, span));
}

/** A here-document or a here-string. */
function findInInput(text: string, span: Span): readonly Span[] {
  const [start] = span;
  const reader =
    text
      .slice(Math.max(0, start - 400), start)
      .trimEnd()
      .split("\n")
      .at(-1) ?? "";
  const whole = withoutQuotes(text, span);
  if (!TAKES_SECRET.test(reader))
    return findWithin(text, whole, (input) => [...findInCommandLine(input), ...findInDirectives(input)]);
  return reader.endsWith("<<<") && isReference(text, whole) ? [] : [whole];
}

function withoutQuotes(text: string, [start, end]: Span): Span {
  const isQuoted = end - start > 1 && /["']/.test(text.charAt(start)) && text[start] === text[end - 1];
  return isQuoted ? [start + 1, end - 1] : [start, end];
}

function findInRemark(comment: string): readonly Span[] {
  return /\s--?[a-zA-Z]/.test(comment) ? findInCommandLine(comment) : findInComment(comment);
}
