import { formatProbe, readCellTarget, SIMULATED } from "#model/probes/index.js";
import { list } from "#model/text/index.js";
import {
  caveatLines,
  listManualSteps,
  listPlanChanges,
  listSwitchSteps,
  type PlanView,
  promiseLines,
  rankChanges,
  verdictLines,
  wordVerdict,
} from "#output/results/index.js";
import { lastingStepsOf, type ReadPlan } from "#plan/file/index.js";
import type { Answer } from "../document/page.js";
import { many, number, someOf, value } from "../document/words.js";
import { badFlows, fails, outcomeOf, type ShownFlow } from "../flows/flow-set.js";
import { warnOfCheckout } from "./files.js";
import { ratePlan } from "./status.js";
import { isOutage, type Story } from "./story.js";

/** What a plan changes, and what is proved. After a run, the proof is only background and gets one line. */
export function ofPlan(read: ReadPlan, view: PlanView, story: Story): readonly Answer[] {
  const { plan } = read;
  const { tone } = ratePlan(plan, story);
  if (story.run !== null)
    return [
      {
        label: "Plan",
        tone: "plain",
        lines: [...tellChanges(view), tellVerdict(view), ...warnOfCheckout(story)],
      },
    ];
  const caveats = caveatLines(plan);
  const cure = evaluateFix(read, story);
  const changes = tellChanges(view);
  const change = [
    ...changes.slice(0, 1),
    ...tellManualSteps(view),
    ...changes.slice(1),
    ...(plan.phases.length === 0
      ? []
      : [`${many(plan.phases.length, "phase")} on ${someOf(story.changing)}.`]),
    ...tellFiles(read),
    ...(cure === null ? [] : [cure.text]),
  ];
  // The head of a review has the labelled lines.
  const [headline, ...labelled] = verdictLines(wordVerdict(plan));
  const proof = [
    headline,
    ...(isOutage(story) ? labelled : []),
    ...promiseLines(plan),
    ...warnOfCheckout(story),
    ...tellFindings(read),
    ...(caveats.length === 0 ? [] : [`Read ${many(caveats.length, "caveat")} under "Plan".`]),
  ];
  return [
    { label: "What changes", tone: "plain", lines: change },
    { label: "What is proved", tone, lines: proof },
  ];
}

/** The first step on a host or device and the first on a switch, since they may need different people. */
function tellManualSteps(view: PlanView): readonly string[] {
  const kinds = [
    ["manual step", listManualSteps(view)],
    ["switch step", listSwitchSteps(view, false)],
  ] as const;
  return kinds.flatMap(([name, [first, ...rest]]) => {
    if (first === undefined) return [];
    const start = rest.length === 0 ? "" : ", of which this is the first";
    return `The plan has ${many(rest.length + 1, name)}${start}. ${first}`;
  });
}

/** Whether the failing flows work after the plan: by the tests of a fix, or else by the proof, if they fail in its start state. */
export function evaluateFix(
  { plan }: ReadPlan,
  { trouble, run }: Story,
): { readonly isCured: boolean; readonly text: string } | null {
  const bad = trouble === null ? [] : badFlows(trouble);
  const isDone = run?.outcome?.kind === "done";
  // A run leaves out the probes of hosts that it cannot reach.
  const passed =
    run?.program.phases.at(-1)?.expected.filter(({ expected }) => expected === "delivered") ?? [];
  const tested = plan.fix === undefined ? 0 : countProbed(bad, isDone ? passed : plan.fix.restores);
  if (tested > 0) return { isCured: tested === bad.length, text: tellTested(tested, bad.length, isDone) };
  const failing = new Set(bad.map(({ from, address }) => `${from} ${address}`));
  const isFailing = ({ from, to }: { readonly from: string; readonly to: string }): boolean =>
    failing.has(`${from} ${to}`);
  const [first, last] = [plan.phases[0], plan.phases.at(-1)].map(
    (phase) => phase?.expected.filter(isFailing) ?? [],
  );
  if (first === undefined || last === undefined || last.length === 0) return null;
  const left = last.filter(({ after }) => fails(outcomeOf(after))).length;
  if (left > 0) return { isCured: false, text: "This alone does not fix the failing flows." };
  const isSeen =
    first.every(({ during }) => fails(outcomeOf(during))) &&
    last.every(({ after }) => outcomeOf(after) === "delivered");
  if (isSeen && last.length === failing.size)
    return { isCured: true, text: "The failing flows are expected to work afterwards." };
  return {
    isCured: false,
    text: "This is not proved to fix the failing flows.",
  };
}

function countProbed(
  flows: readonly ShownFlow[],
  probes: readonly { readonly from: string; readonly to: string }[],
): number {
  const keys = new Set(
    probes.map(({ from, to }) => {
      const { address, probe } = readCellTarget(to);
      return `${from} ${address} ${formatProbe(probe)}`;
    }),
  );
  return flows.filter(({ from, address, probe }) =>
    keys.has(`${from} ${address} ${probe.replace(SIMULATED, "")}`),
  ).length;
}

function tellTested(tested: number, failing: number, isDone: boolean): string {
  const start = isDone ? "Tests confirmed that the run restored" : "It rolls back unless it restores";
  const rest = tested < failing ? " It promises nothing for the others." : "";
  return `${start} ${number(tested)} of ${many(failing, "failing flow")}.${rest}`;
}

/** What the proved and the guarded steps change. */
export function tellChanges(view: PlanView): readonly string[] {
  const steps = lastingStepsOf(view);
  if (steps.length === 0) return tellValues(view);
  const files = many(steps.flatMap((step) => [...step.files, ...(step.modules ?? [])]).length, "file");
  const guarded = `Guarded steps change ${files} and run commands on ${someOf([...new Set(steps.map(({ host }) => host))])}.`;
  return [...(view.phases.length + listPlanChanges(view).length === 0 ? [] : tellValues(view)), guarded];
}

/** The plan's largest change with its values, and the subjects of the others. */
function tellValues(view: PlanView): readonly string[] {
  const groups = listPlanChanges(view);
  const [first, ...rest] = rankChanges(groups);
  if (first === undefined) {
    const notices = (view.caveats ?? []).flatMap(({ kind, message }) => (kind === "hosts" ? [message] : []));
    if (notices.length > 0) return ["Hosts are added or removed. The other hosts do not change.", ...notices];
    return [
      view.phases.length === 0 ? "The plan has no commands." : "See the plan's commands for what it does.",
    ];
  }
  const { subject, before, after, hosts } = first;
  const command = before === null ? "adds" : after === null ? "removes" : "changes";
  const values = [before ?? [], after ?? []].flat().map(value).join(" → ");
  const all = new Set(groups.flatMap((group) => group.hosts)).size;
  const subjects = list([...new Set(rest.map((change) => change.subject))], 4);
  return [
    `On ${hosts.length <= 2 ? someOf(hosts) : many(hosts.length, "host")}, the plan ${command} the ${subject}: ${values}.`,
    ...(rest.length === 0
      ? []
      : [`Other changes: ${subjects}.${all > hosts.length ? ` ${many(all, "host")} change in total.` : ""}`]),
  ];
}

/** The verdict's first line, which mentions any downtime or caveats. */
export function tellVerdict(view: PlanView): string {
  return `${verdictLines(wordVerdict(view))[0]} See "Plan" for details.`;
}

function tellFindings({ plan: { findings = [] } }: ReadPlan): readonly string[] {
  const title = findings.length === 1 ? "New finding" : `First of ${many(findings.length, "new finding")}`;
  return findings.slice(0, 1).map(({ message }) => `${title}: ${message}`);
}

function tellFiles({ plan: { files, result } }: ReadPlan): readonly string[] {
  if (files.length === 0 || result === "guarded") return [];
  const count = many(files.length, "file");
  return result === "proved"
    ? [`The plan writes ${count}. Only network settings are checked, so review the diffs for the rest.`]
    : [`The plan writes no files. Other differences in ${count} are not checked.`];
}
