import { TOOL_PATH } from "#hosts/process/index.js";
import type { HostId, NodeComponent } from "#model/index.js";
import { askHost } from "../ask-host.js";
import { STARTING_MS } from "../ask-pings.js";
import type { SessionOf } from "../session.js";
import { COMPONENTS_SCRIPT, parseComponents } from "./components.js";

/** Six components may hang, for four seconds each. */
const REQUESTS_MS = 24_000;

/** The Kubernetes components on a host; empty if it has none or does not answer. */
export async function askComponents(sessionOf: SessionOf, host: HostId): Promise<readonly NodeComponent[]> {
  const script = `${TOOL_PATH}\n${COMPONENTS_SCRIPT}components ask\n`;
  const answer = await askHost(sessionOf, host, { script, words: [], timeoutMs: STARTING_MS + REQUESTS_MS });
  return answer.ok ? parseComponents(answer.value.stdout.split("\n")) : [];
}
