import { mapTexts, tidyText } from "./document/map-texts.js";
import type { Block, Page, PageFact, PageSection } from "./document/page.js";
import { duration, folded, headed, list, many, moment, paragraph, table, value } from "./document/words.js";
import { buildMatrix } from "./flows/build-matrix.js";
import { withoutRepeats } from "./flows/reported-flows.js";
import { describeCause, showEvidence, showFindings, showWayOut } from "./sections/cause.js";
import { describePlan, showPhases } from "./sections/change.js";
import { listEvents } from "./sections/events.js";
import { describeOutcome } from "./sections/run-outcome.js";
import { buildStory, isOutage, type Story } from "./sections/story.js";
import { answerQuestions } from "./sections/summary.js";
import { buildTimeline } from "./sections/timeline.js";
import { buildTopology } from "./sections/topology.js";
import { LESSONS, type NoteHeading } from "./subjects/parse-notes.js";
import type { Subjects } from "./subjects/subjects.js";

/** The report on its subjects. A section of which they say nothing is left out, or is a place for a person to fill. */
export function buildPage(subjects: Subjects): Page {
  const story = buildStory(subjects);
  const sections: readonly PageSection[] = [
    { label: "Summary", blocks: [{ kind: "answers", answers: answerQuestions(story) }] },
    { label: story.way === null ? "Network" : "The way of a flow that fails", blocks: buildTopology(story) },
    ...(isOutage(story) ? tellOutage(story) : tellChange(story)),
    {
      label: "Lessons",
      blocks: isOutage(story) || story.run !== null || story.notes !== null ? askLessons(story) : [],
    },
    { label: "Sources", blocks: listSources(story) },
  ];
  const page = {
    ...nameReport(story),
    facts: listFacts(story),
    sections: sections.filter(({ blocks }) => blocks.length > 0),
  };
  return mapTexts(page, tidyText);
}

function tellOutage(story: Story): readonly PageSection[] {
  const { diagnosis, findings } = story;
  const impact = written(story, "Impact", "What did users and services notice?");
  const timeline = buildTimeline(story);
  const hasTimes = (story.watch ?? story.notes?.events[0]) != null;
  const done = [
    ...noted(story, "Resolution"),
    ...headed("The way out", showWayOut(story)),
    ...headed("The run", showRun(story)),
    ...headed("The plan", showPlan(story)),
    ...headed("Flows, phase by phase", showPhases(story)),
  ];
  return [
    { label: "Impact", blocks: [...impact, ...showStates(story)] },
    {
      label: "Timeline",
      blocks: hasTimes ? timeline : [blank("When did it begin, who noticed, what was tried?"), ...timeline],
    },
    { label: "Cause", blocks: tellCause(story) },
    {
      label: "Evidence",
      blocks: [
        ...showEvidence(diagnosis),
        ...folded("What the checks find in the network", showFindings(findings)),
      ],
    },
    {
      label: "What is done about it",
      blocks: done.length > 0 ? done : [blank("What ended it, and what keeps it from coming back?")],
    },
  ];
}

/** What a person has found stands before what the diagnosis says. */
function tellCause(story: Story): readonly Block[] {
  const [own, found] = [noted(story, "Cause"), describeCause(story)];
  if (own.length > 0) return [...own, ...headed("What the diagnosis says", found)];
  if (story.diagnosis === null) return [blank("What caused it? No diagnosis was given.")];
  return story.cause === null ? [blank("What caused it?"), ...found] : found;
}

function tellChange(story: Story): readonly PageSection[] {
  const { run, plan, watch, notes } = story;
  const planned = [{ label: "The plan", blocks: showPlan(story) }];
  return [
    { label: "Flows", blocks: [...noted(story, "Impact"), ...showStates(story)] },
    { label: "Findings", blocks: [...showFindings(story.findings), ...describeCause(story)] },
    {
      label: run === null ? "What is done" : "The run",
      blocks: [...showRun(story), ...noted(story, "Resolution")],
    },
    ...(run === null ? planned : []),
    { label: "Timeline", blocks: (run ?? plan ?? watch ?? notes) === null ? [] : buildTimeline(story) },
    { label: "Flows, phase by phase", blocks: showPhases(story) },
    ...(run === null ? [] : planned),
  ];
}

function showStates({ states, hosts }: Story): readonly Block[] {
  return withoutRepeats(states).flatMap((set) => buildMatrix(set, hosts));
}

function showPlan(story: Story): readonly Block[] {
  return story.plan === null ? [] : describePlan(story.plan, story);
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
    [LESSONS.well, "What helped, and should stay?"],
    [LESSONS.wrong, "What made it worse, or slower to see?"],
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
    [run !== null, "Record of a change", "Change"],
    [plan !== null, "Change for review", "Planned change"],
    [watch !== null && network === null, "Record of a watch", "Watch"],
  ] as const;
  const [, subject, what] = kinds.find(([fits]) => fits) ?? [true, "State of a network", "Network"];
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
    Plan: plan === null ? "" : `${value(plan.plan.from)} to ${value(plan.plan.to)}`,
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
          `The plan file fits its digest, ${value(plan.plan.digest)}. The verdict is the file's own; \`pointsman prove\` proves it again.`,
        ]),
    ...(last === undefined
      ? []
      : [`The chain of the journal is whole up to entry ${last.seq}, ${value(last.hash)}.`]),
  ];
  return [
    ...table(
      ["what", "read from"],
      sources.map(({ what, path }) => [what, value(path)]),
    ),
    ...seals.map((text): Block => ({ kind: "aside", text })),
    ...folded("What the model of the network assumes", list(network?.assumptions ?? [])),
  ];
}
