import type { Command, Option } from "commander";
import { listRuns } from "#apply/prepare/index.js";
import { stateFolder } from "#output/terminal/index.js";
import { FLEET_FILE, loadFleet } from "#workspace/index.js";
import { listTopics } from "../docs/manual.js";

/** Shells insert a completion unquoted, so it must contain no special characters. */
const PLAIN = /^[\w./-]+$/;

/** The completions for the last word of a command line; none for a file or free text. */
export function completeWord(command: Command, words: readonly string[]): readonly string[] {
  const [before, last = ""] = [words.slice(0, -1), words.at(-1)];
  const verb = command.commands.find((each) => each.name() === before[0]);
  if (verb !== undefined) return completeWord(verb, words.slice(1));
  const all = last.startsWith("-")
    ? [...command.options.flatMap(({ long }) => long ?? []), "--help"]
    : proposeAfter(command, before);
  return all.filter((word) => word.startsWith(last) && PLAIN.test(word));
}

function proposeAfter(command: Command, words: readonly string[]): readonly string[] {
  const withValue = (word = ""): Option | undefined =>
    command.options.find(({ required, long, short }) => required && (word === long || word === short));
  const place = words.filter(
    (word, at) => !word.startsWith("-") && withValue(words[at - 1]) === undefined,
  ).length;
  const option = withValue(words.at(-1));
  const wanted = option ?? command.registeredArguments[place];
  if (wanted === undefined) return command.commands.map((verb) => verb.name());
  return wanted.argChoices ?? namesFor(option?.long ?? wanted.name(), words);
}

function namesFor(wanted: string, words: readonly string[]): readonly string[] {
  const given = (option: string): string | undefined => words.find((_, at) => words[at - 1] === option);
  if (wanted === "topic") return listTopics();
  if (wanted === "run") return listRuns(given("--state") ?? stateFolder({}), null).map(({ runId }) => runId);
  if (!["from", "to", "host", "--hosts", "--operator"].includes(wanted)) return [];
  const loaded = loadFleet(given("--fleet") ?? FLEET_FILE);
  return loaded.ok ? loaded.value.fleet.hosts.map(({ id }) => id) : [];
}
