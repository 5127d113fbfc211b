import { readFileSync, writeFileSync } from "node:fs";
import { oneLine } from "#model/text/index.js";
import type { Bench } from "./bench.js";
import { wholeOf } from "./evaluate.js";
import { numberOf, resumeAndEvaluate, since, type Trial } from "./faults.js";
import type { Work } from "./floor.js";

/** A journal that is not as its controller left it. */
export interface Damage {
  readonly what: string;
  /** Returns the damaged journal text. */
  readonly done: (lines: readonly string[]) => string;
  /** What `resume` must say; it must change nothing. */
  readonly said: RegExp;
  readonly code: number;
}

const ALTERED = 7;

const text = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

function edited(lines: readonly string[], number: number, edit: (line: string) => string): string {
  return text(lines.map((line, index) => (index === number - 1 ? edit(line) : line)));
}

/** Damage to the journal of a one-phase run interrupted after its hosts applied the change; each with the entry that must be reported. */
export const DAMAGES: readonly Damage[] = [
  {
    what: "torn in the middle of its last line",
    done: (lines) => text(lines).slice(0, -20),
    said: /Entry \d+: the line is incomplete/,
    code: ALTERED,
  },
  {
    what: "a letter is another one",
    done: (lines) =>
      edited(lines, 9, (line) => line.replace('"what":"health-before"', '"what":"health-behind"')),
    said: /Entry 9: expected `hash`.*The line was edited/,
    code: ALTERED,
  },
  {
    what: "a number is another one",
    done: (lines) =>
      edited(lines, 1, (line) => line.replace(/"deadlineSeconds":\d+/, '"deadlineSeconds":9000')),
    said: /Entry 1: expected `hash`/,
    code: ALTERED,
  },
  {
    what: "two lines have changed places",
    done: (lines) => text([...lines.slice(0, 10), lines[11] ?? "", lines[10] ?? "", ...lines.slice(12)]),
    said: /Entry 11: expected `seq` 11, found 12\./,
    code: ALTERED,
  },
  {
    what: "a line is missing in the middle",
    done: (lines) => text([...lines.slice(0, 7), ...lines.slice(8)]),
    said: /Entry 8: expected `seq` 8, found 9\./,
    code: ALTERED,
  },
  {
    what: "the beginning is missing",
    done: (lines) => text(lines.slice(1)),
    said: /Entry 1: expected `seq` 1, found 2\./,
    code: ALTERED,
  },
  {
    what: "a line is there twice",
    done: (lines) => text([...lines.slice(0, 12), lines[11] ?? "", ...lines.slice(12)]),
    said: /Entry 13: the line is a duplicate of entry 12\./,
    code: ALTERED,
  },
  {
    what: "no line of it is JSON any more",
    done: (lines) => edited(lines, 5, () => "gone"),
    said: /Entry 5: the line is not a JSON object: `gone/,
    code: ALTERED,
  },
  {
    what: "it is empty",
    done: () => "",
    said: /the journal is empty/,
    code: ALTERED,
  },
];

/** A run is interrupted and its journal damaged; `resume` refuses it and changes nothing. The original journal is then resumed. */
export function damagedJournal({ what, done, said, code }: Damage): Work<Trial> {
  return async (bench, known) => {
    await bench.apply({ kill: { entry: numberOf(known, "switched"), when: "after" } });
    const begun = performance.now();
    const file = bench.journalFile();
    const whole = readFileSync(file, "utf8");
    const damaged = done(whole.split("\n").slice(0, -1));
    writeFileSync(file, damaged);
    const before = await records(bench);
    const answer = await bench.say("resume", bench.reachOptions);
    const problems = [
      ...(answer.code === code ? [] : [`exit code ${answer.code}, expected ${code}`]),
      ...(said.test(oneLine(answer.text)) ? [] : [`said ${answer.text}`]),
      ...(readFileSync(file, "utf8") === damaged ? [] : ["the journal was written to"]),
      ...((await records(bench)) === before ? [] : ["hosts were told something"]),
    ];
    writeFileSync(file, whole);
    const resumed = await resumeAndEvaluate(bench, known);
    return {
      what: `${known.fleet.name}: a journal, ${what}`,
      problems: [...problems, ...resumed.problems],
      whole: wholeOf(await bench.standing(known.ends)),
      seconds: since(begun),
    };
  };
}

/** State of each record of each host, without the time that is left. */
async function records(bench: Bench): Promise<string> {
  const all = await Promise.all(bench.fleet.hosts.map((host) => bench.statusOf(host)));
  return all.map((status) => status.replace(/^uptime .*$/gm, "").replace(/ left \S+/g, "")).join("\n");
}
