import { WORKLOADS } from "../../workloads/survey-workloads.js";
import type { PreflightRule } from "./check.js";
import { askAll, warning } from "./finding.js";

/**
 * @preflightWarning `workloads`: The login on nodes is root, which the probes from pods need. Skipping the check also
 * skips those probes.
 */
export const workloads: PreflightRule = {
  name: WORKLOADS,
  isSkippable: true,
  // A rollback has the probes of its run.
  appliesTo: ["proved", "guarded"],
  look: (context) =>
    askAll(context, {
      hosts: context.clusters
        .flatMap(({ servers, agents }) => [...servers, ...agents].map(({ host }) => host))
        .filter((host) => context.program.hosts.includes(host)),
      script: "id -u",
      what: "which user logs in",
      neededBy: null,
      kind: "is a node of a cluster",
      well: "The gates can send probes from running pods.",
      judge: ({ stdout }) =>
        stdout.trim() === "0"
          ? []
          : [
              warning(
                "The login is not root, so the gates test pods and Services from the node, not from its pods.",
                "",
              ),
            ],
    }),
};
