import {
  changedKeys,
  type EditedRoute,
  familyOfRoute,
  formatDestination,
  formatGateway,
  statedMetric,
} from "#formats/editing/index.js";
import { startOf } from "#formats/reading/index.js";
import type { Operation, RouteKey } from "#model/index.js";
import { bareOperation } from "#model/index.js";
import { parseIpPrefix, samePrefix } from "#model/ip/index.js";
import { readCommand } from "./commands.js";
import { newDraft } from "./draft.js";
import { parseShell } from "./shell.js";

/** The single operation of a stanza line, or null if it has none or several. */
export function onlyOperation(line: string, iface: string): Operation | null {
  const commands = parseShell(line, iface);
  if (typeof commands === "string" || commands.length !== 1) return null;
  const [command] = commands;
  const draft = newDraft("ifupdown", [], {});
  const read = command === undefined ? null : readCommand(command, { draft, source: startOf("") });
  const [only, more] = read?.ok === true ? read.value : [];
  return more === undefined && draft.issues.length === 0 && only !== undefined ? bareOperation(only) : null;
}

/** Whether a teardown line deletes that route; fields that it omits match anything. */
export function deletesRoute(operation: Operation | null, route: EditedRoute): boolean {
  if (operation?.kind !== "route-delete") return false;
  const key: RouteKey = operation.route;
  return (
    samePrefix(key.destination, route.destination) &&
    (key.gateway === null || key.gateway === route.gateway) &&
    (key.link === null || key.link === route.link) &&
    (key.metric === null || key.metric === (route.metric ?? familyOfRoute(route).defaultMetric))
  );
}

/**
 * Rewrites a line's command for a new route, word by word.
 *
 * @returns null if a value that must change is not a separate word (`route add -net`, quotes, `$IFACE`).
 */
export function rewriteCommand(text: string, from: EditedRoute, to: EditedRoute): string | null {
  if (from.link !== to.link || (from.gateway === null) !== (to.gateway === null)) return null;
  if (!/^\s*(?:\S*\/)?ip\s+(?:-[46]\s+)?(?:route|ro|r)\s/.test(text) || /["'\\]/.test(text)) return null;
  const words = text.split(/(\s+)/);
  const keys = changedKeys(from, to, (route) => ({
    to: formatDestination(route),
    via: formatGateway(route),
    metric: statedMetric(route),
  }));
  for (const [key, value] of Object.entries(keys)) {
    // Words and the blanks between them alternate.
    const at = words.findIndex((word, index) =>
      key === "to" ? isDestination(word, from) : words[index - 2] === key,
    );
    if (at === -1 || value === null) return null;
    words[at] = String(value);
  }
  return setOnlink(words.join(""), from, to);
}

function isDestination(word: string, route: EditedRoute): boolean {
  const network = parseIpPrefix(word, familyOfRoute(route));
  return network !== null && samePrefix(network, route.destination);
}

/** A teardown line needs no `onlink`. */
function setOnlink(text: string, from: EditedRoute, to: EditedRoute): string {
  if (from.isOnlink === to.isOnlink) return text;
  if (!to.isOnlink) return text.replace(/\s+onlink\b/, "");
  return text.replace(/(\s+(?:add|append|replace)\s.*?via\s+\S+(?:\s+dev\s+\S+)?)/, "$1 onlink");
}
