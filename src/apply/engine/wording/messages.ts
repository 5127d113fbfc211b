import { capitalize, fewQuoted, plural, quoted } from "#model/text/index.js";
import type { ManualStepsQuestion } from "../journal/manual-steps.js";
import type { HealthReading } from "../ports/ports.js";
import type { HostRecord } from "../terms/host-record.js";
import type { FailedReply } from "../terms/host-reply.js";
import type { RunOutcome } from "../terms/outcome.js";
import { OUTCOME_WORDS, RECORD_STATES } from "./states.js";

/** The messages of a run; see also `journal/messages.ts`. */
export const messages = {
  noSession: (): string => "no session is open",
  answerLost: (why: string): string => `the reply was lost: ${why}`,
  answerLate: (afterMs: number): string => `no answer within ${seconds(afterMs)}`,
  noWords: (code: number): string => `exit code ${code} with no error message`,
  strangeCode: (code: number, why: string): string =>
    `the host program exited with unexpected code ${code}: ${why}`,
  mayNotInstall: (folder: string, wanted: string, found: string | null): string =>
    `the host program in ${folder} ${found === null ? "is missing or does not run" : `is \`${found}\``}, but \`${wanted}\` is needed. This user's sudo rule does not allow installing it. As root, install the output of \`pointsman init --host-program\` there`,
  claimedBy: (run: string): string => `locked by run ${run}`,
  stillAtIt: (): string => "the host is still working on it",
  noRecord: (): string => "the host has no record of this change",
  recordGone: (): string =>
    "the host has lost its record of this change, which stays applied until you restore the files manually",
  stands: (record: HostRecord): string =>
    `its change is ${RECORD_STATES[record.state]}${record.hasRebooted ? " after a reboot" : ""}${record.note === "" ? "" : ` (${record.note})`}`,
  notClaimed: (host: string, reply: FailedReply): string =>
    `Cannot lock \`${host}\` for this run: ${said(reply)}.`,
  notInstalled: (host: string, reply: FailedReply): string =>
    `Cannot install the host program on \`${host}\`: ${said(reply)}.`,
  notClaimedHint: (): string =>
    "Check that the host is reachable and its state directory is writable, then apply again.",
  stillClaimed: (hosts: readonly string[]): string =>
    `${quoted(hosts)} did not answer and may still be locked. Run \`pointsman resume\` to unlock.`,
  notObserved: (host: string, reply: FailedReply): string =>
    `Cannot read the state of \`${host}\`: ${said(reply)}`,
  foreignRecord: (host: string, record: HostRecord): string =>
    `\`${host}\` has change \`${record.id}\` from another run. It is ${RECORD_STATES[record.state]}${record.persisted === "failed" ? ", but not fully written to disk" : ""}.`,
  notRecalled: (host: string, id: string, reply: FailedReply): string =>
    `\`${host}\` cannot roll back the finished change \`${id}\`: ${said(reply)}.`,
  notRecalledHint: (): string =>
    "Fix that and try again. A host keeps only its last twenty records: undo an older run with a new plan for the old settings.",
  laterRuns: (later: readonly string[], hosts: readonly string[]): string =>
    `${later.length === 1 ? `The later run ${later[0]} has` : `${later.length} later runs have`} changed the same settings or files on ${fewQuoted(hosts)}.`,
  laterRunsHint: (later: readonly string[], run: string): string =>
    later.length === 1
      ? `Run \`pointsman rollback ${later[0]}\` first, then \`pointsman rollback ${run}\`. To keep the later run, apply the change file that \`pointsman rollback ${run} --as-change\` prints.`
      : `To keep the later changes, apply the change file that \`pointsman rollback ${run} --as-change\` prints. Otherwise give these runs to \`pointsman rollback\`, in this order: ${[...later, run].join(", ")}. \`pointsman status --list\` shows what each has changed.`,
  objections: (objections: readonly string[]): string =>
    `The rollback would do harm. ${objections.join(" ")}`,
  rollbackDeclined: (): string => "The rollback was not confirmed.",
  rollbackDeclinedHint: (): string => "To roll back, run the command again and answer `yes`.",
  wouldStopHalfWay: (why: string): string => `It restarts nodes, and may stop half way because ${why}.`,
  objectionsHint: (run: string, waivers: readonly string[], needsForce: boolean): string =>
    [
      "Repair that, or move what depends on the run, and try again. Or plan the old settings as a new change.",
      ...(waivers.length === 0
        ? []
        : [
            `To accept ${needsForce ? "a part of the harm" : "the harm"}, add \`${waivers.map((name) => `--accept ${name}`).join(" ")}\`.`,
          ]),
      ...(needsForce
        ? [`To accept all harm, and roll back without a timer, run \`pointsman rollback ${run} --force\`.`]
        : []),
    ].join(" "),
  edited: (host: string, why: string): string => `On \`${host}\`, ${why}.`,
  editedHint: (run: string): string =>
    `Do that as root on the host and run \`pointsman rollback ${run}\` again. Then redo the edit from your copy.`,
  attemptEnded: (outcome: RunOutcome): string => `The run could not continue: ${whyNot(outcome)}`,
  foreignHint: (): string =>
    "Finish that run with `pointsman resume` or undo it with `pointsman rollback`, then apply again.",
  notFlushed: (hosts: string | readonly string[], reply: FailedReply): string =>
    `Cannot flush the ARP and route caches on ${fewQuoted([hosts].flat())}: ${said(reply)}`,
  notArmed: (host: string, reply: FailedReply): string =>
    `Cannot prepare the change on \`${host}\`: ${said(reply)}`,
  notStopped: (host: string, reply: FailedReply): string =>
    `Cannot stop the services on \`${host}\`: ${said(reply)}`,
  notSwitched: (host: string, reply: FailedReply): string =>
    `Cannot apply the change on \`${host}\`: ${said(reply)}`,
  notChecked: (host: string, reply: FailedReply): string =>
    `cannot run the checks on \`${host}\`: ${said(reply)}`,
  checkFailed: (host: string, line: string, output: string): string =>
    `on \`${host}\`, the check \`${line}\` ${output}`,
  lostAfter: (host: string, why: string): string => `\`${host}\` stopped answering after the change (${why})`,
  noNewLogin: (host: string, reply: FailedReply): string =>
    `Cannot log in to \`${host}\` after the change: ${said(reply)}`,
  newLogin: (hosts: readonly string[]): string => `a new login to ${fewQuoted(hosts)}`,
  lockedOut: (hosts: readonly string[], why: string): string =>
    `After the step was rolled back, ${fewQuoted(hosts)} accepted no new login (${why.replace(/\.$/, "")})`,
  loginTimers: (hosts: readonly string[]): string =>
    `the login is lost, so the timer on ${fewQuoted(hosts)} will apply the last step again`,
  returned: (): string => "its timer has applied the last step again, to keep the login",
  notExtended: (host: string, reply: FailedReply): string =>
    `Cannot extend the rollback timer on \`${host}\`: ${said(reply)}`,
  notConfirmed: (host: string, reply: FailedReply): string => `\`${host}\` was not confirmed: ${said(reply)}`,
  reply: said,
  notTakenBack: (hosts: readonly string[], why: string): string =>
    `${quoted(hosts)} did not roll back: ${why}`,
  notCarried: (hosts: readonly string[]): string =>
    `${quoted(hosts)} rolled back automatically on every attempt, before the change could be confirmed`,
  refusesConfirm: (host: string, why: string): string =>
    `\`${host}\` refused the confirmation: ${why || "no reason given"}`,
  notAsSwitched: (host: string, record: HostRecord): string =>
    `\`${host}\` is no longer in the applied state: ${messages.stands(record)}`,
  notLeftAlone: (host: string, why: string): string =>
    `\`${host}\` is no longer in the applied state: ${why || "no reason given"}`,
  recordMissing: (host: string, id: string): string => `\`${host}\` has lost its record of change \`${id}\``,
  otherBoot: (host: string): string => `\`${host}\` has rebooted during the change`,
  textMissing: (path: string): string =>
    `the new content of \`${path}\` is not available, and the journal keeps only digests`,
  servicesLeft: (hosts: readonly string[]): string =>
    `The services on ${quoted(hosts)} may still be stopped. Check them, and start them if no rollback timer does`,
  servicesStarted: (hosts: readonly string[]): string =>
    `The rollback timer may have started the services on ${quoted(hosts)}`,
  askedFor: (host: string): string => `permission to continue with \`${host}\``,
  askedToConfirm: (phase: number): string => `the confirmation of phase ${phase}`,
  nobodyAnswered: (after: number): string => `The question was not answered within ${after} s`,
  stoppedBefore: (host: string): string => `Stopped by the operator before \`${host}\``,
  notConfirmedByPerson: (): string => "The operator did not confirm",
  askedByHand: ({ phase, way, steps, differs, isAhead }: ManualStepsQuestion): string =>
    [
      ...(differs.length === 0 ? [] : [`The connectivity test still fails: ${differs.join("; ")}.`]),
      isAhead
        ? `Log in to the switch and prepare this for phase ${phase}, but do not apply it yet:`
        : `${way === "there" ? `Manual steps for phase ${phase}:` : `Undo the manual steps of phase ${phase}:`}`,
      ...(steps.length === 0
        ? ["Restore the device's previous settings; the plan has no rollback steps for it."]
        : steps),
    ].join("\n  "),
  nowAtSwitch: (steps: readonly string[]): string => ["Now, at the switch:", ...steps].join("\n  "),
  notReadyAtSwitch: (phase: number): string =>
    `Phase ${phase} needs you at the switch, which was not confirmed`,
  notDoneByHand: (phase: number): string =>
    `The manual steps of phase ${phase} were not confirmed. Undo any that you have started`,
  notUndoneByHand: (undo: readonly string[]): string =>
    `the manual rollback was not confirmed${undo.length === 0 ? "" : ` (${undo.join(" ")})`}`,
  aborted: (): string => "Aborted by the operator",
  gatePassed: (phase: number): string => `Phase ${phase} passed its connectivity test`,
  gateAgain: (hosts: readonly string[]): string =>
    `The connectivity test passed again after the change was reapplied on ${quoted(hosts)}`,
  gateFailed: (phase: number, what: readonly string[]): string =>
    `Phase ${phase} failed its connectivity test: ${what.join("; ")}`,
  switchNotReady: (fix: string, ports: readonly string[], others: readonly string[]): string =>
    `the switch is not ready: ${fix} ${[...ports, ...(others.length === 0 ? [] : [`the path to ${fewQuoted(others)}`])].join(", and on ")}, and keep the current VLANs`,
  switchesApart: (fix: string, hosts: readonly string[]): string =>
    `the switches are not ready: ${fix} the trunks between the switches of ${fewQuoted(hosts)}`,
  tooLateToConfirm: (left: number, margin: number): string =>
    `Too late to confirm: the first rollback timer expires in ${Math.round(left)} s, and confirming needs a margin of ${margin} s`,
  deadMen: (hosts: readonly string[]): string =>
    `for ${fewQuoted(hosts)} to answer again, or for the rollback timer to expire`,
  work: (host: string): string => `\`${host}\` is still working on the last request`,
  watchCut: (watched: number, wanted: number): string =>
    `stopped by the operator after ${watched} of ${wanted} s`,
  outlastingLag: (): string => "Kubernetes takes up to a minute to mark an unreachable node NotReady",
  unhealthy: (what: readonly string[]): string => `The cluster is not healthy: ${what.join("; ")}`,
  noHealth: (why: string): string => `Cannot check the cluster's health: ${why}`,
  illHint: (): string => "Repair the cluster, then apply again.",
  baselineDiffers: (what: readonly string[]): string =>
    `Connectivity before the change does not match the plan: ${what.join("; ")}`,
  baselineHint: (): string => "Run `pointsman init` to read the current state, then plan again.",
  finalDiffers: (what: readonly string[]): string =>
    `Connectivity after the last phase does not match the plan: ${what.join("; ")}`,
  resumeDiffers: (phase: number, what: readonly string[]): string =>
    `Connectivity before phase ${phase} does not match the plan: ${what.join("; ")}`,
  hookRefused: (phase: number, why: string): string => `The hook before phase ${phase} failed: ${why}`,
  stoppedBeforePhase: (phase: number): string => `Stopped by the operator before phase ${phase}`,
  resumeHint: (): string => "Continue with `pointsman resume`, or undo the run with `pointsman rollback`.",
  nothingChangedHint: (): string => "Fix the cause, then apply again.",
  journalNotEmpty: (): string => "This run has already started: its journal is not empty.",
  journalHint: (): string => "Check the disk on this machine, then apply again.",
  journalLost: (
    why: string,
    armed: readonly { readonly host: string; readonly secondsLeft: number }[],
  ): string =>
    `${capitalize(why)}. The run has stopped. ${armed.length === 0 ? "No rollback timer is known to be running." : `Hosts will roll back automatically: ${armed.map(({ host, secondsLeft }) => `\`${host}\` in ${secondsLeft} s`).join(", ")}.`} Check the disk on this machine, then run \`pointsman resume\`.`,
  backGoesOn: (phase: number, what: readonly string[]): string =>
    `Rolling back phase ${phase} did not restore the earlier state, but the rollback continued: ${what.join("; ")}`,
  gaveUp: (why: string, seconds: number): string => `${why.replace(/\.$/, "")}; gave up after ${seconds} s`,
  notAllBack: (phase: number): string => `some hosts of phase ${phase} did not roll back`,
  clusterAsBefore: (phase: number): string =>
    `etcd and the nodes are back in their state before phase ${phase}`,
  backIncomplete: (why: string, what: string): string => `${why}. The rollback is incomplete: ${what}.`,
  backUnknown: (why: string, hosts: readonly string[]): string =>
    `${why}. ${quoted(hosts)} did not answer the request to roll back. All other hosts were rolled back.`,
  backUnmeasured: (why: string, what: readonly string[]): string =>
    `${why}. Every host reports that it rolled back, but connectivity could not be tested: ${what.join("; ")}`,
  backDiffers: (why: string, what: readonly string[]): string =>
    `${why}. Every host reports that it rolled back, but connectivity is not restored: ${what.join("; ")}`,
  backButIll: (why: string, ill: string, kept: number): string =>
    `${why}. ${kept === 0 ? "The network is restored" : `${plural(kept, "confirmed phase was", "confirmed phases were")} kept (\`apply --on-failure keep-confirmed\`)`}. ${ill}`,
  leftUndecided: (phase: number): string => `The run was interrupted before phase ${phase} was confirmed`,
  nothingToRollBack: (): string =>
    "There is nothing to roll back, because the run stopped before its first phase. It has now ended",
  nothingToRollBackHint: (): string => "To make the change, apply the plan again.",
  rollbackAsked: (): string => "The operator requested the rollback",
  heartbeats: (nodes: readonly string[], starting: readonly string[], pods: readonly string[]): string =>
    [
      nodes.length > 0 && `the next heartbeat of ${fewQuoted(nodes)}`,
      starting.length > 0 && `flannel's start on ${fewQuoted(starting)}`,
      pods.length > 0 && `the next probes of ${fewQuoted(pods)}`,
    ]
      .filter(Boolean)
      .join("; "),
  unseenHarm: (cause: "arp-entry" | "firewall"): string =>
    cause === "arp-entry"
      ? "a router without a login may still have the old MAC address of an address that has moved"
      : "a router without a login now carries traffic between nodes, and its firewall may drop that later",
  quietLogs: (): string => "for etcd to stop logging errors",
  watchingLogs: (): string => "watching the service logs (`--log-watch`)",
  noRun: (): string => "This run never started: its journal is empty.",
  noRunHint: (): string => "Specify another run.",
  claimGone: (host: string, other: string | null): string =>
    `According to the journal, \`${host}\` is locked by this run, but it is ${other === null ? "not locked" : `locked by \`${other}\``}.`,
  claimUnannounced: (host: string): string =>
    `\`${host}\` is locked by this run, but the journal does not record that.`,
  recordUnannounced: (host: string, id: string): string =>
    `\`${host}\` has change \`${id}\`, which is not in the journal.`,
  confirmUnannounced: (host: string, id: string): string =>
    `\`${host}\` has confirmed \`${id}\`, but the journal does not record that.`,
  recordVanished: (host: string, id: string): string =>
    `According to the journal, \`${host}\` has change \`${id}\`, but the host has no record of it.`,
  strangeHint: (): string =>
    "The journal is truncated, the host was changed manually, or it lost its state in a reboot. Restore the complete journal, or run `pointsman rollback` to undo what remains of this run.",
  agreed: (times: number): string =>
    `all probes gave the expected result${times === 1 ? "" : ` ${times} times in a row`}`,
  lasting: (ms: number): string =>
    `this lasted ${Math.round(ms / 1000)} s, and nothing was on its way to mend it (\`--gate-timeout\` waits longer)`,
  tooLate: (): string => "the results matched the plan, but not often enough before the timeout",
  noReading: (): string => "the probe returned no result",
  noQuorum: (reading: Exclude<HealthReading, { kind: "healthy" }>): string =>
    reading.kind === "unhealthy"
      ? `etcd has no safe quorum: ${reading.what.join("; ")}`
      : `cannot check etcd's quorum: ${reading.why}`,
};

function whyNot(outcome: RunOutcome): string {
  switch (outcome.kind) {
    case "locked":
      return `run \`${outcome.by}\` has locked one of its hosts.`;
    case "taken-over":
      return `\`${outcome.by}\` has taken it over.`;
    case "refused":
      return outcome.why;
    default:
      return OUTCOME_WORDS[outcome.kind];
  }
}

function seconds(ms: number): string {
  return `${Math.round(ms / 100) / 10} s`;
}

/** The host's own error, or why there is none. */
function said({ kind, why }: FailedReply): string {
  switch (kind) {
    case "refused":
    case "failed":
      return why;
    case "unknown":
      return `result unknown (${why})`;
    case "unreachable":
      return `unreachable (${why})`;
  }
}
