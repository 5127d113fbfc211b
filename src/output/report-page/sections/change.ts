import {
  CAVEATS_ARE,
  caveatLines,
  describeHelper,
  FINDINGS_ARE,
  findingLines,
  listPersonSteps,
  nameMover,
  type PlanView,
  renderPlanVerdict,
  viewPlan,
} from "#output/results/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { replayPlan } from "#plan/file/index.js";
import { renderAction } from "#plan/steps/index.js";
import type { Block } from "../document/page.js";
import {
  folded,
  headed,
  leftOut,
  list,
  many,
  number,
  paragraph,
  sentence,
  someOf,
  table,
  value,
} from "../document/words.js";
import { buildMatrix } from "../flows/build-matrix.js";
import { showFiles, warnOfCheckout } from "./files.js";
import { listEffects } from "./plan-effects.js";
import type { Story } from "./story.js";

const MAX_PHASES = 8;
const MAX_STEPS = 4;

/** What a plan changes and promises, with its commands. */
export function describePlan(read: ReadPlan, story: Story): readonly Block[] {
  const { plan } = read;
  const view = viewPlan(plan, replayPlan(read));
  const effects = listEffects(read).map(({ text, hosts }) => [sentence(text).slice(0, -1), someOf(hosts)]);
  return [
    paragraph(renderPlanVerdict(plan)),
    ...warnOfCheckout(story).map(paragraph),
    ...table(["what changes", "on"], effects),
    ...headed(CAVEATS_ARE, list(caveatLines(plan))),
    ...headed(FINDINGS_ARE, list(findingLines(plan))),
    ...headed("Steps of a person", list(listPersonSteps(view))),
    ...listCommands(view),
    ...folded("Helper stages, which are taken back at the end", list(plan.helpers.map(describeHelper))),
    ...showFiles(plan, story),
    ...folded("What the proof assumes", list(plan.assumptions)),
  ];
}

function listCommands({ phases }: PlanView): readonly Block[] {
  const shown = phases.slice(0, MAX_PHASES).flatMap(({ steps, proof }, place) => {
    const title = `Commands of phase ${place + 1}: ${steps.length === 1 ? value(nameMover(steps[0]?.host ?? "")) : `${many(steps.length, "host")}, in any order`}; ${countStates(proof.states)} proved`;
    const blocks = steps.slice(0, MAX_STEPS).flatMap(({ host, forward, rollback }) => {
      const back = rollback.map((action) => `# back: ${renderAction(action)}`);
      const commands = list([...forward.map(renderAction), ...back], "code");
      return [paragraph(`On ${value(nameMover(host))}:`), ...commands];
    });
    return folded(title, [...blocks, ...leftOut(steps.length - MAX_STEPS, "host")]);
  });
  const rest = `The commands of ${many(phases.length - MAX_PHASES, "more phase")} are not shown; \`pointsman show\` prints all.`;
  return phases.length > MAX_PHASES ? [...shown, { kind: "aside", text: rest }] : shown;
}

function countStates(states: string): string {
  if (states.length > 12) return `more than 10^${states.length - 1} states`;
  return `${number(BigInt(states))} state${states === "1" ? "" : "s"}`;
}

/** The matrix phase by phase. Of many, those with a failed gate stay, and the first and the last. */
export function showPhases({ phases, hosts }: Story): readonly Block[] {
  const ranked = [...phases.filter(({ hasFailed }) => hasFailed), ...phases.slice(-1), ...phases];
  const shown = new Set([...new Set(ranked)].slice(0, MAX_PHASES));
  const hidden = phases.reduce((sum, each) => sum + (shown.has(each) ? 0 : each.last - each.first + 1), 0);
  return [
    ...phases.flatMap((each) => (shown.has(each) ? buildMatrix(each.open(), hosts) : [])),
    ...leftOut(hidden, "phase"),
  ];
}
