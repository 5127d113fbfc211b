import type { Issue, RuleCommand, RuleVerb, Source } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { UNREAD_LABEL } from "./released-labels.js";

/** A configuration's rules under construction; owned by one call of a reader. */
export interface RuleDraft {
  readonly rules: RuleCommand[];
  readonly issues: Issue[];
}

/**
 * Runs a reader once for each family, and joins its rules. Issues of IPv6 become commands, and are reported by the flows that meet
 * them: many hosts have no such flows.
 */
export function forBothFamilies(read: (family: Family) => RuleDraft): RuleDraft {
  const [first, second] = [read(IPV4), read(IPV6)];
  const blinding = (issues: readonly Issue[]) =>
    issues.filter(({ concerns }) => concerns === "packet-filter");
  const unread = blinding(first.issues).length > 0 ? [] : blinding(second.issues).map(blindIpv6);
  const ofIpv6 = second.rules.map((rule): RuleCommand => ({ ...rule, isIpv6: true }));
  return { rules: [...first.rules, ...ofIpv6, ...unread], issues: first.issues };
}

/** The command that leaves only the firewall for IPv6 unknown. */
export function blindIpv6(issue: Issue): RuleCommand {
  const source = issue.source ?? { file: "", line: 1, column: 1 };
  return {
    verb: "unread",
    table: "filter",
    name: "IPv6",
    text: issue.about?.[0] ?? "",
    isIpv6: true,
    issue,
    source,
  };
}

/** Writes to one chain. */
export interface ChainWriter {
  readonly add: (source: Source, ...rules: readonly string[]) => void;
  readonly policy: (source: Source, policy: string) => void;
}

/** Creates a chain unless it exists. */
export function openChain(draft: RuleDraft, table: string, name: string, made: Source): ChainWriter {
  const write = (verb: RuleVerb, text: string, source: Source): void => {
    draft.rules.push({ verb, table, name, text: text.trim(), source, isTolerated: true });
  };
  write("new-chain", "", made);
  return {
    add: (source, ...rules) => {
      for (const rule of rules) write("append", rule, source);
    },
    policy: (source, policy) => write("policy", policy, source),
  };
}

/** Makes arbitrary text a single value in a rule: never an option or a second line. */
export function ruleWord(text: string): string {
  return /^[\w.:+][\w.,:/+@=-]*$/.test(text) ? text : `"${text.replace(/["\\<\s\p{Cc}]+/gu, " ")}"`;
}

/** A test whose result is unknown. */
export function unreadTest(what: string): string {
  return `-m unread --what ${ruleWord(what.slice(0, 120))}`;
}

/** An action whose effect is unknown. */
export function unreadTarget(what: string): string {
  return `-j UNREAD --what ${ruleWord(what.slice(0, 120))}`;
}

/** More rules than one line can plausibly be meant to produce. */
const MAX_COMBINATIONS = 4096;

/** One rule for each combination of the parts' alternatives; none if a part has no alternatives. */
export function combine(...parts: readonly (string | readonly string[])[]): readonly string[] {
  return parts.reduce<readonly string[]>(
    (heads, part) => {
      const given = typeof part === "string" ? [part] : part;
      const tails =
        heads.length * given.length > MAX_COMBINATIONS ? [unreadTest(UNREAD_LABEL.longList)] : given;
      return heads.flatMap((head) => tails.map((tail) => `${head} ${tail}`.trim()));
    },
    [""],
  );
}

/** Packets of connections that were let in before. */
export const ESTABLISHED = "-m conntrack --ctstate RELATED,ESTABLISHED";
/** Packets that fit no connection. */
export const INVALID = "-m conntrack --ctstate INVALID";

/** A test for each of these types of the family's ICMP. */
export function icmpTests(family: Family, ...types: readonly string[]): readonly string[] {
  return combine(family === IPV4 ? "-p icmp --icmp-type" : "-p icmpv6 --icmpv6-type", types);
}

/** Whether a word starts like an address of the other family. A name is of neither. */
export function isForeignAddress(word: string, family: Family): boolean {
  return family === IPV4 ? word.includes(":") : /^!?\d+\./.test(word);
}
