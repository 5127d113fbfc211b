import { findByForm } from "./by-form.js";
import { findByName, findInSetting } from "./by-name.js";
import { findPlaced } from "./in-arguments.js";
import { findInCommands, findInExec } from "./in-commands.js";
import { findInComment } from "./in-comments.js";
import { findInKeepalived } from "./in-keepalived.js";
import { findInProse } from "./in-prose.js";
import { findInYaml } from "./in-yaml.js";
import { holdsSecrets } from "./names.js";
import { type Finder, findWithin, matchAt, matchesOf, type Span } from "./spans.js";

/** keepalived and FRR also start a comment with `!`. In a command that goes on, that sign negates an option. */
const COMMENT = /^[^\S\r\n]*(?:[#;]|(?<!\\\r?\n[ \t]{0,99})!(?![ \t]{0,9}-))[^\r\n]*/gm;
/** Where lines need no `=`: before any section, and in those of Proxmox VE's firewall. */
const FREE_GROUP = /^(?:$|options|rules|aliases|ipset|group)/i;
/** A line with those that a backslash joins to it. */
const LINE = /[^\n]*(?:(?<=\\[ \t]{0,9}\r?)\n[^\n]*){0,9999}/y;
/** Options that take a command: of ifupdown, of a unit, of wg-quick(8). */
const COMMAND =
  /^\s*(?:(?:(?:pre|post)[-_])?(?:up|down)[ \t]+|(?:Exec[A-Z]\w*|(?:Pre|Post)(?:Up|Down))[ \t]*=)/;
/** In environment files and in UCI, a quoted value may go on in the next lines. */
const OPEN_QUOTE = /^\s*(?:(?:export )?[A-Z_\d]+=|(?:option|list)[ \t]+\S+[ \t]+)(?:(')[^']*|(")[^"]*)$/;

/**
 * Finds the secrets of a file with one setting on each line: ifupdown, UCI, systemd, NetworkManager, dnsmasq, RouterOS, firewall rules.
 * Another kind of file brings its own rule for a line.
 */
export function findInLines(text: string, findInOwnLine?: Finder): readonly Span[] {
  let group = "";
  const comments = matchesOf(COMMENT, text).flatMap(({ 0: comment, index }) =>
    findWithin(text, [index + comment.search(/\S/), index + comment.length], findInComment),
  );
  const code = withoutComments(text);
  const found = splitLines(code).flatMap((span) =>
    findWithin(code, span, (line) => {
      group = /^\s*\[([^\]]*)\]\s*$/.exec(line)?.[1] ?? group;
      if (findInOwnLine !== undefined && !holdsSecrets(group)) return findInOwnLine(line);
      if (!FREE_GROUP.test(group) && /^\s*[^\s[][^=]*$/.test(line)) return findInStrayLine(line);
      return holdsSecrets(group) ? findInSecretGroup(line) : findInLine(line);
    }),
  );
  return [...comments, ...found, ...findByForm(code), ...findPlaced(code)];
}

/** Replaces comments with spaces. In a unit, a continued line resumes after comments; systemd.syntax(7). */
function withoutComments(text: string): string {
  const isUnit = /^\[Service\]/m.test(text);
  let continuedAt = -1;
  return text.replaceAll(COMMENT, (comment: string, start: number) => {
    const goesOn =
      isUnit && (start <= continuedAt || /\\\r?\n$/.test(text.slice(Math.max(0, start - 3), start)));
    continuedAt = goesOn ? start + comment.length + "\r\n".length : -1;
    return (goesOn ? "\\" : "").padStart(comment.length);
  });
}

/** wg(8) prints a key that it rejects, which may lack only one character. */
const REJECTED_KEY = /(?<=correct length or format: `)[^'\n]+/g;

/** Finds the secrets of output, logs and pastes. These may quote lines of files, but `#` is a prompt there. */
export function findInOutput(text: string): readonly Span[] {
  const lines = [...text.matchAll(/[^\r\n]+/g)].map(
    ({ 0: line, index }): Span => [index, index + line.length],
  );
  const settings = lines.flatMap((span) =>
    findWithin(text, span, (line) => (isSentence(line) ? [] : findInStatement(line))),
  );
  const keys = matchesOf(REJECTED_KEY, text).map(({ 0: key, index }): Span => [index, index + key.length]);
  const commands = [...findPlaced(text), ...findQuotedCommands(text)];
  const blocks = findInBlocks(text);
  return [...settings, ...keys, ...blocks, ...findByName(text), ...findByForm(text), ...commands];
}

/** A key of YAML whose value is on the deeper lines below it, as in `token: |`. */
const YAML_BLOCK = /^( *)[\w.-]+: +[|>][+-]?[ \r]*(?:\n\1 .*\r?)+/gm;

/** Finds the secrets in such blocks, within a text that is not known to be YAML. */
export function findInBlocks(text: string): readonly Span[] {
  return matchesOf(YAML_BLOCK, text).flatMap(({ 0: block, index }) =>
    findWithin(text, [index, index + block.length], findInYaml),
  );
}

function isSentence(line: string): boolean {
  return (
    /^\s*(?:up|down|[A-Za-z]+:?(?: [a-z]+,?){3})\s/.test(line) && !/^\s*(?:up|down) .*(?:\/|\s-)/.test(line)
  );
}

/** ifupdown2 quotes commands within a line: `post-up cmd 'X' failed`, `post-up X [fail]`. */
const QUOTED_COMMAND =
  /\bcmd '([^\n]{1,500}?)' failed|\b(?:pre|post)-(?:up|down) (?!cmd )([^\n]{1,500}?) \[(?:fail|pass)\]/dg;

function findQuotedCommands(text: string): readonly Span[] {
  return matchesOf(QUOTED_COMMAND, text).flatMap(({ indices }) =>
    findWithin(text, indices?.[1] ?? indices?.[2] ?? [0, 0], findInCommands),
  );
}

function splitLines(text: string): readonly Span[] {
  const lines: Span[] = [];
  for (let at = 0; at < text.length;) {
    const line = matchAt(LINE, text, at);
    const [, single, double] = OPEN_QUOTE.exec(line) ?? [];
    const quote = single ?? double;
    const closing = quote === undefined ? -1 : text.indexOf(quote, at + line.length);
    const end = closing === -1 ? at + line.length : closing + matchAt(/[^\n]*/y, text, closing).length;
    lines.push([at, end]);
    at = end + 1;
  }
  return lines;
}

/** Their values are interfaces, which may be called `pass`. */
const LISTS_LINKS =
  /^\s*(?:auto|allow-hotplug|iface|bridge[-_]ports|(?:bond[-_])?slaves)[ \t][\w.: \t-]*\r?$/;

function findInLine(line: string): readonly Span[] {
  if (LISTS_LINKS.test(line)) return [];
  return [
    ...findInStatement(line),
    ...(COMMAND.test(line)
      ? []
      : [...findByName(line), ...findInRemark(line), ...findInKeepalived(line, "guessed")]),
  ];
}

function findInStatement(line: string): readonly Span[] {
  const option = COMMAND.exec(line)?.[0];
  if (option === undefined) return findInSetting(line);
  return findWithin(
    line,
    [option.length, line.length],
    option.includes("Exec") ? findInExec : findInCommands,
  );
}

/** Where free text starts that is no comment: a description, an alias, or a remark of keepalived. */
const FREE_TEXT = /(?<=(?<!\S)(?:description|alias)[ \t=])|(?<=\S[ \t]{1,200})! (?!-)/i;

/** A comment after a setting. If it contains a quote or backslash it may be part of a value, so only words of it are masked. */
export function findInRemark(line: string): readonly Span[] {
  const at = line.search(/(?<=\S[ \t]{1,200})#/);
  const free = line.search(FREE_TEXT);
  const findAfterSign = /["'\\]/.test(line.slice(at)) ? findInProse : findInComment;
  return [
    ...(at === -1 ? [] : findWithin(line, [at, line.length], findAfterSign)),
    ...(free === -1 ? [] : findWithin(line, [free, line.length], findInProse)),
  ];
}

/** A line in a section that is not a setting may be the rest of a command or key. It is masked like an unknown command. */
function findInStrayLine(line: string): readonly Span[] {
  return /^\s*[A-Za-z]+\d\S*\s*$/.test(line) ? [[0, line.length]] : findInExec(line);
}

/** `[vpn-secrets]` of NetworkManager; nm-settings-keyfile(5). */
function findInSecretGroup(line: string): readonly Span[] {
  return /^\s*\[/.test(line) ? [] : [[/^(?:[^=]*=)?/.exec(line)?.[0].length ?? 0, line.length]];
}
