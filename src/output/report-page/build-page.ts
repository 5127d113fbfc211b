import { wordVerdict } from "#output/results/index.js";
import { mapTexts, tidyText } from "./document/map-texts.js";
import type { Block, Page, PageFact, PageSection } from "./document/page.js";
import { duration, folded, headed, list, many, moment, paragraph, table, value } from "./document/words.js";
import { buildMatrix } from "./flows/build-matrix.js";
import { withoutRepeats } from "./flows/reported-flows.js";
import { showBeforeAndAfter } from "./sections/before-and-after.js";
import { describeCause, showEvidence, showFindings, showFix } from "./sections/cause.js";
import { describePlan, showChanges, showPhases } from "./sections/change.js";
import { listEvents } from "./sections/events.js";
import { describeOutcome } from "./sections/run-outcome.js";
import { showStages } from "./sections/stages.js";
import { listBadges } from "./sections/status.js";
import { buildStory, isOutage, type Story } from "./sections/story.js";
import { answerQuestions } from "./sections/summary.js";
import { buildTimeline } from "./sections/timeline.js";
import { buildTopology } from "./sections/topology.js";
import { LESSONS, type NoteHeading } from "./subjects/parse-notes.js";
import type { Subjects } from "./subjects/subjects.js";

/** Builds the report. A section without data is omitted or becomes a placeholder for the operator to fill in. */
export function buildPage(subjects: Subjects, isBrief = false): Page {
  const story = buildStory(subjects);
  const sections: readonly PageSection[] = [
    ...(isOutage(story)
      ? tellOutage(story)
      : story.run === null
        ? tellChange(story)
        : tellRun(story, isBrief)),
    {
      label: "Lessons learnt",
      blocks: isOutage(story) || story.notes !== null ? askLessons(story) : [],
    },
    // The matrices above have added their paths by now.
    { label: "Traces", blocks: story.paths.list() },
    { label: "Sources", blocks: listSources(story) },
  ];
  const reviewed = story.run === null && !isOutage(story) ? story.plan : null;
  const page = {
    ...nameReport(story),
    badges: listBadges(story),
    facts: [...(reviewed === null ? [] : wordVerdict(reviewed.plan).lines), ...listFacts(story)],
    isReview: reviewed !== null,
    sections: sections.filter(({ blocks }) => blocks.length > 0),
  };
  return mapTexts(page, tidyText);
}

function summarize(story: Story): PageSection {
  return { label: "Summary", blocks: [{ kind: "answers", answers: answerQuestions(story) }] };
}

function tellOutage(story: Story): readonly PageSection[] {
  const { diagnosis, findings } = story;
  const impact = [...written(story, "Impact", "What did users and services notice?"), ...showStates(story)];
  const timeline = buildTimeline(story);
  const hasTimes = (story.watch ?? story.notes?.events[0]) != null;
  const done = [
    ...noted(story, "Resolution"),
    ...headed("Suggested fix", showFix(story)),
    ...headed("Run", showRun(story)),
    ...headed(nameChanges(story), showChanges(story)),
    ...headed("Plan", describePlan(story)),
    ...folded("Connectivity by phase", showPhases(story)),
  ];
  return [
    summarize(story),
    showNetwork(story),
    { label: "Impact", blocks: impact },
    {
      label: "Timeline",
      blocks: hasTimes
        ? timeline
        : [blank("When did it start, who noticed, and what was tried?"), ...timeline],
    },
    { label: "Root cause", blocks: tellCause(story) },
    {
      label: "Evidence",
      blocks: [
        ...showEvidence(diagnosis),
        ...folded("Findings of `pointsman check`", showFindings(findings)),
      ],
    },
    {
      label: "Remediation",
      blocks: done.length > 0 ? done : [blank("What fixed it, and what prevents it from happening again?")],
    },
  ];
}

/** The operator's findings come before the diagnosis. */
function tellCause(story: Story): readonly Block[] {
  const [own, found] = [noted(story, "Cause"), describeCause(story)];
  if (own.length > 0) return [...own, ...headed("Diagnosis", found)];
  if (story.diagnosis === null) return [blank("What caused it? No diagnosis was given.")];
  return story.cause === null ? [blank("What caused it?"), ...found] : found;
}

/** A network, or the review of a plan. The review opens with its pictures, and folds the matrices. */
function tellChange(story: Story): readonly PageSection[] {
  const { plan, watch, notes, way, trouble } = story;
  const [ends, states] = [showBeforeAndAfter(story), showStates(story)];
  const now = plan === null || trouble !== null ? states : folded("Before the change", states);
  return [
    { label: "Stages", blocks: showStages(story) },
    { label: nameChanges(story), blocks: [...ends, ...showChanges(story, ends.length > 0)] },
    summarize(story),
    { label: "Plan", blocks: describePlan(story) },
    ...(ends.length > 0 && way === null ? [] : [showNetwork(story)]),
    { label: "Connectivity", blocks: [...noted(story, "Impact"), ...now] },
    { label: "Findings", blocks: [...showFindings(story.findings), ...describeCause(story)] },
    { label: "Remediation", blocks: noted(story, "Resolution") },
    { label: "Timeline", blocks: (watch ?? notes) === null ? [] : buildTimeline(story) },
    { label: "Connectivity by phase", blocks: folded("The pings that the proof expects", showPhases(story)) },
  ];
}

/** The changes and the gate that failed, or else the last one. Everything else is folded or left out. */
function tellRun(story: Story, isBrief: boolean): readonly PageSection[] {
  const { phases, notes } = story;
  const gate = phases.find(({ hasFailed }) => hasFailed) ?? phases.at(-1);
  const impact = showPhases({ ...story, phases: phases.filter((each) => each === gate) });
  const network = showNetwork(story);
  const details = isBrief
    ? [paragraph("For the timeline, all tests and the plan, write the report to a file with `-o`.")]
    : [
        ...folded("Timeline", [...showRun(story), ...buildTimeline(story)]),
        ...folded(network.label, network.blocks),
        ...folded("Other connectivity tests", [
          ...showPhases({ ...story, phases: phases.filter((each) => each !== gate) }),
          ...showStates(story),
        ]),
        ...folded("Findings", [...showFindings(story.findings), ...describeCause(story)]),
        ...folded("Plan", describePlan(story)),
        ...folded("Lessons learnt", notes === null ? askLessons(story) : []),
      ];
  return [
    summarize(story),
    { label: nameChanges(story), blocks: showChanges(story) },
    { label: "Impact", blocks: [...noted(story, "Impact"), ...impact] },
    { label: "Remediation", blocks: noted(story, "Resolution") },
    { label: "Details", blocks: details },
  ];
}

function nameChanges({ run }: Story): string {
  return run?.outcome?.kind === "done" ? "Changes" : "Planned changes";
}

function showNetwork(story: Story): PageSection {
  return { label: story.way === null ? "Network" : "Packet path", blocks: buildTopology(story) };
}

function showStates({ states, hosts, paths }: Story): readonly Block[] {
  return withoutRepeats(states).flatMap((set) => buildMatrix(set, hosts, paths));
}

function showRun({ run }: Story): readonly Block[] {
  if (run === null) return [];
  const { text, why } = describeOutcome(run.outcome);
  return [paragraph(`${text} ${why}`.trim())];
}

function noted({ notes }: Story, heading: NoteHeading): readonly Block[] {
  const items = notes?.items.get(heading) ?? [];
  return items.length === 1 ? items.map(paragraph) : list(items);
}

function written(story: Story, heading: NoteHeading, question: string): readonly Block[] {
  const blocks = noted(story, heading);
  return blocks.length > 0 ? blocks : [blank(question)];
}

function blank(text: string): Block {
  return { kind: "blank", text };
}

function askLessons(story: Story): readonly Block[] {
  const questions = [
    [LESSONS.well, "What helped?"],
    [LESSONS.wrong, "What made it worse, or harder to detect?"],
    [LESSONS.actions, "Who does what, and by when?"],
  ] as const;
  const asked = questions.flatMap(([heading, question]) =>
    headed(heading, written(story, heading, question)),
  );
  return [...noted(story, "Lessons"), ...asked];
}

function nameReport(story: Story): Pick<Page, "subject" | "title"> {
  const { network, plan, run, watch, notes } = story;
  const kinds = [
    [isOutage(story), "Outage report", "Outage"],
    [run !== null, "Run report", "Change"],
    [plan !== null, "Plan review", "Planned change"],
    [watch !== null && network === null, "Monitoring report", "Watch"],
  ] as const;
  const [, subject, what] = kinds.find(([fits]) => fits) ?? [true, "Network report", "Network"];
  const fleet = network?.fleet?.name || plan?.plan.fleet || run?.program.fleet || "";
  return { subject, title: notes?.title ?? (fleet === "" ? what : `${what}: ${value(fleet)}`) };
}

function listFacts(story: Story): readonly PageFact[] {
  const { hosts, plan, run } = story;
  const times = listEvents(story).flatMap(({ at }) => (typeof at === "number" ? [at] : []));
  const [first, last = 0] = [times[0], times.at(-1)];
  const facts = {
    [last === first ? "Time" : "First event"]: first === undefined ? "" : moment(first),
    "Last event": first === undefined || last === first ? "" : `${duration(last - first)} later`,
    Fleet: hosts.snapshot === null && run === null ? "" : many(hosts.names.length, "host"),
    Plan:
      plan === null || plan.plan.from === plan.plan.to
        ? ""
        : `${value(plan.plan.from)} to ${value(plan.plan.to)}`,
    Run: run === null ? "" : value(run.program.runId),
  };
  return Object.entries(facts).flatMap(([label, text]) => (text === "" ? [] : [{ label, text }]));
}

function listSources({ sources, plan, run, network }: Story): readonly Block[] {
  const last = run?.entries.at(-1);
  const seals = [
    ...(plan === null
      ? []
      : [
          `The plan file matches its digest, ${value(plan.plan.digest)}. The verdict was read from the file. Run \`pointsman prove\` to verify it.`,
        ]),
    ...(last === undefined
      ? []
      : [`The journal's hash chain is intact up to entry ${last.seq}, ${value(last.hash)}.`]),
  ];
  return [
    ...table(
      ["input", "source"],
      sources.map(({ what, path }) => [what, value(path)]),
    ),
    ...seals.map((text): Block => ({ kind: "aside", text })),
    ...folded("Assumptions of the simulation", list(network?.assumptions ?? [])),
  ];
}
