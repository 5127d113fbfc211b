import { formatIp, formatPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";

const MAX_NAMED = 6;

/** Values missing from the paste are omitted. */
type Named = string | Ip | Prefix | null | undefined;

/** A value in backticks. */
export function named(value: Named): string {
  return namedAll([value]);
}

/** Values as a list in prose: "`a`, `b` and `c`". */
export function namedAll(values: readonly Named[]): string {
  const all = [...new Set(values.flatMap((each) => each ?? []).map(textOf))];
  if (all.length === 0) return "";
  return `${quotedAnd(all.slice(0, MAX_NAMED))}${all.length > MAX_NAMED ? ` (and ${all.length - MAX_NAMED} more)` : ""}`;
}

/** A phrase that names values; empty if there are none. */
export function naming(before: string, values: readonly Named[]): string {
  const all = namedAll(values.filter((each) => each !== ""));
  return all === "" ? "" : `${before} ${all}`;
}

/** The values in parentheses, after a space. Empty if there are none. */
export function aside(values: readonly Named[]): string {
  const all = naming("", values).trimStart();
  return all === "" ? "" : ` (${all})`;
}

function textOf(value: string | Ip | Prefix): string {
  if (typeof value === "string") return value || "an interface";
  return typeof value === "object" && "length" in value ? formatPrefix(value) : formatIp(value);
}
