import type { Finding } from "#checks/index.js";
import { isSymptom } from "#checks/index.js";
import { formatSource } from "#model/index.js";
import { hostList, plural } from "#model/text/index.js";
import { type Caveat, namesLoss } from "#plan/file/index.js";
import type { BrokenFlow, TriedStrategy } from "#plan/planner/index.js";
import { nameForAnyHost } from "#plan/uses/index.js";
import { describePackets } from "#simulate/dataplane/index.js";
import type { RefusedChange } from "./dropped-flow.js";
import { countedList, wrap } from "./layout.js";
import { listObjections } from "./objection-text.js";
import { describeOthers, groupAcrossHosts, listNewFindings } from "./plan-findings.js";
import { verdictLines, wordVerdict } from "./plan-headline.js";
import type { NoPlanView } from "./plan-view.js";
import { findRefusalCauses, type RefusalCause, sampleLostFlows } from "./refusal-causes.js";
import { renderCounterexample } from "./render-counterexample-text.js";
import { renderGuideText } from "./render-guide.js";
import { listDetails, type PlanDetails } from "./render-plan-text.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { describeHelped } from "./temporary-setting-text.js";
import { listUnmodelledLines } from "./unaccounted-text.js";
import { describeUnread, type VerdictBasis } from "./unread-text.js";

interface RefusalDetails extends PlanDetails {
  readonly network?: VerdictBasis;
  readonly change?: RefusedChange;
  /** All findings that the change introduces. */
  readonly added?: readonly Finding[];
}

/** Why there is no plan: the verdict, then each cause with its fix. */
export function renderNoPlanText(
  none: NoPlanView,
  style: TextStyle = PLAIN,
  details: RefusalDetails = {},
): string {
  const { isVerbose = false, added = [] } = details;
  const caveats = (topic: ReturnType<typeof topicOf>): readonly string[] =>
    (none.caveats ?? []).flatMap((each) =>
      topicOf(each) === topic && !isAmongCauses(each, none) ? each.message : [],
    );
  const shown = new Set(none.findings.map(({ message }) => message));
  const hasCause = none.result === "refused" || none.findings.length + none.flows.length > 0;
  const isDetail = (each: Finding): boolean => each.severity === "note" || (hasCause && isSymptom(each));
  const warnings = added.filter((each) => !shown.has(each.message) && (isVerbose || !isDetail(each)));
  const losses = countedList("Known losses", caveats("losses"), style);
  const blocks = [
    wrap(verdictLines(wordVerdict(none), style).join("\n"), style),
    ...(none.result === "refused" ? [] : losses),
    ...listUnmodelledLines(none, style),
    ...listCauses(none, style, details),
    ...(none.result === "refused" ? losses : []),
    ...listObjections(none, style, isVerbose),
    ...describeUnread(details.network, none.result === "unknown", style),
    ...countedList(
      hasUnknownFlows(none) ? BESIDE_FLOWS : "Changes that cannot be checked",
      caveats("other"),
      style,
    ),
    ...countedList("Firewall rules", caveats("rules"), style),
    ...listStrategies(none.tried, style, isVerbose),
    ...listNewFindings(warnings, style, isVerbose),
    ...listDetails(details, style),
    ...countedList(ALL_FLOWS, isVerbose ? none.flows.map(describeFlow) : [], style),
    ...(none.wayOut !== undefined && (isVerbose || needsInvariants(none))
      ? [wrap(EXEMPT, style, 0), none.wayOut]
      : []),
    ...(none.guide === undefined ? [] : [renderGuideText(none.guide, style)]),
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** Whether invariants are the way to allow what a change loses. Names for `--accept` are shorter, if they cover it. */
export function needsInvariants({ wayOut, objections }: NoPlanView): boolean {
  const refusing = objections.filter(({ leadsTo }) => leadsTo === "refused");
  return wayOut !== undefined && (refusing.length === 0 || refusing.some(({ isWaivable }) => !isWaivable));
}

/** Whether a caveat is about nothing but connections that a cause names. */
function isAmongCauses({ uses = [], packets }: Caveat, { flows }: NoPlanView): boolean {
  const isNamed = (name: string): boolean =>
    flows.some(({ waiver }) => waiver === name || waiver === nameForAnyHost(name));
  return packets === undefined && uses.length > 0 && uses.every(({ name }) => isNamed(name));
}

function topicOf(caveat: Caveat): "rules" | "losses" | "other" {
  if (caveat.kind === "rules") return "rules";
  return namesLoss(caveat) ? "losses" : "other";
}

const BESIDE_FLOWS = "Also changed, but not the reason for this verdict";
const ALL_FLOWS = "Affected flows, one for each group of identical hosts";
const EXEMPT =
  "If this traffic is meant to stop, add these invariants to the fleet file. With them, there is a plan:";
const MAX_CAUSES = 5;

function listCauses(
  { findings, flows }: NoPlanView,
  style: TextStyle,
  { change, isVerbose = false }: RefusalDetails,
): readonly string[] {
  const isOnlyLoss = findings.length > 0 && findings.every(({ rule }) => rule === "black-hole");
  const sampled =
    isOnlyLoss && change
      ? sampleLostFlows(
          change,
          findings.flatMap(({ host }) => host ?? []),
        )
      : [];
  const causes = findRefusalCauses([...flows, ...sampled], change);
  const symptoms = new Set(isVerbose ? [] : findSymptoms(findings, causes.length > 0));
  // For a mistyped gateway the finding has the better fix, and for a removed one the cause.
  const causesOf = (finding: Finding): readonly RefusalCause[] =>
    isOfGateway(finding) ? causes.filter(({ mistypedGateway }) => mistypedGateway === finding.subject) : [];
  const mistyped = findings.flatMap(causesOf);
  const isRemoved = mistyped.length === 0 && causes.some(({ isGatewayRemoved }) => isGatewayRemoved);
  const shown = findings.filter((each) => !symptoms.has(each) && !(isRemoved && isOfGateway(each)));
  const ofFindings = groupAcrossHosts(shown, isVerbose).map((group) =>
    renderFinding(
      group,
      causesOf(group[0]).flatMap((cause) => cause.flows),
      style,
    ),
  );
  const ofFlows = causes
    .filter((cause) => !mistyped.includes(cause))
    .map((cause) => renderCause(cause, style));
  const entries = isOnlyLoss ? [...ofFlows, ...ofFindings] : [...ofFindings, ...ofFlows];
  const more = isVerbose ? 0 : entries.splice(MAX_CAUSES).length;
  const rules = [...new Set([...symptoms].map(({ rule }) => rule))].join(", ");
  const hidden = [
    ...(more > 0 ? [plural(more, "more cause")] : []),
    ...(symptoms.size > 0 ? [`${plural(symptoms.size, "more error")} (${rules})`] : []),
  ];
  return hidden.length === 0 ? entries : [...entries, wrap(`Not shown: ${hidden.join(" and ")}.`, style)];
}

/** The findings that probably follow from another one, or from the cause of a broken flow. */
function findSymptoms(findings: readonly Finding[], hasCause: boolean): readonly Finding[] {
  if (!hasCause && findings.every(isSymptom)) {
    const losses = findings.filter(({ rule }) => rule === "black-hole");
    return losses.length < findings.length ? losses : [];
  }
  // flannel finds its interface by the default route, which the kernel rejects on these hosts.
  const offLink = new Set(
    findings.filter(({ rule }) => rule === "next-hop-not-onlink").map(({ host }) => host),
  );
  return findings.filter(
    (each) => isSymptom(each) || (each.code === "overlay/no-node-link" && offLink.has(each.host)),
  );
}

function isOfGateway({ rule }: Finding): boolean {
  return rule === "next-hop-unowned";
}

function renderFinding(
  [first, ...others]: readonly [Finding, ...Finding[]],
  flows: readonly BrokenFlow[],
  style: TextStyle,
): string {
  const { message, rule, source, wayOut } = first;
  const facts = { Where: source && formatSource(source), Affects: describeFlows(flows), Fix: wayOut };
  return renderEntry(`${message}${describeOthers(others)} ${style.faint(`[${rule}]`)}`, facts, style);
}

function renderCause({ text, others, flows, fix, source }: RefusalCause, style: TextStyle): string {
  const similar = others.length === 0 ? "" : ` Similar on ${hostList(others, 6)}.`;
  const stated = flows.find(({ why, outsideLoss }) => why !== null && outsideLoss === undefined)?.why;
  const reason = stated && !text.toLowerCase().includes(stated.toLowerCase()) ? stated : null;
  return renderEntry(
    `${text}${similar}`,
    { Where: source && formatSource(source), Affects: describeFlows(flows), Note: reason, Fix: fix },
    style,
  );
}

function renderEntry(
  text: string,
  facts: Readonly<Record<string, string | null | undefined>>,
  style: TextStyle,
): string {
  const lines = Object.entries(facts).flatMap(([label, fact]) =>
    fact ? wrap(`  ${`${label}:`.padEnd(8)} ${fact}`, style, 9) : [],
  );
  return [wrap(`${style.bold("Cause:")} ${text}`, style, 7), ...lines].join("\n");
}

/** "At least", because one flow stands for all between identical hosts. */
function describeFlows(flows: readonly BrokenFlow[]): string | null {
  const example = flows.find(({ outsideLoss }) => outsideLoss === undefined) ?? flows[0];
  if (example === undefined || example.fix !== undefined) return null;
  const remark =
    example.outsideLoss === undefined ? example.after.join(" or ") : "a sample address outside the fleet";
  return `${flows.length === 1 ? "" : `at least ${flows.length} flows, such as `}${nameFlow(example)} (${remark})`;
}

const OUTCOMES: Readonly<Record<TriedStrategy["outcome"], string>> = {
  proved: "proved",
  refused: "not applicable",
  impossible: "no safe order",
  unknown: "unknown",
  "gave-up": "gave up",
};

function listStrategies(
  tried: readonly TriedStrategy[],
  style: TextStyle,
  isVerbose: boolean,
): readonly string[] {
  const title = ({ strategy, outcome, why }: TriedStrategy): string =>
    wrap(`Strategy ${style.bold(strategy)}: ${OUTCOMES[outcome]}${why === null ? "" : ` (${why})`}`, style);
  const example = ({ witnesses }: TriedStrategy): readonly string[] =>
    witnesses
      .slice(0, 1)
      .map((counterexample) => renderCounterexample(counterexample, style, "change", isVerbose));
  if (isVerbose)
    return tried.map((each) =>
      [
        title(each),
        ...(each.helped === null ? [] : [wrap(describeHelped(each.helped), style)]),
        ...example(each),
      ].join("\n"),
    );
  // The last strategy stops the most, so its counterexample is the hardest to avoid.
  const deciding =
    tried.find(({ outcome }) => outcome === "unknown") ??
    tried.findLast(({ witnesses }) => witnesses.length > 0);
  return tried.length === 0 ? [] : [...(deciding ? example(deciding) : []), tried.map(title).join("\n")];
}

function hasUnknownFlows({ result, flows }: NoPlanView): boolean {
  return result === "unknown" && flows.some(({ before, after }) => [...before, ...after].includes("unknown"));
}

function nameFlow(flow: BrokenFlow): string {
  const { from, guest, to } = flow;
  return `${guest === undefined ? from : `guest ${from}/${guest}`} to ${to}${describePackets(flow)}`;
}

/** Addresses outside the fleet never answer in the model, so only the reason says what changes for them. */
function describeFlow(flow: BrokenFlow): string {
  const { before, after, why, outsideLoss, rule } = flow;
  const verdicts = `${before.join("/")} now, ${after.join("/")} after${why === null ? "" : ` (${why})`}`;
  const isOutside =
    (outsideLoss === "route" || outsideLoss === "replies") &&
    [...before, ...after].every((verdict) => verdict === "lost");
  return `${nameFlow(flow)}: ${isOutside ? why : verdicts}${rule === undefined ? "" : `; ${rule}`}`;
}
