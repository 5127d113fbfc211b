import type { HealthReading } from "#apply/engine/index.js";
import type { HostId } from "#model/index.js";
import type { HostLogs } from "./logs.js";
import { say } from "./messages.js";

/** Whether a host's journal contains distress messages; each is reported once with its count. */
export function evaluateLogs(host: HostId, logs: HostLogs): HealthReading {
  if (logs.kind === "not-measured") return { ...logs, why: say.logs(host, logs.why) };
  const what = [...logs.counts].map(([words, count]) => say.distress(host, words, count));
  return what.length === 0 ? { kind: "healthy" } : { kind: "unhealthy", what };
}
