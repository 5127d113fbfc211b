import { plural, quoted } from "#model/text/index.js";

/** The messages of this directory. */
export const say = {
  noTool: "curl, wget and etcdctl are all missing on the host",
  noAnswer: "the host returned unexpected output",
  notAsked: "it was not queried",
  noLeader: "it has no leader",
  alarm: "its leader does not answer, or `etcdctl alarm list` shows a problem such as `NOSPACE`",
  reason: (reason: string): string => `it reports \`${reason}\``,
  noHealth: (tool: string, code: string): string =>
    `\`http://127.0.0.1:2381/health\` did not respond (${tool} exited ${code})`,
  etcdctl:
    "etcdctl could not query the client port, and the host has neither curl nor wget for the metrics port",
  noSystemctl: "the host has no systemctl",
  noLogs: (head: string): string => {
    switch (head) {
      case "no-journalctl":
        return "the host has no journalctl";
      case "no-right":
        return "permission denied; add the user to the group `systemd-journal`";
      case "no-pod-log":
        return "only root can read the log of etcd's pod";
      default:
        return "journalctl failed";
    }
  },
  noQuorum: (given: {
    readonly cluster: string;
    readonly healthy: number;
    readonly members: number;
    readonly needed: number;
  }): string =>
    `Cluster \`${given.cluster}\` has ${given.healthy} of ${given.members} etcd members healthy, but needs ${given.needed}.`,
  quorumUnknown: (given: {
    readonly cluster: string;
    readonly healthy: number;
    readonly members: number;
    readonly needed: number;
    readonly details: readonly string[];
  }): string =>
    `${given.healthy} of ${given.members} etcd members of cluster \`${given.cluster}\` are known to be healthy, and ${given.needed} are needed: ${given.details.join(" ")}`,
  silent: (host: string): string => `etcd is not running on \`${host}\`: nothing listens on 127.0.0.1:2381.`,
  learner: (host: string): string =>
    `The etcd member on \`${host}\` is a learner, so it does not count towards quorum.`,
  memberUnhealthy: (host: string, what: string): string =>
    `The etcd member on \`${host}\` is not healthy: ${what}.`,
  memberNotMeasured: (host: string, why: string): string =>
    `Cannot query the etcd member on \`${host}\`: ${why}.`,
  unit: (host: string, unit: string, state: string): string =>
    `\`${unit}\` on \`${host}\` is \`${state}\`, not \`active\`.`,
  units: (host: string, why: string): string => `Cannot query the systemd units on \`${host}\`: ${why}`,
  nodes: (cluster: string, nodes: string): string =>
    `Nodes in cluster \`${cluster}\` are no longer Ready: ${nodes}.`,
  pods: (cluster: string, pods: string): string =>
    `Workloads in cluster \`${cluster}\` have fewer ready pods than before. Not ready: ${pods}.`,
  strayAddress: (node: string, address: string): string =>
    `The Node \`${node}\` has the InternalIP \`${address}\`, which the plan does not give it.`,
  apiServer: (cluster: string, why: string): string =>
    `Cannot query the API server of cluster \`${cluster}\` any more: ${why}`,
  distress: (host: string, words: string, count: number): string =>
    `The Kubernetes log on \`${host}\` has ${plural(count, "line")} with \`${words}\`.`,
  logs: (host: string, why: string): string => `Cannot read the systemd journal on \`${host}\`: ${why}`,
  noServices: "no host runs a Kubernetes service",
  noStart: "its clock has not been read yet, so the start time for its journal is unknown",
  /** `a`, `b` and 3 more. */
  named: (names: readonly string[]): string => quoted(names, MAX_NAMED),
} as const;

const MAX_NAMED = 5;
