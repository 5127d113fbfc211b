import type { AttributesExpression, Bindings, BoundExpression } from "./ast.js";
import { innerScope, type NixScope } from "./session.js";
import {
  type AttributesValue,
  attributes,
  type Entry,
  later,
  type UnknownValue,
  unknown,
  type Value,
} from "./value.js";

/** Builds the set; an unknown dynamic name makes the rest of the set uncertain, but known attributes are kept. */
export function evaluateAttributes(expression: AttributesExpression, scope: NixScope): Value {
  const { bindings } = expression;
  const inner = expression.isRecursive ? bindNames(bindings, scope) : scope;
  const entries = expression.isRecursive ? new Map(inner.names) : plainEntries(bindings, scope);
  return addDynamics(bindings, entries, inner);
}

/** The scope in which the bindings of `let` or `rec` see each other. */
export function bindNames(bindings: Bindings, scope: NixScope): NixScope {
  const names = new Map<string, Entry>();
  const inner = innerScope(scope, names);
  for (const [name, bound] of bindings.entries)
    names.set(name, boundEntry(bound, bound.isOuter ? scope : inner));
  return inner;
}

function plainEntries(bindings: Bindings, scope: NixScope): Map<string, Entry> {
  const entries = new Map<string, Entry>();
  for (const [name, bound] of bindings.entries) entries.set(name, boundEntry(bound, scope));
  return entries;
}

function boundEntry(bound: Pick<BoundExpression, "value" | "at">, scope: NixScope): Entry {
  const { session, positions } = scope;
  return later(() => session.evaluate(bound.value, scope), positions.sourceAt(bound.at));
}

function addDynamics(bindings: Bindings, entries: Map<string, Entry>, scope: NixScope): AttributesValue {
  let missing: UnknownValue | null = null;
  for (const { name, value, at } of bindings.dynamics) {
    const source = scope.positions.sourceAt(at);
    const key = scope.session.evaluate(name, scope);
    if (key.kind === "null") continue;
    if (key.kind === "string" && key.holes.length === 0) {
      const refused = (): Value =>
        unknown(`\`${key.text}\` is defined twice, which nix refuses for a computed name`, source);
      entries.set(
        key.text,
        entries.has(key.text) ? later(refused, source) : boundEntry({ value, at }, scope),
      );
    } else {
      missing ??= whyUnknown(key, source);
    }
  }
  const why = missing;
  return attributes(entries, why === null ? null : () => why);
}

function whyUnknown(key: Value, source: UnknownValue["source"]): UnknownValue {
  const reason = key.kind === "unknown" ? key : key.kind === "string" ? key.holes[0]?.unknown : undefined;
  if (reason === undefined) return unknown("an attribute name is not a string", source);
  return { kind: "unknown", reason: `an attribute name is unknown (${reason.reason})`, source };
}
