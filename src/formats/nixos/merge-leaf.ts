import { compareText, equalValues } from "./compare.js";
import type { OptionDefinition } from "./definitions.js";
import { say } from "./messages.js";
import { concatenateLists } from "./operators.js";
import { hasKnownType, isLines } from "./option-paths.js";
import type { Session } from "./session.js";
import { concatenate } from "./text.js";
import {
  describe,
  entryOf,
  forced,
  isTrue,
  list,
  text,
  type UnknownValue,
  unknown,
  type Value,
} from "./value.js";

/** Merges the definitions of an option that is not an attribute set: lists and lines are concatenated, anything else must agree. */
export function mergeLeaf(
  path: readonly string[],
  definitions: readonly OptionDefinition[],
  session: Session,
): Value {
  const ordered = [...definitions].sort((a, b) => a.order - b.order);
  const values = ordered.map((definition) => forced(definition.entry));
  const [first] = values;
  if (first === undefined) return undefinedAt(path);
  if (values.length === 1) return first.kind === "unknown" ? unknown(first.reason, first.source) : first;
  if (values.some((value) => value.kind === "list")) {
    return values.reduce((joined, value) => concatenateLists(joined, value, session.budget), list([]));
  }
  const why = values.find((value) => value.kind === "unknown");
  if (why !== undefined) return why;
  if (isLines(path)) return joinLines(values, session);
  const isSame = values.every((value) => isTrue(equalValues(first, value, session.budget)));
  if (isSame) return first;
  // In a system that builds, differing texts are of a type that joins them. Single words are more likely a conflict.
  const isText = (value: Value): boolean => value.kind === "string" && /\s/.test(value.text);
  if (!hasKnownType(path) && values.some(isText)) return joinLines(values, session);
  const found = [...new Set(values.map(describe))].sort(compareText);
  session.issues.push(say.conflict(ordered.at(-1)?.entry.source ?? null, path.join("."), found));
  return unknown("its definitions conflict");
}

function joinLines(values: readonly Value[], { budget }: Session): Value {
  return concatenate(
    values.flatMap((value, index) => (index === 0 ? [value] : [text("\n"), value])),
    budget,
  );
}

/** The defaults that firewall settings often refer to; nixos/modules/services/networking, ssh/sshd.nix and tailscale.nix. */
const DEFAULTS = new Map<string, Value>([
  ["services.openssh.ports", list([entryOf({ kind: "integer", value: 22 })])],
  ["services.tailscale.interfaceName", text("tailscale0")],
  ["services.tailscale.port", { kind: "integer", value: 41641 }],
]);

/** The value of an option that has no definition. */
export function undefinedAt(path: readonly string[]): UnknownValue {
  const option = path.map((name) => name || "*").join(".");
  const byDefault = DEFAULTS.get(option);
  return {
    ...unknown(`\`config.${option}\` is not defined in the files read`),
    isUndefined: true,
    ...(byDefault && { byDefault }),
  };
}
