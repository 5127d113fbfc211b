import { findByLook } from "./by-look.js";
import { findInSetting } from "./by-name.js";
import { findInComment } from "./in-comments.js";
import { findInDirectives } from "./in-directives.js";
import { findInLines } from "./in-lines.js";
import { findInCommandLine, findInScript } from "./in-scripts.js";
import { findInYaml } from "./in-yaml.js";
import { findSecrets, isSecretFile, syntaxOf } from "./mask.js";
import { findWithin, type Span, withMarks } from "./spans.js";

/** The files that readers read. Their grammar is known, and with it the places of their secrets. */
const CONFIG_FILE =
  /(?:^|\/)(?:netplan\/|interfaces(?:$|\.d\/)|config\/(?:network|firewall|dhcp)$|(?:k3s|rke2)\/config\.yaml|(?:k3s|rke2)[\w-]*\.service)|\.(?:nix|network|netdev|link|nmconnection|fw|rsc)$/;

/** Every program reads these, and their grammar has no place for a secret. */
const PUBLIC_FILE = /^\/etc\/(?:hosts|hostname|resolv\.conf|nsswitch\.conf)$/;

/** Lists of logins, in which no keyword stands beside a password. */
const LOGINS = /(?:^|\/)(?:userlist\.txt|users\.oath|[\w.-]*\.(?:auth|htdigest))$/;

/** Any file as a plan shows it. null if the whole file may be a secret. */
export function maskForReview(path: string, text: string): string | null {
  if (isWholeSecret(path, text)) return null;
  const guessed = CONFIG_FILE.test(path) || PUBLIC_FILE.test(path) ? [] : findByLook(text);
  return withMarks(text, [...findInFile(path, text), ...guessed]);
}

/**
 * Whether a file should be kept from other users. A guess is not enough for that, nor is a comment, because a daemon that cannot read
 * its file fails.
 */
export function holdsSecret(path: string, text: string): boolean {
  if (/^\s*(?:-----BEGIN [A-Z ]{0,20}(?:CERTIFICATE|PUBLIC)|ssh-|ecdsa-)/.test(text))
    return text.includes("PRIVATE KEY");
  return (
    isWholeSecret(path, text) || findInFile(path, text.replaceAll(/^[ \t]*(?:#(?!!)|;).*/gm, "")).length > 0
  );
}

/** The first secret in a line of shell, as the text before it; null if it has none. */
export function findSecretInCommand(command: string): { readonly before: string } | null {
  const [first] = findInScript(command).toSorted(([a], [b]) => a - b);
  return first === undefined ? null : { before: command.slice(0, first[0]) };
}

/** `rotate-keys.sh` is no key. */
function isWholeSecret(path: string, text: string): boolean {
  return (
    !PUBLIC_FILE.test(path) &&
    syntaxOf(path, text) !== "shell" &&
    (isSecretFile(path, text) || LOGINS.test(path))
  );
}

function findInFile(path: string, text: string): readonly Span[] {
  const syntax = syntaxOf(path, text);
  if (PUBLIC_FILE.test(path))
    return findInLines(text, (line) => findWithin(line, [line.search(/#|$/), line.length], findInComment));
  if (syntax === "shell") return findInScript(text);
  if (CONFIG_FILE.test(path)) return findSecrets(path, text);
  // The first line of a certificate looks like the start of YAML.
  if (syntax === "yaml" && !text.startsWith("-----BEGIN"))
    return [...findInYaml(text), ...findInDirectives(text)];
  return findInLines(text, findInDataLine);
}

/** A command of a unit, of wg-quick or of cron. */
const COMMAND =
  /^\s*(?:(?:Exec[A-Z]\w*|(?:Pre|Post)(?:Up|Down))[ \t]*=|(?:[\d*][\w*/,-]*[ \t]+){5}|@(?:reboot|hourly|daily|weekly) )/;

function findInDataLine(line: string): readonly Span[] {
  const start = COMMAND.exec(line)?.[0].length;
  if (start !== undefined) return findWithin(line, [start, line.length], findInScript);
  const named = findInDirectives(line);
  // The value of a setting may go on in further lines, and may start or end with any character.
  const whole = named.length > 0 && /^[^=\n]{1,99}=|\n/.test(line) ? findInSetting(line) : [];
  return [...named, ...whole, ...findInCommandLine(line)];
}
