import {
  isForeignAddress,
  parseAddressRange,
  type RuleDraft,
  ruleWord,
  unreadTest,
} from "#formats/netfilter/index.js";
import { HOST_WORD } from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import type { ProxmoxBackend } from "./backend.js";
import type { FirewallDocument } from "./parse.js";

/** Where the names of a rule are looked up. */
export interface ProxmoxScope extends ProxmoxBackend {
  readonly draft: RuleDraft;
  readonly family: Family;
  readonly cluster: FirewallDocument;
  /** null for the rules of a node. */
  readonly guest: FirewallDocument | null;
  /** The sets that were already emitted. */
  readonly written: Set<string>;
}

/** The alternatives for `-source` or `-dest`: addresses, an alias, or a set with `+`. None for the other family. */
export function addressTests(scope: ProxmoxScope, option: "-s" | "-d", text: string): readonly string[] {
  if (text.startsWith("+")) return setTests(scope, option, text.slice(1));
  const value = resolve(scope, text);
  if (value === "local_network" && scope.guest === null) return [`${option} ${HOST_WORD.network}`];
  return isForeignAddress(value, scope.family) ? [] : [`${option} ${ruleWord(value)}`];
}

/** `dc/` and `guest/` select the scope of a name; without them the guest's takes precedence. */
function lookUp(
  { cluster, guest }: ProxmoxScope,
  text: string,
): readonly [string, readonly FirewallDocument[]] {
  const [, owner, name = ""] = /^(?:(dc|guest)\/)?(.*)$/.exec(text.toLowerCase()) ?? [];
  return [
    name,
    [...(guest === null || owner === "dc" ? [] : [guest]), ...(owner === "guest" ? [] : [cluster])],
  ];
}

function resolve(scope: ProxmoxScope, text: string): string {
  if (/^\d/.test(text)) return text;
  const [name, documents] = lookUp(scope, text);
  const aliases = documents.flatMap(({ sections }) => (sections.get("aliases") ?? []).toReversed());
  return (
    aliases.find((line) => line.text.toLowerCase().startsWith(`${name} `))?.text.slice(name.length + 1) ??
    name
  );
}

/** `management` always holds the node's own network. */
function setTests(scope: ProxmoxScope, option: "-s" | "-d", text: string): readonly string[] {
  const [title, documents] = lookUp(scope, text);
  const owner = documents.find(({ sections }) => sections.has(`ipset ${title}`));
  const isGuests = owner === scope.guest;
  const own = title === "management" && !isGuests ? addressTests(scope, option, "dc/local_network") : [];
  if (owner === undefined) return title === "management" ? own : [unreadTest(`+${text}`)];
  const members = (owner.sections.get(`ipset ${title}`) ?? [])
    .map(({ text: line, source }) => ({
      value: resolve(scope, line.replace(/^! ?/, "").replace(/^(?=[a-z][\w-]*$)/i, isGuests ? "" : "dc/")),
      flag: line.startsWith("!") ? " nomatch" : "",
      source,
    }))
    .filter(({ value }) => !isForeignAddress(value, scope.family));
  const [first] = members;
  if (first === undefined) return own;
  if (members.some(({ value }) => parseAddressRange(value, scope.family) === null))
    return [unreadTest(`+${text}`), ...own];
  const set = {
    table: "ipset",
    name: `${scope.isNft ? "NFT" : "PVEFW"}-${isGuests ? "guest" : "0"}-${title}-${scope.family.name.slice(2)}`,
  };
  if (!scope.written.has(set.name)) {
    scope.draft.rules.push({ verb: "new-set", ...set, text: "hash:net", source: first.source });
    for (const { value, flag, source } of members.filter((each) => !isExcluded(scope, each, members)))
      scope.draft.rules.push({ verb: "add-member", ...set, text: ruleWord(value) + flag, source });
  }
  scope.written.add(set.name);
  return [`-m set --match-set ${set.name} ${option === "-s" ? "src" : "dst"}`, ...own];
}

interface Member {
  readonly value: string;
  readonly flag: string;
}

/** In an ipset the longest prefix decides, but with nftables any `!` entry does; rule.rs, handle_set. */
function isExcluded(
  { isNft, family }: ProxmoxScope,
  { value, flag }: Member,
  members: readonly Member[],
): boolean {
  const own = isNft && flag === "" ? parseAddressRange(value, family) : null;
  if (own === null) return false;
  return members.some((other) => {
    const range = other.flag === "" ? null : parseAddressRange(other.value, family);
    return range !== null && range.from <= own.from && own.to <= range.to;
  });
}
