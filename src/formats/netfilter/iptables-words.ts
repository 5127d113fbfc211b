import type { Family } from "#model/ip/index.js";
import { named } from "./values.js";

/** One option of a rule with its arguments. */
export interface Option {
  /** As `iptables-save` spells it. */
  readonly name: string;
  readonly values: readonly string[];
  readonly isNegated: boolean;
  /** Whether it was given to iptables or to ip6tables. */
  readonly family: Family;
}

/** Splits a rule into its options: `! -s 10.0.0.0/8 -j DROP` has two. */
export function parseOptions(text: string, family: Family): readonly Option[] {
  const options: (Option & { readonly values: string[] })[] = [];
  let isNegated = false;
  for (const word of text.match(WORD) ?? []) {
    const last = options.at(-1);
    const isText = last?.values.length === 0 && TAKES_TEXT.has(last.name);
    if (word === "!" && !isText) isNegated = true;
    else if (last === undefined || (word.startsWith("-") && !isText)) {
      options.push({ name: named(SPELLINGS, word) ?? word, values: [], isNegated, family });
      isNegated = false;
    } else last.values.push(/^["']/.test(word) ? word.slice(1, -1) : word);
  }
  return options;
}

/** An option as it was written, for a message. */
export function renderOption({ name, values, isNegated }: Option): string {
  return [...(isNegated ? ["!"] : []), name, ...values].join(" ");
}

/** The first argument of the named option; null if there is no such option. */
export function wordOf(options: readonly Option[], name: string): string | null {
  const option = options.find((each) => each.name === name);
  return option === undefined ? null : (option.values[0] ?? "");
}

const WORD = /"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g;

/** The argument of these is free text, even if it looks like an option. */
const TAKES_TEXT = new Set(["--comment", "--log-prefix", "--nflog-prefix", "--string", "--name"]);

const SPELLINGS = {
  "--source": "-s",
  "--src": "-s",
  "--destination": "-d",
  "--dst": "-d",
  "--protocol": "-p",
  "--in-interface": "-i",
  "--out-interface": "-o",
  "--fragment": "-f",
  "--match": "-m",
  "--jump": "-j",
  "--goto": "-g",
  "--source-port": "--sport",
  "--destination-port": "--dport",
  "--source-ports": "--sports",
  "--destination-ports": "--dports",
  "--state": "--ctstate",
  "--to-source": "--to",
  "--to-destination": "--to",
  "--to-port": "--to-ports",
};
