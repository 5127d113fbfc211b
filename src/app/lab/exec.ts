import { spawn } from "node:child_process";
import { constants } from "node:os";
import { type LabPlaces, labWords } from "#lab/index.js";
import type { Failure, Result } from "#model/index.js";
import { asResult } from "./lab.js";

/** Of a command that a signal ended, and the number of the signal; sh(1). */
const SIGNALLED = 128;

/** Where a command runs. */
export interface ExecPlace {
  readonly lab: string;
  readonly host: string;
  readonly places?: LabPlaces;
  /** Aborted: the command is told to end, and still waited for. */
  readonly signal: AbortSignal;
}

/** Runs a command on a host of a lab with the terminal of this process, and gives its exit code. */
export function execInLab(
  place: ExecPlace,
  words: readonly [string, ...string[]],
): Promise<Result<number, Failure>> {
  return asResult(() => {
    const [program, ...args] = labWords(place.lab, place.host, words, place.places);
    return new Promise((resolve, reject) => {
      const child = spawn(program, args, { stdio: "inherit" });
      child.on("error", reject);
      child.on("close", (code, by) => resolve(code ?? SIGNALLED + (by === null ? 0 : constants.signals[by])));
      place.signal.addEventListener("abort", () => child.kill(), { once: true });
    });
  });
}
