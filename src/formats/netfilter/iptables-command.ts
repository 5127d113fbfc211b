import type { RuleCommand, RuleVerb } from "#model/index.js";
import { named } from "./values.js";
import { ruleWord, unreadTarget } from "./write-rules.js";

/** A command without its source location. */
export type BareCommand = Omit<RuleCommand, "source">;

const VERBS: Readonly<Record<string, RuleVerb | "look">> = {
  ...{ "-A": "append", "--append": "append", "-I": "insert", "--insert": "insert" },
  ...{ "-R": "replace", "--replace": "replace", "-D": "delete", "--delete": "delete" },
  ...{ "-N": "new-chain", "--new-chain": "new-chain", "--new": "new-chain" },
  ...{ "-X": "delete-chain", "--delete-chain": "delete-chain" },
  ...{ "-F": "flush", "--flush": "flush", "-P": "policy", "--policy": "policy" },
  ...{ "-C": "look", "--check": "look", "-L": "look", "--list": "look", "-S": "look", "-Z": "look" },
};

/**
 * Reads the arguments of iptables(8); empty for a read-only command, null if it is not understood.
 *
 * @example parseIptablesCommand(["-t", "nat", "-A", "POSTROUTING", "-j", "MASQUERADE"])
 */
export function parseIptablesCommand(
  given: readonly string[],
  inTable = "filter",
): readonly BareCommand[] | null {
  // iptables 1.8.9 refuses these with `=`.
  if (given.some((word) => /^--(?:source|destination)=/.test(word))) return null;
  const words = given.flatMap((word) => /^(--[\w-]+)=(.*)$/.exec(word)?.slice(1) ?? word);
  const find = (is: (word: string) => boolean): number =>
    words.findIndex((word, index) => is(word) && !TAKES_TEXT.test(words[index - 1] ?? ""));
  const take = (at: number, pattern: RegExp): string | undefined =>
    pattern.test(words[at] ?? "") ? words.splice(at, 1)[0] : undefined;
  const option = (name: RegExp, value: RegExp): string | undefined => {
    const at = find((word) => name.test(word));
    return take(at, name) && take(at, value);
  };
  option(/^(?:-w\d*|--wait)$/, /^\d+$/);
  const table = option(/^(?:-t|--table)$/, /./) ?? inTable;
  const at = find((word) => named(VERBS, word) !== null);
  const verb = named(VERBS, take(at, /./) ?? "");
  if (verb === "look") return [];
  const [name = "", position] = [take(at, /^[^-]/), take(at, /^\d+$/)];
  if (verb === null || !/^(?:filter|nat|mangle|raw|security)$/.test(table) || !/^[\w.:+-]*$/.test(name))
    return null;
  const text = verb === "policy" ? words.map(ruleWord).join(" ") : renderRule(words);
  return [{ verb, table, name, text, ...(position === undefined ? {} : { position: Number(position) }) }];
}

const TAKES_TEXT = /^--(?:comment|log-prefix|nflog-prefix|string)$/;

/** A variable that is not an option's value may contain any options, and a rule that ends in an option is truncated. */
function renderRule(words: readonly string[]): string {
  const isLoose = (word: string, index: number): boolean =>
    /[$`]/.test(word) && !words[index - 1]?.startsWith("-");
  if (words.some(isLoose) || /^-[jgsdpiom]$/.test(words.at(-1) ?? "")) return unreadTarget(words.join(" "));
  const isMultiport = words.includes("multiport");
  return words
    .map((word, index) => {
      if (!/^(?:!|--?[a-z][\w-]*)$/i.test(word) || TAKES_TEXT.test(words[index - 1] ?? ""))
        return ruleWord(word);
      return isMultiport && word === "--port" ? "--ports" : word;
    })
    .join(" ");
}

/** Reads the arguments of ipset(8) that fill a set; null for any other. */
export function parseIpsetCommand(given: readonly string[]): readonly BareCommand[] | null {
  const [action = "", name = "", ...rest] = given.filter((word) => !/^(?:--?exist|-!|-q|-quiet)$/.test(word));
  const verb = named<RuleVerb>(
    {
      create: "new-set",
      "-N": "new-set",
      add: "add-member",
      "-A": "add-member",
      flush: "flush-set",
      destroy: "flush-set",
    },
    action,
  );
  const isPlain =
    /^[\w.-]+$/.test(name) &&
    (verb !== "add-member" || /^(?:\d|[\da-f]{0,4}:)[\w.:,/-]*$/.test(rest[0] ?? ""));
  return verb === null || !isPlain || (verb === "new-set" && rest.length === 0)
    ? null
    : [{ verb, table: "ipset", name, text: rest.map(ruleWord).join(" ") }];
}
