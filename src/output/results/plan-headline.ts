import { hostId } from "#model/index.js";
import { plural } from "#model/text/index.js";
import { type Caveat, listLostUses } from "#plan/file/index.js";
import { wiringPartOf } from "#plan/search/index.js";
import { downLines } from "./down-text.js";
import { fixLines } from "./fix-text.js";
import { describeStrategy } from "./guarantee-text.js";
import { describeGuardedMeans, describeGuardedSize } from "./guarded-text.js";
import { type LabelledLine, listHarms, listKnownLosses } from "./harm-text.js";
import type { NoPlanView, PlanView } from "./plan-view.js";
import { PLAIN, type TextStyle } from "./style-text.js";

/** The only headlines that a verdict has, each with its colour. */
const HEADLINES = {
  safe: { headline: "Proved safe", colour: "green" },
  proved: { headline: "Proved", colour: "yellow" },
  guarded: { headline: "Guarded", colour: "yellow" },
  idle: { headline: "Nothing to do", colour: "green" },
  refused: { headline: "Refused", colour: "red" },
  unknown: { headline: "Unknown", colour: "red" },
} as const;

/** A verdict as every command and the report word it. */
export interface WordedVerdict {
  readonly headline: string;
  readonly colour: "green" | "yellow" | "red";
  /** The rest of the first line. */
  readonly summary: string;
  /** Whatever else must be said, the worst first. */
  readonly lines: readonly LabelledLine[];
}

/** What the verdict needs of a plan file or of its view. */
interface Summarised extends Omit<PlanView, "phases" | "ends"> {
  readonly phases: readonly { readonly steps: readonly { readonly host: string }[] }[];
}

/** The verdict of a plan, or of a change that has none. */
export function wordVerdict(
  plan: Summarised | Pick<NoPlanView, "result" | "why" | "caveats">,
): WordedVerdict {
  if ("why" in plan) {
    const head =
      plan.result === "refused" || plan.result === "impossible" ? HEADLINES.refused : HEADLINES.unknown;
    return { ...head, summary: plan.why, lines: plan.result === "impossible" ? [] : listKnownLosses(plan) };
  }
  const lines = listHarms(plan);
  if (plan.result === "nothing-to-do")
    return { ...HEADLINES.idle, summary: describeNothingToDo(plan), lines };
  if (plan.result === "guarded") return { ...HEADLINES.guarded, summary: describeGuardedSize(plan), lines };
  const cost = describeCost(plan, lines);
  const summary = `${describeSize(plan)}, ${cost ?? "without downtime"}.`;
  return { ...(cost === null ? HEADLINES.safe : HEADLINES.proved), summary, lines };
}

/** The first line of a verdict, and then its labelled lines. */
export function verdictLines(
  { headline, colour, summary, lines }: WordedVerdict,
  style: TextStyle = PLAIN,
): readonly [string, ...string[]] {
  return [
    `${style[colour](headline)}: ${summary}`,
    ...lines.map(({ label, text }) => `${style.yellow(`${label}:`)} ${text}`),
  ];
}

/** The verdict of a plan with all that follows it. */
export function renderPlanVerdict(plan: Summarised, style: TextStyle = PLAIN): string {
  return [...verdictLines(wordVerdict(plan), style), ...promiseLines(plan, style)].join("\n");
}

/** What follows a verdict: the hosts that are down, the guarantee, and the errors that remain. */
export function promiseLines(plan: Summarised, style: TextStyle = PLAIN): readonly string[] {
  const down = downLines(plan.down).map(style.yellow);
  if (plan.result === "nothing-to-do") return down;
  const warnings = [
    ...(plan.caveats ?? []).flatMap(({ kind, message }) => (kind === "runbook-only" ? [message] : [])),
    ...describeRemainingErrors(plan.unmended ?? []),
  ];
  const promises = plan.result === "guarded" ? describeGuarded(plan) : [describeStrategy(plan)];
  return [...down, ...promises, ...fixLines(plan), ...warnings.map(style.yellow)];
}

/** Whether a plan adds or removes hosts, and therefore has no steps. */
export function hasOtherHosts({ caveats = [] }: Pick<PlanView, "caveats">): boolean {
  return caveats.some(({ kind }) => kind === "hosts");
}

function describeGuarded(plan: Summarised): readonly string[] {
  return [
    ...(plan.fix === undefined ? [describeGuardedMeans(plan)] : []),
    ...(plan.phases.length === 0 ? [] : [`In the proved phases only: ${describeStrategy(plan)}`]),
  ];
}

function describeNothingToDo({ caveats = [], files, unreadFiles, down }: Summarised): string {
  if (hasOtherHosts({ caveats }))
    return "the remaining hosts do not change. Traffic between them keeps working, unless an invariant exempts it.";
  if (caveats.some(({ kind }) => kind !== "dns"))
    return "the network stays the same, but other settings differ.";
  if (unreadFiles !== undefined)
    return "the files that were read change nothing. Other files differ, and were not checked.";
  if (down !== undefined) return "the hosts that run do not change.";
  if (caveats.length > 0) return "the network stays the same, but DNS or DHCP settings differ.";
  return files.length === 0
    ? "the current and the desired state are the same."
    : "the network is already in the desired state.";
}

function describeSize(plan: Summarised): string {
  const hosts = plan.phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host }) => {
      const part = wiringPartOf(hostId(host));
      return part === null ? host : part.kind === "port" ? part.host : [];
    });
  const ipv6 = (plan.ipv6 ?? []).flatMap(({ host, commands }) => (commands.length > 0 ? host : []));
  const count = new Set([...hosts, ...ipv6]).size;
  const what = count === 0 ? "the cabling changes" : plural(count, "host changes", "hosts change");
  return `${what} in ${plural(plan.phases.length, "phase")}`;
}

/** Caveats that only inform. With any other, the verdict does not say "safe". */
const HARMLESS: ReadonlySet<Caveat["kind"]> = new Set(["by-hand", "runbook-only", "unused-route"]);

/** The worst that a proved plan costs, for whoever reads only the first line. Null if there is nothing else to read. */
function describeCost(plan: Summarised, lines: readonly LabelledLine[]): string | null {
  const { strategy, caveats, findings = [] } = plan;
  if (strategy === "full-stop") return "with the cluster stopped (full-stop)";
  if (listLostUses(plan).some(({ effect }) => effect !== "may-cut-off")) return "with losses";
  if (strategy === "rolling-stop") return "with nodes stopped in turn (rolling-stop)";
  if (caveats?.some(({ kind }) => kind === "api-away")) return "with API downtime";
  if (lines.some(({ label }) => label === "Interrupts")) return "with interruptions";
  const isClear =
    lines.length === 0 &&
    caveats?.every(({ kind, isRemark }) => isRemark || HARMLESS.has(kind)) &&
    findings.every(({ severity }) => severity !== "error");
  if (!isClear) return "with caveats";
  return findings.some(({ severity }) => severity !== "note") ? "with new warnings" : null;
}

/** "Proved" is easily read as "fixed". */
function describeRemainingErrors(rules: readonly string[]): readonly string[] {
  if (rules.length === 0) return [];
  return [
    `Not fixed by this plan: ${plural(rules.length, "existing error")} (${[...new Set(rules)].join(", ")}). See \`pointsman check\`.`,
  ];
}

/** The findings for the target that the current state does not have, one per line. */
export function findingLines({ findings = [] }: Pick<PlanView, "findings">): readonly string[] {
  return findings.map(describeFinding);
}

/** One finding in a line. */
export function describeFinding({
  severity,
  rule,
  host,
  message,
}: NonNullable<PlanView["findings"]>[number]): string {
  return `${severity}: ${rule}${host === null ? "" : ` on ${host}`}: ${message}`;
}

/** The title of that list. */
export const FINDINGS_ARE = "New findings";

/** The commits that the start and target resolved to, if they name git revisions. Unless `isAll`, not one that is its own name. */
export function commitLines(
  plan: Pick<PlanView, "from" | "to" | "commits">,
  isAll = true,
): readonly string[] {
  return (["from", "to"] as const).flatMap((end) => {
    const commit = plan.commits?.[end];
    const isNamed = !isAll && commit?.startsWith(plan[end].replace(/^git:/, ""));
    return commit === undefined || isNamed ? [] : [`Planned at commit ${commit} (--${end})`];
  });
}
