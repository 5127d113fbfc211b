import { groupBy, grouped } from "#model/index.js";
import { capitalize, hostList } from "#model/text/index.js";
import {
  describeDuration,
  describeRecreatedPods,
  summarizeStage,
  tellEffects,
  verdictLines,
  wordVerdict,
} from "#output/results/index.js";
import type { NamedStage, PhaseEffects } from "#plan/story/index.js";
import type { Block, StageChart, StageMark } from "../document/page.js";
import { paragraph, table, value } from "../document/words.js";
import { warnOfCheckout } from "./files.js";
import type { Story } from "./story.js";

/** With more phases, each stage is one column. */
const MAX_COLUMNS = 18;
/** With more hosts, those with the same marks share a row. */
const MAX_ROWS = 8;

/** The headline, a chart of hosts against stages, and the same stages in words. Empty if the plan has no phases. */
export function showStages(story: Story): readonly Block[] {
  const { view, stages } = story;
  if (view === null || stages.length === 0) return [];
  const [headline] = verdictLines(wordVerdict(view));
  const refusals = (view.caveats ?? []).filter(({ kind }) => kind === "runbook-only");
  const rows = stages
    .map(summarizeStage)
    .map((stage) => [stage.phases, capitalize(stage.name), stage.time, tellEffects(stage)]);
  return [
    ...[...refusals.map(({ message }) => message), ...warnOfCheckout(story)].map(paragraph),
    { ...buildChart(stages), text: headline },
    ...table(["phases", "stage", "time", "effect"], rows, rows.length),
    { kind: "aside", text: [describeDuration(view, stages), ...describeRecreatedPods(view)].join(" ") },
  ];
}

function buildChart(stages: readonly NamedStage[]): Omit<StageChart, "text"> {
  const isDetailed = stages.flatMap(({ phases }) => phases).length <= MAX_COLUMNS;
  const split = (stage: NamedStage): readonly NamedStage[] =>
    isDetailed ? stage.phases.map((phase) => ({ ...stage, phases: [phase] })) : [stage];
  const columns = stages.flatMap(split).map(({ phases }) => findMarks(phases));
  const hosts = [...new Set(columns.flatMap((marks) => [...marks.keys()]))];
  const rowOf = (host: string) => columns.map((marks) => ({ marks: marks.get(host) ?? [] }));
  const alike = grouped(hosts, (host) => (hosts.length > MAX_ROWS ? JSON.stringify(rowOf(host)) : host));
  return {
    kind: "stages",
    stages: stages.map((stage) => ({
      label: capitalize(stage.name),
      head: split(stage).map((part) => summarizeStage(part).phases),
    })),
    rows: alike.map((same) => ({ hosts: hostList(same, 3, value), cells: rowOf(same[0]) })),
  };
}

/** A restart or a stop stands for the change that it belongs to. */
function findMarks(phases: readonly PhaseEffects[]): ReadonlyMap<string, readonly StageMark[]> {
  const all = phases.flatMap(({ hosts, restarts, stopped, interruptions }) => [
    ...hosts.map((host) => ({ host, mark: "change" as const })),
    ...restarts.map(({ host }) => ({ host, mark: "restart" as const })),
    ...stopped.map((host) => ({ host, mark: "stop" as const })),
    ...interruptions.map(({ host }) => ({ host, mark: "gap" as const })),
  ]);
  const ofHosts = [...groupBy(all, ({ host }) => host)].map(([host, own]) => {
    const has = (wanted: StageMark): boolean => own.some(({ mark }) => mark === wanted);
    const work = (["stop", "restart", "change"] as const).filter(has).slice(0, 1);
    return [host, has("gap") ? [...work, "gap" as const] : work] as const;
  });
  return new Map(ofHosts);
}
