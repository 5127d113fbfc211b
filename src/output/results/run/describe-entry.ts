import { type NewJournalEntry, OUTCOME_WORDS } from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import { list, plural } from "#model/text/index.js";
import { describeNote } from "./describe-note.js";
import { describeRequest, isServicesRecord } from "./host-requests.js";
import { phaseOfRecord } from "./run-story.js";

/** A journal entry in plain words, without a full stop. It never includes the content of a file. */
export function describeEntry(
  entry: NewJournalEntry,
  nameHosts: (hosts: readonly string[]) => string = list,
): string {
  switch (entry.kind) {
    case "begin":
      return `Started run ${entry.program.runId} (${plural(entry.program.phases.length, "phase")})`;
    case "resume":
      return "Read the journal of the run";
    case "intent":
      return `${nameRecord(entry.record)}: ${describeRequest(entry, "sent")} on ${nameHosts(entry.hosts)}`;
    case "result": {
      const noteOf = ({ result, note }: (typeof entry.hosts)[number]): string =>
        result === "done" ? "" : note && ` (${note})`;
      const results = grouped(entry.hosts, (each) => each.result + noteOf(each)).map(
        (same) =>
          `${describeRequest(entry, same[0].result)} on ${nameHosts(same.map(({ host }) => host))}${noteOf(same[0])}`,
      );
      return `${nameRecord(entry.record)}: ${results.join("; ")}`;
    }
    case "decision":
      return `Phase ${entry.phase}: ${entry.decision === "confirm" ? "confirming" : "will be rolled back"}${entry.why && `. ${entry.why}`}`;
    case "gate":
      return `${entry.phase === 0 ? "Before the change" : `Phase ${entry.phase}`}: ${describeGateEntry(entry)}`;
    case "note":
      return describeNote(entry).text;
    case "end":
      return `Run ended: ${OUTCOME_WORDS[entry.outcome.kind]}`;
  }
}

/** The part of a run that a record belongs to, such as "Phase 2". */
export function nameRecord(record: string): string {
  const phase = phaseOfRecord(record);
  if (phase !== null) return `Phase ${phase}`;
  if (!isServicesRecord(record)) return "Run";
  return record.includes("-ha-services") ? "Proxmox HA" : "Services";
}

function describeGateEntry(entry: Extract<NewJournalEntry, { readonly kind: "gate" }>): string {
  return `connectivity test ${entry.passed ? "passed" : "failed"}${entry.what.length === 0 ? "" : `: ${entry.what.join("; ")}`}`;
}
