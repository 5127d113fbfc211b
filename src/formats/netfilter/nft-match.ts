import type { Element, Test } from "#model/filter/index.js";
import { IPV4 } from "#model/ip/index.js";
import {
  ALWAYS,
  all,
  among,
  any,
  equals,
  field,
  hasBits,
  isMulticast,
  NEVER,
  negate,
  unknownTest,
} from "./build.js";
import { unclear } from "./messages.js";
import { elementsOf, type NftScope, parseExpression, type Typed } from "./nft-expression.js";
import { type NftFields, textOf, unwrap } from "./nft-json.js";
import { renderNft } from "./nft-text.js";
import { parseKey, parseValue } from "./nft-value.js";
import { named } from "./values.js";

/** The test of a `match`; null if it is not understood. */
export function parseNftMatch(match: NftFields, scope: NftScope): Test | null {
  // No simulated packet has an extension header, so only `missing` matches.
  if (unwrap(match["left"])[0] === "exthdr" && scope.packets !== IPV4)
    return match["right"] === (match["op"] === "!=") ? ALWAYS : NEVER;
  const test = parseComparison(match, scope) ?? parseIdiom(renderNft({ match }), scope);
  const bit = scope.written.get(textOf(match["right"]));
  if (test === null || bit === undefined) return test;
  const isWritten = hasBits(field("written-sets"), bit);
  return any(
    all(negate(isWritten, true), test),
    all(isWritten, unknownTest(unclear.written(textOf(match["right"])))),
  );
}

/** Tests on unmodelled fields whose result is the same for every unfragmented packet in a unicast frame, and for ARP. */
function parseIdiom(words: string, { packets }: NftScope): Test | null {
  const isNegated = words.includes(" != ");
  const plain = words.replace(" != ", " ");
  if (/^ip frag-off & (?:8191|16383) 0$/.test(plain)) return negate(ALWAYS, isNegated);
  if (/^(?:ether daddr (?:01|33)(?::\w\w){5}|meta pkttype multicast)$/.test(plain))
    return negate(
      packets === IPV4 ? NEVER : all(isMulticast("destination"), unknownTest(unclear.word(words))),
      isNegated,
    );
  if (plain !== "meta iiftype loopback") return null;
  // It reads `skb->dev`, which becomes the outgoing link somewhere on the output path.
  return any(
    all(equals(field("outgoing"), ""), equals(field("incoming"), "lo", isNegated)),
    all(equals(field("outgoing"), "", true), unknownTest(unclear.word(words))),
  );
}

function parseComparison({ op, left, right }: NftFields, scope: NftScope): Test | null {
  const typed = parseExpression(left, scope);
  const {
    expression: key,
    types: [type = "number"],
  } = typed;
  if ((key.kind === "bits" ? key.left : key).kind === "unknown") return null;
  if (typeof right === "boolean")
    return key.kind === "route-link" ? equals(key, "", right === (op !== "!=")) : null;
  const value = parseValue(right, type);
  const isFlags = type === "state" || type === "status" || type === "tcp-flags";
  if (typeof value === "number" && isFlags && (op === "in" || op === "!"))
    return hasBits(key, value, op === "!");
  if (op === "==" || op === "!=" || op === "in") {
    const elements = membersOf(right, typed, scope);
    return elements && { kind: "in", key, elements, isNegated: op === "!=" };
  }
  if (typeof value !== "number") return null;
  const last = named({ "<": value - 1, ">=": value - 1, "<=": value, ">": value }, textOf(op));
  return last === null ? null : among(key, [{ from: 0, to: last }], textOf(op).startsWith(">"));
}

function membersOf(right: unknown, { types }: Typed, scope: NftScope): readonly Element<boolean>[] | null {
  const name = textOf(right);
  const known = scope.members.get(name);
  if (known !== undefined) return known;
  const keys = elementsOf(right, scope)?.map((element) => parseKey(element, types));
  const members = keys?.every((key) => key !== null) ? keys.map((key) => ({ key, value: true })) : null;
  if (name.startsWith("@")) scope.members.set(name, members);
  return members;
}
