import ts from "@typescript/typescript6";

/** @import { Edit } from "./sample.js" */

const { SyntaxKind } = ts;

const BOUNDARY = new Map([
  [SyntaxKind.LessThanToken, "<="],
  [SyntaxKind.LessThanEqualsToken, "<"],
  [SyntaxKind.GreaterThanToken, ">="],
  [SyntaxKind.GreaterThanEqualsToken, ">"],
]);
const ARITHMETIC = new Map([
  [SyntaxKind.PlusToken, "-"],
  [SyntaxKind.MinusToken, "+"],
]);
const OPPOSITE = new Map([
  ["some", "every"],
  ["every", "some"],
  ["min", "max"],
  ["max", "min"],
]);
const LOGICAL = [SyntaxKind.AmpersandAmpersandToken, SyntaxKind.BarBarToken];
const EQUALITY = [SyntaxKind.EqualsEqualsEqualsToken, SyntaxKind.ExclamationEqualsEqualsToken];

/** Used in probes. sample.js substitutes the mutant's number. */
const REACH = "globalThis.reachedMutants?.add(MUTANT)";

/**
 * All mutants of a TypeScript file.
 *
 * @param {string} text
 * @returns {readonly Edit[]}
 */
export function listScriptMutants(text) {
  /** @type {Edit[]} */
  const edits = [];
  /** @param {ts.Node} node */
  const visit = (node) => {
    if (ts.isTypeNode(node)) return;
    const place = { start: node.getStart(), end: node.getEnd() };
    for (const change of [...ofCondition(node), ...ofOperator(node), ...ofOthers(node)])
      edits.push({ ...place, ...change });
    node.forEachChild(visit);
  };
  visit(ts.createSourceFile("file.ts", text, ts.ScriptTarget.Latest, true));
  return edits;
}

/** @typedef {Pick<Edit, "replacement" | "probe">} Change */

/**
 * Makes a condition always true or always false.
 *
 * @param {ts.Node} node
 * @returns {readonly Change[]}
 */
function ofCondition(node) {
  if (!isCondition(node)) return [];
  return [true, false].map((value) => ({
    replacement: `${value}`,
    probe: { before: `(((value) => (value === ${value} || ${REACH}, value))(`, after: "))" },
  }));
}

/** @param {ts.Node} node */
function isCondition(node) {
  const { parent } = node;
  if (parent === undefined || !ts.isExpression(node)) return false;
  if (ts.isIfStatement(parent)) return parent.expression === node;
  if (ts.isConditionalExpression(parent) && parent.condition === node) return true;
  if (ts.isBinaryExpression(parent) && LOGICAL.includes(parent.operatorToken.kind)) return true;
  return ts.isBinaryExpression(node) && EQUALITY.includes(node.operatorToken.kind);
}

/**
 * Moves a boundary by one, or flips a sign.
 *
 * @param {ts.Node} node
 * @returns {readonly Change[]}
 */
function ofOperator(node) {
  if (!ts.isBinaryExpression(node)) return [];
  const other = BOUNDARY.get(node.operatorToken.kind) ?? ARITHMETIC.get(node.operatorToken.kind);
  if (other === undefined || /["`]/.test(node.getText())) return [];
  const [left, own, right] = [node.left, node.operatorToken, node.right].map((part) => part.getText());
  const compare = `(a, b) => ((a ${own} b) === (a ${other} b) || ${REACH}, a ${own} b)`;
  const comma = { start: node.operatorToken.getStart(), end: node.operatorToken.getEnd() };
  return [
    { replacement: `${left} ${other} ${right}`, probe: { before: `((${compare})(`, comma, after: "))" } },
  ];
}

/**
 * Removes a statement, flips a boolean, replaces a call with its opposite, or drops a word from a list.
 *
 * @param {ts.Node} node
 * @returns {readonly Change[]}
 */
function ofOthers(node) {
  const text = node.getText();
  const probe = { before: `(${REACH}, `, after: ")" };
  // Parameter properties are assigned after a `super` call, which must not be in a block for that.
  if (ts.isExpressionStatement(node) && text.startsWith("super("))
    return [{ replacement: "{}", probe: { before: "", after: ` ${REACH};` } }];
  if (ts.isExpressionStatement(node))
    return [{ replacement: "{}", probe: { before: `{ ${REACH}; `, after: " }" } }];
  if (text === "true" || text === "false")
    return ts.isExpression(node) ? [{ replacement: `${text !== "true"}`, probe }] : [];
  if (ts.isStringLiteral(node) && ts.isArrayLiteralExpression(node.parent))
    return [{ replacement: "...[]", probe }];
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return [];
  const { name } = node.expression;
  const other = OPPOSITE.get(name.text);
  if (other === undefined) return [];
  const at = name.getStart() - node.getStart();
  return [{ replacement: `${text.slice(0, at)}${other}${text.slice(at + name.text.length)}`, probe }];
}
