import { fails } from "#model/index.js";

/** Messages for a rehearsal that cannot run. */
export const say = {
  nothingToRehearse: fails("usage", (path: string) => ({
    message: `The plan \`${path}\` changes nothing.`,
    hint: "There is nothing to rehearse or apply.",
  })),
  noTools: fails("usage", (path: string) => ({
    message: `\`${path}\` is guarded: it writes files and runs commands, so its rehearsal needs booted lab hosts.`,
    hint: "Add `--systemd --fleet FILE`.",
  })),
  noNodes: fails("usage", (path: string) => ({
    message: `\`${path}\` reconfigures cluster nodes, so its rehearsal needs lab hosts that run systemd.`,
    hint: "Add `--systemd --fleet FILE`.",
  })),
  noCluster: fails("usage", (path: string) => ({
    message: `\`${path}\` moves cluster nodes, so its rehearsal needs Kubernetes.`,
    hint: "Omit `--no-kubernetes`.",
  })),
  notApplied: fails("refused", (why: string) => ({
    message: "Cannot rehearse a plan that must be applied manually.",
    hint: why,
  })),
  noBalancer: fails("refused", () => ({
    message: "The plan moves an address pool or a virtual IP, but the replica has neither.",
    hint: "Rehearse the rest as a change of its own. `pointsman apply` runs these steps under the rollback timer.",
  })),
  noSender: fails("refused", () => ({
    message: "`fping` is not installed. It is needed to measure packet loss.",
    topic: "this-machine-cannot-run-a-lab",
    hint: "Install it (Debian: `apt-get install fping`), then rehearse again.",
  })),
  isFix: fails("refused", () => ({
    message: "A fix from `pointsman diagnose` cannot be rehearsed: a lab copy would not have the fault.",
    hint: "Run `pointsman apply`. It rolls back unless the fix works.",
  })),
  noTwin: fails("refused", (problem: string) => ({
    message: `Cannot build a lab copy of this network: ${problem}.`,
    topic: "no-twin-can-be-built",
    hint: "The plan is still proved, and `pointsman apply` does not require a rehearsal. To rehearse the rest, plan again without that part.",
  })),
} as const;
