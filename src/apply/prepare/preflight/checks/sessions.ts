import { inParallel } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import type { PreflightContext, PreflightFinding, PreflightRule } from "./check.js";
import { failed, fine } from "./finding.js";
import { say } from "./messages.js";

/**
 * @preflight `sessions`: Each host that the run needs accepts a login, for probes and for changes. Cannot be waived.
 */
export const sessions: PreflightRule = {
  name: "sessions",
  // A rollback has asked the hosts that it changes for its records, and must not wait for the others.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const { hosts } = context.program;
    const found = await inParallel(hosts, 32, (host) => inspect(context, host));
    const findings = found.flat();
    return findings.length === 0 ? [fine(say.sessions(hosts.length))] : findings;
  },
};

async function inspect(
  { reach, sessionOf }: PreflightContext,
  host: HostId,
): Promise<readonly PreflightFinding[]> {
  const probe = await sessionOf(host);
  const change = await reach.open(host, "change", "kept");
  if (change.ok) await change.value.close();
  return [
    ...(probe.ok ? [] : [failed(say.noSession("probes", probe.error.why), "", null)]),
    ...(change.ok ? [] : [failed(say.noSession("changes", change.error.why), change.error.hint, null)]),
  ].map((finding) => ({ ...finding, host }));
}
