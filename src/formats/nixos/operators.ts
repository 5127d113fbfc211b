import type { BinaryOperator, Expression } from "./ast.js";
import { compareValues, equalValues, isNumber } from "./compare.js";
import { resolvePath } from "./paths.js";
import { type EvaluationBudget, LARGEST_VALUE, type NixScope, spend } from "./session.js";
import { coerceToText, concatenate } from "./text.js";
import { updatedEntries } from "./updated-entries.js";
import {
  type AttributesValue,
  attributes,
  boolean,
  type Entry,
  type ListValue,
  list,
  misused,
  ready,
  type UnknownValue,
  unknown,
  type Value,
} from "./value.js";

/** `left OP right`. A logical operator has a known result if one side alone determines it. */
export function evaluateBinary(expression: Extract<Expression, { kind: "binary" }>, scope: NixScope): Value {
  const { operator } = expression;
  const { evaluate } = scope.session;
  const left = evaluate(expression.left, scope);
  if (operator === "&&" || operator === "||" || operator === "->") {
    return decide(operator, left, () => evaluate(expression.right, scope));
  }
  const right = evaluate(expression.right, scope);
  if (operator === "//") return updateAttributes(left, right);
  if (operator === "+") return add(left, right, scope);
  if (operator === "++") return concatenateLists(left, right, scope.session.budget);
  if (left.kind === "unknown") return left;
  if (right.kind === "unknown") return right;
  return combine(operator, left, right, scope);
}

/** `!x` and `-x`. */
export function evaluateUnary(expression: Extract<Expression, { kind: "unary" }>, scope: NixScope): Value {
  const value = scope.session.evaluate(expression.operand, scope);
  if (value.kind === "unknown") return value;
  if (expression.operator === "!") return logicalNot(value);
  if (isNumber(value)) return { kind: value.kind, value: -value.value };
  return unknown("the operand of `-` is not a number");
}

function decide(operator: "&&" | "||" | "->", left: Value, right: () => Value): Value {
  const deciding = operator !== "&&";
  const first = operator === "->" ? negate(left) : left;
  if (first.kind === "boolean" && first.value === deciding) return first;
  const second = right();
  if (first.kind === "boolean")
    return second.kind === "boolean" || second.kind === "unknown" ? second : misused("boolean");
  if (second.kind === "boolean" && second.value === deciding) return second;
  return first.kind === "unknown" ? first : misused("boolean");
}

/** `!value`, for a value that is known. */
export function logicalNot(value: Value): Value {
  return value.kind === "boolean" ? negate(value) : unknown("the operand of `!` is not a boolean");
}

/** The opposite of a boolean; any other value stays. */
export function negate(value: Value): Value {
  return value.kind === "boolean" ? boolean(!value.value) : value;
}

type Eager = Exclude<BinaryOperator, "&&" | "||" | "->" | "//" | "+" | "++">;

function combine(operator: Eager, left: Value, right: Value, scope: NixScope): Value {
  switch (operator) {
    case "==":
      return equalValues(left, right, scope.session.budget);
    case "!=":
      return negate(equalValues(left, right, scope.session.budget));
    case "<":
    case "<=":
    case ">":
    case ">=":
      return order(operator, compareValues(left, right, scope.session.budget));
    case "-":
    case "*":
    case "/":
      return calculate(operator, left, right);
    default:
      return operator satisfies never;
  }
}

/** What a comparison gives for the result of `compareValues`. */
export function order(operator: "<" | "<=" | ">" | ">=", compared: number | UnknownValue): Value {
  if (typeof compared !== "number") return compared;
  if (operator === "<") return boolean(compared < 0);
  if (operator === "<=") return boolean(compared <= 0);
  return boolean(operator === ">" ? compared > 0 : compared >= 0);
}

/** `left ++ right`: the known items of both; an unknown side becomes the list's unknown rest. */
export function concatenateLists(left: Value, right: Value, budget: EvaluationBudget): Value {
  if (left.kind === "unknown" && right.kind === "unknown") return left;
  const first = asList(left);
  const second = asList(right);
  if (first === null || second === null) return unknown("it concatenates a list with a non-list value");
  const length = first.items.length + second.items.length;
  if (length > LARGEST_VALUE) return unknown("a list is too long");
  return spend(budget, length >>> 3) ?? list([...first.items, ...second.items], first.rest ?? second.rest);
}

function asList(value: Value): ListValue | null {
  if (value.kind === "unknown") return list([], value);
  return value.kind === "list" ? value : null;
}

/** Integers are exact up to 2^53 here and 64 bits wide in Nix; what is larger is unknown. */
export function calculate(operator: "+" | "-" | "*" | "/", left: Value, right: Value): Value {
  if (!isNumber(left) || !isNumber(right)) return unknown("an arithmetic operand is not a number");
  const isInteger = left.kind === "integer" && right.kind === "integer";
  if (operator === "/" && right.value === 0) return unknown("it divides by zero");
  const value = rawResult(operator, left.value, right.value);
  if (!isInteger) return { kind: "float", value };
  const whole = Math.trunc(value) + 0;
  return Number.isSafeInteger(whole) ? { kind: "integer", value: whole } : unknown("a number is too large");
}

function rawResult(operator: "+" | "-" | "*" | "/", left: number, right: number): number {
  if (operator === "+") return left + right;
  if (operator === "-") return left - right;
  return operator === "*" ? left * right : left / right;
}

/** `+`: numbers, strings, or a path followed by a string. */
function add(left: Value, right: Value, scope: NixScope): Value {
  if (isNumber(left) && isNumber(right)) return calculate("+", left, right);
  if (left.kind === "path") return addToPath(left.text, right);
  const isText = left.kind === "string" || right.kind === "string";
  if (!isText)
    return left.kind === "unknown"
      ? left
      : right.kind === "unknown"
        ? right
        : (coerceToText(left) ?? unknown("the operands of `+` have incompatible types"));
  const parts = [left, right].map(
    (value) => coerceToText(value) ?? unknown("it concatenates a string with a non-string value"),
  );
  return concatenate(parts, scope.session.budget);
}

function addToPath(path: string, right: Value): Value {
  if (right.kind === "path") return { kind: "path", text: path + right.text };
  if (right.kind !== "string")
    return right.kind === "unknown" ? right : unknown("it appends a non-string value to a path");
  const joined = (path + right.text).replaceAll(/\/{2,}/g, "/");
  return right.holes[0]?.unknown ?? { kind: "path", text: resolvePath(".", joined) ?? joined };
}

/** `left // right`: attributes that the unknown side may set are unknown in the result; the rest are kept. */
export function updateAttributes(left: Value, right: Value): Value {
  if (left.kind === "unknown" && right.kind === "unknown") return unknown(left.reason, left.source);
  const first = asAttributes(left);
  const second = asAttributes(right);
  if (first === null || second === null) return unknown("an operand of `//` is not an attribute set");
  const { rest } = second;
  if (rest === null) return attributes(updatedEntries(first.entries, second.entries), first.rest);
  const entries = new Map<string, Entry>();
  for (const [name, { source }] of first.entries) entries.set(name, { thunk: ready(rest(name)), source });
  for (const [name, entry] of second.entries) entries.set(name, entry);
  return attributes(entries, rest);
}

function asAttributes(value: Value): AttributesValue | null {
  if (value.kind === "unknown") return attributes(new Map(), () => value);
  return value.kind === "attributes" ? value : null;
}
