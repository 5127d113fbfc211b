import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus, loadavg } from "node:os";
import { join } from "node:path";
import { ROOT } from "../repository/root.js";

/** How one job went on one site. */
export interface JobResult {
  readonly job: number;
  readonly title: string;
  readonly site: string;
  /** The Debian release, and the nodes' config formats in order. */
  readonly hosts: string;
  /** The `result` of each plan that it applied, with commas. */
  readonly plans: string;
  readonly result: "passed" | "rollback failed" | "failed";
  /** From the first `plan` to the end of `verify`. */
  readonly seconds: number | null;
}

const FILE = join(ROOT, "docs/measurements/everyday.json");
const PAGE = join(ROOT, "docs/measurements.md");
const ROWS = /(?<=\| Job \| Plans \| Seconds \|\n.*\n)(?:\|.*\n)*/;

/** Replaces the job's earlier result, in the measurements and in the manual's table. */
export function record(result: JobResult): void {
  const known: readonly JobResult[] = existsSync(FILE) ? JSON.parse(readFileSync(FILE, "utf8")).jobs : [];
  const machine = `${availableParallelism()} x ${cpus()[0]?.model}`;
  const measured = {
    ...result,
    date: new Date().toISOString().slice(0, 10),
    machine,
    load: Math.round(loadavg()[0] ?? 0),
  };
  const jobs = [
    ...known.filter(({ job, site }) => job !== result.job || site !== result.site),
    measured,
  ].sort((a, b) => a.job - b.job || b.site.localeCompare(a.site));
  writeFileSync(FILE, `${JSON.stringify({ command: "npm run test:campaign -- everyday", jobs }, null, 2)}\n`);
  writeFileSync(PAGE, readFileSync(PAGE, "utf8").replace(ROWS, jobs.map(renderRow).join("")));
}

function renderRow({ job, title, site, plans, result, seconds }: JobResult): string {
  const name = site === "office" ? title : `the same on the ${site}'s site`;
  return `| ${[job, name, plans, result === "passed" ? seconds : `**${result}**`].join(" | ")} |\n`;
}
