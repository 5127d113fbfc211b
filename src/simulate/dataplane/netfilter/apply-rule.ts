import {
  CONNECTION_STATE,
  type FilterRule,
  ipOfValue,
  PROTOCOL,
  type RuleVerdict,
  type Statement,
  type Translate,
} from "#model/filter/index.js";
import type { Ip } from "#model/ip/index.js";
import { isDiscovery } from "../walk/header.js";
import type { Inspection } from "../walk/held.js";
import { findElement } from "./elements.js";
import { readValue, readValues } from "./expression.js";
import { UNKNOWN } from "./fields.js";
import { evaluateTest } from "./truth.js";

/** A new address or port for one end of a connection; null means unchanged. */
export interface Binding {
  readonly kind: "translate";
  readonly side: Translate["side"];
  readonly address: Ip | "own" | null;
  readonly port: number | null;
}

/** A rule's result for a packet. */
export type Ruling = RuleVerdict | Binding | { readonly kind: "unknown"; readonly what: string };

const GO_ON: Ruling = { kind: "continue" };

/** Applies one rule to the inspection's marks. An unknown is guessed only once no later test in the rule can make it irrelevant. */
export function applyRule(inspection: Inspection, { statements }: FilterRule): Ruling {
  let isOpen = false;
  for (const statement of statements) {
    if (statement.kind === "test") {
      const truth = evaluateTest(inspection, statement.test);
      if (truth === false) return GO_ON;
      isOpen ||= truth === UNKNOWN;
      continue;
    }
    if (isOpen && guess(inspection, 2) === 0) return GO_ON;
    isOpen = false;
    const ruling = act(inspection, statement);
    if (ruling !== null) return ruling;
  }
  return GO_ON;
}

function guess(inspection: Inspection, options: number): number {
  inspection.hasGuessed = true;
  return inspection.choose(options);
}

/** Returns null to continue with the rule's next statement. */
function act(
  inspection: Inspection,
  statement: Exclude<Statement, { readonly kind: "test" }>,
): Ruling | null {
  switch (statement.kind) {
    case "set":
      return setMark(inspection, statement);
    case "notrack":
      if (inspection.held.connection === null)
        inspection.marks = { ...inspection.marks, tracked: CONNECTION_STATE.untracked };
      return null;
    case "verdict-map": {
      const { key, elements } = statement;
      const values = readValues(inspection, key);
      const found =
        values === UNKNOWN
          ? elements[guess(inspection, elements.length + 1)]
          : values && findElement(elements, values);
      return found?.value ?? GO_ON;
    }
    case "translate":
      return bind(inspection, statement);
    case "unknown":
      return statement.isOfDiscovery && !isDiscovery(inspection.held) ? null : statement;
    default:
      return statement;
  }
}

function setMark(
  inspection: Inspection,
  { field, value }: Extract<Statement, { readonly kind: "set" }>,
): Ruling | null {
  const mark = readValue(inspection, value);
  if (mark === null) return GO_ON;
  if (typeof mark !== "number") return { kind: "unknown", what: inspection.unclear };
  if (field === "mark") inspection.marks = { ...inspection.marks, mark };
  else if (field === "written-sets") inspection.marks = { ...inspection.marks, writtenSets: mark };
  else if (inspection.held.connection !== null)
    inspection.marks = { ...inspection.marks, connectionMark: mark };
  return null;
}

function bind(inspection: Inspection, statement: Translate): Ruling {
  const { side, address } = statement;
  const values = address === null || address === "own" ? [] : readValues(inspection, address);
  if (values === null) return GO_ON;
  const port = values === UNKNOWN ? values : (values[1] ?? choosePort(inspection, statement));
  if (values === UNKNOWN || port === UNKNOWN) return { kind: "unknown", what: inspection.unclear };
  return {
    kind: "translate",
    side,
    address: address === null || address === "own" ? address : ipOfValue(values[0] ?? 0),
    port: typeof port === "number" && inspection.held.tuple.protocol !== PROTOCOL.icmp ? port : null,
  };
}

/** A port within the range is kept (net/netfilter/nf_nat_core.c, get_unique_tuple). A range of source ports is represented by its first. */
function choosePort(inspection: Inspection, { side, ports }: Translate): ReturnType<typeof readValue> {
  const own = inspection.held.tuple[`${side}Port`];
  if (ports === null || (own >= ports.from && own <= ports.to)) return null;
  return side === "source" ? ports.from : readValue(inspection, { kind: "choice", ...ports });
}
