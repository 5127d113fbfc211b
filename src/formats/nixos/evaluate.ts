import type { Source } from "#model/index.js";
import type { AttributeName, AttributePath, Expression, Formal, Parameter } from "./ast.js";
import { bindNames, evaluateAttributes } from "./evaluate-attributes.js";
import { evaluateBinary, evaluateUnary } from "./operators.js";
import { resolvePath } from "./paths.js";
import { DEEPEST_EVALUATION, innerScope, type NixScope, spend, withScope } from "./session.js";
import { attributeOf } from "./set-parts.js";
import { joinParts } from "./text.js";
import {
  boolean,
  type Entry,
  entryOf,
  type FunctionValue,
  forced,
  isTrue,
  later,
  list,
  NOT_PASSED,
  type UnknownValue,
  unknown,
  unknownBelow,
  type Value,
} from "./value.js";

/** Evaluates an expression. Total: one that fails, runs too long or nests too deeply returns an unknown value with the reason. */
export function evaluate(expression: Expression, scope: NixScope): Value {
  const { budget } = scope.session;
  const spent = spend(budget);
  if (spent !== null) return spent;
  if (budget.depth >= DEEPEST_EVALUATION)
    return unknown("the evaluation is nested too deeply", sourceOf(expression, scope));
  budget.depth++;
  const value = dispatch(expression, scope);
  budget.depth--;
  return value;
}

function dispatch(expression: Expression, scope: NixScope): Value {
  switch (expression.kind) {
    case "integer":
    case "float":
      return { kind: expression.kind, value: expression.value };
    case "string":
      return joinParts(expression.parts, scope);
    case "path":
      return evaluatePath(expression, scope);
    case "search-path":
      return { kind: "path", text: expression.name };
    case "variable":
      return (
        lookUp(expression.name, scope) ??
        unknown(`\`${expression.name}\` is not defined`, sourceOf(expression, scope))
      );
    case "list":
      return list(expression.items.map((item) => delayed(item, scope)));
    case "attributes":
      return evaluateAttributes(expression, scope);
    case "lambda":
      return evaluateLambda(expression, scope);
    case "binary":
      return evaluateBinary(expression, scope);
    case "unary":
      return evaluateUnary(expression, scope);
    default:
      return dispatchControl(expression, scope);
  }
}

type Control = Extract<Expression, { kind: "select" | "has" | "apply" | "let" | "with" | "if" | "assert" }>;

function dispatchControl(expression: Control, scope: NixScope): Value {
  switch (expression.kind) {
    case "select":
      return evaluateSelect(expression, scope);
    case "has":
      return evaluateHas(expression, scope);
    case "apply":
      return applyValue(evaluate(expression.callee, scope), delayed(expression.argument, scope));
    case "let":
      return evaluate(expression.body, bindNames(expression.bindings, scope));
    case "with":
      return evaluate(expression.body, withScope(scope, delayed(expression.scope, scope)));
    case "if":
      return evaluateIf(expression, scope);
    case "assert":
      return evaluateAssert(expression, scope);
    default:
      return expression satisfies never;
  }
}

function sourceOf(expression: Expression, scope: NixScope): Source {
  return scope.positions.sourceAt(expression.at);
}

function delayed(expression: Expression, scope: NixScope): Entry {
  return later(() => evaluate(expression, scope), sourceOf(expression, scope));
}

/** Searches the enclosing bindings, then the `with` sets, each innermost first. */
function lookUp(name: string, scope: NixScope): Value | null {
  for (let at: NixScope | null = scope; at !== null; at = at.parent) {
    const entry = at.names.get(name);
    if (entry !== undefined) return forced(entry);
  }
  for (let at: NixScope | null = scope; at !== null; at = at.parent) {
    if (at.fallback === null) continue;
    const value = attributeOf(forced(at.fallback), name);
    if (value !== null) return value;
  }
  return null;
}

function evaluatePath(expression: Extract<Expression, { kind: "path" }>, scope: NixScope): Value {
  const written = joinParts(expression.parts, scope);
  if (written.kind !== "string") return written;
  const [hole] = written.holes;
  if (hole !== undefined) return hole.unknown;
  const path = resolvePath(scope.folder, written.text);
  if (path !== null) return { kind: "path", text: path };
  return unknown(`the path \`${written.text}\` is outside the config directory`, sourceOf(expression, scope));
}

function evaluateIf(expression: Extract<Expression, { kind: "if" }>, scope: NixScope): Value {
  const condition = evaluate(expression.condition, scope);
  if (condition.kind === "unknown") return condition;
  if (condition.kind !== "boolean")
    return unknown("a condition is not a boolean", sourceOf(expression, scope));
  return evaluate(condition.value ? expression.then : expression.otherwise, scope);
}

function evaluateAssert(expression: Extract<Expression, { kind: "assert" }>, scope: NixScope): Value {
  const condition = evaluate(expression.condition, scope);
  if (condition.kind === "unknown") return condition;
  return isTrue(condition)
    ? evaluate(expression.body, scope)
    : unknown("an assertion fails", sourceOf(expression, scope));
}

/** The text of an attribute name, or why it is not known. */
function nameOf(name: AttributeName, scope: NixScope): string | UnknownValue {
  if (name.kind === "static") return name.name;
  const value = evaluate(name.expression, scope);
  if (value.kind === "unknown") return value;
  if (value.kind !== "string")
    return unknown("an attribute name is not a string", sourceOf(name.expression, scope));
  return value.holes[0]?.unknown ?? value.text;
}

function evaluateSelect(expression: Extract<Expression, { kind: "select" }>, scope: NixScope): Value {
  const found = follow(evaluate(expression.target, scope), expression.path, scope);
  // With a fallback, the value may come from elsewhere.
  if (found.kind === "unknown")
    return expression.fallback === null ? unknownBelow(found, []) : unknown(found.reason, found.source);
  if (found.kind !== "missing") return found;
  if (expression.fallback !== null) return evaluate(expression.fallback, scope);
  return unknown(`the attribute \`${found.name}\` is missing`, sourceOf(expression, scope));
}

type Followed = Value | { readonly kind: "missing"; readonly name: string };

function follow(target: Value, path: AttributePath, scope: NixScope): Followed {
  let value = target;
  for (const component of path) {
    const name = nameOf(component, scope);
    if (typeof name !== "string") return name;
    const below = attributeOf(value, name);
    if (below === null) return { kind: "missing", name };
    value = below;
  }
  return value;
}

function evaluateHas(expression: Extract<Expression, { kind: "has" }>, scope: NixScope): Value {
  const last = expression.path.at(-1);
  if (last === undefined) return boolean(true);
  const found = follow(evaluate(expression.target, scope), expression.path.slice(0, -1), scope);
  if (found.kind === "unknown") return unknown(found.reason, found.source);
  if (found.kind !== "attributes") return boolean(false);
  const name = nameOf(last, scope);
  if (typeof name !== "string") return name;
  if (found.entries.has(name)) return boolean(true);
  return found.rest === null ? boolean(false) : found.rest(name);
}

/** Calls a function value; a set with `__functor` is one too. */
export function applyValue(callee: Value, argument: Entry): Value {
  if (callee.kind === "function") return callee.call(argument);
  if (callee.kind === "unknown") return callee;
  const functor = callee.kind === "attributes" ? callee.entries.get("__functor") : undefined;
  if (functor === undefined) return unknown("it calls a value that is not a function", argument.source);
  const inner = forced(functor);
  if (inner.kind !== "function") return unknown("`__functor` is not a function", argument.source);
  const bound = inner.call(entryOf(callee));
  return bound.kind === "function"
    ? bound.call(argument)
    : unknown("`__functor` does not return a function", argument.source);
}

function evaluateLambda(expression: Extract<Expression, { kind: "lambda" }>, scope: NixScope): FunctionValue {
  const { parameter, body } = expression;
  return {
    kind: "function",
    parameter,
    call: (argument) => evaluate(body, bindParameter(parameter, argument, scope)),
  };
}

function bindParameter(parameter: Parameter, argument: Entry, scope: NixScope): NixScope {
  const names = new Map<string, Entry>();
  const inner = innerScope(scope, names);
  if (parameter.name !== null) names.set(parameter.name, argument);
  for (const formal of parameter.formals ?? []) {
    const source = scope.positions.sourceAt(formal.at);
    names.set(
      formal.name,
      later(() => formalValue(formal, argument, inner), source),
    );
  }
  return inner;
}

function formalValue(formal: Formal, argument: Entry, inner: NixScope): Value {
  const given = forced(argument);
  if (given.kind === "unknown") return unknownBelow(given, [formal.name]);
  const entry = given.kind === "attributes" ? given.entries.get(formal.name) : undefined;
  if (entry !== undefined && forced(entry) !== NOT_PASSED) return forced(entry);
  if (formal.fallback !== null) return evaluate(formal.fallback, inner);
  const rest = given.kind === "attributes" ? given.rest : null;
  const source = inner.positions.sourceAt(formal.at);
  return rest === null ? unknown(`the argument \`${formal.name}\` is missing`, source) : rest(formal.name);
}
