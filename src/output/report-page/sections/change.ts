import { capitalize } from "#model/text/index.js";
import {
  CAVEATS_ARE,
  caveatLines,
  describeTemporarySetting,
  FINDINGS_ARE,
  findingLines,
  listManualSteps,
  listPlanChanges,
  listScripts,
  listSwitchSteps,
  PLAIN,
  type PlanView,
  renderPlanVerdict,
} from "#output/results/index.js";
import type { Block } from "../document/page.js";
import {
  commands,
  folded,
  headed,
  leftOut,
  list,
  many,
  number,
  paragraph,
  someOf,
} from "../document/words.js";
import { buildMatrix } from "../flows/build-matrix.js";
import { showFiles, showGuarded, showHolders, warnOfCheckout } from "./files.js";
import { isOutage, type Story } from "./story.js";

const MAX_PHASES = 8;
const MAX_NAMED = 30;

/** With more hosts than this, addresses are shown by their subnet. */
const MAX_HOSTS = 24;
/** The report on a run folds the rest, to fit two screens. */
const MAX_ROWS_OF_RUN = 6;
const MAX_ROWS = 100;

/** Each host before and after the plan. Hosts with the same change share a row, and below a picture so do the addresses of a subnet. */
export function showChanges({ view, run }: Story, isDrawn = false): readonly Block[] {
  const open = run === null ? MAX_ROWS : MAX_ROWS_OF_RUN;
  const rows = (view === null ? [] : listPlanChanges(view, isDrawn ? undefined : MAX_HOSTS)).flatMap(
    ({ hosts, changes }) =>
      changes.map(({ subject, before, after, interfaces }) => ({
        hosts: someOf(hosts, 8),
        text: `${subject}${interfaces.length === 0 ? "" : ` on ${someOf(interfaces, 2)}`}`,
        before,
        after,
      })),
  );
  const show = (some: typeof rows): readonly Block[] =>
    some.length === 0 ? [] : [{ kind: "changes", rows: some }];
  return [
    ...show(rows.slice(0, open)),
    ...folded(many(Math.min(rows.length, MAX_ROWS) - open, "more change"), show(rows.slice(open, MAX_ROWS))),
    ...leftOut(rows.length - MAX_ROWS, "change"),
  ];
}

/** What a plan guarantees, with its commands and files. */
export function describePlan(story: Story): readonly Block[] {
  const { view } = story;
  if (story.plan === null || view === null) return [];
  const { plan } = story.plan;
  const isInSummary = story.run === null && !isOutage(story);
  return [
    ...(isInSummary ? [] : [...renderPlanVerdict(plan).split("\n"), ...warnOfCheckout(story)].map(paragraph)),
    ...headed(CAVEATS_ARE, list(caveatLines(plan))),
    ...headed(FINDINGS_ARE, list(findingLines(plan))),
    ...headed("At the switch", list(listSwitchSteps(view, true))),
    ...headed("Manual steps", list(listManualSteps(view))),
    ...headed("Commands", [
      ...listCommands(view, story),
      ...showHolders(view, story),
      ...showGuarded(plan, story),
    ]),
    ...folded("Temporary settings, removed at the end", list(plan.helpers.map(describeTemporarySetting))),
    ...showFiles(plan, story),
    ...folded("Assumptions of the proof", list(plan.assumptions)),
  ];
}

/** Every command of the proved phases with its rollback, in one fold for each stage. */
function listCommands(view: PlanView, { stages }: Story): readonly Block[] {
  return stages.flatMap(({ name, phases }) => {
    const proved = phases.filter(({ guarded }) => guarded.length === 0);
    return folded(
      capitalize(name),
      proved.flatMap(({ number }) => showPhase(view, number)),
    );
  });
}

function showPhase(view: PlanView, phase: number): readonly Block[] {
  const { steps = [], proof } = view.phases[phase - 1] ?? {};
  const order = steps.length > 1 ? `${many(steps.length, "host")}, in any order; ` : "";
  return [
    { kind: "aside", text: `Phase ${phase}: ${order}${countStates(proof?.states ?? "0")} proved` },
    ...listScripts(view, phase - 1, PLAIN, true).flatMap(({ hosts, lines }) => [
      paragraph(`On ${someOf(hosts, MAX_NAMED)}:`),
      commands(lines),
    ]),
  ];
}

function countStates(states: string): string {
  if (states.length > 12) return `more than 10^${states.length - 1} states`;
  return `${number(BigInt(states))} state${states === "1" ? "" : "s"}`;
}

/** The matrix for each phase. If there are many, shows only the first, the last and those with a failed gate. */
export function showPhases({ phases, hosts, paths }: Story): readonly Block[] {
  const ranked = [...phases.filter(({ hasFailed }) => hasFailed), ...phases.slice(-1), ...phases];
  const shown = new Set([...new Set(ranked)].slice(0, MAX_PHASES));
  const hidden = phases.reduce((sum, each) => sum + (shown.has(each) ? 0 : each.last - each.first + 1), 0);
  return [
    ...phases.flatMap((each) => (shown.has(each) ? buildMatrix(each.open(), hosts, paths) : [])),
    ...leftOut(hidden, "phase"),
  ];
}
