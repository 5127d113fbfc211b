import type { FilterRule, Statement } from "#model/filter/index.js";
import type { Family } from "#model/ip/index.js";
import { parseMatch } from "./iptables-match.js";
import { parseTarget } from "./iptables-target.js";
import { type Option, parseOptions } from "./iptables-words.js";

/**
 * Reads the text after `-A CHAIN`. A rule that does not affect the packet, such as a logging rule, has no statements.
 *
 * @example parseIptablesRule("-p tcp -m tcp --dport 22 -j ACCEPT", IPV4)
 */
export function parseIptablesRule(text: string, family: Family): FilterRule {
  const { matches, target } = groupOptions(parseOptions(text, family));
  const actions = parseTarget(target);
  if (actions.length === 0) return { text, statements: [] };
  const tests = matches.flatMap(({ name, options }) => parseMatch(name, options));
  return { text, statements: [...tests.map((test): Statement => ({ kind: "test", test })), ...actions] };
}

interface Grouped {
  /** The first is unnamed and holds the options that need no `-m`. */
  readonly matches: readonly { readonly name: string; readonly options: readonly Option[] }[];
  /** `-j` or `-g`, and the options of the target. */
  readonly target: readonly Option[];
}

/** IP header options, and those that `-p` loads implicitly; they may appear anywhere. */
const PLAIN = new Set([
  "-s",
  "-d",
  "-p",
  "-i",
  "-o",
  "-f",
  "-c",
  "--sport",
  "--dport",
  "--syn",
  "--tcp-flags",
  "--icmp-type",
  "--icmpv6-type",
]);

function groupOptions(options: readonly Option[]): Grouped {
  const [plain, target]: [Option[], Option[]] = [[], []];
  const matches = [{ name: "", options: plain }];
  let open = plain;
  for (const option of options) {
    if (option.name === "-m") {
      open = [];
      matches.push({ name: option.values[0] ?? "", options: open });
      continue;
    }
    if (option.name === "-j" || option.name === "-g") open = target;
    (PLAIN.has(option.name) ? plain : open).push(option);
  }
  return { matches, target };
}
