import { grouped } from "#model/index.js";
import { hostList, table } from "#model/text/index.js";
import { orderSteps } from "#plan/file/index.js";
import { type Action, renderAction } from "#plan/steps/index.js";
import { wrap } from "./layout.js";
import type { PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";
import { commentTemporarySetting } from "./temporary-setting-text.js";
import { nameMover } from "./wiring-text.js";

/** Hosts that run exactly the same lines in one phase. */
export interface PhaseScript {
  readonly phase: number;
  readonly hosts: readonly string[];
  readonly lines: readonly string[];
  /** The addresses and interfaces in the lines, once each. */
  readonly values: readonly string[];
  /** The lines without those values. */
  readonly shape: string;
}

const VALUE = /\b\d+(?:\.\d+){3}\b|(?<=\bdev )[\w.@-]+|\b[\da-f]{1,4}(?::[\da-f]{0,4}){2,7}/g;
const MAX_OWN_VALUES = 4;

/** The commands of the phase at this index. Hosts with the same commands are one entry. `isVerbose` adds their rollback. */
export function listScripts(
  { phases, helpers }: PlanView,
  index: number,
  style: TextStyle,
  isVerbose: boolean,
): readonly PhaseScript[] {
  const own = orderSteps(phases[index]?.steps ?? [], "forward").map(({ host, forward, rollback }) => ({
    host: nameMover(host),
    lines: [
      ...forward.map((action) => `${showAction(action)}${commentTemporarySetting(action, helpers)}`),
      ...(isVerbose ? rollback.map((action) => style.faint(`rollback: ${showAction(action)}`)) : []),
    ],
  }));
  return grouped(own, ({ lines }) => lines.join("\n")).map((same) => {
    const { lines } = same[0];
    const values = [...new Set(lines.join("\n").match(VALUE))];
    const places = new Map(values.map((value, at) => [value, at]));
    const shape = lines.join("\n").replace(VALUE, (value) => `<${places.get(value)}>`);
    return { phase: index + 1, hosts: same.map(({ host }) => host), lines, values, shape };
  });
}

/** What `apply` does to a service is often the riskiest part of a plan, so it must not look like a comment. */
function showAction(action: Action): string {
  const line = renderAction(action);
  if (action.kind === "shell" && action.movesElected)
    return `${line}  # and any virtual address ahead of its own`;
  return action.kind === "service" || action.kind === "second-restart" ? `!${line.slice(1)}` : line;
}

/** The hosts of a script, and its lines below them. */
export function renderScript(
  { hosts, lines }: PhaseScript,
  style: TextStyle,
  remark = "",
): readonly string[] {
  return [
    wrap(`  ${style.bold(hostList(hosts))}${remark}`, style, 0),
    ...lines.flatMap((line) => (/^[#!]/.test(line) ? renderWords(line, style) : `    ${line}`)),
  ];
}

/** A step without a command. If it does not fit on a line, each of its actions starts a new one. */
function renderWords(line: string, style: TextStyle): readonly string[] {
  const isComment = line.startsWith("#");
  const indent = isComment ? "    # " : "      ";
  const render = (text: string): readonly string[] =>
    wrap(text, { ...style, columns: style.columns - indent.length }, 0).split("\n");
  const whole = render(line.slice(2));
  const parts =
    whole.length === 1
      ? whole
      : line
          .slice(2)
          .split(/(?<=;) /)
          .flatMap(render);
  const lines = parts.map((part, at) => `${at === 0 ? `    ${line.slice(0, 2)}` : indent}${part}`);
  return isComment ? lines : lines.map(style.yellow);
}

/** Of scripts that differ only in addresses and interfaces, the first is written out and a table gives the values of the others. */
export function renderSimilar(scripts: readonly PhaseScript[], style: TextStyle): readonly string[] {
  const hasPhases = new Set(scripts.map(({ phase }) => phase)).size > 1;
  const when = ({ phase }: PhaseScript): string => (hasPhases ? ` in phase ${phase}` : "");
  return grouped(scripts, ({ shape }) => shape).flatMap(([first, ...others]) => {
    const varies = first.values.map((value, at) => others.some(({ values }) => values[at] !== value));
    const ownValues = ({ values }: PhaseScript): readonly string[] => values.filter((_, at) => varies[at]);
    const replaced = ownValues(first);
    if (others.length === 0 || replaced.length > MAX_OWN_VALUES)
      return [first, ...others].flatMap((script) => renderScript(script, style, when(script)));
    const rows = grouped(others, ({ phase }) => phase).flatMap((same) =>
      joinRanges(same.map((script) => [hostList(script.hosts), ...ownValues(script)])).map(
        ([hosts, ...values]) => [`${hosts}${when(same[0])}`, ...values],
      ),
    );
    const instead = replaced.length === 0 ? "" : `, with their own values instead of ${replaced.join(", ")}`;
    return [
      ...renderScript(first, style),
      wrap(`  The same on these hosts${instead}:`, style),
      ...table(rows).map((line) => `    ${line}`),
    ];
  });
}

type Row = readonly string[];

/** Rows in which each column counts up or stays the same become one: "n2 to n9", "10.0.0.2 to 10.0.0.9". */
function joinRanges(rows: readonly Row[]): readonly Row[] {
  const sortKey = ([name = ""]: Row): string => name.replace(/\d+/g, (digits) => digits.padStart(12, "0"));
  const runs: Row[][] = [];
  for (const row of rows.toSorted((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))) {
    const run = runs.at(-1) ?? [];
    const follows = (cell: string, at: number): boolean =>
      countUp(cell, run.length) === row[at] || (cell === row[at] && cell === run.at(-1)?.[at]);
    const isSteady = (cell: string, at: number): boolean =>
      run.length < 2 || (cell === row[at]) === (cell === run[1]?.[at]);
    if (run[0]?.every((cell, at) => follows(cell, at) && isSteady(cell, at))) run.push(row);
    else runs.push([row]);
  }
  return runs.flatMap((run) => {
    const [first = [], last = []] = [run[0], run.at(-1)];
    return run.length < 4
      ? run
      : [first.map((cell, at) => (cell === last[at] ? cell : `${cell} to ${last[at]}`))];
  });
}

function countUp(text: string, by: number): string {
  return text.replace(/\d+$/, (digits) => String(Number(digits) + by).padStart(digits.length, "0"));
}
