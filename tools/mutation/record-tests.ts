import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { afterEach, beforeAll, expect, type RunnerTask } from "vitest";

/** Filled by the probes of script-mutants.js. */
const reached = new Set<number>();
Object.assign(globalThis, { reachedMutants: reached });

/** The probes of shell-mutants.js write to their host's /etc: the sandbox's, or a layer in a lab's directory. */
const FIND_MARKS = "find /etc /tmp -xdev -name 'reached-mutant.*' -newer /mnt/begun 2>/dev/null; :";

const HAS_PROBES = readFileSync("host/0-start.sh", "utf8").includes("reached-mutant");

let since = performance.now();
writeFileSync("/mnt/begun", "");

const file = relative(".", expect.getState().testPath ?? "");
beforeAll(() => record("", false));
afterEach(({ task }) =>
  record(nameOf(task), task.result?.state === "fail", task.result?.errors?.[0]?.message),
);

function record(name: string, hasFailed: boolean, message = ""): void {
  if (HAS_PROBES && (file.includes("host-program") || file.endsWith(".lab.test.ts"))) {
    const marks = execFileSync("sh", ["-c", FIND_MARKS], { encoding: "utf8" });
    for (const [, number] of marks.matchAll(/\.(\d+)$/gm)) reached.add(Number(number));
    writeFileSync("/mnt/begun", "");
  }
  const seconds = (performance.now() - since) / 1000;
  appendFileSync(
    "/mnt/tests.jsonl",
    `${JSON.stringify({ file, name, seconds, hasFailed, error: message.split("\n")[0], reached: [...reached] })}\n`,
  );
  reached.clear();
  since = performance.now();
}

/** As `--testNamePattern` sees it. */
function nameOf({ suite, name }: RunnerTask): string {
  return suite === undefined ? name : `${nameOf(suite)} ${name}`;
}
