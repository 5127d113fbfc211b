import type { CellReading } from "#model/index.js";
import { capitalize, plural, quoted } from "#model/text/index.js";
import type { HandworkQuestion } from "../journal/handwork.js";
import type { HealthReading } from "../ports/ports.js";
import type { HostRecord } from "../terms/host-record.js";
import type { FailedReply } from "../terms/host-reply.js";
import type { RunOutcome } from "../terms/outcome.js";

/** What a run says; see also `journal/messages.ts`. */
export const messages = {
  answerLost: (why: string): string => `its answer was lost: ${why}`,
  answerLate: (afterMs: number): string => `no answer within ${seconds(afterMs)}`,
  noWords: (code: number): string => `exit code ${code} without a reason`,
  strangeCode: (code: number, why: string): string =>
    `expected exit code 0, 3, 4 or 64 of the host program, found ${code}: ${why}`,
  mayNotInstall: (folder: string, wanted: string, found: string | null): string =>
    `expected \`${wanted}\` in ${folder}, found ${found === null ? "none that answers" : `\`${found}\``}, and \`sudo\` lets the user run it, not install it; as root, put there what \`pointsman init --host-program\` prints`,
  claimedBy: (run: string): string => `claimed by ${run}`,
  stillAtIt: (): string => "the host is still working on it",
  noRecord: (): string => "the host has no such record",
  recordGone: (): string =>
    "the host has lost this record: its confirmed change stays until you restore its files by hand",
  stands: (record: HostRecord): string =>
    `its record is ${record.state}${record.hasRebooted ? " after a reboot" : ""}${record.note === "" ? "" : ` (${record.note})`}`,
  notClaimed: (host: string, reply: FailedReply): string =>
    `Expected to claim \`${host}\`, found: ${said(reply)}.`,
  notInstalled: (host: string, reply: FailedReply): string =>
    `Expected to install the host program on \`${host}\`, found: ${said(reply)}.`,
  notClaimedHint: (): string =>
    "Make sure that the host answers and that its state directory can be written, then apply again.",
  stillClaimed: (hosts: readonly string[]): string =>
    `${quoted(hosts)} did not answer and may still be claimed; \`pointsman resume\` releases them.`,
  notObserved: (host: string, reply: FailedReply): string =>
    `\`${host}\` does not report its state: ${said(reply)}`,
  foreignRecord: (host: string, record: HostRecord): string =>
    `\`${host}\` has the record \`${record.id}\` of another run, and it is ${record.state}${record.persisted === "failed" ? ", but not all of it is written" : ""}.`,
  notRecalled: (host: string, id: string, reply: FailedReply): string =>
    `\`${host}\` has put the record \`${id}\` away and cannot take it back: ${said(reply)}.`,
  notRecalledHint: (): string =>
    "First take back the later changes of that host with `pointsman rollback`. If that is not possible, `pointsman-host revert` on each other host takes this run back by hand.",
  edited: (host: string, why: string): string => `On \`${host}\`, ${why}.`,
  editedHint: (run: string): string =>
    `Do that as root on the host, run \`pointsman rollback ${run}\` again, then repeat the edit that is in your copy.`,
  attemptEnded: (outcome: RunOutcome): string => `It was not carried out: ${whyNot(outcome)}`,
  foreignHint: (): string =>
    "Finish that run with `pointsman resume`, or take it back with `pointsman rollback`, then apply again.",
  notFlushed: (host: string, reply: FailedReply): string =>
    `\`${host}\` did not empty its caches: ${said(reply)}`,
  notArmed: (host: string, reply: FailedReply): string => `\`${host}\` was not armed: ${said(reply)}`,
  notStopped: (host: string, reply: FailedReply): string =>
    `The services of \`${host}\` did not stop: ${said(reply)}`,
  notSwitched: (host: string, reply: FailedReply): string => `\`${host}\` did not switch: ${said(reply)}`,
  notExtended: (host: string, reply: FailedReply): string =>
    `The dead-man of \`${host}\` could not be given more time: ${said(reply)}`,
  notConfirmed: (host: string, reply: FailedReply): string => `\`${host}\` was not confirmed: ${said(reply)}`,
  notTakenBack: (host: string, reply: FailedReply): string =>
    `\`${host}\` did not take its change back: ${said(reply)}`,
  notCarried: (hosts: readonly string[]): string =>
    `${quoted(hosts)} took the change back by themselves each time before they were confirmed`,
  refusesConfirm: (host: string, why: string): string =>
    `\`${host}\` refuses to be confirmed: ${why || "no reason given"}`,
  notAsSwitched: (host: string, record: HostRecord): string =>
    `\`${host}\` is not as it was switched: ${messages.stands(record)}`,
  notLeftAlone: (host: string, why: string): string =>
    `\`${host}\` is no longer as it was switched: ${why || "no reason given"}`,
  recordMissing: (host: string, id: string): string => `\`${host}\` has no record \`${id}\` any more`,
  otherBoot: (host: string): string => `\`${host}\` has rebooted since it was armed`,
  textMissing: (path: string): string =>
    `the text of \`${path}\` is not available, and the journal keeps only digests`,
  servicesLeft: (hosts: readonly string[]): string =>
    `${quoted(hosts)} did not say that their services are started; their dead-men start them`,
  servicesStarted: (hosts: readonly string[]): string =>
    `The services of ${quoted(hosts)} may have been started by their dead-men`,
  askedFor: (host: string): string => `whether \`${host}\` may be next`,
  askedToConfirm: (phase: number): string => `the confirmation of phase ${phase}`,
  nobodyAnswered: (after: number): string => `Nobody answered within ${after} s`,
  stoppedBefore: (host: string): string => `Stopped by the operator before \`${host}\``,
  notConfirmedByPerson: (): string => "The operator did not confirm",
  askedByHand: ({ phase, way, steps, differs }: HandworkQuestion): string =>
    [
      ...(differs.length === 0 ? [] : [`The measurement still differs: ${differs.join("; ")}.`]),
      `${way === "there" ? `Phase ${phase}, by hand:` : `Take back what was done by hand in phase ${phase}:`}`,
      ...(steps.length === 0 ? ["No way back is known: give the device the settings that it had."] : steps),
    ].join(" "),
  notDoneByHand: (phase: number): string =>
    `Nobody confirmed that the manual work of phase ${phase} is done. Undo by hand any part that you have started`,
  notUndoneByHand: (host: string, undo: readonly string[]): string =>
    `nobody said that \`${host}\` is as it was${undo.length === 0 ? "" : ` (${undo.join(" ")})`}`,
  aborted: (): string => "Aborted by the operator",
  gatePassed: (phase: number): string => `The gate of phase ${phase} was passed`,
  gateAgain: (hosts: readonly string[]): string =>
    `The gate was passed once more, with ${quoted(hosts)} switched again`,
  gateFailed: (phase: number, what: readonly string[]): string =>
    `The gate of phase ${phase} was not passed: ${what.join("; ")}`,
  tooLateToConfirm: (left: number, margin: number): string =>
    `The first dead-man fires in ${Math.round(left)} s; nobody is confirmed later than ${margin} s before that`,
  deadMen: (hosts: readonly string[]): string => `the dead-men of ${quoted(hosts)}`,
  work: (host: string): string => `\`${host}\`, which is still working on the last request`,
  watchCut: (watched: number, wanted: number): string =>
    `ended by the operator after ${watched} of ${wanted} s`,
  outlastingLag: (): string =>
    "whether the cluster still calls all its nodes ready: it does so for most of a minute after one is cut off",
  unhealthy: (what: readonly string[]): string => `The cluster is not healthy: ${what.join("; ")}`,
  noHealth: (why: string): string => `The health of the cluster could not be measured: ${why}`,
  illHint: (): string => "No host was changed. Repair the cluster, then apply again.",
  baselineDiffers: (what: readonly string[]): string =>
    `Expected the network as the plan has it before its first phase, found: ${what.join("; ")}`,
  baselineHint: (): string => "No host was changed. Make a new plan from the network as it is.",
  finalDiffers: (what: readonly string[]): string =>
    `Expected the network as the plan has it after its last phase, found: ${what.join("; ")}`,
  resumeDiffers: (phase: number, what: readonly string[]): string =>
    `Expected the network as the plan has it before phase ${phase}, found: ${what.join("; ")}`,
  hookRefused: (phase: number, why: string): string => `The hook before phase ${phase} refused: ${why}`,
  stoppedBeforePhase: (phase: number): string => `Stopped by the operator before phase ${phase}`,
  resumeHint: (): string => "`pointsman resume` continues the run; `pointsman rollback` takes it back.",
  nothingChangedHint: (): string => "No host was changed. Fix the cause, then apply again.",
  journalNotEmpty: (): string => "Expected an empty journal for a new run, found one that has begun already.",
  journalHint: (): string => "No host was changed. Check the disk of this machine, then apply again.",
  journalLost: (
    why: string,
    armed: readonly { readonly host: string; readonly secondsLeft: number }[],
  ): string =>
    `${capitalize(why)}. The run starts nothing more. ${
      armed.length === 0
        ? "No dead-man is known to run."
        : `Dead-men take back: ${armed.map(({ host, secondsLeft }) => `\`${host}\` within ${secondsLeft} s`).join(", ")}.`
    } Check the disk of this machine, then \`pointsman resume\`.`,
  backGoesOn: (phase: number, what: readonly string[]): string =>
    `After phase ${phase}, which was taken back, the network is not as it was before it, and the way back went on: ${what.join("; ")}`,
  gaveUp: (why: string, seconds: number): string => `${why}; gave up after ${seconds} s`,
  notAllBack: (phase: number): string => `not every host of phase ${phase} is back`,
  clusterAsBefore: (phase: number): string => `etcd and the nodes are as before phase ${phase}`,
  backIncomplete: (why: string, what: string): string => `${why}. Not everything was taken back: ${what}.`,
  backUnknown: (why: string, hosts: readonly string[]): string =>
    `${why}. All others are taken back, but ${quoted(hosts)} did not answer, even after their deadlines. \`pointsman resume\` finishes when they do.`,
  backUnmeasured: (why: string, what: readonly string[]): string =>
    `${why}. Every host says that it took its change back, but the network could not be measured: ${what.join("; ")}`,
  backDiffers: (why: string, what: readonly string[]): string =>
    `${why}. Every host says that it took its change back, but the network is not as before: ${what.join("; ")}`,
  backButIll: (why: string, ill: string, kept: number): string =>
    `${why}. ${kept === 0 ? "The network is as before" : `${plural(kept, "confirmed phase stays", "confirmed phases stay")}, as the policy says`}. ${ill}`,
  leftUndecided: (phase: number): string => `The controller ended before phase ${phase} was decided`,
  rollbackAsked: (): string => "Taken back as the operator asked",
  watchingLogs: (): string => "what services say in their logs (`--log-watch`)",
  noRun: (): string => "Expected the journal of a run, found none that has begun.",
  noRunHint: (): string => "Nothing was done. Name another run.",
  claimGone: (host: string, other: string | null): string =>
    `According to the journal, \`${host}\` is claimed by this run, but it says ${other === null ? "that nobody has it" : `\`${other}\``}.`,
  claimUnannounced: (host: string): string =>
    `\`${host}\` is claimed by this run, and the journal never said so.`,
  recordUnannounced: (host: string, id: string): string =>
    `\`${host}\` has the record \`${id}\`, and the journal never announced it.`,
  confirmUnannounced: (host: string, id: string): string =>
    `\`${host}\` has confirmed \`${id}\`, and the journal never announced that.`,
  recordVanished: (host: string, id: string): string =>
    `According to the journal, \`${host}\` has the record \`${id}\`, but it does not.`,
  strangeHint: (): string =>
    "The journal lacks its end, somebody worked on the host by hand, or it keeps its state in memory and has rebooted. Nothing was done. Bring back the whole journal; or `pointsman rollback` takes back whatever hosts hold of this run.",
  agreed: (times: number): string => `agreed ${times === 1 ? "once" : `${times} times in a row`}`,
  tooLate: (): string => "agreed, but not often enough before the time was over",
  noReading: (): string => "no reading came back",
  cell: ({ cell, observed, why }: CellReading): string =>
    `\`${cell.from}\` to \`${cell.to}\`: expected ${cell.expected}, observed ${observed}${why === "" ? "" : ` (${why})`}`,
  moreCells: (count: number): string => `and ${count} more`,
  noQuorum: (reading: Exclude<HealthReading, { kind: "healthy" }>): string =>
    reading.kind === "unhealthy"
      ? `etcd has no safe quorum: ${reading.what.join("; ")}`
      : `the quorum of etcd could not be measured: ${reading.why}`,
};

function whyNot(outcome: RunOutcome): string {
  switch (outcome.kind) {
    case "locked":
      return `run \`${outcome.by}\` has a host of it.`;
    case "taken-over":
      return `\`${outcome.by}\` works on the run.`;
    case "refused":
      return outcome.why;
    default:
      return outcome.kind;
  }
}

function seconds(ms: number): string {
  return `${Math.round(ms / 100) / 10} s`;
}

/** Refused, failed, unknown and unreachable are different things to whoever reads it. */
function said({ kind, why }: FailedReply): string {
  switch (kind) {
    case "refused":
      return `refused (${why})`;
    case "failed":
      return `failed (${why})`;
    case "unknown":
      return `nobody knows (${why})`;
    case "unreachable":
      return `out of reach (${why})`;
  }
}
