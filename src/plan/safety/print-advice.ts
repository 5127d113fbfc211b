import type { Finding } from "#checks/index.js";
import { type AdviceTrial, passes } from "./try-advice.js";

/** Each attempt needs its own check and plan, which takes too long in a large fleet. */
const MAX_HOSTS = 64;
const MAX_TRIALS = 8;

/** Findings as printed: with the first advice that passes, or else with text that needs no trial. */
export function withTriedAdvice(findings: readonly Finding[], trial: AdviceTrial): readonly Finding[] {
  let left = trial.target.snapshot.hosts.size > MAX_HOSTS ? 0 : MAX_TRIALS;
  return findings.map((finding) => {
    const { advice = [], ...plain } = finding;
    const tried = advice.find((one) => left-- > 0 && passes(trial, finding, one));
    return tried === undefined ? plain : { ...plain, wayOut: tried.words };
  });
}
