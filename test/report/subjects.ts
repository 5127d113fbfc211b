import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { report } from "#commands/index.js";
import type { Failure, Result } from "#model/index.js";
import type { Report, ReportRequest } from "../../src/commands/report/report.js";
import { runHere } from "../cli/in-process.js";
import { INCIDENT, INCIDENT_FLEET } from "../run/incident-plan.js";

/** The directory of a run in a lab of the incident, whose gate failed on a black hole at `nl-pve-01`. */
export const ROLLED_BACK = join(import.meta.dirname, "fixtures", "taken-back");

export function valueOrThrow<T>(result: Result<T, Failure>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

export function reportOn(request: ReportRequest): Report {
  return valueOrThrow(report(request));
}

/** Writes a text, or each of some objects as a line of JSON; gives the path. */
export function save(folder: string, name: string, content: string | Buffer | readonly object[]): string {
  const isLines = typeof content !== "string" && !Buffer.isBuffer(content);
  writeFileSync(
    join(folder, name),
    isLines ? content.map((each) => `${JSON.stringify(each)}\n`).join("") : content,
  );
  return join(folder, name);
}

/** The subjects of a page about the incident, with a plan that starts during the loop. */
export async function writeIncident(folder: string): Promise<ReportRequest> {
  const [plan, diagnosis] = [join(folder, "plan.json"), join(folder, "diagnosis.json")];
  const ends = "--fleet pointsman.yaml --snapshot snapshots/stale-loop --from wide --to fixed";
  await runHere(INCIDENT, ["plan", ...ends.split(" "), "-o", plan]);
  await runHere(INCIDENT, ["diagnose", "evidence.txt", "--json", "-o", diagnosis]);
  const fleet = { kind: "fleet", file: INCIDENT_FLEET, tree: join(INCIDENT, "wide"), nix: "never" } as const;
  const network = { kind: "live", directory: join(INCIDENT, "snapshots", "stale-loop"), fleet } as const;
  return { network, plan, diagnosis, notes: join(INCIDENT, "notes.md") };
}

/** An event of a watch, so many seconds after nine o'clock. */
export function event(seconds: number, kind: string, rest: object = {}): object {
  const at = new Date(Date.UTC(2026, 2, 2, 9, 0, seconds)).toISOString();
  return { schemaVersion: 1, at, event: kind, summary: kind, ...rest };
}

/** A diagnosis of one cause with these lines of evidence. */
export function diagnosisOf(
  host: string,
  lines: readonly string[],
  rest: object = {},
  ofCause: object = {},
): { readonly schemaVersion: 1; readonly causes: readonly object[]; readonly missing: readonly string[] } {
  const cause = {
    ...{ class: "duplicate-address", hosts: [host], sure: "certain", summary: "Two hosts have one address." },
    evidence: lines.map((text, at) => ({ file: "-", line: at + 1, host, text })),
    rival: { summary: "It moves.", against: null },
    decide: { command: "arping", shows: "two answers" },
    ...ofCause,
  };
  return { schemaVersion: 1, causes: [cause], missing: [], ...rest };
}

/** Text that would be markup if it were not escaped. */
export const MARKUP = `<b id="x">a</b> & </svg></table> | \\| *b* [c](d) \`e\``;

/** Subjects whose hosts, evidence and notes are that text. */
export function writeMarkup(folder: string): ReportRequest {
  const symptoms = [
    {
      from: MARKUP,
      to: "w".repeat(63),
      address: "10.0.0.2",
      probe: MARKUP,
      expected: "delivered",
      observed: "lost",
    },
  ];
  return {
    diagnosis: save(folder, "markup.json", [diagnosisOf(MARKUP, [MARKUP, "x".repeat(900)], { symptoms })]),
    watch: save(folder, "markup.ndjson", [
      event(0, "alarm", { hosts: [MARKUP], summary: `${MARKUP}\n# next` }),
    ]),
    notes: save(folder, "markup.md", `# ${MARKUP}\n## Summary\n${MARKUP}`),
  };
}
