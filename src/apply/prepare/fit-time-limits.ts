import { REQUEST_MS_PER_HOST, type RunPolicy, type RunProgram } from "#apply/engine/index.js";
import { askAsRoot, inParallel, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { DISTRIBUTIONS } from "#model/index.js";
import { deadlineBudget } from "./program/deadline.js";
import { findStarted, withTimeLimits } from "./program/time-limits.js";

const UNITS = [...new Set(Object.values(DISTRIBUTIONS).flatMap(({ units }) => Object.values(units ?? {})))];

/**
 * Prints the seconds from the start of each running unit until it was ready, and until it ran its kubelet. k3s imports its image archives
 * before that, and a server or a unit of `Type=exec` is ready earlier.
 */
const SCRIPT = `
${TOOL_PATH}
show() { systemctl show -p "$1" --value "$unit"; }
for unit do
  systemctl is-active -q "$unit" || continue
  began=$(($(show ExecMainStartTimestampMonotonic) / 1000000))
  echo "took $(($(show ActiveEnterTimestampMonotonic) / 1000000 - began))"
  journalctl -q --no-pager -o short-monotonic "_SYSTEMD_INVOCATION_ID=$(show InvocationID)" | head -n 20000 |
    awk -v began="$began" '/Running kubelet / { sub(/^[^0-9]*/, ""); print "took", int($0) - began; exit }'
done
`;

/** Only root may read the journal. */
export const STARTS_READING: RootReading = { name: "starts", script: () => SCRIPT, fixedWords: UNITS };

const AT_ONCE = 16;

/** Raises the default time limits of a run for large phases, and for nodes whose last start was slow. A host that does not tell keeps the defaults. */
export async function fitTimeLimits(
  program: RunProgram,
  given: Partial<RunPolicy>,
  sessionOf: SessionOf,
): Promise<RunProgram> {
  const starts = await inParallel(findStarted(program), AT_ONCE, async (host) => {
    const answer = await askAsRoot(sessionOf, host, STARTS_READING, {
      timeoutMs: program.policy.requestTimeoutMs,
    });
    const seconds = (answer.ok && answer.value.stdout.match(/(?<=^took )\d+$/gm)) || [];
    return [host, Math.max(0, ...seconds.map(Number))] as const;
  });
  const fitted = starts.length === 0 ? program : withTimeLimits(program, given, new Map(starts));
  return given.requestTimeoutMs === undefined ? withPatienceForMany(fitted) : fitted;
}

/** The requests of a large phase get what the rollback timer has to spare: it never grows for this. */
function withPatienceForMany(program: RunProgram): RunProgram {
  const { phases, policy } = program;
  const hosts = Math.max(0, ...phases.map(({ steps }) => steps.length));
  for (
    let ms = Math.floor((hosts * REQUEST_MS_PER_HOST) / 1000) * 1000;
    ms > policy.requestTimeoutMs;
    ms -= 1000
  ) {
    const confirmMarginSeconds = Math.max(policy.confirmMarginSeconds, ms / 1000);
    const longer = { ...policy, requestTimeoutMs: ms, confirmMarginSeconds };
    if (deadlineBudget(phases, longer).least <= policy.deadlineSeconds) return { ...program, policy: longer };
  }
  return program;
}
