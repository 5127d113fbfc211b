import {
  type RunOutcome,
  type RunProgram,
  type RunReport,
  type WorkLeft,
  withoutReleasedEnding,
} from "#apply/engine/index.js";
import { quoted, sentence } from "#model/text/index.js";

/** How a run ended, and what to do next. */
export const say = {
  /** The first sentence of a report: how it ended, and the state that the hosts are left in. */
  outcomeSentence: (outcome: RunOutcome, { policy, phases }: RunProgram): string => {
    switch (outcome.kind) {
      case "done":
        if (phases.length === 0)
          return "The plan has no steps: nothing was applied, and no file was written.";
        return policy.persist === "never"
          ? "Every host is as the plan wants it, in its kernel alone: a reboot brings the old network back, as `--persist never` asks."
          : "Every host is as the plan wants it, also after a reboot.";
      case "rolled-back":
        return `${sentence(outcome.why)} Every changed host is as it was before the first phase; that was measured.`;
      case "kept":
        if (outcome.phases === phases.length)
          return `${sentence(outcome.why)} Nothing is taken back: every phase stays confirmed, as \`--on-failure keep-confirmed\` asks.`;
        return `${sentence(outcome.why)} The phase that failed is taken back; ${outcome.phases} of ${phases.length} phases before it stay confirmed, as \`--on-failure keep-confirmed\` asks.`;
      case "rollback-incomplete":
        if (outcome.hosts.length === 0)
          return `${sentence(outcome.why)} No host is left half changed; the cluster needs a person.`;
        return `${sentence(outcome.why)} Not every host could be brought back: a person is needed on ${hostList(outcome.hosts)}.`;
      case "unknown":
        if (outcome.hosts.length === 0) return sentence(outcome.why);
        return `${sentence(outcome.why)} Nothing is known for certain of ${hostList(outcome.hosts)}: an armed host takes its change back by itself at its deadline.`;
      case "refused":
        return `${sentence(withoutReleasedEnding(outcome.why))} Nothing was changed.`;
      case "locked":
        return `Run \`${outcome.by}\` has the fleet or one of its hosts. Nothing was changed.`;
      case "taken-over":
        return `\`${outcome.by}\` has taken this run over and will finish it. The hosts now refuse this controller.`;
      case "left":
        if (outcome.why !== undefined)
          return `${sentence(outcome.why)} The run has stopped between two phases: nothing is armed, and the hosts can stay so.`;
        return outcome.armed.length === 0
          ? "Nothing is armed: no host changes any more by itself."
          : "What is armed stays armed: its hosts take it back by themselves when their time is up.";
    }
  },
  /** What a way back leaves on purpose: without them, the next restart of networkd would take the pod network's routes away. */
  dropInsLeft: (hosts: readonly string[]): string =>
    `Left on purpose where systemd-networkd runs (${hostList(hosts)}): drop-ins \`zz-pointsman.conf\` under \`/run/systemd\`, which make it keep the routes and addresses of other software. The next boot or \`pointsman uninstall\` removes them.`,
  /** Points at the work that the plan leaves for afterwards, in the copy of the plan that the run keeps. */
  workLeftLines: ({ workLeft = [], folder }: RunReport): readonly string[] => {
    if (workLeft.length === 0) return [];
    const work = workLeft.map((kind) => WORK[kind]).join("; ");
    return [`The plan leaves work to you (${work}): \`pointsman show ${folder}/plan.json\` lists it.`];
  },
  /** What to do next, one line each. */
  nextLines: (outcome: RunOutcome, runId: string, isRollbackAsked = false): readonly string[] => {
    switch (outcome.kind) {
      case "done":
        return [`\`pointsman rollback ${runId}\` takes it back.`];
      case "rolled-back":
        if (isRollbackAsked) return ["`pointsman init` asks the hosts for their state as it is now."];
        return [
          "Fix the cause, then apply the same plan again. If the plan is the cause, make a new one with `pointsman plan`.",
        ];
      case "kept":
        return [
          `\`pointsman rollback ${runId}\` takes the confirmed phases back; \`pointsman plan\` from the network as it is now makes a plan for the rest.`,
        ];
      case "rollback-incomplete":
        if (outcome.hosts.length === 0)
          return [`Repair the cluster; then \`pointsman resume ${runId}\` looks again and ends the run.`];
        return [
          "On each host that is named, mend what is said of it above; use its console if SSH fails.",
          `Then \`pointsman rollback ${runId}\` looks at all hosts again and finishes. Until then they stay claimed.`,
        ];
      case "unknown":
        return [
          `\`pointsman status ${runId}\` asks the hosts again; \`pointsman resume ${runId}\` finishes the run when they answer.`,
        ];
      case "refused":
        return outcome.hint === "" ? [] : [outcome.hint];
      case "locked":
        return [
          `\`pointsman status ${outcome.by}\` shows its state, \`pointsman resume ${outcome.by}\` finishes it.`,
        ];
      case "taken-over":
        return [
          `\`pointsman status ${runId}\` asks the hosts for their state; the current journal is on the machine that took over.`,
          `If that controller is gone, \`pointsman rollback ${runId}\` takes back whatever hosts hold of the run.`,
        ];
      case "left":
        return [
          `\`pointsman resume ${runId}\` finishes the run, \`pointsman rollback ${runId}\` takes it back.`,
        ];
    }
  },
  /** The same where a host says what the journal does not know, as after deeds by hand: such a run cannot be resumed. */
  nextWhereHostsDiffer: (strange: string, runId: string): readonly string[] => [
    `${strange} So \`pointsman resume\` would refuse; \`pointsman rollback ${runId}\` takes back whatever hosts hold of the run.`,
  ],
  /** How one record is looked at, taken back or kept on the console of its host, without Pointsman; `folder` is where its host program lies. */
  byHandCommands: (
    record: string,
    folder: string,
    hasDeadMan: boolean,
  ): readonly { readonly command: string; readonly does: string }[] => {
    if (!hasDeadMan) {
      return [
        {
          command: `sh ${folder}/pointsman-host status`,
          does: "shows its state, and what stands in the way",
        },
        {
          command: `sh ${folder}/pointsman-host revert ${record}`,
          does: "takes it back, once that is mended",
        },
      ];
    }
    return [
      {
        command: `sh ${folder}/pointsman-host status`,
        does: "shows its state and the seconds left",
      },
      { command: `sh ${folder}/pointsman-host revert ${record}`, does: "takes it back at once" },
      {
        command: `sh ${folder}/pointsman-host confirm ${record}`,
        does: "keeps it: only if all hosts of its phase are switched",
      },
    ];
  },
} as const;

const WORK: Readonly<Record<WorkLeft, string>> = {
  mtu: "running pods with their old MTU",
  backend: "what stays of flannel's old back end",
  pins: "places that may name an old address",
  rules: "firewall rules",
};

/** Names in backticks. */
function hostList(names: readonly string[]): string {
  return quoted(names) || "no host";
}
