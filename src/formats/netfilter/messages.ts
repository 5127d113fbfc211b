import type { Issue, Source } from "#model/index.js";
import { quoted } from "#model/text/index.js";

const UNKNOWN = "The effect of this host's firewall is unknown";

function unreadable(source: Source, message: string, command: string): Issue {
  const hint = `Collect this host again, or run \`${command}\` as root and save its full output to that file.`;
  return {
    code: "netfilter/unreadable",
    severity: "unmodelled",
    source,
    message: `${message}. ${UNKNOWN}.`,
    hint,
  };
}

function saveOf({ file }: Source): string {
  return /ip6tables-\w+\.txt$/.test(file) ? "ip6tables-save" : "iptables-save";
}

function beginningOf(text: string): string {
  return JSON.stringify(text.trimStart().slice(0, 60).split("\n")[0]?.trim() ?? "")
    .slice(1, -1)
    .replaceAll('\\"', '"');
}

/** Messages about a file. */
export const say = {
  notRead: (source: Source, files: readonly string[]): Issue => ({
    code: "iproute2/packet-filter-not-read",
    severity: "unmodelled",
    source,
    message: `The snapshot is missing ${quoted(files)}. ${UNKNOWN}.`,
    hint: "Install `nft` on the host and collect it again as root. If the host has no rules, an empty file is enough.",
  }),
  notSaved: (source: Source, line: string): Issue =>
    unreadable(
      source,
      `Expected \`*TABLE\`, then chains, rules and \`COMMIT\`, found \`${beginningOf(line)}\``,
      saveOf(source),
    ),
  noCommit: (source: Source, table: string): Issue =>
    unreadable(source, `The file ends without a \`COMMIT\` for the table \`${table}\``, saveOf(source)),
  notIpset: (source: Source, line: string): Issue =>
    unreadable(
      source,
      `Expected \`create\`, or \`add\` for the most recently created set, found \`${beginningOf(line)}\``,
      "ipset save",
    ),
  notNft: (source: Source, text: string): Issue => {
    const found = /^\s*\{\s*"nftables"/.test(text) ? "truncated or invalid JSON" : `\`${beginningOf(text)}\``;
    return unreadable(source, `Expected an nftables ruleset in JSON, found ${found}`, "nft -j list ruleset");
  },
  tooDeep: (source: Source, depth: number): Issue =>
    unreadable(source, `The JSON is nested more than ${depth} levels deep`, "nft -j list ruleset"),
} as const;

/** Reasons why a rule's effect is unknown. */
export const unclear = {
  word: (text: string): string => `\`${text}\` is not modelled`,
  written: (set: string): string => `the flow itself may have changed the set \`${set}\``,
  hopLimit: (): string => "it changes the hop limit, and neighbour discovery needs 255",
  tableFlag: (): string => "nft did not print this table's flag, so the table may be `dormant`",
} as const;
