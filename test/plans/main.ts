import { existsSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { type Evaluated, evaluateAlone, isFinding, runCampaign, saveCase, shrink } from "./campaign.js";
import { caseSchema } from "./case.js";
import { type JobSettings, type Jobs, openJobs } from "./jobs.js";
import { summarise } from "./summary.js";

const USAGE = `Executes proved plans of random changes on real kernels. It needs root.

  --plans N         plans to execute (default 1000)
  --full N          how many of them with bonds or VLANs (default: a fifth)
  --seed S          default: from the clock
  --jobs J          sites at a time (default: two for each processor)
  --only KIND       only changes of this kind, or of a group: layer2, edits, harmless-edits, risky-edits; may be repeated
  --ipv6            dual-stack and IPv6-only sites, and changes that concern IPv6
  --checkout DIR    judge the planner of another built checkout
  --plan-seconds T  processor time for one plan (default 6)
  --keep DIR        where violations and safe changes without a plan are saved
  --shrink N        how many kinds of violation are shrunk to a small case (default 3)
  --replay DIR      judge a saved case, or a folder of them; no random ones without --plans
  --verbose         a line for each change
`;

const OPTIONS = {
  plans: { type: "string" },
  full: { type: "string" },
  seed: { type: "string" },
  jobs: { type: "string" },
  only: { type: "string", multiple: true },
  ipv6: { type: "boolean" },
  checkout: { type: "string" },
  "plan-seconds": { type: "string" },
  keep: { type: "string" },
  shrink: { type: "string" },
  replay: { type: "string" },
  verbose: { type: "boolean" },
  help: { type: "boolean" },
} as const;

type Prepare = (checkout: string) => Promise<Pick<JobSettings, "roots" | "collect">>;
type Settings = ReturnType<typeof readSettings>;

/** `npm run test:plans`; gives the exit code. `prepare` does what needs a built checkout. */
export async function main(args: readonly string[], prepare: Prepare): Promise<number> {
  let settings: Settings;
  try {
    settings = readSettings(args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    return 2;
  }
  if (settings.help) {
    console.log(USAGE);
    return 0;
  }
  if (process.getuid?.() !== 0) {
    console.error("The judge needs root, to make network namespaces.");
    return 1;
  }
  const jobs = openJobs({ ...settings, ...(await prepare(settings.checkout)) });
  try {
    return await evaluateAll(jobs, settings);
  } finally {
    await jobs.close();
  }
}

function readSettings(args: readonly string[]) {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const count = (
    name: "plans" | "full" | "seed" | "jobs" | "plan-seconds" | "shrink",
    otherwise: number,
  ): number => {
    const text = values[name] ?? String(otherwise);
    if (!/^\d+$/.test(text)) throw new Error(`Expected a whole number for --${name}, found \`${text}\`.`);
    return Number(text);
  };
  const plans = count("plans", values.replay === undefined ? 1000 : 0);
  const full = Math.min(plans, count("full", Math.floor(plans / 5)));
  const checkout = resolve(values.checkout ?? fileURLToPath(new URL("../..", import.meta.url)));
  if (!existsSync(join(checkout, "dist")))
    throw new Error(`${checkout} is not built: run \`npm run build\` there.`);
  return {
    ...{ checkout, plans: { own: plans - full, full }, only: values.only ?? [] },
    isOfIPv6: values.ipv6 === true,
    seed: count("seed", Date.now() % 1_000_000),
    jobs: Math.max(1, count("jobs", 2 * availableParallelism())),
    planSeconds: count("plan-seconds", 6),
    shrinks: count("shrink", 3),
    keep: resolve(values.keep ?? join(tmpdir(), "pointsman-plan-cases")),
    saved: values.replay === undefined ? [] : readSaved(values.replay),
    ...{ isVerbose: values.verbose === true, help: values.help === true },
  };
}

function readSaved(folder: string) {
  const folders = [folder, ...readdirSync(folder).map((name) => join(folder, name))];
  const saved = folders.filter((each) => existsSync(join(each, "case.json")));
  if (saved.length === 0) throw new Error(`There is no case.json in ${folder} or its folders.`);
  return saved.map((each) => ({
    name: basename(each),
    change: caseSchema.parse(JSON.parse(readFileSync(join(each, "case.json"), "utf8"))),
  }));
}

async function evaluateAll(jobs: Jobs, settings: Settings): Promise<number> {
  const { seed, plans, saved, isVerbose } = settings;
  const wanted = plans.own + plans.full;
  let executed = 0;
  const hear = (evaluated: Evaluated): void => {
    const { name, violations, isExecuted } = evaluated;
    // At once, so that an interrupted campaign leaves its findings.
    if (isFinding(evaluated)) saveCase(evaluated, join(settings.keep, name));
    if (isVerbose || violations.length > 0) console.log(describe(evaluated));
    for (const { kind, message } of violations) console.log(`    ${kind}: ${message}`);
    if (isExecuted && ++executed % 100 === 0)
      console.log(`${executed} plans executed after ${Math.round(process.uptime())} s`);
  };
  const replayed: Evaluated[] = [];
  await jobs.run(
    saved.map((each) => async (benchOf) => {
      const verdict = await evaluateAlone(each.change, benchOf);
      const { answer = verdict.answer } = each.change;
      const wrong = {
        kind: "wrong answer",
        message: `Expected ${answer}, found ${verdict.answer}.`,
        spoilsSite: false,
      };
      const evaluated = {
        ...each,
        ...verdict,
        violations: [...verdict.violations, ...(answer === verdict.answer ? [] : [wrong])],
      };
      replayed.push(evaluated);
      hear(evaluated);
    }),
  );
  if (wanted > 0) console.log(`Seed ${seed}.`);
  const random = await runCampaign(jobs, { ...settings, hear });
  const { text, shortfalls } = summarise(random);
  if (wanted > 0) console.log(`\n${text}`);
  // Some kinds never get a plan.
  const isShort =
    settings.only.length === 0
      ? random.filter(({ isExecuted }) => isExecuted).length < wanted
      : random.length === 0;
  if (isShort)
    console.log(
      random.length === 0
        ? "No change of these kinds fits the sites of this seed."
        : `Too few changes got a plan to execute ${wanted}.`,
    );
  for (const line of shortfalls) console.log(line);
  const all = [...replayed, ...random];
  await shrinkFirsts(all, jobs, settings);
  const wrong = all.filter(({ violations }) => violations.length > 0).length;
  const failed = wrong + Number(isShort) + shortfalls.length;
  console.log(`${all.length - wrong} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

function describe({ name, change, answer, isInPart, why }: Evaluated): string {
  const input = change.isFromFiles ? ", from files" : "";
  return `${name} ${change.kind} (${change.safety}${input}): ${answer} ${isInPart ? "in part" : why}`.trimEnd();
}

/** One case for each kind of violation that comes first in a plan: the others mostly follow from it. */
async function shrinkFirsts(
  all: readonly Evaluated[],
  jobs: Jobs,
  { keep, shrinks }: Settings,
): Promise<void> {
  const kindOf = ({ violations }: Evaluated): string | undefined => violations[0]?.kind;
  const firsts = all.filter(
    (each) => kindOf(each) !== undefined && all.find((other) => kindOf(other) === kindOf(each)) === each,
  );
  if (all.some(isFinding)) console.log(`The findings are in ${keep}.`);
  await jobs.run(
    firsts.slice(0, shrinks).map((evaluated) => async (benchOf) => {
      const folder = join(keep, `${evaluated.name}-shrunk`);
      saveCase(await shrink(evaluated, benchOf), folder);
      console.log(`Shrunk: npm run test:plans -- --replay ${folder}`);
    }),
  );
}
