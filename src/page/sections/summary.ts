import type { ReadPlan } from "#plan-file/index.js";
import { caveatLines, listPersonSteps, renderPlanVerdict } from "#report/index.js";
import type { Answer } from "../document/page.js";
import { duration, many, moment, number, sentence, someOf, value } from "../document/words.js";
import { describeFlows, describeShape } from "../flows/build-matrix.js";
import { badFlows, fails, fateOf } from "../flows/flow-set.js";
import type { Way } from "../flows/follow-flow.js";
import { standOut } from "../flows/hosts.js";
import { warnOfCheckout } from "./files.js";
import { listEffects } from "./plan-effects.js";
import { describeOutcome } from "./run-outcome.js";
import { isOutage, type Story } from "./story.js";

/** What a reader has to know after a minute: three questions, each with its answer in the first line. */
export function answerQuestions(story: Story): readonly Answer[] {
  const { run, plan } = story;
  const answers = isOutage(story)
    ? [whatHappened(story), where(story), whatIsDone(story)]
    : [
        howItStands(story),
        ...(run === null ? [] : [howItRan(story)]),
        ...(plan === null ? [where(story)] : ofPlan(plan, story)),
      ];
  return answers.filter(({ lines }) => lines.length > 0);
}

function notesOn({ notes }: Story, heading: "Summary" | "Cause" | "Resolution"): readonly string[] {
  return (notes?.items.get(heading) ?? []).slice(0, 3);
}

function whatHappened(story: Story): Answer {
  const lines = [
    ...notesOn(story, "Summary"),
    ...tellAlarms(story),
    ...tellFlows(story),
    ...(story.way === null ? [] : [story.way.text]),
  ];
  const found = story.cause === null ? "" : `The diagnosis found ${value(story.cause.class)}. `;
  const seen = `${found}Nothing that was given says which flows fail.`;
  return { label: "What happened", tone: "bad", lines: lines.length === 0 ? [seen] : lines };
}

function tellFlows({ trouble, states }: Story): readonly string[] {
  const set = trouble ?? states[0];
  if (set === undefined) return [];
  const model = set.isSample === true ? "In a sample of the model," : "In the model of the network,";
  return [`${set.label.length === 1 ? model : "Measured:"} ${describeFlows(set)}`];
}

function tellAlarms({ watch, alarms }: Story): readonly string[] {
  if (watch === null) return [];
  const loud = alarms.filter(({ raised }) => !raised.silenced);
  const silenced =
    alarms.length === loud.length
      ? ""
      : ` ${many(alarms.length - loud.length, "alarm")} came while it was silenced.`;
  const [first] = loud;
  if (first === undefined) return [`The watch raised no alarm.${silenced}`];
  const open = loud.filter(({ clearedMs }) => clearedMs === null).length;
  const endMs = loud.reduce((latest, { clearedMs }) => Math.max(latest, clearedMs ?? 0), 0);
  const end =
    open > 0
      ? `${number(open)} had not cleared when the events end`
      : `the last one cleared ${duration(endMs - first.raised.atMs)} after that`;
  return [
    `The first alarm came at ${moment(first.raised.atMs)}: ${sentence(first.raised.summary)}`,
    `The watch raised ${many(loud.length, "alarm")}; ${end}.${silenced}`,
  ];
}

function locate({ text, failsAt, flow }: Way, story: Story): string {
  // The report on an outage has told the way already.
  if (!isOutage(story)) return text;
  if (failsAt.length > 0) return `The flow fails at ${someOf(failsAt)}.`;
  const shape = story.trouble === null ? "" : describeShape(badFlows(story.trouble));
  return shape === ""
    ? `Between ${someOf([flow.from, flow.to])}, among others.`
    : `The flows that fail go${shape.slice(1)}.`;
}

function where(story: Story): Answer {
  const { cause } = story;
  const own = notesOn(story, "Cause");
  if (own.length > 0) {
    const found =
      cause === null
        ? []
        : [
            `The diagnosis names ${value(cause.class)}${cause.hosts.length === 0 ? "" : ` on ${someOf(cause.hosts)}`} as ${cause.sure}.`,
          ];
    return { label: "Where", tone: "bad", lines: [...own, ...found] };
  }
  if (cause === null) return { label: "Where", tone: "open", lines: narrowDown(story) };
  const isCertain = cause.sure === "certain";
  const place = cause.hosts.length === 0 ? "no known host" : someOf(cause.hosts);
  const lines = [`The ${isCertain ? "" : `${cause.sure} `}cause is on ${place}.`, cause.summary];
  return { label: "Where", tone: isCertain ? "bad" : "open", lines };
}

function narrowDown(story: Story): readonly string[] {
  const { way, alarms, hosts, diagnosis } = story;
  const alarmed = alarms.flatMap(({ raised }) => (raised.silenced ? [] : raised.hosts));
  const most = standOut(alarmed, hosts.names.length);
  const named = most.length > 0 ? `above all ${someOf(most)}` : someOf([...new Set(alarmed)]);
  return [
    ...(way === null ? [] : [locate(way, story)]),
    ...(alarmed.length === 0 ? [] : [`The alarms name ${named}.`]),
    ...(diagnosis === null ? [] : ["The diagnosis names no cause."]),
  ];
}

const MAX_COMMANDS = 5;

function tellWayOut(cause: Story["cause"]): readonly string[] {
  if (cause?.wayOut == null) return [];
  const { summary, change, commands } = cause.wayOut;
  // Half of an order is no way out.
  const isShort = change === null && commands.length <= MAX_COMMANDS;
  const below = change === null ? `The ${many(commands.length, "command")} stand` : "The change file stands";
  return [
    `Way out: ${sentence(summary)}`,
    ...(isShort
      ? commands.map(({ host, command }) => `On ${value(host)}: ${value(command)}`)
      : [`${below} below, under "The way out".`]),
  ];
}

function whatIsDone(story: Story): Answer {
  const { run, plan, cause } = story;
  const ending = run === null ? null : describeOutcome(run.outcome);
  const [effect, ...effects] = plan === null ? [] : tellEffects(plan);
  const remains = plan === null ? null : judgeCure(plan, story);
  const lines = [
    ...(ending === null ? [] : [`${ending.text} ${ending.why}`.trim()]),
    ...(effect === undefined ? [] : [`${effect} ${remains?.text ?? ""}`.trim()]),
    ...tellWayOut(cause),
    ...notesOn(story, "Resolution"),
    ...(plan === null
      ? []
      : [
          ...effects,
          `Is the plan safe for what works now? ${renderPlanVerdict(plan.plan)}${countCaveats(plan)}`,
        ]),
  ];
  if (lines.length === 0)
    return {
      label: "What is done about it",
      tone: "open",
      lines: ["No plan or run was given.", ...tellNext(story)],
    };
  return {
    label: "What is done about it",
    tone: remains?.isCured === false ? "open" : (ending?.tone ?? "plain"),
    lines,
  };
}

/** How to find the cause, unless it is known. */
function tellNext(story: Story): readonly string[] {
  const { cause, diagnosis } = story;
  if (cause?.sure === "certain" || notesOn(story, "Cause").length > 0) return [];
  if (diagnosis === null) return ["`pointsman diagnose` looks for the cause."];
  const { missing, read } = diagnosis;
  // Of a paste, `missing` is the deciding command less what was pasted already.
  if (cause === null || (read?.lines ?? 0) > 0)
    return missing.slice(0, 1).map((each) => sentence(`Missing to know more: ${each}`));
  return [`This decides the cause: ${value(cause.decide.command)}`];
}

/** Whether the plan expects the flows that fail to work after it. It says so only of flows that fail in its own start. */
function judgeCure(
  { plan }: ReadPlan,
  { trouble }: Story,
): { readonly isCured: boolean; readonly text: string } | null {
  const failing = new Set(
    (trouble === null ? [] : badFlows(trouble)).map(({ from, address }) => `${from} ${address}`),
  );
  const isFailing = ({ from, to }: { readonly from: string; readonly to: string }): boolean =>
    failing.has(`${from} ${to}`);
  const [first, last] = [plan.phases[0], plan.phases.at(-1)].map(
    (phase) => phase?.expected.filter(isFailing) ?? [],
  );
  if (first === undefined || last === undefined || last.length === 0) return null;
  const left = last.filter(({ after }) => fails(fateOf(after))).length;
  if (left > 0) return { isCured: false, text: "That alone does not end the failure." };
  const isSeen =
    first.every(({ during }) => fails(fateOf(during))) &&
    last.every(({ after }) => fateOf(after) === "delivered");
  if (isSeen && last.length === failing.size)
    return { isCured: true, text: "It expects the flows that fail to work after it." };
  return {
    isCured: false,
    text: "It is not shown that this ends the failure.",
  };
}

function tellEffects(read: ReadPlan): readonly string[] {
  const effects = listEffects(read);
  const hosts = [...new Set(effects.flatMap((effect) => effect.hosts))];
  const [first, ...rest] = effects
    .slice(0, 4)
    .map(({ text, hosts: some }) =>
      some.length === hosts.length ? text : `${text} (${many(some.length, "host")})`,
    );
  if (first === undefined) return tellOtherHosts(read) ?? ["The plan changes nothing for good on any host."];
  const more = effects.length > rest.length + 1 ? `; and ${effects.length - rest.length - 1} more` : "";
  return [
    `The plan changes ${hosts.length <= 2 ? someOf(hosts) : many(hosts.length, "host")}: ${first}.`,
    ...(rest.length === 0 ? [] : [`Also in the plan: ${rest.join("; ")}${more}.`]),
  ];
}

/** The first sentence of each such caveat names the hosts. */
function tellOtherHosts({ plan: { caveats = [] } }: ReadPlan): readonly string[] | null {
  const told = caveats.flatMap(({ kind, message }) =>
    kind === "hosts" ? message.replace(/\. .*/, ".") : [],
  );
  return told.length === 0 ? null : [`Hosts come or go; the others stay as they are. ${told.join(" ")}`];
}

function countCaveats({ plan }: ReadPlan): string {
  const { length } = caveatLines(plan);
  return length === 0 ? "" : ` The proof leaves out ${many(length, "point")}, listed below.`;
}

function howItStands(story: Story): Answer {
  const { findings, network, trouble, states, run } = story;
  const count = (wanted: string): number => findings.filter(({ severity }) => severity === wanted).length;
  const error = findings.find(({ severity }) => severity === "error");
  const checked = `The checks find ${many(count("error"), "error")} and ${many(count("warning"), "warning")}.${error === undefined ? "" : ` The first: ${error.message}`}`;
  const lines = [
    ...(run === null ? notesOn(story, "Summary") : []),
    ...tellFlows(story),
    ...(network === null ? [] : [checked]),
    ...tellAlarms(story),
  ];
  const isOpen =
    story.diagnosis !== null || states.some(({ flows }) => flows.some(({ tone }) => tone === "open"));
  const calm = isOpen ? "open" : "good";
  return {
    label: "How the network stands",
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

function tellFindings({ plan: { findings = [] } }: ReadPlan): readonly string[] {
  const count = many(findings.length, "finding");
  return findings
    .slice(0, 1)
    .map(
      ({ message }) => `The change brings ${count}${findings.length === 1 ? "" : ", the first"}: ${message}`,
    );
}

function tellWholeFiles({ plan: { files, result } }: ReadPlan): readonly string[] {
  if (files.length === 0) return [];
  if (result !== "proved")
    return [
      `It writes no file. What differs in ${many(files.length, "file")}, such as name servers, is not judged.`,
    ];
  return [
    `It replaces ${many(files.length, "file")} whole, and only the network in ${files.length === 1 ? "it" : "them"} is judged: the diffs show the rest, such as name servers.`,
  ];
}

function ofPlan(read: ReadPlan, story: Story): readonly Answer[] {
  const { plan } = read;
  const [caveats, byHand] = [caveatLines(plan), listPersonSteps(plan)];
  const size = `${many(plan.phases.length, "phase")} on ${someOf(story.changing)}.`;
  const cure = judgeCure(read, story);
  const change = [
    ...tellEffects(read),
    ...(plan.phases.length === 0 ? [] : [size]),
    ...tellWholeFiles(read),
    ...(cure === null ? [] : [cure.text]),
  ];
  const warnings = [...warnOfCheckout(story), ...tellFindings(read)];
  const proof = [
    ...renderPlanVerdict(plan).split("\n"),
    ...warnings,
    ...caveats.slice(0, 2).map((line) => `Not covered: ${line}`),
    ...(caveats.length > 2 ? [`${many(caveats.length - 2, "more point")} below.`] : []),
    ...(byHand.length === 0 ? [] : [`A person has ${many(byHand.length, "step")} to do.`]),
  ];
  return [
    { label: "What changes", tone: "plain", lines: change },
    { label: "What is proved", tone: caveats.length + warnings.length === 0 ? "good" : "open", lines: proof },
  ];
}
