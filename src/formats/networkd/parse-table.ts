import { parseTableName, parseUnsigned } from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import { say } from "./messages.js";
import { type Settings, takeParsed, takeText } from "./settings.js";

/** Reads a routing table by number, by a name built into networkd, or by a name from networkd.conf(5). */
export function takeTable(settings: Settings | null, key: string): Placed<number> | null {
  const text = takeText(settings, key);
  if (settings === null || text === null) return null;
  const read = (name: string): number | null => {
    const number = parseUnsigned(name);
    if (number !== null) return number > 0 ? number : null;
    return parseTableName(name) ?? settings.tables?.get(name) ?? null;
  };
  if (settings.tables !== null || !/^[a-z]/i.test(text.value) || read(text.value) !== null)
    return takeParsed(
      settings,
      key,
      "a table number, `main`, `default`, `local` or a name defined in `networkd.conf`",
      read,
    );
  settings.refused.add(key);
  settings.issues.push(say.namedTable(text.source, text.value));
  return null;
}
