import { parseTableName } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { say } from "./messages.js";

/** Numbers for the tables of one host, by number or by name. */
export interface TableNames {
  readonly numberOf: (text: string) => number;
}

/** Above every number that people choose, so that a name of rt_tables meets no number in use. */
const FIRST_NAMED = 4_000_000_000;

/**
 * `ip` prints the name that the host's rt_tables gives to a table. The number behind it is not in the output, and nothing depends on
 * it as long as rules and routes agree, so each name gets a number of its own and one warning.
 */
export function newTableNames(notes: Issue[], source: Source): TableNames {
  const named = new Map<string, number>();
  return {
    numberOf(text) {
      const known = text === "unspec" ? 0 : (parseTableName(text) ?? named.get(text));
      if (known !== undefined) return known;
      if (/^\d+$/.test(text)) return Number(text);
      const number = FIRST_NAMED + named.size;
      named.set(text, number);
      notes.push(say.namedTable(source, text, number));
      return number;
    },
  };
}

/** Whether a number stands for a name. */
export function isNamedTable(table: number): boolean {
  return table >= FIRST_NAMED;
}
