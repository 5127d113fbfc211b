import type { RunOutcome } from "#apply/engine/index.js";
import type { Tone } from "../document/page.js";
import { many, sentence, someOf, value } from "../document/words.js";

/** How a run ended: what that means for the hosts, and why. */
export interface Ending {
  readonly text: string;
  readonly tone: Tone;
  /** Empty if there is nothing to explain. */
  readonly why: string;
}

/** Describes a run's outcome; null means that it has not ended. */
export function describeOutcome(outcome: RunOutcome | null): Ending {
  const why = outcome !== null && "why" in outcome && outcome.why !== undefined ? sentence(outcome.why) : "";
  const ending = (tone: Tone, text: string): Ending => ({ text, tone, why });
  if (outcome === null)
    return ending("open", "The run has not ended. It is still in progress, or its process has died.");
  switch (outcome.kind) {
    case "done":
      return ending("good", "The change was applied, and every phase is confirmed.");
    case "rolled-back":
      if (outcome.hasLoaded)
        return ending(
          "bad",
          "The run was rolled back, but a host has loaded settings that were not active before.",
        );
      return ending("bad", "The run was rolled back. Every host is in its previous state.");
    case "kept":
      return ending("bad", `The run failed, and the hosts keep ${many(outcome.phases, "confirmed phase")}.`);
    case "rollback-incomplete":
      return ending("bad", `The rollback is incomplete. Finish it manually on ${someOf(outcome.hosts)}.`);
    case "unknown":
      return ending("open", `The outcome of the run is unknown: no answer from ${someOf(outcome.hosts)}.`);
    case "refused":
      return ending("bad", "The run was refused, and changed nothing.");
    case "taken-over":
      return ending("open", `The run was taken over by ${value(outcome.by)}.`);
    case "locked":
      return ending("bad", `The fleet was locked by another run: ${value(outcome.by)}.`);
    case "left":
      return ending(
        "open",
        `The run was interrupted, with a rollback timer running on ${many(outcome.armed.length, "host")}.`,
      );
  }
}
