import type { HostStep } from "#apply/engine/index.js";
import type { PreflightContext } from "#apply/prepare/index.js";
import { programWith } from "../builders/run-examples.js";
import { lanOf, runPhases } from "./run-parts.js";
import { hostsIn } from "./scripted-sessions.js";

type CheckContext = PreflightContext & { readonly firstStatusOf: PreflightContext["statusOf"] };

/** What a pre-flight check finds for a run with these steps. Hosts are idle and print nothing, unless `given` says otherwise. */
export function runCheck<Findings>(
  rule: { readonly look: (context: CheckContext) => Findings },
  steps: readonly HostStep[],
  given: Partial<CheckContext> = {},
): Findings {
  const hosts = hostsIn(lanOf({}));
  const program = programWith({ hosts: steps.map(({ host }) => host), phases: runPhases({ steps }) });
  return rule.look({
    ...hosts,
    program,
    firstStatusOf: hosts.statusOf,
    fleet: null,
    clusters: [],
    configurationFolder: null,
    nowMs: () => 0,
    skipped: [],
    ...given,
  });
}
