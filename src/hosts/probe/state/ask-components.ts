import { TOOL_PATH } from "#hosts/process/index.js";
import type { HostId, NodeComponent } from "#model/index.js";
import { STARTING_MS } from "../ask-pings.js";
import { askAsRoot, type RootReading } from "../root-reading.js";
import type { SessionOf } from "../session.js";
import { COMPONENTS_SCRIPT, parseComponents } from "./components.js";

/** Six components may hang, for four seconds each. */
const REQUESTS_MS = 24_000;

/** Only root sees a kubelet's connections, and the rules that show a failed CoreDNS or a missing kube-proxy. */
export const COMPONENTS_READING: RootReading = {
  name: "components",
  script: () => `${TOOL_PATH}\n${COMPONENTS_SCRIPT}components ask\n`,
};

/** The Kubernetes components on a host; empty if it has none or does not answer. */
export async function askComponents(sessionOf: SessionOf, host: HostId): Promise<readonly NodeComponent[]> {
  const answer = await askAsRoot(sessionOf, host, COMPONENTS_READING, {
    timeoutMs: STARTING_MS + REQUESTS_MS,
  });
  return answer.ok ? parseComponents(answer.value.stdout.split("\n")) : [];
}
