import { type FilterValue, PROTOCOL, type Test, valueOfIp, WRITTEN_IPSETS } from "#model/filter/index.js";
import type { Inspection } from "../walk/held.js";
import { findElement, fits } from "./elements.js";
import { readValue, readValues } from "./expression.js";
import { readField, UNKNOWN, unknown } from "./fields.js";

/** Kleene's three values. */
export type MatchTruth = boolean | typeof UNKNOWN;

/** Whether a test matches the current packet. */
export function evaluateTest(inspection: Inspection, test: Test): MatchTruth {
  switch (test.kind) {
    case "in":
      return evaluateMember(inspection, test);
    case "ipset":
      return evaluateIpset(inspection, test);
    case "not": {
      const truth = evaluateTest(inspection, test.test);
      return truth === UNKNOWN ? truth : !truth;
    }
    case "all":
    case "any":
      return evaluateUntil(inspection, test.tests, test.kind === "any");
  }
}

function evaluateMember(
  inspection: Inspection,
  { key, elements, isNegated }: Extract<Test, { readonly kind: "in" }>,
): MatchTruth {
  const only =
    elements.length === 1 && key.kind !== "concat" && elements[0]?.value ? elements[0].key[0] : undefined;
  // Nearly every test is of one value against one pattern.
  if (only !== undefined) {
    const value = readValue(inspection, key);
    return value === null || value === UNKNOWN ? (value ?? false) : fits(only, value) !== isNegated;
  }
  const values = readValues(inspection, key);
  if (values === null || values === UNKNOWN) return values ?? false;
  return (findElement(elements, values)?.value === true) !== isNegated;
}

/** One test with the deciding value settles the result, even if others are unknown. */
function evaluateUntil(inspection: Inspection, tests: readonly Test[], deciding: boolean): MatchTruth {
  let result: MatchTruth = !deciding;
  for (const test of tests) {
    const truth = evaluateTest(inspection, test);
    if (truth === deciding) return deciding;
    if (truth === UNKNOWN) result = UNKNOWN;
  }
  return result;
}

/** net/netfilter/ipset/ip_set_core.c, ip_set_test. */
function evaluateIpset(
  inspection: Inspection,
  { name, sides }: Extract<Test, { readonly kind: "ipset" }>,
): MatchTruth {
  const { ipsets } = inspection.held.firewall;
  const set = ipsets?.get(name);
  if (set === undefined)
    return unknown(
      inspection,
      ipsets === null ? "`ipset.txt` is missing" : `\`ipset.txt\` has no set \`${name}\``,
    );
  if (set.kind === "unknown")
    return unknown(inspection, `the contents of the set \`${name}\` are unknown: ${set.what}`);
  if (set.kind === "list") {
    const members = set.members.filter((member) => ipsets?.get(member)?.kind !== "list");
    return evaluateUntil(
      inspection,
      members.map((member) => ({ kind: "ipset", name: member, sides })),
      true,
    );
  }
  if (set.isWritten && inspection.marks.writtenSets >= WRITTEN_IPSETS)
    return unknown(inspection, `the flow itself may have changed the set \`${name}\``);
  if (sides.length < set.dimensions.length) return false;
  const values = set.dimensions.flatMap((dimension, index) =>
    readDimension(inspection, dimension, sides[index] ?? "source"),
  );
  return findElement(set.elements(), values)?.value === true;
}

function readDimension(
  inspection: Inspection,
  dimension: string,
  side: "source" | "destination",
): readonly FilterValue[] {
  const {
    held: { tuple },
    station,
  } = inspection;
  if (dimension === "address") return [valueOfIp(tuple[side])];
  if (dimension === "link") return [station[side === "source" ? "incoming" : "outgoing"]?.name ?? ""];
  if (tuple.protocol === PROTOCOL.icmp)
    return dimension === "port"
      ? [Number(readField(inspection, "protocol")), Number(readField(inspection, "source-port"))]
      : [""];
  return dimension === "port" ? [tuple.protocol, tuple[`${side}Port`]] : [tuple[`${side}Port`]];
}
