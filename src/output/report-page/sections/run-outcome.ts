import type { RunOutcome } from "#apply/engine/index.js";
import type { Tone } from "../document/page.js";
import { many, sentence, someOf, value } from "../document/words.js";

/** How a run ended: what that means for the hosts, and why. */
export interface Ending {
  readonly text: string;
  readonly tone: Tone;
  /** Empty where there is nothing to explain. */
  readonly why: string;
}

/** The end of a run in words; null: it has none. */
export function describeOutcome(outcome: RunOutcome | null): Ending {
  const why = outcome !== null && "why" in outcome && outcome.why !== undefined ? sentence(outcome.why) : "";
  const ending = (tone: Tone, text: string): Ending => ({ text, tone, why });
  if (outcome === null)
    return ending("open", "The run has not ended: it goes on, or its controller is gone.");
  switch (outcome.kind) {
    case "done":
      return ending("good", "The run is done: every phase is confirmed.");
    case "rolled-back":
      return ending("bad", "The run was taken back: every host is as before.");
    case "kept":
      return ending("bad", `The run failed, and the hosts keep ${many(outcome.phases, "confirmed phase")}.`);
    case "rollback-incomplete":
      return ending(
        "bad",
        `The run was not wholly taken back: a person is needed on ${someOf(outcome.hosts)}.`,
      );
    case "unknown":
      return ending("open", `The outcome of the run is unknown: no answer from ${someOf(outcome.hosts)}.`);
    case "refused":
      return ending("bad", "The run was refused, and changed nothing.");
    case "taken-over":
      return ending("open", `Another controller took the run over: ${value(outcome.by)}.`);
    case "locked":
      return ending("bad", `Another run had the fleet: ${value(outcome.by)}.`);
    case "left":
      return ending("open", `The run was left with ${many(outcome.armed.length, "host")} armed.`);
  }
}
