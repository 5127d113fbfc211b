import type { Command } from "commander";
import { describe, expect, it } from "vitest";
import { buildProgram } from "#commands/cli/index.js";
import type { CommandContext } from "#output/terminal/index.js";
import { runHere } from "../cli/in-process.js";
import { ROOT } from "../repository/root.js";
import { listProgramTexts, type ProgramText } from "./program-texts.js";

const PROGRAM = buildProgram({ version: "0" } as CommandContext, process);

const TEXTS = listProgramTexts();

/** The commands that print the messages of a directory. The first match counts; `src/commands/NAME` is printed by NAME. */
const PRINTED_BY: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^src\/commands\/(?:plan|refresh)\/(?!command)/, ["plan", "apply"]],
  [/^src\/(?:plan|verdict|edit|formats\/change)\//, ["plan", "apply"]],
  [/^src\/commands\/trace\/messages/, []],
  [/^src\/apply\/prepare\/late-rollback\//, ["rollback"]],
  [/^src\/apply\/engine\//, ["apply", "resume", "rollback"]],
  [/^src\/apply\//, ["apply"]],
];

/** The words after `pointsman`, in backticks or at the start of an example or of a `Next:` line. */
function listCommandLines(text: string): readonly (readonly string[])[] {
  const lines = text.matchAll(/(?<=`|^ {2}|^Next: +)pointsman ([^`\n]*)/gm);
  return [...lines].map(([, line = ""]) => line.replace(/ (?:--|[|#>(]|&&) .*/, "").split(/ +/));
}

function findCommand(words: readonly string[], parent: Command = PROGRAM): Command {
  const below = parent.commands.find((command) => command.name() === words[0]);
  return below === undefined ? parent : findCommand(words.slice(1), below);
}

function findOption(command: Command, word: string) {
  const name = word.replace(/VALUE.*|=.*/, "");
  return command.options.find(({ long, short }) => name === long || name === short);
}

/** Why a command line cannot work, whatever its values are. */
function findMistakes(words: readonly string[]): readonly string[] {
  const command = findCommand(words);
  const next = command === PROGRAM ? words[0] : words[1];
  if (command.commands.length > 0 && /^(?!help$)[a-z][a-z-]*$/.test(next ?? "") && command.name() !== next)
    return [`no command ${next}`];
  if (command.commands.length > 0) return [];
  const given = words.flatMap((word) => findOption(command, word)?.attributeName() ?? []);
  return words.flatMap((word, index) => {
    if (!/^--?[a-z]/.test(word) || word === "--help") return [];
    const option = findOption(command, word);
    if (option === undefined) return `no option ${word}`;
    const value = words[index + 1] ?? "";
    if (/^[a-z-]+$/.test(value) && option.argChoices?.includes(value) === false) return `no ${word} ${value}`;
    const { conflictsWith = [] } = option as { conflictsWith?: readonly string[] };
    return conflictsWith.filter((other) => given.includes(other)).map((other) => `${word} excludes ${other}`);
  });
}

function listCommands(parent: Command): readonly Command[] {
  return parent.commands.flatMap((command) => [command, ...listCommands(command)]);
}

/** The options that a text names without a command, and that a command which prints it does not have. */
function findStrayOptions({ path, text }: ProgramText): readonly string[] {
  const own = findCommand([path.split("/")[2] ?? ""]);
  const listed = PRINTED_BY.find(([pattern]) => pattern.test(path))?.[1].map((name) => findCommand([name]));
  const printers = listed ?? (path.startsWith("src/commands/") && own !== PROGRAM ? [own] : []);
  const named = [...text.matchAll(/`(?:pointsman )?([a-z]+)\b/g)].map(([, name = ""]) => findCommand([name]));
  const bare = [...text.matchAll(/`(--[a-z][^`]*)`/g)].flatMap(([, span = ""]) => span.split(" "));
  return bare.filter((word) => {
    const has = (command: Command): boolean =>
      [command, ...listCommands(command)].some((each) => findOption(each, word) !== undefined);
    if (!/^--[a-z]/.test(word) || word === "--help" || FOREIGN.test(word)) return false;
    if (named.some((command) => command !== PROGRAM && has(command))) return false;
    return printers.length === 0 ? !has(PROGRAM) : !printers.every(has);
  });
}

/** Options of other programs, which messages name too. */
const FOREIGN =
  /^--(?:node-ip|flannel-iface|iface|server|tls-san|(?:cluster|service)-cidr|conntrack-max-per-core|loose|accept-routes|exit-node-allow-lan-access)(?:=|$)/;

describe("Advice", () => {
  it("names only commands and options that exist together", () => {
    const lines = TEXTS.flatMap(({ path, text }) => listCommandLines(text).map((words) => ({ path, words })));
    expect(lines.length).toBeGreaterThan(300);
    const wrong = lines.flatMap(({ path, words }) =>
      findMistakes(words).map((mistake) => `${path}: pointsman ${words.join(" ")}: ${mistake}`),
    );
    expect(wrong).toEqual([]);
  });

  it("names an option alone only if the command that prints it has that option", () => {
    const stray = TEXTS.flatMap((each) => findStrayOptions(each).map((word) => `${each.path}: ${word}`));
    expect(stray).toEqual([]);
  });

  it("leads from a mistyped page to the right one", async () => {
    expect((await runHere(ROOT, ["docs", "recipe"])).stderr).toContain("Did you mean `recipes`?");
  });

  it.each([
    ["aply plan.json", "no command aply"],
    ["lab upp", "no command upp"],
    ["collect --refresh", "no option --refresh"],
    ["apply --persist always", "no --persist always"],
    ["plan --measure --snapshot DIR", "--measure excludes snapshot"],
  ])("would be caught if it said `pointsman %s`", (line, mistake) => {
    expect(listCommandLines(`Run \`pointsman ${line}\`.`).flatMap(findMistakes)).toEqual([mistake]);
  });

  it("would be caught if a plan named an option that `apply --change` lacks", () => {
    const text = "Add `--detailed-exitcode` or `--guarded`.";
    expect(findStrayOptions({ path: "src/verdict/x.ts", text })).toEqual(["--detailed-exitcode"]);
  });
});
