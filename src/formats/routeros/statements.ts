import { effectTable, plainLine, type WrittenStatement } from "#formats/reading/index.js";
import { type ExportLine, type ExportWord, parseExport, renderValue } from "./parse.js";

const effectOf = effectTable({
  none: [
    // An export prints the network of each address.
    "/ip address network",
    String.raw`/[a-z\d -]+ comment`,
    String.raw`/ip firewall \w+ (?:log|log-prefix)`,
    String.raw`/(?:system (?:identity|note|clock|ntp|logging|leds)|snmp|tool (?:graphing|e-mail))(?: [\w -]+)?`,
  ],
  dns: ["/ip dhcp-server network (?:dns-server|domain)", String.raw`/ip dns(?: [\w -]+)?`],
});

/** Each command of an export is a statement, and so is each of its settings. */
export function parseExportStatements(text: string, file: string): readonly WrittenStatement[] {
  const statements: WrittenStatement[] = [];
  let current = "";
  for (const [block, line] of parseExport(text, file).lines.entries()) {
    const { menu, head, settings } = splitLine(line, current);
    if (head.length + settings.length === 0) current = menu;
    const splice = (first: ExportWord, last: ExportWord, other: string): string =>
      text.slice(0, first.start) + other + text.slice(last.end);
    const [first, last] = [line.words[0], line.words.at(-1)];
    if (first === undefined || last === undefined || head.length + settings.length === 0) continue;
    const value = plainLine(head.map((word) => word.text).join(" "));
    const place = { scope: `${menu} ${value}`, block, source: line.source };
    // If a command has settings, they determine its effect.
    const effect = settings.length > 0 && /^(?:add$|set\b)/.test(value) ? "none" : effectOf(menu, value);
    const write = (other: string | null): string => (other === null ? splice(first, last, "") : text);
    statements.push({ ...place, key: menu, value, effect, write });
    for (const word of settings) {
      const key = `${menu} ${word.key}`;
      statements.push({
        ...place,
        key,
        value: word.text,
        effect: effectOf(key, word.text),
        write: (other) => {
          if (other === word.text) return text;
          return splice(word, word, other === null ? "" : `${word.key}=${renderValue(other)}`);
        },
      });
    }
  }
  return statements;
}

/** The menu of a line, its command with the positional words, and its settings. */
function splitLine(
  { words }: ExportLine,
  current: string,
): { readonly menu: string; readonly head: readonly ExportWord[]; readonly settings: readonly ExportWord[] } {
  const isAbsolute = words[0]?.text.startsWith("/") === true;
  const at = words.findIndex(({ key, text }) => key !== null || /^(?:add|set)$|[^a-z\d/-]/.test(text));
  const path = isAbsolute ? words.slice(0, at === -1 ? undefined : at) : [];
  const names = path.flatMap(({ text }) => text.match(/[^/]+/g) ?? []);
  const rest = words.slice(path.length);
  return {
    menu: isAbsolute ? `/${names.join(" ")}` : current,
    head: rest.filter(({ key }) => key === null),
    settings: rest.filter(({ key }) => key !== null),
  };
}
