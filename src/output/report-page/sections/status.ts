import { OUTCOME_WORDS } from "#apply/engine/index.js";
import { caveatLines } from "#output/results/index.js";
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

const RESULTS: Readonly<Record<PlanFile["result"], string>> = {
  proved: "Plan proved",
  guarded: "Plan guarded",
  "nothing-to-do": "Nothing to do",
};

/** A plan is `good` only if nothing qualifies its proof. */
export function ratePlan(plan: PlanFile, story: Story): Badge {
  const { result, strategy, gaps = [], findings = [], unmended = [], waived = [] } = plan;
  const label = RESULTS[result];
  if (listLostUses(plan).length > 0) return { label: `${label}, but harms something in use`, tone: "bad" };
  if (result === "guarded") return { label: `${label}, not proved`, tone: "open" };
  if (result === "proved" && strategy !== "live") return { label: `${label}, with downtime`, tone: "open" };
  if (gaps.length > 0) return { label: `${label}, with interruptions`, tone: "open" };
  if (caveatLines(plan).length > 0) return { label: `${label}, with caveats`, tone: "open" };
  const hasWarnings = findings.length + unmended.length + waived.length + warnOfCheckout(story).length > 0;
  return hasWarnings ? { label: `${label}, with warnings`, tone: "open" } : { label, tone: "good" };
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
