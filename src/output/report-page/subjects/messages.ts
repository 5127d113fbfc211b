import type { z } from "zod";
import { type Failure, fails } from "#model/index.js";
import { value } from "../document/words.js";

interface Headings {
  readonly written: string | undefined;
  readonly known: readonly string[];
}

const MAX_SLIPS = 50;

/** What can be wrong with the files of a report. */
export const say = {
  noDiagnosis: fails("unreadable", (path: string, found: string) => ({
    message: `Expected the JSON of a diagnosis, found ${found}.`,
    where: path,
    hint: "Write it with `pointsman diagnose ... --json -o FILE`.",
  })),
  noEvent: fails("unreadable", (path: string, line: number, found: string) => ({
    message: `Expected an event of a watch on each line, found ${found}.`,
    where: `${path}:${line}`,
    hint: "Name the file with the events of `pointsman watch`, one JSON object on each line.",
  })),
  unknownHeading: fails("unreadable", (path: string, line: number, { written, known }: Headings) => ({
    message: `Expected a known heading of notes above this text, found ${written === undefined ? "none" : value(written)}.`,
    where: `${path}:${line}`,
    hint: `Put text below one of ${known.map((heading) => `\`## ${heading}\``).join(", ")}.`,
  })),
  slips: (first: Failure, others: readonly Failure[]): Failure => ({
    ...first,
    hint: [...new Set([first, ...others].map(({ hint }) => hint))].join(" "),
    more: others.slice(0, MAX_SLIPS).map(({ where, message }) => `${where}: ${message}`),
  }),
  notUnicode: fails("unreadable", (path: string, line: number) => ({
    message: "Expected text in UTF-8, found a character of another encoding.",
    where: `${path}:${line}`,
    hint: "Save the file as UTF-8.",
  })),
  noTime: fails("unreadable", (path: string, line: number) => ({
    message: "Expected a day, a time and its zone at the start of the line, found none.",
    where: `${path}:${line}`,
    hint: "Write a time as `- 2026-11-23 03:15 +01:00 what happened`, or with `UTC` for the zone.",
  })),
  /** The first thing that a schema has against a document. */
  misfit: ({ issues: [issue] }: z.ZodError): string => {
    const what = (issue?.message ?? "").replace(/^Invalid input: /, "");
    const place = issue?.path.map(String).join(".") ?? "";
    return place === "" ? `JSON of another form (${what})` : `at \`${place}\`: ${what}`;
  },
};
