import type { FilterTable, Issue, Result } from "#model/index.js";
import { parseIptablesSave, type RuleCache, type Saved } from "./iptables-save.js";
import { isOlderSave, mendSave, OF_NFT_ALONE } from "./mend-save.js";
import { type ListedTable, parseListing } from "./nft-listing.js";
import { buildNftTable } from "./nft-table.js";

/** The files of one host that hold rules. */
export interface RuleFiles {
  /** What stands before a file's name where its place is named. */
  readonly folder: string;
  readonly texts: ReadonlyMap<string, string>;
  readonly cache: RuleCache;
}

/** The tables of all back ends, each once. */
export interface FilterTables {
  readonly tables: readonly FilterTable[];
  /** What of `nft.json` was used, as such a file. */
  readonly native: string;
  /** The files that could not be read, by name. */
  readonly broken: ReadonlyMap<string, Issue>;
}

/** Tables of iptables-nft stand in `nft.json` too, without the arguments of their matches: they are taken from the tool that has them whole. */
export function readTables({ folder, texts, cache }: RuleFiles): FilterTables {
  const broken = new Map<string, Issue>();
  const read = <T>(
    name: string,
    parse: (file: string, text: string) => Result<readonly T[], Issue>,
  ): readonly T[] => {
    const result = parse(`${folder}/${name}`, texts.get(name) ?? "");
    if (!result.ok) broken.set(name, result.error);
    return result.ok ? result.value : [];
  };
  const saved = (backEnd: Saved["backEnd"]): readonly FilterTable[] =>
    read(`${backEnd}.txt`, (file, text) => parseIptablesSave({ file, text, backEnd, cache }));
  const newer = texts.get("iptables-nft.txt") ?? "";
  const isOlder = isOlderSave(newer);
  const shared = new Set(
    [...newer.matchAll(/# Table `(\w+)' contains incompatible/g)].map(([, name]) => name),
  );
  const own = new Map(saved("iptables-nft").map((table) => [`ip ${table.name}`, table]));
  const isWanted = (family: string, name: string, text: string): boolean =>
    family !== "ip6" &&
    (isOlder || shared.has(name) || !own.has(`${family} ${name}`) || OF_NFT_ALONE.test(text));
  const listing = read("nft.json", (file, text) => parseListing(file, text, isWanted));
  const tablesOf = (listed: ListedTable): readonly FilterTable[] => {
    const table = own.get(`${listed.family} ${listed.name}`);
    own.delete(`${listed.family} ${listed.name}`);
    const native =
      table === undefined || shared.has(listed.name) ? buildNftTable(listed, `${folder}/nft.json`) : null;
    if (table === undefined) return native === null ? [] : [native];
    return [
      listed.entries.length > 1 ? mendSave(table, listed, `${folder}/nft.json`) : table,
      ...(native === null ? [] : [withoutBasesOf(table, native)]),
    ];
  };
  const listed = listing.flatMap(tablesOf);
  return {
    tables: [...saved("iptables-legacy"), ...listed, ...own.values()].filter(({ bases }) => bases.length > 0),
    native: `${JSON.stringify({ nftables: listing.flatMap(({ entries }) => entries) })}\n`,
    broken,
  };
}

/** A table that both tools wrote to: each has its own base chains. */
function withoutBasesOf(saved: FilterTable, native: FilterTable): FilterTable {
  return {
    ...native,
    bases: native.bases.filter(({ name }) => !saved.bases.some((base) => base.name === name)),
  };
}
