import {
  applySplices,
  type DnsSettings,
  offsetOf,
  renumberDnsServers,
  type Splice,
} from "#formats/editing/index.js";
import {
  isSplitDns,
  parseResolvedConf,
  readUnitDns,
  type UnitEntry,
  wordsOf,
} from "#formats/systemd/index.js";
import { parseResolvConf, RESOLV_CONF, treeOf } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";

/** A resolv.conf(5) with these settings. Other lines stay. */
export function editResolvConf(text: string, { servers, search }: DnsSettings): string {
  const domains = search && (search.length === 0 ? [] : [`search ${search.join(" ")}`]);
  const searched = replaceMatches(text, /^(?:search|domain)\s/, domains);
  return replaceMatches(searched, /^nameserver\s/, servers?.map((server) => `nameserver ${server}`) ?? null);
}

/**
 * A resolved.conf(5) whose global settings, if it has any, are these. They are used along with those of the interfaces. Routing domains
 * stay, and so does a file that only sends some domains to a server of their own, as `Domains=~consul` does.
 */
export function editResolvedConf(text: string, { servers, search }: DnsSettings): string {
  const entries = parseResolvedConf(text, "");
  if (isSplitDns(entries)) return text;
  const lists = new Map([
    ["DNS", servers],
    ["Domains", search],
  ]);
  const splices = entries.flatMap((entry) => replaceWords(text, entry, lists.get(entry.key) ?? null));
  return applySplices(text, splices) ?? text;
}

function replaceWords(text: string, entry: UnitEntry, items: readonly string[] | null): readonly Splice[] {
  const words = wordsOf(entry);
  const routed = words.map(({ value }) => value).filter((word) => word.startsWith("~"));
  const first = words[0];
  const last = words.at(-1);
  if (items === null || first === undefined || last === undefined || routed.length === words.length)
    return [];
  const start = offsetOf(text, first.source) ?? 0;
  const lastWord = offsetOf(text, last.source) ?? 0;
  const end = lastWord + text.slice(lastWord).search(/\r|\n|$/);
  return [{ path: entry.source.file, start, end, text: [...items, ...routed].join(" ") }];
}

/** Either kind of file with the new addresses of renumbered servers. */
export function renumberResolverFile(at: string, text: string, moves: ReadonlyMap<Ip, Ip>): string {
  // Each line is read by itself, so that one which a later line clears moves too.
  const dns =
    at === RESOLV_CONF
      ? [parseResolvConf(text)]
      : parseResolvedConf(text, at).map((entry) => readUnitDns([entry], entry.source));
  return applySplices(text, renumberDnsServers(treeOf(new Map([[at, text]])), dns, moves)) ?? text;
}

function replaceMatches(text: string, pattern: RegExp, added: readonly string[] | null): string {
  if (added === null) return text;
  const lines = text === "" ? [] : text.replace(/\n$/, "").split("\n");
  const first = lines.findIndex((line) => pattern.test(line));
  const kept = lines.filter((line) => !pattern.test(line));
  return kept
    .toSpliced(first === -1 ? kept.length : first, 0, ...added)
    .map((line) => `${line}\n`)
    .join("");
}
