import { askHost, inParallel } from "#hosts/probe/index.js";
import type { PreflightFinding, PreflightRule } from "./check.js";
import { fine, warning } from "./finding.js";
import { say } from "./messages.js";

const TOLERATED_SECONDS = 5;
const CLOCK_MS = 10_000;

/**
 * @preflightWarning `clock-skew`: The clocks of the hosts and this machine agree. Only reading their logs depends on
 * that.
 */
export const clockSkew: PreflightRule = {
  name: "clock-skew",
  // No step depends on the clocks, and the run that is rolled back has given this warning.
  appliesTo: ["proved", "guarded"],
  look: async ({ program, sessionOf, nowMs }) => {
    const found = await inParallel(program.hosts, 32, async (host): Promise<readonly PreflightFinding[]> => {
      const before = nowMs();
      const answer = await askHost(sessionOf, host, { script: "date +%s", words: [], timeoutMs: CLOCK_MS });
      if (!answer.ok) return [warning(say.noClock(host, answer.error.why), "")];
      const seconds = skewSeconds(Number(answer.value.stdout.trim()), before, nowMs());
      return seconds > TOLERATED_SECONDS ? [warning(say.skew(host, seconds), say.skewHint)] : [];
    });
    const findings = found.flat();
    return findings.length === 0 ? [fine(say.noSkew)] : findings;
  },
};

/** How far a clock is outside the interval in which it was read, in whole seconds; a non-numeric reading has the maximum skew. */
export function skewSeconds(clock: number, fromMs: number, toMs: number): number {
  if (Number.isNaN(clock)) return Number.MAX_SAFE_INTEGER;
  const early = fromMs / 1000 - (clock + 1);
  const late = clock - toMs / 1000;
  return Math.max(0, Math.ceil(early), Math.ceil(late));
}
