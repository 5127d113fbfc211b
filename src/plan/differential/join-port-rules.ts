import type { FilterRule, PacketField, Statement, Test } from "#model/filter/index.js";
import { type Group, grouped } from "#model/index.js";

/** The simulator always knows these fields. */
const KNOWN_FIELDS: readonly PacketField[] = [
  "source",
  "destination",
  "protocol",
  "source-port",
  "destination-port",
  "tcp-flags",
  "icmp-type",
  "incoming",
  "outgoing",
  "mark",
  "state",
];

const FINAL_VERDICTS: readonly Statement["kind"][] = ["accept", "drop", "reject", "return"];

type Statements = FilterRule["statements"];
type PortTest = Extract<Test, { readonly kind: "in" }>;

/**
 * An equivalent chain, in which one rule with a set replaces rules that differ only in their destination ports. Among consecutive rules
 * with the same final verdict, it does not matter which one matches, so only these are joined.
 */
export function joinPortRules(rules: readonly FilterRule[]): readonly Statements[] {
  const runs: Statements[][] = [];
  let last: Statement["kind"] | null = null;
  for (const { statements } of rules) {
    const verdict = findPlainVerdict(statements);
    if (verdict === null || verdict !== last) runs.push([]);
    runs.at(-1)?.push(statements);
    last = verdict;
  }
  return runs.flatMap((run) => (run.length === 1 ? run : grouped(run, keyWithoutPorts).map(joinAlike)));
}

/** null if the rule does more than test known fields and end the chain. */
function findPlainVerdict(statements: Statements): Statement["kind"] | null {
  const isKnown = (test: Test): boolean =>
    test.kind === "in" && test.key.kind === "field" && KNOWN_FIELDS.includes(test.key.field);
  const onlyTests = statements.slice(0, -1).every((each) => each.kind === "test" && isKnown(each.test));
  return FINAL_VERDICTS.find((kind) => onlyTests && kind === statements.at(-1)?.kind) ?? null;
}

/** A rule without ports is its own key. */
function keyWithoutPorts(statements: Statements): string | Statements {
  const ports = findPortTest(statements);
  if (ports === undefined) return statements;
  return JSON.stringify(withTest(statements, ports, { ...ports, elements: [] }), (_, value) =>
    typeof value === "bigint" ? String(value) : value,
  );
}

function joinAlike(alike: Group<Statements>): Statements {
  const [first] = alike;
  const ports = findPortTest(first);
  const elements = alike.flatMap((each) => findPortTest(each)?.elements ?? []);
  return ports === undefined ? first : withTest(first, ports, { ...ports, elements });
}

function findPortTest(statements: Statements): PortTest | undefined {
  return statements
    .flatMap((each) => (each.kind === "test" && each.test.kind === "in" ? each.test : []))
    .find((test) => isListOf("destination-port", test));
}

/** Whether a test matches exactly the values of a field that it lists. */
export function isListOf(field: string, test: Test): boolean {
  if (test.kind !== "in" || test.isNegated) return false;
  return test.key.kind === "field" && test.key.field === field && test.elements.every(({ value }) => value);
}

function withTest(statements: Statements, old: Test, test: Test): Statements {
  return statements.map((each) =>
    each.kind === "test" && each.test === old ? { kind: "test", test } : each,
  );
}
