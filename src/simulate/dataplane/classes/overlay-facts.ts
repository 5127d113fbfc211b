import {
  everyStage,
  type HostId,
  type Overlay,
  type OverlayTable,
  rowOf,
  type StagedHost,
} from "#model/index.js";
import { type FactWords, type OverlayTables, word } from "./fact-words.js";
import type { ListFacts } from "./list-facts.js";
import { networkName } from "./names.js";

/** Collects the tables of a fleet. */
export function findOverlayTables(hosts: readonly StagedHost[]): OverlayTables {
  const tables = new Map<OverlayTable, number>();
  for (const host of hosts) {
    for (const { overlay } of everyStage(host)) {
      if (overlay !== undefined && !tables.has(overlay.table)) tables.set(overlay.table, tables.size);
    }
  }
  return { tables, indexOf: new Map(tables.size === 0 ? [] : hosts.map(({ id }, index) => [id, index])) };
}

/** One host's rows in the tables. Exchanging two hosts with the same text leaves each table unchanged. */
export function rowsText(words: FactWords, host: HostId): string {
  const rows = [...words.context.overlays.tables.keys()].map((table) => {
    const row = rowOf(table, host);
    if (row === null) return "-";
    const names = [networkName(row.subnet), row.address, ...(row.mac === null ? [] : [row.mac])];
    return names.map((name) => words.ordered(name)).join(" ");
  });
  return rows.join(";");
}

/** A host's part in a table, which is identified by number and never by content, and the hosts for which it differs from the table. */
export function readOverlay(
  { tables, indexOf }: OverlayTables,
  { table, apart }: Overlay,
  link: string,
): ListFacts {
  const strangers = apart.filter((host) => !indexOf.has(host));
  const others = apart.flatMap((host) => indexOf.get(host) ?? []);
  return {
    own: `overlay ${tables.get(table)} ${link} ${strangers.map(word).join()}`,
    mentions: new Map(others.length === 0 ? [] : [[0, others]]),
  };
}
