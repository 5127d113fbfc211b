import { rmSync } from "node:fs";
import { type RandomSource, randomSource } from "../lab/random-source.js";
import { type Case, hasBondsOrVlans, hasKnownOrder } from "./case.js";
import { openSite, readFiles, type Verdict, writeFiles } from "./evaluate.js";
import { withRoutedIPv6 } from "./ipv6-site.js";
import type { BenchOf, Jobs } from "./jobs.js";
import { isEdit, randomChanges, randomEdits } from "./random-changes.js";
import { randomSite } from "./random-site.js";
import { shrinkCase } from "./shrink.js";
import type { Files } from "./site-files.js";
import { randomSurroundedSite } from "./surroundings.js";

/** A case and its outcome. */
interface Tried extends Verdict {
  readonly change: Case;
  /** For cases worth inspecting: the planner's input and answer. */
  readonly files: Files;
}

/** The same with its name: the seed, the site's number and its own. */
export interface Evaluated extends Tried {
  readonly name: string;
}

export interface CampaignSettings {
  readonly seed: number;
  /** Plans to execute under this machine's kernel, and under the full one. */
  readonly plans: { readonly own: number; readonly full: number };
  readonly only: readonly string[];
  readonly isOfIPv6: boolean;
  readonly hear: (evaluated: Evaluated) => void;
}

/** A cold start and a snapshot take as long as several plans, and under the full kernel as a dozen. */
const PLANS_OF_SITE = { own: 10, full: 20 };
/** Sites that fall short of their plans are made up for in further rounds; a planner that refuses everything still ends. */
const ROUNDS = 6;
const SHRINK_TRIES = 16;

/** Checks random cases until enough plans have run. The cases depend on the seed and the counts, not on jobs or timing. */
export async function runCampaign(
  jobs: Jobs,
  { seed, plans, only, isOfIPv6, hear }: CampaignSettings,
): Promise<readonly Evaluated[]> {
  const all: Evaluated[] = [];
  const executed = { own: 0, full: 0 };
  const sites = { own: 0, full: 0 };
  const task = (kernel: "own" | "full", quota: number) => {
    const number = 2 * sites[kernel]++ + (kernel === "full" ? 1 : 0);
    return async (benchOf: BenchOf): Promise<void> => {
      const random = randomSource(Math.imul(seed, 1_000_003) + number * 7919);
      const { site, changes } = randomCases(number, random, { only, isOfIPv6 });
      const evaluator = evaluateOn(site, benchOf);
      let [place, left] = [0, quota];
      for (const change of changes) {
        const evaluated = { name: `${seed}-${number}-${place++}`, ...(await evaluator(change)) };
        all.push(evaluated);
        hear(evaluated);
        if (evaluated.isExecuted) executed[kernel]++;
        if (evaluated.answer === "error" || (evaluated.isExecuted && --left === 0)) return;
      }
    };
  };
  const tasksFor = (kernel: "own" | "full") => {
    const [missing, size] = [plans[kernel] - executed[kernel], PLANS_OF_SITE[kernel]];
    return Array.from({ length: Math.ceil(missing / size) }, (_, index) =>
      task(kernel, Math.min(size, missing - index * size)),
    );
  };
  for (let round = 0; round < ROUNDS; round++) await jobs.run([...tasksFor("full"), ...tasksFor("own")]);
  return all.sort((left, right) => left.name.localeCompare(right.name, "en", { numeric: true }));
}

/** Sites with odd numbers need the full kernel. Of either sort, two in five have surroundings and get edits. */
function randomCases(
  number: number,
  random: RandomSource,
  { only, isOfIPv6 }: Pick<CampaignSettings, "only" | "isOfIPv6">,
): { site: Case["before"]; changes: Iterable<Case> } {
  const isFull = number % 2 === 1;
  const isTurnOfEdits = [1, 3].includes(Math.floor(number / 2) % 5);
  const wantsEdits = !isOfIPv6 && (only.length === 0 || only.some(isEdit));
  const wantsOthers = only.length === 0 || !only.every(isEdit);
  if (wantsEdits && (isTurnOfEdits || !wantsOthers)) {
    const site = randomSurroundedSite(random, isFull);
    return { site, changes: randomEdits(site, random, only) };
  }
  const plain = randomSite(random, isFull);
  const site = isOfIPv6 ? withRoutedIPv6(plain, random) : plain;
  return { site, changes: randomChanges(site, random, only, isOfIPv6) };
}

/** Checks one case on its own site. */
export function evaluateAlone(change: Case, benchOf: BenchOf): Promise<Tried> {
  return evaluateOn(change.before, () => benchOf(needsFullKernel(change)))(change);
}

/** The smallest case that still shows the first violation of this one. */
export async function shrink(start: Tried, benchOf: BenchOf): Promise<Tried> {
  let smallest = start;
  const stillShows = async (smaller: Case): Promise<boolean> => {
    const tried = await evaluateAlone(smaller, benchOf);
    if (tried.violations.some(({ kind }) => kind === start.violations[0]?.kind)) smallest = tried;
    return smallest === tried;
  };
  await shrinkCase(start.change, stillShows, SHRINK_TRIES);
  return smallest;
}

export function saveCase({ change, violations, files }: Tried, folder: string): void {
  const lines = violations.map(({ kind, message }) => `- ${kind}: ${message}\n`);
  rmSync(folder, { recursive: true, force: true });
  writeFiles(folder, {
    ...files,
    "case.json": `${JSON.stringify(change)}\n`,
    "case.md": `# ${change.kind}\n\n${lines.join("")}`,
  });
}

/** A violation, or a safe change without a plan. */
export function isFinding({ violations, change, isExecuted }: Omit<Tried, "files">): boolean {
  return violations.length > 0 || (hasKnownOrder(change) && !isExecuted);
}

export function needsFullKernel({ before, after }: Case): boolean {
  return hasBondsOrVlans(before) || hasBondsOrVlans(after);
}

/** A failure of the checker itself is also a violation: it must not pass silently. */
function evaluateOn(site: Case["before"], benchOf: BenchOf): (change: Case) => Promise<Tried> {
  let opened: ReturnType<typeof openSite> | undefined;
  return async (change) => {
    try {
      const bench = benchOf(hasBondsOrVlans(site));
      opened ??= openSite(site, bench);
      const verdict = await (await opened)(change);
      return { ...verdict, change, files: isFinding({ ...verdict, change }) ? readFiles(bench.folder) : {} };
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      return {
        change,
        files: {},
        answer: "error",
        why: message,
        isExecuted: false,
        violations: [{ kind: "the judge fails", message, spoilsSite: true }],
      };
    }
  };
}
