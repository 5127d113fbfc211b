import { ROLLBACK_ASKED, type RunOutcome } from "#apply/engine/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import {
  type Failure,
  findLoginTopic,
  hostId,
  type Issue,
  type Snapshot,
  type Topic,
  topicOfSilence,
} from "#model/index.js";
import type { NoPlanView, VerifyView } from "#output/results/index.js";
import type { FlowResult, Hop } from "#simulate/dataplane/index.js";

/** The entries for a failure; a login that failed goes before what it has led to. */
export function topicsOfFailure({ topic, message, more }: Failure): readonly Topic[] {
  if (topic === undefined) return [];
  const causes = [message, ...more].flatMap((line) => findLoginTopic(line) ?? []);
  return causes.length > 0 ? causes : [topic];
}

/** The entries for what a host did not give. */
export function topicsOfCollected({ outcome, why, unreadFilters }: CollectedHost): readonly Topic[] {
  if (outcome === "not-reached") return [topicOfSilence(why)];
  if (outcome === "partly") return ["unknown-state-is-missing"];
  return unreadFilters === undefined ? [] : ["unknown-packet-filters"];
}

/** The entries for probes that differ or were not measured. */
export function topicsOfProbes({ pairs }: Pick<VerifyView, "pairs">): readonly Topic[] {
  return pairs.flatMap(({ outcome, why }) => {
    if (outcome !== "differs" && outcome !== "not-measured") return [];
    return why.startsWith("no session") ? topicOfSilence(why) : "a-probe-is-not-as-expected";
  });
}

/** The entries for what makes a flow `unknown`; none for any other verdict. */
export function topicsOfFlow({ verdicts, hops }: FlowResult, snapshot: Snapshot): readonly Topic[] {
  if (!verdicts.includes("unknown")) return [];
  const open = hops.filter(({ decision }) => decision === "unknown");
  return open.length === 0 ? ["unknown-not-modelled"] : open.map((hop) => topicOfHop(hop, snapshot));
}

function topicOfHop({ host, rule, why }: Hop, { hosts }: Snapshot): Topic {
  if (rule !== "not modelled") return "unknown-packet-filters";
  // Where a neighbour's answer is not known, the cause is the neighbour's.
  const doubted = /^whether `([^`]+)` answers /.exec(why)?.[1] ?? host;
  const issue = hosts.get(hostId(doubted))?.unmodelled.find(({ message }) => why.endsWith(message));
  if (issue !== undefined) return topicOfIssue(issue);
  return /\b(?:a|the) lease\b/.test(why) ? "unknown-a-lease" : "unknown-not-modelled";
}

function topicOfIssue({ code, concerns, hint }: Issue): Topic {
  if (hint.includes("`versions:")) return "unknown-the-version";
  if (concerns === "lease") return "unknown-a-lease";
  const isMissing = code === "iproute2/missing-file" || code === "fleet/no-configuration";
  return isMissing ? "unknown-state-is-missing" : "unknown-not-modelled";
}

/** The entry for why there is no plan. */
export function topicOfNoPlan({ result, findings, flows }: NoPlanView): Topic {
  switch (result) {
    case "refused":
      if (findings.some(({ rule }) => rule !== "next-hop-unowned")) return "a-check-refuses-the-target";
      return flows.length > 0 ? "the-target-breaks-flows" : "the-change-is-refused";
    case "impossible":
      return "no-order-is-safe";
    case "unknown":
      return "the-plan-is-unknown";
    case "gave-up":
      return "the-search-gave-up";
  }
}

/** The entries for a run that is not done. */
export function topicsOfRun(outcome: RunOutcome): readonly Topic[] {
  switch (outcome.kind) {
    case "done":
      return [];
    case "refused":
      return [findLoginTopic(outcome.why) ?? "the-run-is-refused"];
    case "locked":
    case "taken-over":
      return ["another-run-holds-the-fleet"];
    case "rolled-back":
      return outcome.why === ROLLBACK_ASKED ? [] : ["the-run-was-taken-back"];
    case "kept":
      return ["the-run-was-taken-back"];
    case "rollback-incomplete":
      return ["the-way-back-is-incomplete"];
    case "unknown":
      return ["the-outcome-is-unknown"];
    case "left":
      return ["the-run-was-left"];
  }
}

/** The entry for a rehearsal in which a run did not keep its promise. */
export function topicsOfRehearsal(runs: readonly { readonly isAsPromised: boolean }[]): readonly Topic[] {
  return runs.every(({ isAsPromised }) => isAsPromised) ? [] : ["a-rehearsal-fails"];
}
