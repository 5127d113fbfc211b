import { SIMULATED } from "#model/probes/index.js";
import { isFixedBy } from "#plan/file/index.js";
import type { Answer } from "../document/page.js";
import { duration, many, moment, number, sentence, someOf, value } from "../document/words.js";
import { describeFlows, describeShape } from "../flows/build-matrix.js";
import { badFlows } from "../flows/flow-set.js";
import type { FlowWay } from "../flows/follow-flow.js";
import { standOut } from "../flows/hosts.js";
import { describeOwners, findOtherCauses, nameConfirmingHosts } from "./cause.js";
import { evaluateFix, ofPlan, tellChanges, tellVerdict } from "./plan-summary.js";
import { describeOutcome } from "./run-outcome.js";
import { isOutage, type Story } from "./story.js";

/** What a reader has to know after a minute: three questions, each with its answer in the first line. */
export function answerQuestions(story: Story): readonly Answer[] {
  const { run, plan, view } = story;
  const answers = isOutage(story)
    ? [whatHappened(story), where(story), whatIsDone(story)]
    : [
        ...(run === null ? [] : [howItRan(story)]),
        howItStands(story),
        ...(plan === null || view === null ? [where(story)] : ofPlan(plan, view, story)),
      ];
  return answers.filter(({ lines }) => lines.length > 0);
}

function notesOn({ notes }: Story, heading: "Summary" | "Cause" | "Resolution"): readonly string[] {
  return (notes?.items.get(heading) ?? []).slice(0, 3);
}

function whatHappened(story: Story): Answer {
  const lines = [
    ...notesOn(story, "Summary"),
    ...tellAlerts(story),
    ...tellFlows(story),
    ...(story.way === null ? [] : [story.way.text]),
  ];
  const found = story.cause === null ? "" : `The diagnosis found ${value(story.cause.class)}. `;
  const seen = `${found}The inputs do not show which flows fail.`;
  return { label: "What happened", tone: "bad", lines: lines.length === 0 ? [seen] : lines };
}

function tellFlows({ trouble, states }: Story): readonly string[] {
  const set = trouble ?? states[0];
  if (set === undefined) return [];
  const model = set.isSample === true ? "Simulated (a sample):" : "Simulated:";
  const simulated = set.flows.filter(({ probe }) => probe.startsWith(SIMULATED)).length;
  const mixed = simulated < set.flows.length ? "Measured or simulated:" : model;
  const observed = simulated === 0 ? "Measured:" : mixed;
  return [`${set.label.length === 1 ? model : observed} ${describeFlows(set)}`];
}

function tellAlerts({ watch, alarms }: Story): readonly string[] {
  if (watch === null) return [];
  const loud = alarms.filter(({ raised }) => !raised.silenced);
  const silenced =
    alarms.length === loud.length
      ? ""
      : ` ${many(alarms.length - loud.length, "alert")} fired while silenced.`;
  const [first] = loud;
  if (first === undefined) return [`No alert was sent.${silenced}`];
  const open = loud.filter(({ clearedMs }) => clearedMs === null).length;
  const endMs = loud.reduce((latest, { clearedMs }) => Math.max(latest, clearedMs ?? 0), 0);
  const end =
    open > 0
      ? `${number(open)} had not cleared by the end of the log`
      : `The last one cleared ${duration(endMs - first.raised.atMs)} after the first fired`;
  return [
    `The first alert fired at ${moment(first.raised.atMs)}: ${sentence(first.raised.summary)}`,
    `${many(loud.length, "alert")} fired. ${end}.${silenced}`,
  ];
}

function locate({ text, failsAt, flow }: FlowWay, story: Story): string {
  // An outage report has already described the path.
  if (!isOutage(story)) return text;
  if (failsAt.length > 0) return `The flow fails at ${someOf(failsAt)}.`;
  const shape = story.trouble === null ? "" : describeShape(badFlows(story.trouble));
  return shape === ""
    ? `Between ${someOf([flow.from, flow.to])}, among others.`
    : `The failing flows are${shape.slice(1)}.`;
}

function where(story: Story): Answer {
  const { cause } = story;
  const own = notesOn(story, "Cause");
  if (own.length > 0) {
    const found =
      cause === null
        ? []
        : [
            `Diagnosis (${cause.sure}): ${value(cause.class)}${cause.hosts.length === 0 ? "" : ` on ${someOf(cause.hosts)}`}.`,
          ];
    return { label: "Where", tone: "bad", lines: [...own, ...found, ...tellOtherCauses(story)] };
  }
  if (cause === null) return { label: "Where", tone: "open", lines: narrowDown(story) };
  const isCertain = cause.sure === "certain";
  const place = cause.hosts.length === 0 ? "an unidentified host" : someOf(cause.hosts);
  const owners = describeOwners(story);
  const what =
    owners.length === 0
      ? [cause.summary]
      : ["It answers ARP for other hosts, and so receives their packets.", ...owners];
  const lines = [
    `${findOtherCauses(story).length === 0 ? "The" : "One"} ${isCertain ? "" : `${cause.sure} `}cause is on ${place}.`,
    ...what,
    ...tellOtherCauses(story),
  ];
  return { label: "Where", tone: isCertain ? "bad" : "open", lines };
}

function tellOtherCauses(story: Story): readonly string[] {
  const others = findOtherCauses(story);
  return [
    ...others.slice(0, 2).map(({ sure, summary }) => `Another ${sure} cause: ${summary}`),
    ...(others.length > 2 ? [`The diagnosis has ${many(others.length - 2, "more cause")}.`] : []),
  ];
}

function narrowDown(story: Story): readonly string[] {
  const { way, alarms, hosts, diagnosis } = story;
  const alarmed = alarms.flatMap(({ raised }) => (raised.silenced ? [] : raised.hosts));
  const most = standOut(alarmed, hosts.names.length);
  const named = most.length > 0 ? `mainly ${someOf(most)}` : someOf([...new Set(alarmed)]);
  return [
    ...(way === null ? [] : [locate(way, story)]),
    ...(alarmed.length === 0 ? [] : [`The alerts affect ${named}.`]),
    ...(diagnosis === null ? [] : ["The diagnosis found no cause."]),
  ];
}

const MAX_COMMANDS = 5;

function tellFix(cause: Story["cause"]): readonly string[] {
  if (cause?.wayOut == null) return [];
  const { summary, change, commands } = cause.wayOut;
  // A partial command sequence is not a fix.
  const isShort = change === null && commands.length <= MAX_COMMANDS;
  const below = change === null ? `the ${many(commands.length, "command")}` : "the change file";
  return [
    `Fix: ${sentence(summary)}`,
    ...(isShort
      ? commands.map(({ host, command }) => `On ${value(host)}: ${value(command)}`)
      : [`See "Suggested fix" for ${below}.`]),
  ];
}

function whatIsDone(story: Story): Answer {
  const { run, plan, view, cause } = story;
  const ending = run === null ? null : describeOutcome(run.outcome);
  const [effect, ...effects] = view === null ? [] : tellChanges(view);
  const remains = plan === null ? null : evaluateFix(plan, story);
  const isFixed =
    run?.outcome?.kind === "done" && plan !== null && cause !== null && isFixedBy(plan.plan, cause);
  const lines = [
    ...(ending === null ? [] : [`${ending.text} ${ending.why}`.trim()]),
    ...(effect === undefined ? [] : [`${effect} ${remains?.text ?? ""}`.trim()]),
    ...(view === null ? [] : [[...effects, tellVerdict(view)].join(" ")]),
    ...(isFixed ? [] : tellFix(cause)),
    ...notesOn(story, "Resolution"),
  ];
  const label = "Remediation";
  if (lines.length === 0)
    return { label, tone: "open", lines: ["No plan or run was given.", ...tellNext(story)] };
  return { label, tone: remains?.isCured === false ? "open" : (ending?.tone ?? "plain"), lines };
}

/** How to find the cause, unless it is known. */
function tellNext(story: Story): readonly string[] {
  const { cause, diagnosis } = story;
  if (cause?.sure === "certain" || notesOn(story, "Cause").length > 0) return [];
  if (diagnosis === null) return ["Run `pointsman diagnose` to find the cause."];
  const { missing, read } = diagnosis;
  // For a paste, `missing` is the confirming command minus what was already pasted.
  if (cause === null || (read?.lines ?? 0) > 0)
    return missing.slice(0, 1).map((each) => sentence(`Missing data: ${each}`));
  return [`To confirm the cause, run this on ${nameConfirmingHosts(cause)}: ${value(cause.decide.command)}`];
}

function howItStands(story: Story): Answer {
  const { findings, network, trouble, states, run } = story;
  const count = (wanted: string): number => findings.filter(({ severity }) => severity === wanted).length;
  const error = findings.find(({ severity }) => severity === "error");
  const checked = `The checks found ${many(count("error"), "error")} and ${many(count("warning"), "warning")}.${error === undefined ? "" : ` First error: ${error.message}`}`;
  const lines = [
    ...(run === null ? notesOn(story, "Summary") : []),
    ...tellFlows(story),
    ...(network === null ? [] : [checked]),
    ...tellAlerts(story),
  ];
  const isOpen =
    story.diagnosis !== null || states.some(({ flows }) => flows.some(({ tone }) => tone === "open"));
  const calm = isOpen ? "open" : "good";
  return {
    label: "Network health",
    tone: trouble !== null || error !== undefined ? "bad" : calm,
    lines,
  };
}

function howItRan(story: Story): Answer {
  const { text, tone, why } = describeOutcome(story.run?.outcome ?? null);
  const gate = story.phases.find(({ hasFailed }) => hasFailed)?.open();
  const reason =
    gate !== undefined && badFlows(gate).length > 0 ? `${gate.title}: ${describeFlows(gate)}` : why;
  return {
    label: "What happened",
    tone,
    lines: [text, ...(reason === "" ? [] : [reason]), ...notesOn(story, "Summary")],
  };
}
