import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../repository/root.js";
import { randomSteps, wayInOf } from "./random-steps.js";
import type { JudgedStep, SequenceSettings } from "./run-sequence.js";
import { shrinkSteps } from "./shrink.js";
import { type Sequence, sequenceSchema } from "./steps.js";
import { summarise } from "./summary.js";

const USAGE = `Does random jobs on untidy booted hosts, and checks the hosts after each step. It needs root.

  --seed S            default: from the clock
  --jobs N            jobs and rollbacks (default 20)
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
  const log = join(settings.keep, `${settings.name}.log`);
  console.log(`Running ${settings.name}. Each command and its output goes to ${log}.`);
  const judged = await run(settings.sequence, {
    checkout: settings.checkout,
    log,
    goesOn: within(settings.minutes, signal),
    say: console.log,
    signal,
  });
  const { text, passes } = summarise(judged);
  console.log(text);
  await saveCase(judged, settings, signal);
  if (signal.aborted) return 130;
  return passes ? 0 : 1;
}

function readSettings(args: readonly string[]) {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const count = (name: "seed" | "jobs" | "minutes" | "shrink-minutes"): number => {
    const text = values[name];
    if (!/^\d+$/.test(text)) throw new Error(`Expected a whole number for --${name}, found \`${text}\`.`);
    return Number(text);
  };
  const drawn = () => ({
    suite: values.suite,
    hasSudo: values.sudo,
    wayIn: values["way-in"] ?? wayInOf(count("seed")),
    steps: randomSteps(count("seed"), count("jobs")),
  });
  const sequence = sequenceSchema.parse(
    values.replay === undefined ? drawn() : JSON.parse(readFileSync(values.replay, "utf8")),
  );
  return {
    ...values,
    sequence,
    name: values.replay === undefined ? `seed-${values.seed}` : `replay-${basename(values.replay, ".json")}`,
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

/** Saves the steps up to the first violation, and again whenever fewer steps violate the same condition. */
async function saveCase(
  judged: readonly JudgedStep[],
  settings: Settings,
  signal: AbortSignal,
): Promise<void> {
  const last = judged.findIndex(({ violations }) => violations.length > 0);
  const condition = judged[last]?.violations[0]?.condition;
  if (condition === undefined) return;
  const { sequence, checkout, keep, name } = settings;
  const path = join(keep, `${name}.json`);
  const first = sequence.steps.slice(0, last + 1);
  writeFileSync(path, renderCase({ ...sequence, steps: first }));
  const fails = async (steps: Sequence["steps"]): Promise<boolean> => {
    const log = join(keep, `${name}-shrinking.log`);
    const again = await run(
      { ...sequence, steps },
      { checkout, log, goesOn: () => true, say: () => {}, signal },
    );
    const isSame =
      again[steps.length - 1]?.violations.some((found) => found.condition === condition) ?? false;
    if (isSame) writeFileSync(path, renderCase({ ...sequence, steps }));
    return isSame;
  };
  const steps = await shrinkSteps(first, fails, within(settings.shrinkMinutes, signal));
  console.log(
    `The first violation (${condition}) has a case of ${steps.length} steps. Pass \`--replay ${path}\`.`,
  );
}

function renderCase({ suite, hasSudo, wayIn, steps }: Sequence): string {
  const lines = steps.map((step) => `    ${JSON.stringify(step)}`).join(",\n");
  return `{\n  "suite": ${JSON.stringify(suite)},\n  "hasSudo": ${hasSudo},\n  "wayIn": "${wayIn}",\n  "steps": [\n${lines}\n  ]\n}\n`;
}
