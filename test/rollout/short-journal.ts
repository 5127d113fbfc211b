import type { NewJournalEntry } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";

const HOST_VERBS = ["claim", "unclaim", "flush"] as const;
const RECORD_VERBS = ["arm", "switch", "extend", "confirm", "revert", "release"] as const;
const FAILURES = ["refused", "failed", "unknown", "unreachable"] as const;

/**
 * An entry of the run `r` in a few words: `arm p1 h1 h2:refused`, `gate 1 failed`, `decision 1 confirm`, `end done`, or a note's name. A
 * round without hosts was done by both h1 and h2. Intents are left out.
 */
export function renderShort(entry: NewJournalEntry): string | null {
  switch (entry.kind) {
    case "intent":
      return null;
    case "result": {
      const hosts = entry.hosts
        .map(({ host, result }) => (result === "done" ? host : `${host}:${result}`))
        .join(" ");
      return [entry.verb, entry.record.replace(/^r\b-?/, ""), hosts !== "h1 h2" && hosts]
        .filter(Boolean)
        .join(" ");
    }
    case "gate":
      return `gate ${entry.phase} ${entry.passed ? "passed" : "failed"}`;
    case "decision":
      return `decision ${entry.phase} ${entry.decision}`;
    case "note":
      return entry.what;
    case "end":
      return `end ${entry.outcome.kind}`;
    default:
      return entry.kind;
  }
}

/** Reads back a list of rounds, gates, decisions and notes. Each has the text `earlier`. */
export function parseShort(text: string): readonly NewJournalEntry[] {
  return text.split(", ").filter(Boolean).map(parseOne);
}

function parseOne(text: string): NewJournalEntry {
  const [first = "", ...words] = text.split(" ");
  const phase = Number(words[0]);
  if (first === "gate") return { kind: first, phase, passed: words[1] === "passed", what: ["earlier"] };
  if (first === "decision")
    return { kind: first, phase, decision: words[1] === "confirm" ? "confirm" : "take-back", why: "earlier" };
  const verb = [...HOST_VERBS, ...RECORD_VERBS].find((each) => each === first);
  if (verb === undefined) return { kind: "note", what: text, detail: "earlier" };
  const record = HOST_VERBS.some((each) => each === verb) ? "r" : `r-${words.shift()}`;
  const hosts = (words.length === 0 ? ["h1", "h2"] : words).map((word) => {
    const [host = "", said] = word.split(":");
    return {
      host: hostId(host),
      result: FAILURES.find((each) => each === said) ?? "done",
      note: "earlier",
    } as const;
  });
  return { kind: "result", verb, record, hosts };
}
