import { number } from "../document/words.js";
import type { StoredDiagnosis } from "../subjects/parse-diagnosis.js";
import type { ReportedEvent } from "../subjects/parse-watch.js";
import type { Subjects } from "../subjects/subjects.js";
import { badFlows, compare, type FlowSet, MEASURED, type ShownFlow } from "./flow-set.js";

/** The flows named by a diagnosis and by a watch's alerts. Neither records working flows. */
export function findReportedFlows({ diagnosis, watch }: Subjects): readonly FlowSet[] {
  const symptoms = (diagnosis?.symptoms ?? []).map(
    ({ expected, observed, ...flow }): ShownFlow => ({
      ...flow,
      count: 1,
      fates: [expected, observed],
      tone: compare(expected, observed),
    }),
  );
  const alarmed = new Map(
    (watch ?? [])
      .flatMap(({ event, silenced, flows }) => (event !== "clear" && !silenced ? flows : []))
      .map((flow) => [`${flow.from} ${flow.address} ${flow.probe}`, flow]),
  );
  const lost = [...alarmed.values()].map(showAlerted);
  return [
    {
      title: "Symptoms",
      flows: symptoms,
      basis: "A diagnosis lists only flows with an unexpected result. Simulated flows were not probed.",
    },
    {
      title: "Flows in alerts",
      flows: lost,
      basis: "This combines all alerts, so the flows may have failed at different times.",
    },
  ].flatMap((set) => (set.flows.length === 0 ? [] : [{ ...set, label: MEASURED }]));
}

/** A flow whose result is the opposite of what a watch expects. */
export function showAlerted({ expected, ...flow }: ReportedEvent["flows"][number]): ShownFlow {
  return { ...flow, count: 1, fates: [expected, expected === "lost" ? "delivered" : "lost"], tone: "bad" };
}

/** The model predicts the losses of a broken state. If there is a diagnosis, the flows among its symptoms are expected to work here too. */
export function withSymptoms(set: FlowSet, listed: StoredDiagnosis["symptoms"] = []): FlowSet {
  const symptoms = new Set(listed.map(keyOf));
  const isSymptom = (flow: ShownFlow): boolean => flow.fates[1] === "lost" && symptoms.has(keyOf(flow));
  if (!set.flows.some(isSymptom)) return set;
  const flows = set.flows.map(
    (flow): ShownFlow => (isSymptom(flow) ? { ...flow, fates: ["delivered", "lost"], tone: "bad" } : flow),
  );
  const others = badFlows({ flows }).filter((flow) => !isSymptom(flow)).length;
  const rest = others === 0 ? "" : ` The diagnosis does not list ${number(others)} of the failing flows.`;
  const ofOthers = set.basis.replace(/^./, (letter) => letter.toLowerCase());
  const basis = `Flows that the diagnosis lists as symptoms count as expected to work.${rest} For other flows, ${ofOthers}`;
  return { ...set, flows, basis };
}

/** Drops the sets whose flows all appear in a larger set with the same outcomes. */
export function withoutRepeats(sets: readonly FlowSet[]): readonly FlowSet[] {
  const rowOf = (flow: ShownFlow): string => `${keyOf(flow)} ${flow.fates}`;
  const isPartOf = (set: FlowSet, other: FlowSet): boolean => {
    const rows = new Set(badFlows(other).map(rowOf));
    return set.flows.every((flow) => rows.has(rowOf(flow)));
  };
  return sets.filter(
    (set) => !sets.some((other) => other.flows.length > set.flows.length && isPartOf(set, other)),
  );
}

function keyOf({ from, address, probe }: Pick<ShownFlow, "from" | "address" | "probe">): string {
  return `${from} ${address} ${probe}`;
}
