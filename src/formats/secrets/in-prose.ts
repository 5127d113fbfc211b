import { findByLook } from "./by-look.js";
import { isPlain } from "./names.js";
import { matchesOf, SECRET_MARK, type Span } from "./spans.js";

const ACCOUNT = "admin(?:istrator)?|root|superuser|sysadmin|ubnt|cisco|userid|operator|manager|user|ops|pi";
const DEVICE = "ipmi|i?drac|ilo|bmc|imm|kvm|pdu|ups|wi-?fi|wpa2?|pppoe|snmp|vnc|bios|luks|grub";
const PASSWORD =
  "passwor[dt]|passwd|passphrase|passcode|pwd?|p/w|creds|credentials|kennwort|wachtwoord|mot de passe|contraseña";

/** Text that tells how to log in somewhere has one of these words. */
export const LOGIN_HINT = new RegExp(
  String.raw`(?<![\w./-])(?:${ACCOUNT}|${DEVICE}|${PASSWORD}|log[io]ns?|username|account|unlock|enable|pass)\d?(?![\w.-])`,
  "i",
);

const WORD = /[^\s"'`=:,;<>()[\]{}|\\/]+/g;

/** What precedes a word. Each is tested on the few characters before it. */
const AFTER_ACCOUNT = new RegExp(
  String.raw`(?<![\w./-]|(?:chown|owner|owned by|mode) \S{0,9} ?)(?:${ACCOUNT}):$`,
  "i",
);
const AFTER_SLASH = new RegExp(String.raw`(?<![\w./-])(?:${ACCOUNT})(?: ?/ ?|: )$`, "i");
const ALONE = String.raw`(?<![\w./-])`;
const USER = String.raw`[\w.@-]{1,40}`;

/** What follows one of these is a password, whatever it looks like. */
const ANNOUNCED = anyOf(
  String.raw`\b(?:${DEVICE})\d?:? (?:\S{1,40} )?(?:admin|root)(?: ?/ ?|:)`,
  String.raw`\b(?:log[io]n(?::| =)?|username:?|user:|wi-?fi:) ${USER}(?: / |:)`,
  String.raw`\b(?:u|user|username|log[io]n)/(?:${PASSWORD}|pass|p):? ${USER}(?: ?/ ?|:)`,
  String.raw`\b(?:user|username|log[io]n):? ${USER},? (?:${PASSWORD}|pass|p):? `,
  String.raw`${ALONE}(?:${PASSWORD}|pass)(?: \(\w{1,20}\)| (?:for|on|of|at)(?: \S{1,40}){1,2})?(?::| =| is| was| ->) ["']?(?:${USER}(?: ?/ ?|:))?`,
  `${ALONE}(?:creds|credentials) ${USER}(?: ?/ ?|:)`,
);
/** After one of these, a password ends its clause. Other words would go on, as in `admin/mgmt only`. */
const LIKELY = anyOf(
  `${ALONE}(?:${ACCOUNT})(?:@${USER} / | ?/ ?)`,
  String.raw`\b(?:log[io]n:?|username:?|user:) ${USER}/`,
  String.raw`\buser ${USER} / `,
  String.raw`\b(?:log[io]n|(?:${DEVICE})\d?):? (?:with )?(?:admin|root|ubnt|cisco|pi)(?:,| and| -)? `,
  String.raw`${ALONE}(?:${PASSWORD})(?: \(\w{1,20}\)| (?:for|on|of|at) \S{1,40})? `,
);
const AFTER_ROOT = anyOf(String.raw`${ALONE}(?:admin|root)(?: - | |@${USER} \()`);
const ENDS_CLAUSE = /^\s*(?:$|[,;()"']|\*\/|-->)/;
/** What follows a password, as in `X is the root password`. */
const NAMED_AFTER = new RegExp(
  String.raw`^["']? (?:(?:is|was) the |<-+ |= |\()(?:[\w-]{1,20} )?(?:${PASSWORD})(?:\)|\.?\s*$| (?:for|of|on) )`,
  "i",
);
const AFTER_PAST = /\b(?:was|old|previous(?:ly)?):? ["']?$/i;
const BEFORE_NAME =
  /\b(?:on|via|to|at|from|in|of|for|by|see|port|ticket|commit|model|serial|sn|ssid|host):? ["']?$|:\/\/\S*$/i;

/** What follows `admin/` or `password` if that is no login. */
const ROLE =
  /^(?:manage|storage|backup|monitor|oper|netw|cluster|service|public|private|intern|extern|group|guest|sudo|auth|protect|requir|disabl|enabl)|^(?:mgmt|only|access|users?|account|logins?|interface|console|shell|page|panel|traffic|subnet|file|vault|reset|prompt|policy|needed|here|below|above|stored|kept|set|not|see|ask|in|at|the|a|this|that|it|what)$/i;

/** Digits in the place of letters, as in `s3cr3t`. Names of hosts can look the same. */
const LEET = /^(?![\da-f]+$|en|wl|nvme|.*k\ds)[a-z]+(?:[013457]{1,2}[a-z]+){2,}\d*$/i;

/** Ports, products and systems, which have capitals and digits as passwords do. */
const EQUIPMENT =
  /^(?:[a-z]*(?:ethernet|gige|channel)|port|vlan|rack|row|room|slot|switch|node|server|host|bond|trunk|patch|debian|ubuntu|centos|fedora|rhel|windows|proxmox|openwrt|catalyst|nexus|dell|poweredge|proliant|connectx|mellanox|intel|i?drac|ilo|wi-?fi)(?![a-z])/i;

/**
 * Finds the passwords in what people write for each other, such as `ipmi admin:X` and `was Otter-Quilt-5521`. Such text is full of odd
 * names, so the less a word looks like a password, the more its neighbours must say that it is one.
 */
export function findInProse(text: string): readonly Span[] {
  const hint = text.search(LOGIN_HINT);
  if (hint === -1 && !/\d/.test(text)) return [];
  const odd = new Set(findByLook(text).map(([start]) => start));
  return matchesOf(WORD, text).flatMap(({ 0: written, index }): readonly Span[] => {
    const word = written.replace(/\.{1,3}$/, "");
    if (word.length > 200 || isPlain(word) || word.includes(SECRET_MARK)) return [];
    const before = text.slice(Math.max(0, index - 80), index);
    const after = text.slice(index + written.length, index + written.length + 80);
    const isSecret =
      (hint !== -1 && isLogin(word, before, after)) ||
      isPassword(word, before, hint !== -1 && hint < index, odd.has(index));
    return isSecret ? [[index, index + word.length]] : [];
  });
}

/** `admin:X` is a login whatever X looks like, but for a port. `admin/X` may be two alternatives, and `admin: X` a person. */
function isLogin(word: string, before: string, after: string): boolean {
  if (ANNOUNCED.test(before)) return /[/:] ?$/.test(before) || !ROLE.test(word);
  if (word.length < 4) return false;
  if (AFTER_ACCOUNT.test(before)) return !/^\d{1,5}$/.test(word);
  if (!/[a-z]/i.test(word) || isName(word)) return false;
  if (AFTER_SLASH.test(before) && /[\d!#$%&*?^]/.test(word)) return true;
  if (ROLE.test(word)) return false;
  if (NAMED_AFTER.test(after)) return true;
  return (
    ENDS_CLAUSE.test(after) &&
    (LIKELY.test(before) || (AFTER_ROOT.test(before) && /^[a-z]{5,}\d+$/i.test(word)))
  );
}

/**
 * Whether a word is a password by its looks. A few shapes are enough alone, such as `Otter-Quilt-5521`. The others
 * could as well be names of hosts or products, so they need a word about logins before them, or a word such as `was`.
 */
function isPassword(word: string, before: string, isHinted: boolean, isOdd: boolean): boolean {
  if (word.length < 6 || !/\d/.test(word) || !/[a-z]/.test(word)) return false;
  if (isName(word) || BEFORE_NAME.test(before)) return false;
  const hasCapital = /[A-Z]/.test(word);
  const hasSign = /^\w.*[!#$%&*?^]/.test(word);
  const isPhrase = /^(?:[A-Z][a-z]{2,}[-_.]){2,}\d{2,}$|^[A-Z][a-z]{3,}[-_]?(?:19|20)\d\d\W?$/.test(word);
  const isRandom =
    isOdd && hasCapital && /[a-z][A-Z]/.test(word) && /\d[a-zA-Z]{1,4}\d|\d[a-z][A-Z]/.test(word);
  if (isPhrase || isRandom || (isOdd && hasSign && hasCapital)) return true;
  if (LEET.test(word)) return isHinted || AFTER_PAST.test(before) || /[a-z]:$/.test(before);
  if (isHinted) return isOdd || hasSign || /^[A-Z][a-z]{3}.*\d\d/.test(word);
  return AFTER_PAST.test(before) && isOdd && /^[A-Za-z][a-z]{3}/.test(word);
}

/** Equipment, a host, a file or a mail address. */
function isName(word: string): boolean {
  return EQUIPMENT.test(word) || /\.[a-z]{2,8}$/.test(word);
}

/** Matches a text that ends in one of these. */
function anyOf(...forms: readonly string[]): RegExp {
  return new RegExp(`(?:${forms.join("|")})$`, "i");
}
