import { wordSet } from "#formats/reading/index.js";
import { type Command, type CommandWord, splitCommands } from "#formats/shell/index.js";
import { findByLook } from "./by-look.js";
import { findInArguments, isOtherValue } from "./in-arguments.js";
import { findInCommands, isKnownProgram, splitProgram } from "./in-commands.js";
import { findInComment } from "./in-comments.js";
import { findAfterKeywords, findInDirectives } from "./in-directives.js";
import { findInProse } from "./in-prose.js";
import { findGroups, findWithin, type Span, without } from "./spans.js";

/** A wrong guess costs a reader one word. So guesses are masked, but refuse no command and make no file private. */
export type Certainty = "certain" | "guessed";

/** A program that reads a secret, or a file that is one. */
const TAKES_SECRET =
  /(?<![\w.-])(?:chpasswd|(?:smb|ht)?passwd|cryptsetup|kinit|sudo -S)(?![\w.-])|pass[\w-]{0,9}-stdin|(?:>|\btee(?: -a)? ) ?(?!\/sys\/)\S{0,200}(?:pass(?:w(?:or)?d)?|secrets?|token|psk|cred(?:ential)?s|key|auth)(?:\.txt)?["']?(?!\S)/i;

/** In these programs, no short option takes a secret, and words such as `key` are subcommands or search terms. */
const EVERYDAY =
  wordSet(`apt apt-get dpkg dnf yum apk ufw firewall-cmd ssh scp rsync tar install ls ps ss nc ping dig grep getent
  journalctl logger mount docker podman kubectl helm git curl wget tcpdump read pkill sort find chronyc useradd usermod`);

/** `PASSWORDS=(X Y)`, whose words would pass for a command. */
const SECRET_ARRAY = /(?:pass|secret|token|psk)\w{0,20}=\(([^()]{1,2000})\)/dgi;

const SHORT_OPTION = /^-[pPaAkKwxX]/;
const MAX_DEPTH = 4;

/**
 * Finds the secrets of shell that was written to be reviewed. Unlike in a config file's commands, an argument is shown unless something
 * speaks against it. A command inside a secret is searched by itself, so that it stays visible.
 */
export function findInScript(text: string, certainty: Certainty, depth = 0): readonly Span[] {
  if (depth > MAX_DEPTH) return [[0, text.length]];
  const { commands: all, comments, substitutions, hereDocuments, hereStrings } = splitCommands(text);
  const commands = all.filter(({ words }) => words.length > 0);
  const deeper = (span: Span): readonly Span[] =>
    findWithin(text, span, (inner) => findInScript(inner, certainty, depth + 1));
  const ofInput = (span: Span, reader: string): readonly Span[] => {
    if (TAKES_SECRET.test(reader)) return [span];
    if (/(?:^|[\s./])(?:ssh|bash|sh)(?!\S)/.test(reader)) return deeper(span);
    return findWithin(text, span, (data) => [
      ...findInArguments(data),
      ...findInDirectives(data),
      ...(certainty === "guessed" ? findByLook(data) : []),
    ]);
  };
  const own = [
    ...findGroups(SECRET_ARRAY, text),
    ...commands.flatMap((command) => findWithin(text, spanOf(command), findInArguments)),
    ...(certainty === "guessed" ? commands.flatMap((command) => guessInCommand(text, command)) : []),
    ...commands
      .flatMap((command) => listPrinted(text, command))
      .flatMap(({ span, reader }) => ofInput(span, reader)),
    ...hereStrings.flatMap(({ span }) => ofInput(withoutQuotes(text, span), lineBefore(text, span))),
    ...hereDocuments.flatMap((span) => ofInput(span, lineBefore(text, span))),
  ].filter((span) => !isLookedUp(text, span) && !isOtherValue(text, span));
  const called = substitutions.map(
    ([start, end]): Span => [start - (text[start - 1] === "(" ? 2 : 1), end + 1],
  );
  return [
    ...without(own, called),
    ...substitutions.flatMap(deeper),
    ...comments.flatMap((span) =>
      findWithin(text, span, certainty === "guessed" ? guessInComment : findInArguments),
    ),
  ];
}

/** A default in `${A:-X}` is in the text. So is all that stands in single quotes. `A= b` sets nothing, and runs `b`. */
function isLookedUp(text: string, [start, end]: Span): boolean {
  const value = text.slice(start, end);
  if (/(?:^|\s)[A-Z_]+= $/.test(text.slice(Math.max(0, start - 40), start))) return true;
  const hasDefault = /^\$\{\w+:?[-=][^}$]/.test(value);
  return (
    /^(?:(?:Bearer|Basic) |\w+:)?(?:\$[({A-Za-z_]|`)[^\n]*$/.test(value) &&
    !hasDefault &&
    text[start - 1] !== "'"
  );
}

function guessInCommand(text: string, command: Command): readonly Span[] {
  const { name, args } = splitProgram(command);
  // `ip xfrm` and its kin take keys as bare words.
  if (name === "ip") return findWithin(text, spanOf(command), findInCommands);
  const program = command.words.at(-args.length - 1);
  const odd = command.words
    .filter((word) => name === "" || word !== program)
    .flatMap(({ span }) => findWithin(text, span, findByLook));
  // Another command may follow, as in `ssh HOST COMMAND` and `kubectl exec POD -- COMMAND`.
  if (
    isKnownProgram(name) ||
    (EVERYDAY.has(name) && name !== "ssh" && !args.some((word) => word.text === "exec"))
  )
    return odd;
  const ofOptions = args.flatMap(({ text: word, span }, index): readonly Span[] => {
    if (EVERYDAY.has(name) || !SHORT_OPTION.test(word)) return [];
    const next = args[index + 1];
    if (word.length > 2) return /^-[pP]/.test(word) ? [[span[0] + 2, span[1]]] : [];
    return next === undefined ? [] : [withoutQuotes(text, next.span)];
  });
  const isLongEnough = (span: Span): boolean =>
    !/^(?:-.*|.{0,5}|\d{1,5}[:/-]\w{1,5})$/s.test(text.slice(...span));
  const named = name === "echo" ? [] : findWithin(text, spanOf({ words: args }), findAfterKeywords);
  return [...odd, ...ofOptions.filter(isLongEnough), ...named];
}

/** A command that was commented out is worth reading. */
function guessInComment(comment: string): readonly Span[] {
  const isCommand = /\s--?[a-zA-Z]/.test(comment) && findAfterKeywords(comment).length === 0;
  if (!isCommand) return [...findInComment(comment), ...findByLook(comment)];
  return [...findInScript(comment.replaceAll("#", " "), "guessed"), ...findInProse(comment)];
}

function spanOf({ words }: { readonly words: readonly CommandWord[] }): Span {
  return [words[0]?.span[0] ?? 0, words.at(-1)?.span[1] ?? 0];
}

/** What `echo` and `printf` send to a file or a pipe, with the rest of their line. */
function listPrinted(
  text: string,
  command: Command,
): readonly { readonly span: Span; readonly reader: string }[] {
  const { name, args } = splitProgram(command);
  if (name !== "echo" && name !== "printf") return [];
  const [, end] = spanOf(command);
  const [reader = ""] = text.slice(end, end + 400).split(/(?<![\\|])\n|&&|\|\|/, 1);
  if (!/\||>(?!&)/.test(reader)) return [];
  const printed = args.filter((word) => !/^-[ne]+$|^%s(?:\\n)?$/.test(word.text));
  const spans =
    printed.length > 1 && name === "echo" ? [spanOf({ words: printed })] : printed.map(({ span }) => span);
  return spans.map((span) => ({ span: withoutQuotes(text, span), reader }));
}

function lineBefore(text: string, [start]: Span): string {
  const lines = text.slice(Math.max(0, start - 400), start).trimEnd();
  return lines.slice(lines.lastIndexOf("\n") + 1);
}

function withoutQuotes(text: string, [start, end]: Span): Span {
  const isQuoted = end - start > 1 && /["']/.test(text.charAt(start)) && text[start] === text[end - 1];
  return isQuoted ? [start + 1, end - 1] : [start, end];
}
