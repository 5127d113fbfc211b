import { NODE_PROGRAM_PATTERN } from "#model/index.js";
import { findByLook } from "./by-look.js";
import { findInSetting } from "./by-name.js";
import { findInArguments, nameBefore } from "./in-arguments.js";
import { findInComment } from "./in-comments.js";
import { findByPlace, findInDirectives } from "./in-directives.js";
import { findInKeepalived } from "./in-keepalived.js";
import { findInBlocks, findInLines, findInRemark } from "./in-lines.js";
import { type Certainty, findInScript } from "./in-scripts.js";
import { findInYaml } from "./in-yaml.js";
import { findInQuotedRemarks, findSecrets, isSecretFile, syntaxOf } from "./mask.js";
import { onlySoundsSecret } from "./names.js";
import { findWithin, type Span, withMarks } from "./spans.js";

/** The files that readers read. Their grammar is known, and with it the places of their secrets. */
const CONFIG_FILE = new RegExp(
  String.raw`(?:^|/)(?:netplan/|interfaces(?:$|\.d/)|config/(?:network|firewall|dhcp)$|${NODE_PROGRAM_PATTERN}/config\.yaml|${NODE_PROGRAM_PATTERN}[\w-]*\.service)|\.(?:nix|network|netdev|link|nmconnection|fw|rsc)$`,
);

/** Any user's programs read these, and words such as `password` and `key` are names or prose in them. */
const PUBLIC_FILE =
  /^\/etc\/(?:hosts|hostname|resolv\.conf|nsswitch\.conf|motd|issue(?:\.net)?|pam\.d\/.+|ssh\/sshd?_config.*)$|\/authorized_keys$/;

/** Lists of logins, in which no keyword stands beside a password. */
const LOGINS = /(?:^|\/)(?:userlist\.txt|users\.oath|pam_radius_auth\.conf|[\w.-]*\.(?:auth|htdigest))$/;

/** Any file as a plan shows it. null if the whole file may be a secret. */
export function maskForReview(path: string, text: string): string | null {
  return isWholeSecret(path, text) ? null : withMarks(text, findInFile(path, text, "guessed"));
}

/** Whether a file should be kept from other users. A daemon that cannot read its file fails, so a guess or a comment is not enough. */
export function holdsSecret(path: string, text: string): boolean {
  if (PUBLIC_FILE.test(path)) return false;
  if (isWholeSecret(path, text)) return true;
  const code = text.replaceAll(/^[ \t]*(?:#(?!!)|;|\/\/\s).*/gm, "");
  return findInFile(path, code, "certain").some((span) => !mayBeName(code, span));
}

/** The first secret in a line of shell, as the masked text before it; null if it has none. */
export function findSecretInCommand(command: string): { readonly before: string } | null {
  const [first] = findInScript(command, "certain")
    .filter((span) => !mayBeName(command, span))
    .toSorted(([a], [b]) => a - b);
  return first === undefined
    ? null
    : { before: maskForReview("command.sh", command.slice(0, first[0])) ?? "" };
}

/** After `key` without `=`, a word is more often the name of a key. After `token`, a small number is a time. */
function mayBeName(text: string, [start, end]: Span): boolean {
  const before = text.slice(Math.max(0, start - 40), start);
  const value = text.slice(start, end);
  if (/\btoken\w*\W+$/.test(before)) return /^\d{1,5}$/.test(value);
  return (
    /(?<![\w.-]|option )keys?[^\w=]+(?:\d+ )?$/.test(before) &&
    /^[a-z\d ./-]+$/.test(value) &&
    findByLook(value).length === 0
  );
}

/** `rotate-keys.sh` is no key, and a public key is no secret. */
function isWholeSecret(path: string, text: string): boolean {
  if (PUBLIC_FILE.test(path) || text.startsWith("#!") || path.endsWith(".sh")) return false;
  const isPublicKey =
    /^(?:-----BEGIN [A-Z ]{0,20}(?:CERTIFICATE|PUBLIC)|[\w-]{1,40} AAAA)/.test(text) &&
    !text.includes("PRIVATE");
  return !isPublicKey && (isSecretFile(path, text) || LOGINS.test(path));
}

function findInFile(path: string, text: string, certainty: Certainty): readonly Span[] {
  const syntax = syntaxOf(path, text);
  if (syntax === "shell" || (/\/s?bin\/[^/.]+$|\/rc\.local$/.test(path) && !text.startsWith("#!")))
    return findInScript(text, certainty);
  if (CONFIG_FILE.test(path)) return findSecrets(path, text);
  const guessed = certainty === "guessed" && path !== "/etc/hosts" ? findByLook(text) : [];
  // In a program of another language, `key` is a variable, and the rest of its line is code.
  if (PUBLIC_FILE.test(path) || /^#!.{0,40}(?:python|perl|ruby|node)/.test(text))
    return [...findInLines(text, findInPlainLine), ...guessed];
  // The first line of a certificate looks like the start of YAML.
  if (syntax === "yaml" && !text.startsWith("-----BEGIN"))
    return [
      ...findInYaml(text).filter((span) => !onlySoundsSecret(nameBefore(text, span))),
      ...findInDirectives(text),
      ...guessed,
    ];
  return [
    ...findInLines(text, (line) => findInDataLine(line, certainty)),
    ...findInBlocks(text),
    ...findByPlace(text),
    ...guessed,
  ];
}

function findInPlainLine(line: string): readonly Span[] {
  const remark: Span = [line.search(/(?<=\s)#|$/), line.length];
  return [...findInArguments(line), ...findWithin(line, remark, findInComment)];
}

/** A command of a unit, of wg-quick or of cron. */
const COMMAND =
  /^\s*(?:(?:Exec[A-Z]\w*|(?:Pre|Post)(?:Up|Down))[ \t]*=|(?:[\d*][\w*/,-]*[ \t]+){5}|@(?:reboot|hourly|daily|weekly) )/;

function findInDataLine(line: string, certainty: Certainty): readonly Span[] {
  const start = COMMAND.exec(line)?.[0].length;
  if (start !== undefined)
    return findWithin(line, [start, line.length], (command) => findInScript(command, certainty));
  const named = findInDirectives(line);
  // The value of a setting may go on in further lines, and may start or end with any character.
  const whole = named.length > 0 && /^[^=\n]{1,99}=|\n/.test(line) ? findInSetting(line) : [];
  const guessed = certainty === "guessed" ? [...findInRemark(line), ...findInQuotedRemarks(line)] : [];
  return [...named, ...whole, ...findInArguments(line), ...findInKeepalived(line, certainty), ...guessed];
}
