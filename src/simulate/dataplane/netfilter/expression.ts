import { type FilterExpression, type FilterValue, widthOf } from "#model/filter/index.js";
import type { Inspection } from "../walk/held.js";
import { findElement } from "./elements.js";
import { readAddressType, readRouteLink } from "./fib.js";
import { type FieldReading, readField, UNKNOWN, unknown } from "./fields.js";

/** The maximum number of values explored for one random choice. */
const MAX_CHOICES = 4096;

/** The parts of a key or of a map's result; null if the rule ends here. */
export function readValues(
  inspection: Inspection,
  expression: FilterExpression,
): readonly FilterValue[] | null | typeof UNKNOWN {
  if (expression.kind === "map") {
    const key = readValues(inspection, expression.key);
    return key === null || key === UNKNOWN ? key : (findElement(expression.elements, key)?.value ?? null);
  }
  if (expression.kind !== "concat") {
    const value = readValue(inspection, expression);
    return value === null || value === UNKNOWN ? value : [value];
  }
  const parts = expression.parts.map((part) => readValue(inspection, part));
  if (parts.every((part) => part !== null && part !== UNKNOWN)) return parts;
  return parts.includes(null) ? null : UNKNOWN;
}

/** The value of an expression for the current packet. */
export function readValue(inspection: Inspection, expression: FilterExpression): FieldReading {
  switch (expression.kind) {
    case "field":
      return readField(inspection, expression.field);
    case "constant":
      return expression.value;
    case "bits":
      return calculate(
        expression.operator,
        readValue(inspection, expression.left),
        readValue(inspection, expression.right),
      );
    case "choice": {
      const [{ from }, count] = [expression, widthOf(expression) + 1];
      if (count > MAX_CHOICES) return unknown(inspection, `it chooses among more than ${MAX_CHOICES} values`);
      const chosen = inspection.choose(count);
      return typeof from === "number" ? from + chosen : from + BigInt(chosen);
    }
    case "address-type":
      return readAddressType(inspection, expression);
    case "route-link":
      return readRouteLink(inspection, expression);
    case "unknown":
      return unknown(inspection, expression.what);
    case "concat":
    case "map": {
      const values = readValues(inspection, expression);
      return values === UNKNOWN ? values : (values?.[0] ?? null);
    }
  }
}

function calculate(
  operator: Extract<FilterExpression, { readonly kind: "bits" }>["operator"],
  left: FieldReading,
  right: FieldReading,
): FieldReading {
  if (left === null || right === null) return null;
  if (typeof left === "bigint" && typeof right === "bigint" && operator !== "<<" && operator !== ">>")
    return { "&": left & right, "|": left | right, "^": left ^ right }[operator];
  if (typeof left !== "number" || typeof right !== "number") return UNKNOWN;
  switch (operator) {
    case "&":
      return (left & right) >>> 0;
    case "|":
      return (left | right) >>> 0;
    case "^":
      return (left ^ right) >>> 0;
    case "<<":
      return (left << right) >>> 0;
    case ">>":
      return left >>> right;
  }
}
