import { type ChainWriter, combine, ruleWord, unreadTarget, unreadTest } from "#formats/netfilter/index.js";
import { HOST_WORD } from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { addressTests, type ProxmoxScope } from "./addresses.js";
import { expandMacro } from "./macros.js";
import type { ProxmoxLine } from "./parse.js";

/** One direction of a node or guest. */
export interface RuleDirection extends ProxmoxScope {
  readonly direction: "in" | "out" | "forward";
  readonly chain: ChainWriter;
}

/** Writes the rules of this direction, with security groups expanded in place. */
export function addRules(
  way: RuleDirection,
  lines: readonly ProxmoxLine[],
  ofGroup: readonly string[] | null = null,
): void {
  for (const { text, source } of lines) {
    const [written = "", action = "", ...options] = text.split(" ");
    const type = written.toLowerCase();
    const [, macro, verdict = action] = /^([\w-]+)\((\w+)\)$/.exec(action) ?? [];
    const group =
      type === "group" && ofGroup === null
        ? way.cluster.sections.get(`group ${action.toLowerCase()}`)
        : undefined;
    if (group !== undefined) addRules(way, group, readOptions(way, options));
    else if (type === way.direction)
      way.chain.add(
        source,
        ...combine(
          ofGroup ?? "",
          readOptions(way, options, macro),
          macroTests(way, macro),
          targetOf(way, verdict),
        ),
      );
    else if (!/^(?:in|out|forward)$/.test(type)) way.chain.add(source, unreadTarget(text));
  }
}

/** Packets that this firewall accepts still pass through the host's other rules. nftables cannot reject on the way to a guest. */
export function targetOf({ isNft, guest, direction }: RuleDirection, verdict: string): string {
  if (isNft && guest !== null && direction === "in" && /^reject$/i.test(verdict)) return "-j DROP";
  if (/^accept$/i.test(verdict)) return "-j RETURN";
  return /^(?:drop|reject)$/i.test(verdict) ? `-j ${verdict.toUpperCase()}` : unreadTarget(verdict);
}

function macroTests({ family }: RuleDirection, macro: string | undefined): readonly string[] {
  return macro === undefined ? [""] : expandMacro(macro, family);
}

function readOptions(way: RuleDirection, words: readonly string[], macro = ""): readonly string[] {
  const isIcmp = (way.family === IPV4 ? ["icmp"] : ["icmpv6", "ipv6-icmp"]).some((name) =>
    words.includes(name),
  );
  const pairs = words.flatMap((word, index) => (index % 2 === 0 ? [[word, words[index + 1]] as const] : []));
  return pairs.reduce<readonly string[]>(
    (tests, [word, value]) => {
      const name = word.replace(/^--?/, "").replace("dport", isIcmp ? "icmp-type" : "dport");
      const own = value === undefined ? unreadTest(word) : readOption(way, name, value);
      // proxmox-firewall keeps the other family's half of `Ping`, without the address; rule.rs, handle_match.
      const isLost =
        way.isNft && own.length === 0 && /^ping (?:source|dest) [^+]/i.test(`${macro} ${name} ${value}`);
      return isLost ? tests : combine(tests, own);
    },
    [""],
  );
}

function readOption(way: RuleDirection, name: string, value: string): string | readonly string[] {
  if (name === "source" || name === "dest") return addressTests(way, name === "source" ? "-s" : "-d", value);
  if (/^(?:[sd]port|icmp-type)$/.test(name)) return `--${name} ${ruleWord(value)}`;
  if (/^p(?:roto)?$/.test(name)) return `-p ${ruleWord(value)}`;
  // A forward rule with an interface is skipped; rule.rs, handle_iface.
  if (/^i(?:face)?$/.test(name)) return way.direction === "forward" ? [] : linkTest(way, value);
  return name === "log" ? "" : unreadTest(`-${name} ${value}`);
}

/** A guest's NICs are `net0`, `net1`: no file here gives their names inside the guest. */
export function linkTest({ direction, guest }: RuleDirection, link: string): string {
  const option = direction === "out" ? "-o" : "-i";
  if (guest === null) return `${option} ${ruleWord(link)}`;
  return link === "net0" ? `${option} ${HOST_WORD.firstCable}` : unreadTest(`-i ${link}`);
}
