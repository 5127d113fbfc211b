import { formatPrefix } from "#model/ip/index.js";
import type { Rule } from "./host.js";

/** Writes a policy rule as `ip rule` does, without its priority. The baseline of `watch` stores this text. */
export function ruleText({ isInverted, from, to, incoming, outgoing, mark, action }: Rule): string {
  return [
    isInverted && "not",
    `from ${from === null ? "all" : formatPrefix(from)}`,
    to !== null && `to ${formatPrefix(to)}`,
    incoming !== null && `iif ${incoming}`,
    outgoing !== null && `oif ${outgoing}`,
    mark !== null && `fwmark 0x${mark.value.toString(16)}/0x${mark.mask.toString(16)}`,
    action.kind === "lookup" ? `lookup ${action.table}` : action.kind,
    action.kind === "unmodelled" && action.text,
  ]
    .filter(Boolean)
    .join(" ");
}
