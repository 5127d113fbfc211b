import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../repository/root.js";
import type { Condition } from "./conditions.js";
import { partOf, randomSteps, wayInOf } from "./random-steps.js";
import type { JudgedStep, SequenceSettings } from "./run-sequence.js";
import { shrinkSteps } from "./shrink.js";
import { type Sequence, sequenceSchema } from "./steps.js";
import { summarise } from "./summary.js";

const USAGE = `Does random jobs on untidy booted hosts, and checks the hosts after each step. It needs root.

  --seed S            default: from the clock
  --jobs N            jobs and rollbacks (default 20)
  --part I/N          do only the I-th of N equal parts of these steps, on a site of its own
  --minutes M         start no step after this time (default 25)
  --sudo              log in as a user with passwordless sudo
  --way-in WAY        direct, jump or node (default: from the seed)
  --suite NAME        the Debian release: bookworm or trixie (default: POINTSMAN_LAB_SUITE, or bookworm)
  --checkout DIR      judge the program of another built checkout
  --shrink-minutes M  start no try at a smaller case after this time (default 10)
  --keep DIR          where logs and cases are saved
  --replay FILE       run a saved case instead of random steps
  --list              print the steps as a case, and run nothing
`;

const OPTIONS = {
  seed: { type: "string", default: String(Date.now() % 1_000_000) },
  jobs: { type: "string", default: "20" },
  part: { type: "string", default: "1/1" },
  minutes: { type: "string", default: "25" },
  sudo: { type: "boolean", default: false },
  "way-in": { type: "string" },
  suite: { type: "string", default: process.env["POINTSMAN_LAB_SUITE"] ?? "bookworm" },
  checkout: { type: "string", default: ROOT },
  "shrink-minutes": { type: "string", default: "10" },
  keep: { type: "string", default: join(tmpdir(), "pointsman-sequences") },
  replay: { type: "string" },
  list: { type: "boolean" },
  help: { type: "boolean" },
} as const;

type Settings = ReturnType<typeof readSettings>;

/** `npm run test:sequences`; gives the exit code. Aborting the signal removes the site. */
export async function main(args: readonly string[], signal: AbortSignal): Promise<number> {
  let settings: Settings;
  try {
    settings = readSettings(args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    return 2;
  }
  if (settings.help === true || settings.list === true) {
    console.log(settings.help === true ? USAGE : renderCase(settings.sequence));
    return 0;
  }
  // The lab reads this once, when it is imported.
  process.env["POINTSMAN_LAB_SUITE"] = settings.sequence.suite;
  mkdirSync(settings.keep, { recursive: true });
  const { text, passes } = summarise(await runOnSites(settings, signal));
  console.log(text);
  if (signal.aborted) return 130;
  return passes ? 0 : 1;
}

/** Runs the steps. Whenever one ends its site, the rest go to a new one. */
async function runOnSites(settings: Settings, signal: AbortSignal): Promise<readonly JudgedStep[]> {
  const goesOn = within(settings.minutes, signal);
  const all: JudgedStep[] = [];
  const cases: SavedCase[] = [];
  let { steps } = settings.sequence;
  for (let site = 1; steps.length > 0 && goesOn(); site += 1) {
    const name = site === 1 ? settings.name : `${settings.name}-site-${site}`;
    const log = join(settings.keep, `${name}.log`);
    console.log(`Running ${name}. Each command and its output goes to ${log}.`);
    const sequence = { ...settings.sequence, steps };
    const judged = await run(sequence, {
      checkout: settings.checkout,
      log,
      goesOn,
      say: console.log,
      signal,
    });
    const last = judged.at(-1);
    steps = last === undefined ? [] : steps.slice(last.index + 1);
    all.push(...judged);
    cases.push(...judged.flatMap((step) => saveCase(sequence, step, join(settings.keep, name))));
  }
  const [first] = cases;
  if (first !== undefined && settings.shrinkMinutes > 0) await shrinkCase(first, settings, signal);
  return all;
}

function readSettings(args: readonly string[]) {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const count = (name: "seed" | "jobs" | "minutes" | "shrink-minutes"): number => {
    const text = values[name];
    if (!/^\d+$/.test(text)) throw new Error(`Expected a whole number for --${name}, found \`${text}\`.`);
    return Number(text);
  };
  const [, part = 0, parts = 0] = /^(\d+)\/(\d+)$/.exec(values.part)?.map(Number) ?? [];
  if (part < 1 || part > parts)
    throw new Error(`Expected a part such as 2/5 for --part, found \`${values.part}\`.`);
  const drawn = () => ({
    suite: values.suite,
    hasSudo: values.sudo,
    wayIn: values["way-in"] ?? wayInOf(count("seed") + part - 1),
    hasBranch: true,
    steps: partOf(randomSteps(count("seed"), count("jobs")), part, parts),
  });
  const sequence = sequenceSchema.parse(
    values.replay === undefined ? drawn() : JSON.parse(readFileSync(values.replay, "utf8")),
  );
  return {
    ...values,
    sequence,
    name:
      values.replay === undefined
        ? `seed-${values.seed}${parts > 1 ? `-part-${part}` : ""}`
        : `replay-${basename(values.replay, ".json")}`,
    checkout: resolve(values.checkout),
    minutes: count("minutes"),
    shrinkMinutes: count("shrink-minutes"),
  };
}

async function run(sequence: Sequence, settings: SequenceSettings): Promise<readonly JudgedStep[]> {
  const { runSequence } = await import("./run-sequence.js");
  return runSequence(sequence, settings);
}

function within(minutes: number, signal: AbortSignal): () => boolean {
  const end = performance.now() + minutes * 60_000;
  return () => !signal.aborted && performance.now() < end;
}

/** The steps up to one that has violated a condition. */
interface SavedCase {
  readonly path: string;
  readonly sequence: Sequence;
  readonly condition: Condition;
}

/** Saves none for a step without a violation. */
function saveCase(whole: Sequence, { index, violations }: JudgedStep, stem: string): readonly SavedCase[] {
  const condition = violations[0]?.condition;
  if (condition === undefined) return [];
  const path = `${stem}-step-${index + 1}.json`;
  const sequence = { ...whole, steps: whole.steps.slice(0, index + 1) };
  writeFileSync(path, renderCase(sequence));
  console.log(`To repeat the violation of step ${index + 1} (${condition}), pass \`--replay ${path}\`.`);
  return [{ path, sequence, condition }];
}

/** Saves the case again whenever fewer steps violate the same condition. */
async function shrinkCase(
  { path, sequence, condition }: SavedCase,
  settings: Settings,
  signal: AbortSignal,
): Promise<void> {
  const { checkout, keep, name } = settings;
  const fails = async (steps: Sequence["steps"]): Promise<boolean> => {
    const log = join(keep, `${name}-shrinking.log`);
    const again = await run(
      { ...sequence, steps },
      { checkout, log, goesOn: () => true, say: () => {}, signal },
    );
    const isSame =
      again
        .find(({ index }) => index === steps.length - 1)
        ?.violations.some((found) => found.condition === condition) ?? false;
    if (isSame) writeFileSync(path, renderCase({ ...sequence, steps }));
    return isSame;
  };
  const steps = await shrinkSteps(sequence.steps, fails, within(settings.shrinkMinutes, signal));
  console.log(`The case ${path} now has ${steps.length} steps.`);
}

function renderCase({ suite, hasSudo, wayIn, hasBranch, steps }: Sequence): string {
  const lines = steps.map((step) => `    ${JSON.stringify(step)}`).join(",\n");
  return `{\n  "suite": ${JSON.stringify(suite)},\n  "hasSudo": ${hasSudo},\n  "wayIn": "${wayIn}",\n  "hasBranch": ${hasBranch},\n  "steps": [\n${lines}\n  ]\n}\n`;
}
