import { effectTable, replaceLines, WHOLE_LINE, type WrittenStatement } from "#formats/reading/index.js";
import { KNOWN_OPTIONS } from "./known-options.js";
import { parseSettings } from "./parse.js";

/** Included files are compared themselves. Where a router leads is judged with the other answers that clients get. */
const effectOf = effectTable({
  none: [
    String.raw`log-[\w-]+|quiet-[\w-]+|conf-file|conf-dir|dhcp-(?:hosts|opts)(?:file|dir)`,
    String.raw`dhcp-option(?:-force)?=(?:tag:[\w!-]+,)*(?:3|option:router),[\d.][\d.,]*`,
  ],
  dns: [
    String.raw`dhcp-option=(?:tag:[\w!-]+,)*(?:6|option:dns-server),[\d.,]*`,
    "server|rev-server|local|address|domain|domain-needed|bogus-priv|expand-hosts|no-resolv|strict-order|cache-size",
    "cname|host-record|srv-host|txt-record|ptr-record|mx-host|addn-hosts|local-ttl",
  ],
});

/** Each option is a statement, and so is each line of a list of hosts or options. */
export function parseDnsmasqStatements(text: string, file: string): readonly WrittenStatement[] {
  const lines = text.split("\n");
  return parseSettings(text, file, null, []).map(({ name, fields, source }): WrittenStatement => {
    const isOption = KNOWN_OPTIONS.has(name);
    const given = fields.join(",");
    const value = isOption ? given : [name, given].filter((part) => part !== "").join("=");
    const key = isOption ? name : WHOLE_LINE;
    const lineOf = (other: string): string => (isOption ? `${name}=${other}`.replace(/=$/, "") : other);
    const write = (other: string | null): string =>
      replaceLines(lines, [source.line, source.line], other === null ? null : lineOf(other));
    return { scope: "", block: 0, key, value, source, effect: effectOf(key, value), write };
  });
}
