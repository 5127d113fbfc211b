import type {
  FilterExpression,
  FilterRange,
  FilterRule,
  RuleVerdict,
  Statement,
  Test,
  Translate,
} from "#model/filter/index.js";
import { bits, constant, field, NEVER, unknownTest, writesSets } from "./build.js";
import { AMPLE_TTL, anyAddressOf, NEW_HOP_LIMIT } from "./iptables-target.js";
import { unclear } from "./messages.js";
import { isOfOtherFamily, type NftScope, parseExpression, parseMap } from "./nft-expression.js";
import { fieldsOf, listOf, type NftFields, textOf, unwrap } from "./nft-json.js";
import { parseNftMatch } from "./nft-match.js";
import { renderNft } from "./nft-text.js";
import { parsePattern, type ValueType } from "./nft-value.js";

/** Reads one `rule` of nft's JSON. Tests after its last action have no effect and are omitted. */
export function parseNftRule(rule: NftFields, table: Omit<NftScope, "needs">): FilterRule {
  const written = listOf(rule["expr"]);
  const statements = written.flatMap((statement) => parseNftStatement(statement, table));
  const comment = "comment" in rule ? ` comment "${textOf(rule["comment"])}"` : "";
  const handle = "handle" in rule ? ` # handle ${textOf(rule["handle"])}` : "";
  return {
    text: `${written.map(renderNft).join(" ")}${comment}${handle}`,
    statements: statements.slice(0, statements.findLastIndex(({ kind }) => kind !== "test") + 1),
  };
}

/** One statement, preceded by the tests that nft adds for it. */
export function parseNftStatement(statement: unknown, table: Omit<NftScope, "needs">): readonly Statement[] {
  const scope: NftScope = { ...table, needs: [] };
  const read = understand(statement, scope) ?? [
    { kind: "unknown", what: unclear.word(renderNft(statement)) },
  ];
  return [...scope.needs.flatMap(testing), ...read];
}

const WITHOUT_EFFECT = new Set([
  "counter",
  "log",
  "flow",
  "last",
  "secmark",
  "ct helper",
  "ct timeout",
  "ct expectation",
  "reset",
]);

function understand(statement: unknown, scope: NftScope): readonly Statement[] | null {
  const [name, body] = unwrap(statement);
  const fields = fieldsOf(body);
  const open = (): readonly Statement[] => testing(unknownTest(unclear.word(renderNft(statement))));
  // nft before 1.0.6 prints `flow add` as bare text.
  if (WITHOUT_EFFECT.has(name) || textOf(statement).startsWith("flow ")) return [];
  switch (name) {
    case "match": {
      const test = parseNftMatch(fields, scope);
      return test === null ? open() : testing(test);
    }
    case "limit":
      return "rate" in fields ? freshLimit(fields) : open();
    case "quota":
    case "ct count":
      return open();
    case "xt":
      return fields["type"] === "match" ? open() : null;
    case "set":
    case "meter":
      return [
        writesSets(scope.written.get(textOf(fields["set"])) ?? 0),
        ...listOf(fields["stmt"]).flatMap((inner) => parseNftStatement(inner, scope)),
      ];
    case "mangle":
      return mangle(fields, scope);
    default: {
      const action = parseAction(statement, scope);
      return action && [action];
    }
  }
}

function testing(test: Test): readonly Statement[] {
  return [{ kind: "test", test }];
}

function freshLimit({ inv: isOver }: NftFields): readonly Statement[] {
  return isOver === true ? testing(NEVER) : [];
}

/** Fields that can be set without changing a packet's path. */
const HARMLESS =
  /^(?:tcp option|ip6? (?:dscp|ecn|flowlabel)|meta (?:priority|nftrace|secmark)|ct (?:helper|event|label|secmark))/;

function mangle({ key, value }: NftFields, scope: NftScope): readonly Statement[] | null {
  const { expression: target } = parseExpression(key, scope);
  const [name, isAmple] = [renderNft(key), Number(textOf(value)) >= AMPLE_TTL];
  if (HARMLESS.test(name) || (name === "ip ttl" && isAmple)) return [];
  if (name === "ip6 hoplimit" && isAmple) return [NEW_HOP_LIMIT];
  if (target.kind !== "field" || (target.field !== "mark" && target.field !== "connection-mark")) return null;
  return [{ kind: "set", field: target.field, value: parseExpression(value, scope).expression }];
}

function parseAction(statement: unknown, scope: NftScope): Statement | null {
  const [name, body] = unwrap(statement);
  switch (name) {
    case "notrack":
      return { kind: name };
    case "reject":
      return { kind: isOfOtherFamily(fieldsOf(body)["type"], scope.packets) ? "continue" : name };
    case "vmap": {
      const read = parseMap(fieldsOf(body), scope, parseVerdict);
      return read && { kind: "verdict-map", ...read };
    }
    case "snat":
    case "masquerade":
      return translate({ side: "source", isOwn: name !== "snat" }, fieldsOf(body), scope);
    case "dnat":
    case "redirect":
      return translate({ side: "destination", isOwn: name !== "dnat" }, fieldsOf(body), scope);
    default:
      return parseVerdict(statement);
  }
}

function parseVerdict(statement: unknown): RuleVerdict | null {
  const [name, body] = unwrap(statement);
  if (name === "jump" || name === "goto")
    return { kind: name, chain: textOf(fieldsOf(body)["target"] ?? body) };
  const kind = (["accept", "drop", "return", "continue"] as const).find((each) => each === name);
  return kind === undefined ? null : { kind };
}

function translate(
  { side, isOwn }: { readonly side: Translate["side"]; readonly isOwn: boolean },
  fields: NftFields,
  scope: NftScope,
): Statement | null {
  const { addr, port, family, flags, type_flags: more } = fields;
  if (isOfOtherFamily(family, scope.packets)) return { kind: "continue" };
  const span = parseRange(port, "port");
  const ports = span && { from: Number(span.from), to: Number(span.to) };
  if (port !== undefined && ports === null) return null;
  const to = (address: Translate["address"]): Statement => ({ kind: "translate", side, address, ports });
  if (isOwn || addr === undefined) return to(isOwn ? "own" : null);
  const range = parseRange(addr, scope.packets.name);
  if (range === null) return to(parseExpression(addr, scope, [scope.packets.name, "port"]).expression);
  const isMapped = listOf(flags).includes("netmap") || listOf(more).includes("prefix");
  return to(isMapped ? mappedInto(side, range) : anyAddressOf(range));
}

function parseRange(value: unknown, type: ValueType): FilterRange | null {
  const pattern = parsePattern(value, type);
  return pattern !== null && "from" in pattern ? pattern : null;
}

/** The address mapped into another network. */
function mappedInto(side: Translate["side"], { from, to }: FilterRange): FilterExpression {
  const hostBits = bits(constant(from), "^", constant(to));
  return bits(bits(field(side), "&", hostBits), "|", constant(from));
}
