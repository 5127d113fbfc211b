import { OUTCOME_WORDS } from "#apply/engine/index.js";
import { caveatLines, wordVerdict } from "#output/results/index.js";
import { listLostUses, type PlanFile } from "#plan/file/index.js";
import type { Badge } from "../document/page.js";
import type { ToldRun } from "../subjects/subjects.js";
import { warnOfCheckout } from "./files.js";
import { describeOutcome } from "./run-outcome.js";
import { isOutage, type Story } from "./story.js";

/** The status of the outage, the change and the network, as far as the report covers them. */
export function listBadges(story: Story): readonly Badge[] {
  const { run, plan } = story;
  const planned = plan === null ? [] : [ratePlan(plan.plan, story)];
  const change = run === null ? planned : [rateRun(run)];
  if (isOutage(story)) return [...rateOutage(story), ...change];
  const network = rateNetwork(story);
  return change.length === 0 || network.tone === "bad" ? [...change, network] : change;
}

/** The plan's headline. It is `good` only if nothing qualifies the proof. */
export function ratePlan(plan: PlanFile, story: Story): Badge {
  const { headline: label, lines } = wordVerdict(plan);
  if (listLostUses(plan).some(({ effect, isAccepted }) => effect !== "may-cut-off" && !isAccepted))
    return { label, tone: "bad" };
  const { findings = [], unmended = [] } = plan;
  const remarks = [lines, caveatLines(plan), findings, unmended, warnOfCheckout(story)].flat();
  return { label, tone: label === "Guarded" || remarks.length > 0 ? "open" : "good" };
}

function rateRun({ outcome }: ToldRun): Badge {
  return {
    label: outcome === null ? "Not finished" : OUTCOME_WORDS[outcome.kind],
    tone: describeOutcome(outcome).tone,
  };
}

function rateOutage({ alarms, cause, notes }: Story): readonly Badge[] {
  const isKnown = cause?.sure === "certain" || (notes?.items.get("Cause")?.length ?? 0) > 0;
  const suspected = cause === null ? "cause unknown" : `${cause.sure} cause found`;
  const outage: Badge = { label: `Outage: ${isKnown ? "cause found" : suspected}`, tone: "bad" };
  if (alarms.length === 0) return [outage];
  return alarms.some(({ clearedMs }) => clearedMs === null)
    ? [outage, { label: "Alerts firing", tone: "bad" }]
    : [outage, { label: "Alerts cleared", tone: "good" }];
}

function rateNetwork({ network, trouble, findings, states, diagnosis, watch, alarms }: Story): Badge {
  const has = (wanted: string): boolean => findings.some(({ severity }) => severity === wanted);
  const ratings = [
    [trouble !== null, "Flows failing", "bad"],
    [has("error"), "Errors found", "bad"],
    [states.some(({ flows }) => flows.some(({ tone }) => tone === "open")), "Partly unknown", "open"],
    [has("warning"), "Warnings found", "open"],
    [alarms.length > 0, "Alerts silenced", "open"],
    [diagnosis !== null, "No cause found", "open"],
    [network !== null, "No problems found", "good"],
    [watch !== null, "No alerts", "good"],
  ] as const;
  const [, label, tone] = ratings.find(([applies]) => applies) ?? [true, "Not checked", "plain"];
  return { label, tone };
}
