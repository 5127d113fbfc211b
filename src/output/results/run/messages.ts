import {
  type LoginErrors,
  RECORD_STATES,
  type RunOutcome,
  type RunProgram,
  type RunReport,
  type WorkLeft,
  withoutReleasedEnding,
} from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import { hostList, sentence } from "#model/text/index.js";

/** The states of a host's change, with the two that only a journal has. */
export const HOST_STATES = { ...RECORD_STATES, untouched: "not started", unclear: "state unknown" } as const;

/** How a run ended, and what to do next. */
export const say = {
  /** The state in which a run has left the hosts. */
  outcome: (outcome: RunOutcome, program: RunProgram): string => {
    const { phases, fix } = program;
    switch (outcome.kind) {
      case "done":
        return describeDone(program);
      case "rolled-back":
        if (outcome.hasLoaded)
          return "The change is undone, and connectivity was tested. But a network daemon has loaded settings that were not active before.";
        if (fix !== undefined) return "All changed hosts are back in their previous state, with the fault.";
        return "All changed hosts are back in their previous state, and connectivity was tested.";
      case "kept":
        return outcome.phases === phases.length
          ? "The run failed, but every phase stays applied (`--on-failure keep-confirmed`)."
          : `The failed phase was rolled back. Phases still applied: ${outcome.phases} of ${phases.length} (\`--on-failure keep-confirmed\`).`;
      case "rollback-incomplete":
        return outcome.hosts.length === 0
          ? "No host is partly changed, but the cluster needs manual repair."
          : `Manual repair is needed on ${hostList(outcome.hosts)}.`;
      case "unknown":
        return outcome.hosts.length === 0
          ? "The result of the run could not be verified."
          : `The state of ${hostList(outcome.hosts)} is unknown.`;
      case "refused":
        return "Nothing was changed.";
      case "locked":
        return `Run \`${outcome.by}\` has locked the fleet or one of its hosts. Nothing was changed.`;
      case "taken-over":
        return `\`${outcome.by}\` has taken over this run and will finish it. The hosts now reject the earlier process.`;
      case "left":
        if (outcome.why !== undefined)
          return "The run stopped between two phases. No rollback timer is running, and the hosts can stay as they are.";
        return outcome.armed.length === 0
          ? "No rollback timer is running, so the hosts stay as they are."
          : "Unconfirmed hosts roll back automatically when their timers expire.";
    }
  },
  /** Why a run did not succeed; empty if there is no cause to give. */
  cause: (outcome: RunOutcome): string =>
    "why" in outcome ? `Cause: ${sentence(withoutReleasedEnding(outcome.why))}` : "",
  /** When the first of these rollback timers expires. */
  timer: (hosts: readonly { readonly secondsLeft: number | null }[]): string => {
    const seconds = hosts.flatMap(({ secondsLeft }) => secondsLeft ?? []);
    if (seconds.length === 0) return "automatic rollback only if its timer is still running";
    const first = Math.ceil(Math.min(...seconds));
    return first <= 0 ? "automatic rollback is due now" : `automatic rollback in ${first} s`;
  },
  /** A change whose state is unclear had a timer, which the run has waited for. */
  noTimer: (state: keyof typeof HOST_STATES): string => {
    if (state === "failed") return "the host may try again";
    return state === "unclear"
      ? "its timer has expired, so it should have rolled back"
      : "no automatic rollback";
  },
  /** Without these drop-ins, the next restart of networkd would remove the pod network's routes. */
  dropInsLeft: (hosts: readonly string[]): string =>
    `Note: \`zz-pointsman.conf\` drop-ins remain under \`/run/systemd\` on hosts that run systemd-networkd (${hostList(hosts)}). They make it keep the routes and addresses of other software. A reboot or \`pointsman uninstall\` removes them.`,
  /** Points at the follow-up work in the run's copy of the plan. */
  workLeftLines: ({ workLeft = [], folder }: RunReport): readonly string[] => {
    if (workLeft.length === 0) return [];
    const work = workLeft.map((kind) => WORK[kind]).join("; ");
    return [
      `Manual steps remain (${work}). The plan's caveats say what to check: \`pointsman show ${folder}/plan.json\`.`,
    ];
  },
  /** The advice for hosts that do not answer, once for each cause. A refused login has given its own. */
  loginLines: (lost: LoginErrors = new Map()): readonly string[] =>
    grouped(
      [...lost].filter(([, { brief, login }]) => brief !== undefined && login === undefined),
      ([, { hint }]) => hint,
    ).map((same) => `SSH to ${hostList(same.map(([host]) => host).sort())} fails. ${same[0][1].hint}`),
  /** What to do next, one line each. */
  nextLines: (outcome: RunOutcome, runId: string, isRollbackAsked = false): readonly string[] => {
    const [status, resume, rollback, unlock] = ["status", "resume", "rollback", "unlock"].map(
      (name) => `\`pointsman ${name} ${runId}\``,
    );
    const giveUp = `If that cannot work, unlock the hosts as they are with ${unlock}.`;
    switch (outcome.kind) {
      case "done":
        return [`To undo the change, run ${rollback}.`];
      case "rolled-back":
        if (outcome.hasLoaded)
          return [
            "Correct the config files on the hosts named above and reload them there, then run `pointsman init`.",
          ];
        if (isRollbackAsked) return [];
        return [
          "If the change is the cause, correct it and run `pointsman plan`. Otherwise fix the cause, then apply the same plan again.",
        ];
      case "kept":
        return [
          `Undo the confirmed phases with ${rollback}, or plan the rest from the current state with \`pointsman plan\`.`,
        ];
      case "rollback-incomplete":
        if (outcome.hosts.length === 0) return [`Repair the cluster, then run ${resume}.`, giveUp];
        return [
          `Fix the errors above, on the console if SSH fails. The hosts stay locked until you run ${rollback}.`,
          giveUp,
        ];
      case "unknown":
        return [`Check the hosts with ${status}. When they answer, run ${resume}.`, giveUp];
      case "refused":
        return outcome.hint === "" ? [] : [outcome.hint];
      case "locked":
        return [
          `Check that run with \`pointsman status ${outcome.by}\`. If it was interrupted, run \`pointsman resume ${outcome.by}\`.`,
        ];
      case "taken-over":
        return [
          `The current journal is on the machine that took over. Check the hosts with ${status}. If that process has died, run ${rollback}.`,
        ];
      case "left":
        return [`Continue with ${resume}, or undo the run with ${rollback}.`];
    }
  },
  /** The same after `pointsman unlock`. */
  nextAfterUnlock: [
    "The run was given up with `pointsman unlock`. Read the hosts with `pointsman init`, then plan from that state.",
  ],
  /** The same if a host contradicts the journal. */
  nextWhereHostsDiffer: (strange: string, runId: string): readonly string[] => [
    `${strange} The run cannot be resumed. Undo it with \`pointsman rollback ${runId}\`.`,
  ],
  /** The arguments of the host program for one record, each with its purpose. */
  byHandCommands: (record: string, hasTimer: boolean): readonly (readonly [string, string])[] =>
    hasTimer
      ? [
          ["status", "show the state and the time left"],
          [`revert ${record}`, "roll back now"],
          [`confirm ${record}`, "keep; only if applied on ALL hosts of the phase"],
        ]
      : [
          ["status", "show the state and the error"],
          [`revert ${record}`, "roll back, once the error is fixed"],
        ],
} as const;

const WORK: Readonly<Record<WorkLeft, string>> = {
  mtu: "running pods with their old MTU",
  backend: "running pods whose MTU is too large for flannel's new backend",
  pins: "checking for hard-coded addresses",
  rules: "firewall rules",
};

function describeDone({ policy, phases, fix }: RunProgram): string {
  if (phases.length === 0) return "The plan has no steps: nothing was applied, and no file was written.";
  if (fix !== undefined && phases.every(({ steps }) => steps.every(({ persist }) => persist.length === 0)))
    return "The fix is applied and has passed its tests. No config file was changed.";
  return policy.persist === "never"
    ? "The change is applied, but not written to disk (`--persist never`). A reboot undoes it."
    : "The change is applied and written to disk.";
}
