import type { Issue, Source } from "#model/index.js";
import { quoted } from "#model/text/index.js";

const UNKNOWN = "what packet filters do on this host is unknown";

function unreadable(source: Source, message: string, command: string): Issue {
  const hint = `Collect this host again, or save the whole output of \`${command}\` there, as root.`;
  return {
    code: "netfilter/unreadable",
    severity: "unmodelled",
    source,
    message: `${message}: ${UNKNOWN}.`,
    hint,
  };
}

function beginningOf(text: string): string {
  return JSON.stringify(text.trimStart().slice(0, 60).split("\n")[0]?.trim() ?? "")
    .slice(1, -1)
    .replaceAll('\\"', '"');
}

/** What there may be to say of a file. */
export const say = {
  notRead: (source: Source, files: readonly string[]): Issue => ({
    code: "iproute2/packet-filter-not-read",
    severity: "unmodelled",
    source,
    message: `Expected ${quoted(files)}, found no such file: ${UNKNOWN}.`,
    hint: "Collect this host again, as root and with `nft` installed there; an empty file says that there are no rules.",
  }),
  notSaved: (source: Source, line: string): Issue =>
    unreadable(
      source,
      `Expected \`*TABLE\`, then chains, rules and \`COMMIT\`, found \`${beginningOf(line)}\``,
      "iptables-save",
    ),
  noCommit: (source: Source, table: string): Issue =>
    unreadable(
      source,
      `Expected \`COMMIT\` behind the table \`${table}\`, found the end of the file`,
      "iptables-save",
    ),
  notIpset: (source: Source, line: string): Issue =>
    unreadable(
      source,
      `Expected \`create\`, or \`add\` to the set made last, found \`${beginningOf(line)}\``,
      "ipset save",
    ),
  notNft: (source: Source, text: string): Issue => {
    const found = /^\s*\{\s*"nftables"/.test(text)
      ? "JSON that is cut off or broken"
      : `\`${beginningOf(text)}\``;
    return unreadable(source, `Expected the JSON of a rule set, found ${found}`, "nft -j list ruleset");
  },
  tooDeep: (source: Source, depth: number): Issue =>
    unreadable(source, `Expected JSON of at most ${depth} levels, found more`, "nft -j list ruleset"),
} as const;

/** Why it is not known what a rule does. */
export const unclear = {
  word: (text: string): string => `\`${text}\` is not modelled`,
  written: (set: string): string => `the flow itself may have changed the set \`${set}\``,
  tableFlag: (): string => "nft did not print the flag of this table, which may be `dormant`",
} as const;
