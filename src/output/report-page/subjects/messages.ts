import type { z } from "zod";
import { type Failure, failure } from "#model/index.js";
import { value } from "../document/words.js";

interface Headings {
  readonly written: string | undefined;
  readonly known: readonly string[];
}

const MAX_SLIPS = 50;

/** The first thing that a schema has against a document. */
export function describeMisfit({ issues: [issue] }: z.ZodError): string {
  const what = (issue?.message ?? "").replace(/^Invalid input: /, "");
  const place = issue?.path.map(String).join(".") ?? "";
  return place === "" ? `JSON of another form (${what})` : `at \`${place}\`: ${what}`;
}

/** What can be wrong with the files of a report. */
export const say = {
  noDiagnosis: (path: string, found: string): Failure =>
    failure("unreadable", `Expected the JSON of a diagnosis, found ${found}.`, {
      where: path,
      hint: "Write it with `pointsman diagnose ... --json -o FILE`.",
    }),
  noEvent: (path: string, line: number, found: string): Failure =>
    failure("unreadable", `Expected an event of a watch on each line, found ${found}.`, {
      where: `${path}:${line}`,
      hint: "Name the file with the events of `pointsman watch`, one JSON object on each line.",
    }),
  unknownHeading: (path: string, line: number, { written, known }: Headings): Failure =>
    failure(
      "unreadable",
      `Expected a known heading of notes above this text, found ${written === undefined ? "none" : value(written)}.`,
      {
        where: `${path}:${line}`,
        hint: `Put text below one of ${known.map((heading) => `\`## ${heading}\``).join(", ")}.`,
      },
    ),
  slips: (first: Failure, others: readonly Failure[]): Failure => ({
    ...first,
    hint: [...new Set([first, ...others].map(({ hint }) => hint))].join(" "),
    more: others.slice(0, MAX_SLIPS).map(({ where, message }) => `${where}: ${message}`),
  }),
  notUnicode: (path: string, line: number): Failure =>
    failure("unreadable", "Expected text in UTF-8, found a character of another encoding.", {
      where: `${path}:${line}`,
      hint: "Save the file as UTF-8.",
    }),
  noTime: (path: string, line: number): Failure =>
    failure("unreadable", "Expected a day, a time and its zone at the start of the line, found none.", {
      where: `${path}:${line}`,
      hint: "Write a time as `- 2026-11-23 03:15 +01:00 what happened`, or with `UTC` for the zone.",
    }),
};
