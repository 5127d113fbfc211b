import { parseAddressText } from "#formats/reading/index.js";
import type { Source } from "#model/index.js";

/** A line of a tunnel's file. `section` and `key` are in lower case, and the header of a section is a key without a value. */
export interface TunnelSetting {
  readonly section: string;
  readonly key: string;
  readonly value: string;
  readonly source: Source;
}

/** wg-quick ignores the case of keys, and all that follows a `#`. */
export function parseSettings(text: string, file: string): readonly TunnelSetting[] {
  let section = "";
  return text.split("\n").flatMap((line, index) => {
    const bare = (line.split("#", 1)[0] ?? "").trim();
    const [name = "", ...rest] = bare.split("=");
    const key = name.replace(/\s/g, "").toLowerCase();
    if (key.startsWith("[")) section = key;
    const source = { file, line: index + 1, column: 1 };
    return bare === "" ? [] : { section, key, value: rest.join("=").trim(), source };
  });
}

/** The items of a list. */
export function wordsOf(value: string): readonly string[] {
  return value.match(/[^\s,]+/g) ?? [];
}

/** `parse_options` in src/wg-quick/linux.bash, and `process_line` in src/config.c of wireguard-tools. */
const KEYS: ReadonlyMap<string, RegExp> = new Map([
  [
    "[interface]",
    /^(?:address|mtu|dns|table|p(?:re|ost)(?:up|down)|saveconfig|listenport|fwmark|privatekey)$/,
  ],
  ["[peer]", /^(?:endpoint|publickey|allowedips|persistentkeepalive|presharedkey)$/],
]);

const areAddresses = (value: string): boolean =>
  wordsOf(value).every((word) => parseAddressText(word.replace(/^[+-]/, "")) !== null);

/** Keys are not checked, because a copy may leave them out. A port may be the name of a service. */
const VALUES: ReadonlyMap<string, readonly [expected: string, isValid: (value: string) => boolean]> = new Map(
  [
    ["address", ["addresses such as `10.0.0.1/24` for `Address`", areAddresses]],
    ["allowedips", ["networks such as `10.0.0.0/24` for `AllowedIPs`", areAddresses]],
    ["mtu", ["a number for `MTU`", (value) => /^\d*$/.test(value)]],
    ["listenport", ["a port for `ListenPort`", (value) => /^(?:\d{1,5}|[a-z][\w-]*)$/.test(value)]],
    ["endpoint", ["`HOST:PORT` for `Endpoint`", (value) => /.:[\w-]+$/.test(value)]],
    [
      "persistentkeepalive",
      ["seconds or `off` for `PersistentKeepalive`", (value) => /^(?:\d+|off)$/i.test(value)],
    ],
  ],
);

/** What wg-quick expects instead of a line; null if it takes the line. */
export function findMistake({ section, key, value }: TunnelSetting): string | null {
  const keys = KEYS.get(section);
  if (keys === undefined) return "`[Interface]` or `[Peer]`";
  if (key !== section && !keys.test(key))
    return `a setting of \`${section === "[peer]" ? "[Peer]" : "[Interface]"}\``;
  const [expected = null, isValid] = VALUES.get(key) ?? [];
  return isValid?.(value) ? null : expected;
}
