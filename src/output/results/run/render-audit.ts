import { type JournalEntry, OUTCOME_WORDS } from "#apply/engine/index.js";
import { describeEntry } from "./describe-entry.js";

/** A run's journal as a Markdown audit trail: who did what, when, to which plan, and the result of each action. */
export function renderAudit(
  entries: readonly JournalEntry[],
  about?: { readonly summary: string; readonly commit: string | null },
): string {
  const begin = entries.find((entry) => entry.kind === "begin");
  const end = entries.findLast((entry) => entry.kind === "end");
  const last = entries.at(-1);
  const people = new Set(
    entries.flatMap((entry) => (entry.kind === "begin" || entry.kind === "resume" ? [entry.by] : [])),
  );
  const head =
    begin === undefined
      ? ["# Audit of a run that never started"]
      : [
          `# Audit of run ${cell(begin.program.runId)}`,
          "",
          "| what | |",
          "| --- | --- |",
          `| fleet | ${cell(begin.program.fleet)} |`,
          ...(about
            ? [`| change | ${cell(about.summary)} |`, `| commit | ${cell(about.commit ?? "none")} |`]
            : []),
          `| plan | \`${begin.program.planDigest}\` |`,
          `| strategy | ${begin.program.strategy} |`,
          `| by | ${cell([...people].join(", "))} |`,
          `| started | ${begin.time} |`,
          `| ended | ${end === undefined ? "not yet" : end.time} |`,
          `| outcome | ${end === undefined ? "none yet" : OUTCOME_WORDS[end.outcome.kind]} |`,
          `| journal | ${entries.length} entries, last hash \`${last?.hash ?? ""}\` |`,
        ];
  const rows = entries.map(
    (entry) => `| ${entry.seq} | ${entry.time} | ${cell(describeWithOperator(entry))} |`,
  );
  return `${[...head, "", "| entry | time | event |", "| --- | --- | --- |", ...rows].join("\n")}\n`;
}

function describeWithOperator(entry: JournalEntry): string {
  const by = entry.kind === "begin" || entry.kind === "resume" ? `, by ${entry.by}` : "";
  return `${describeEntry(entry)}${by}`;
}

/** Escapes text for a table cell, so that it neither ends the cell nor becomes markup. */
function cell(text: string): string {
  return text.replaceAll(/[\\|<>*_`[\]]/g, (mark) => `\\${mark}`).replaceAll(/\s*\n\s*/g, " / ");
}
