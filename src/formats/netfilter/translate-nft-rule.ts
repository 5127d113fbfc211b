import { type Family, IPV4 } from "#model/ip/index.js";
import { isOfOtherFamily } from "./nft-expression.js";
import { named } from "./values.js";
import { combine, ruleWord, unreadTarget, unreadTest } from "./write-rules.js";

/**
 * Translates one nft(8) rule into equivalent iptables rules; none for a rule that only counts, or is of the other family.
 *
 * @example translateNftRule("ip saddr 10.0.0.0/24 tcp dport { 22, 6443 } accept", IPV4)
 */
export function translateNftRule(written: string, family: Family): readonly string[] {
  if (written.length > MAX_LENGTH) return [unreadTarget(written)];
  const parts: (readonly string[])[] = [];
  let rest = `${written.replace(/\s+/g, " ").replace(/ ?, ?/g, ",").replace(SILENT, "").trim()} `;
  for (let found = MATCH.exec(rest); found !== null; found = MATCH.exec(rest)) {
    const [whole, key = "", operator, value = ""] = found;
    if (isOfOtherFamily(key.split(" ")[0], family)) return [];
    if (operator === "vmap ") return combine(...parts, translateMap(key, value, family));
    parts.push(translateMatch(key, operator === "!= ", listOf(value), family));
    rest = rest.slice(whole.length).trimStart();
  }
  return combine(...parts, translateEnd(rest.trim(), family));
}

const MAX_LENGTH = 16_384;

/** Statements that do not affect the first packets of a flow. */
const SILENT =
  /(?<=^| )(?:comment "[^"]*"|counter(?: packets \d+ bytes \d+)?|log(?: (?:prefix "[^"]*"|(?:level|flags|group) \w+))*|limit rate \d+\/\w+(?: burst \d+ packets)?|flow (?:add|offload) @\w+)(?: |$)/g;

/** The precondition, and the option that takes the values. */
const KEYS: Readonly<Record<string, readonly [string, string]>> = {
  "ip saddr": ["", "-s"],
  "ip daddr": ["", "-d"],
  "ip6 saddr": ["", "-s"],
  "ip6 daddr": ["", "-d"],
  "ip6 nexthdr": ["", "-p"],
  "ip6 hoplimit": ["-m hl", "--hl-eq"],
  "icmpv6 type": ["-p icmpv6", "--icmpv6-type"],
  iifname: ["", "-i"],
  iif: ["", "-i"],
  oifname: ["", "-o"],
  oif: ["", "-o"],
  "tcp dport": ["-p tcp", "--dport"],
  "tcp sport": ["-p tcp", "--sport"],
  "udp dport": ["-p udp", "--dport"],
  "udp sport": ["-p udp", "--sport"],
  "th dport": ["", "--dport"],
  "th sport": ["", "--sport"],
  "ct state": ["-m conntrack", "--ctstate"],
  "ct status": ["-m conntrack", "--ctstate"],
  "fib daddr type": ["-m addrtype", "--dst-type"],
  "ip protocol": ["", "-p"],
  l4proto: ["", "-p"],
  "icmp type": ["-p icmp", "--icmp-type"],
  mark: ["-m mark", "--mark"],
  nfproto: ["", ""],
};

const MATCH = new RegExp(
  `^(?:meta )?(${Object.keys(KEYS).join("|")}) (!= |== |vmap )?(?!(?:set|map|vmap|and|x?or|eq|ne|[lg][te]) )(\\{[^{}]*\\}|[\\w"$@:][^ ]*) (?![-./] )`,
);

function listOf(value: string): readonly string[] {
  return value
    .replace(/[{}"]/g, "")
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");
}

function translateMatch(
  key: string,
  isNegated: boolean,
  values: readonly string[],
  family: Family,
): readonly string[] {
  // ip6tables counts a local address as unicast, and joins a list of types with "and".
  const isType = family !== IPV4 && key === "fib daddr type";
  if (values.some((value) => /[$@]/.test(value) || (isType && value === "unicast")))
    return [unreadTest(`${key} ${values.join(",")}`)];
  if (key === "nfproto") return values.includes(family.name.toLowerCase()) === isNegated ? [] : [""];
  const [first, option] = named(KEYS, key) ?? ["", ""];
  const words =
    isType || ["-p", "--icmp-type", "--icmpv6-type", "--mark"].includes(option)
      ? values
      : [values.join(",").replaceAll("*", "+")];
  const tests = words.map((word) => `${isNegated ? "! " : ""}${option} ${ruleWord(word)}`);
  return combine(first, isNegated ? tests.join(" ") : tests);
}

function translateMap(key: string, map: string, family: Family): readonly string[] {
  return listOf(map).flatMap((entry) => {
    const [value = "", verdict = ""] = entry.split(/:(?=[^:]*$)/).map((each) => each.trim());
    return combine(
      translateMatch(key, false, [value], family),
      translateVerdict(verdict) ?? unreadTarget(entry),
    );
  });
}

function translateEnd(rest: string, family: Family): readonly string[] {
  if (isOfOtherFamily(/^(?:[ds]nat |reject with )?(\w+) /.exec(rest)?.[1], family)) return [];
  if (/^(?:$|continue$)|maxseg size set (?:rt mtu|\d+)$/.test(rest)) return [];
  const at = rest.search(/(?<=^| )(?:accept|drop|reject|return|jump|goto|masquerade|[ds]nat|redirect)\b/);
  const verdict = at < 0 ? null : translateVerdict(rest.slice(at));
  const unread = rest.slice(0, at).trim();
  if (verdict === null || /\b(?:set|vmap|queue|tproxy|notrack|fwd)\b/.test(unread))
    return [unreadTarget(rest)];
  return combine(unread === "" ? "" : unreadTest(unread), verdict);
}

const VERDICTS: readonly (readonly [RegExp, string])[] = [
  [/^accept$/, "-j ACCEPT"],
  [/^drop$/, "-j DROP"],
  [/^return$/, "-j RETURN"],
  [/^reject(?: with [\w -]+)?$/, "-j REJECT"],
  [/^jump (\w[\w.-]*)$/, "-j $1"],
  [/^goto (\w[\w.-]*)$/, "-g $1"],
  [/^masquerade(?: (?:fully-)?random| persistent)?$/, "-j MASQUERADE"],
  [/^dnat (?:ip )?(?:to )?(\d[\d.:-]+)$/, "-j DNAT --to-destination $1"],
  [/^snat (?:ip )?(?:to )?(\d[\d.:-]+)$/, "-j SNAT --to-source $1"],
  [/^dnat (?:ip6 )?(?:to )?((?:[\da-f[]*:){2}[\da-f:\]-]*)$/, "-j DNAT --to-destination $1"],
  [/^snat (?:ip6 )?(?:to )?((?:[\da-f[]*:){2}[\da-f:\]-]*)$/, "-j SNAT --to-source $1"],
  [/^redirect to :?(\d+)$/, "-j REDIRECT --to-ports $1"],
];

function translateVerdict(text: string): string | null {
  const found = VERDICTS.find(([pattern]) => pattern.test(text));
  return found === undefined ? null : text.replace(...found);
}
