import {
  type JournalProblem,
  OUTCOME_WORDS,
  type PreflightCheck,
  type RunOutcome,
} from "#apply/engine/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import { type Failure, fails, grouped, type HostId, type Unreachable } from "#model/index.js";
import { fewQuoted, hostList, plural, quoted } from "#model/text/index.js";
import type { Misfit } from "./live-fit.js";
import { list, MAX_LINES, MAX_NAMED, NOTHING_CHANGED } from "./program/messages.js";
import type { LockAnswer } from "./store/file-lock.js";
import type { RunFolder } from "./store/run-folder.js";

type TakenLock = Extract<LockAnswer, { readonly kind: "taken" }>;

const MAX_RUNS = 3;
const OTHERS_RUN =
  "A colleague's run is found on the hosts: run this in the fleet's checkout, or pass `--fleet FILE`.";

interface HostFile {
  readonly host: HostId;
  readonly path: string;
}

const FILE_MISFITS = {
  changed: "differs from the copy that the plan was made from",
  missing: "does not exist",
  unread: "contains secrets that must be kept, but is not readable; log in as a user who can read it",
  unplaced: "has no secret to fill a `secret-not-copied` placeholder; add the value to the host's file",
} as const;

/** Why a file of a host cannot get its new text. */
export type FileMisfit = keyof typeof FILE_MISFITS;

/** Shows how to state in the fleet file a setting that no configuration file has, using the first one that differs. */
function settingHint(misfits: readonly Misfit[]): string {
  const [first] = misfits.flatMap(({ settings }) => [...settings]);
  if (first === undefined) return "";
  const [key, value] = first;
  const hosts = misfits.filter(({ settings }) => settings.get(key) === value).map(({ host }) => host);
  return ` If no config file sets the sysctl, add \`sysctls: { ${key}: ${value} }\` to ${list(hosts)} in the fleet file.`;
}

/** Messages about anything that keeps a run from beginning, and about finding runs. */
export const say = {
  noSystem: fails("usage", (host: string, path: string) => ({
    message: `Expected the store path of a NixOS system for \`${host}\`, found \`${path}\`.`,
    hint: `Use \`--system ${host}=/nix/store/HASH-nixos-system-NAME\`. \`readlink -f result\` prints the path.`,
  })),
  systemOfNoHost: fails("usage", (host: string) => ({
    message: `Unknown host \`${host}\` in \`--system\`: it is not in the plan.`,
    hint: "Correct the name; `pointsman show FILE` lists the hosts that change.",
  })),
  otherFleet: fails("usage", (planned: string, found: string, path: string | null) => ({
    message: `The plan is for fleet \`${planned}\`, but the fleet file describes \`${found}\`. ${NOTHING_CHANGED}`,
    where: path,
    hint: "Pass the plan's fleet file with `--fleet FILE`.",
  })),
  unknownCheck: fails("usage", (name: string, known: readonly string[]) => ({
    message: `\`--skip-check\` cannot turn off \`${name}\`.`,
    hint: `It takes the tests that send traffic or need root: ${quoted(known)}. Any other stop prints its name for \`--accept\`.`,
  })),
  locked: fails("locked", (fleet: string, { holder, isSeenRunning, file }: TakenLock) => ({
    message: `Fleet \`${fleet}\` is locked by run \`${holder.run}\`${holder.by ? ` of \`${holder.by}\`` : ""} (process ${holder.pid} on \`${holder.machine}\`${isSeenRunning ? "" : ", which cannot be checked from here"}). ${NOTHING_CHANGED}`,
    where: file,
    topic: "another-run-holds-the-fleet",
    hint: `Wait for it to finish (\`pointsman status ${holder.run}\`), or roll it back with \`pointsman abort ${holder.run}\`.${isSeenRunning ? "" : " If that process no longer exists, remove the lock file."}`,
  })),
  claimed: fails("locked", (host: HostId, run: string, holder?: string) => ({
    message: `\`${host}\` is locked by run \`${run}\`${holder ? ` of \`${holder}\`` : ""}, which may still be active. ${NOTHING_CHANGED}`,
    topic: "another-run-holds-the-fleet",
    hint: `Run \`pointsman status ${run}\`. If it is active, wait. If it was interrupted, run \`pointsman resume ${run}\`. If its journal is lost, run \`pointsman unlock ${run}\`.`,
  })),
  lockUnreadable: fails("locked", (file: string) => ({
    message: `The fleet is locked, but the lock file does not identify its owner. ${NOTHING_CHANGED}`,
    where: file,
    topic: "another-run-holds-the-fleet",
    hint: "Make sure that no run is active for this fleet on any machine, then remove the lock file.",
  })),
  stateFolder: fails("unreadable", (problem: string) => ({
    message: `Cannot save the run to disk: ${problem}`,
    hint: "Free some space, or choose another directory with `--state DIR`. Unconfirmed hosts roll back automatically; see `pointsman status`.",
  })),
  noWindow: fails("usage", (problem: string) => ({
    message: problem,
    hint: "Use the form `--window 'Sat 22:00-23:30'`. Times are local unless you append `UTC`.",
  })),
  outsideWindow: fails("refused", (window: string, seconds: number) => ({
    message: `This run may take up to ${Math.ceil(seconds / 60)} minutes from now, which does not fit in the maintenance window \`${window}\`. ${NOTHING_CHANGED}`,
    topic: "the-window-is-too-short",
    hint: "Start at the beginning of the window, or pass a different `--window`.",
  })),
  leftBehind: fails("refused", ({ host, run }: { readonly host: HostId; readonly run: string }) => ({
    message: `Run \`${run}\` is unfinished on \`${host}\`. ${NOTHING_CHANGED}`,
    topic: "another-run-holds-the-fleet",
    hint: `Finish it with \`pointsman resume ${run}\`, or undo it with \`pointsman rollback ${run}\`. If neither works, run \`pointsman unlock ${run}\`.`,
  })),
  carriedOut: fails("altered", (misfits: readonly Misfit[]) => ({
    message: `The plan is already applied on ${hostsOf(misfits)}. ${NOTHING_CHANGED}`,
    topic: "hosts-have-changed-since-the-plan",
    hint: "`pointsman status` shows the run that applied it. If the config files still need to be written, run `pointsman rollback` and apply again.",
  })),
  notCollected: fails("unreadable", (hosts: readonly CollectedHost[]) => ({
    message: `Cannot read the live state of ${hostsOf(hosts)}. ${NOTHING_CHANGED}`,
    more: byText(hosts, ({ why }) => why).slice(0, MAX_NAMED),
    topic: "a-host-does-not-answer",
    logins: hosts.flatMap(({ login }) => login ?? []),
    hint: hosts.some(({ outcome, login }) => outcome === "not-reached" && login === undefined)
      ? "Fix the errors above, then try again. To do without a host that is down, plan again with `--leave-out HOST`."
      : "Fix the errors above, then try again.",
  })),
  hostNeeded: fails("unreadable", (why: string) => ({
    message: `${why} ${NOTHING_CHANGED}`,
    topic: "a-host-does-not-answer",
    hint: "Then try again.",
  })),
  returnedToHarm: fails("altered", (hosts: readonly { readonly host: string }[]) => ({
    message: `The plan is out of date: ${fewQuoted(hosts.map(({ host }) => host))} can be reached again, and the change would cause problems there. ${NOTHING_CHANGED}`,
    hint: "Plan again with `pointsman plan --refresh`, and without `--leave-out`.",
  })),
  remainingFaults: (faults: readonly string[]) =>
    `The cluster has faults that the rollback did not wait for: ${faults.join("; ")}`,
  elsewhere: (host: string): Unreachable => ({
    kind: "unreachable",
    why: `\`${host}\` is the fleet's \`operator\` and has no \`ssh\`, and this is another machine.`,
    hint: "If it is this machine, list its `macs` in the fleet file.",
  }),
  withoutHosts: (hosts: readonly string[]) =>
    `Continuing without ${fewQuoted(hosts)}, which cannot be reached.`,
  stale: fails("altered", (misfits: readonly Misfit[]) => ({
    message: `The plan is out of date: the network on ${hostsOf(misfits)} has changed since it was made. ${NOTHING_CHANGED}`,
    more: grouped(misfits, ({ lines }) => lines.join("\n")).flatMap((same) => {
      const [{ lines }] = same;
      const rest = lines.length > MAX_LINES ? [`and ${lines.length - MAX_LINES} more`] : [];
      return [...lines.slice(0, MAX_LINES), ...rest].map((line) => `${hostsOf(same)}: ${line}`);
    }),
    topic: "hosts-have-changed-since-the-plan",
    hint: `Plan again with \`pointsman plan --refresh\`, which starts from what the hosts have now. The commands above would undo what has changed; run them only if that was a mistake.${settingHint(misfits)}`,
  })),
  /** It lists no commands, because those that restore the diagnosed state would bring a fault back. */
  staleFix: fails("altered", (misfits: readonly Misfit[]) => ({
    message: `The fix is out of date: the network on ${hostsOf(misfits)} has changed since the diagnosis. ${NOTHING_CHANGED}`,
    hint: "Run `pointsman diagnose` again.",
  })),
  otherFiles: fails("altered", (files: readonly (HostFile & { readonly why: FileMisfit })[]) => ({
    message: `Cannot safely update ${plural(files.length, "config file")} on the hosts. ${NOTHING_CHANGED}`,
    more: byText(files, ({ path, why }) => `${path} ${FILE_MISFITS[why]}`),
    topic: "hosts-have-changed-since-the-plan",
    hint: "Refresh your copies with `pointsman init`, then plan again. For a change file, `pointsman plan --refresh` does both.",
  })),
  filesUnread: (files: readonly HostFile[]): PreflightCheck => ({
    name: "files",
    outcome: "warning",
    detail: `Cannot read these files, so they are compared with the plan only in the phase that writes them: ${files.map(({ host, path }) => `\`${path}\` on \`${host}\``).join(", ")}.`,
    hint: "To compare them before anything changes, log in as a user who can read them.",
  }),
  noSnapshot: (host: HostId, why: string, waiver: string): PreflightCheck => ({
    name: "etcd-snapshot",
    outcome: "failed",
    detail: `No snapshot of etcd could be saved on \`${host}\`: ${why.replace(/\.$/, "")}.`,
    hint: "Servers move only with one, because a lost quorum may need it.",
    waivers: [waiver],
  }),
  checksFailed: fails("refused", (checks: readonly PreflightCheck[]) => {
    const [first, ...rest] = checks;
    const hints = [...new Set(checks.map(({ hint }) => hint))].filter((hint) => hint !== "");
    const names = [...new Set(checks.flatMap(({ waivers = [] }) => waivers))];
    if (checks.every(({ waivers }) => waivers !== undefined))
      hints.push(
        `To apply anyway, pass \`${names.map((name) => `--accept ${name}`).join(" ")}\`; the journal records this.`,
      );
    return {
      message: `Pre-flight check failed: ${first?.detail ?? ""} ${NOTHING_CHANGED}`,
      more: rest.map(({ detail }) => detail),
      topic: "a-pre-flight-check-fails",
      hint: hints.join(" "),
    };
  }),
  inspectsHosts: (hosts: number): string => `Reading the live state of ${plural(hosts, "host")}.`,
  inspectionsBefore: (): string => "Running the pre-flight checks.",
  guardedUnasked: fails("refused", (path: string) => ({
    message: `The plan is guarded, not proved. ${NOTHING_CHANGED}`,
    where: path,
    hint: "To apply a guarded plan with `--yes`, add `--guarded`.",
  })),
  notRolledBack: fails("refused", (run: string) => ({
    message: `The rollback was not confirmed. ${NOTHING_CHANGED}`,
    hint: `To finish the run instead, run \`pointsman resume ${run}\`.`,
  })),
  notBegun: {
    why: "The plan was not confirmed.",
    hint: "To apply it, run the command again and answer the prompt.",
  },
  noRuns: fails("usage", (stateFolder: string) => ({
    message: "No runs found.",
    where: stateFolder,
    hint: `Start one with \`pointsman apply PLAN\`, or pass the directory that holds your runs with \`--state DIR\`. ${OTHERS_RUN}`,
  })),
  noRunOfFleet: fails("usage", (fleet: string, file: string, others: readonly RunFolder[]) => ({
    message: `Fleet \`${fleet}\` has no run. Nothing was changed.`,
    where: file,
    hint: `To use another fleet's run, pass its ID. ${lastRuns(others)} ${OTHERS_RUN}`,
  })),
  unreadFleet: (cause: Failure, runs: readonly RunFolder[]): Failure => ({
    ...cause,
    hint: `The fleet file is needed to find the latest run. Fix it, or pass a run ID.${runs.length === 0 ? "" : ` ${lastRuns(runs)}`}`,
  }),
  unknownRun: fails("usage", (run: string, known: readonly string[]) => ({
    message: `Run \`${run}\` was not found.`,
    hint: `Recent runs: ${list(known.slice(-MAX_RUNS).reverse())}. \`pointsman status --list\` shows all. ${OTHERS_RUN}`,
  })),
  noJournal: fails("unreadable", (path: string) => ({
    message: "The run's journal is missing.",
    where: path,
    topic: "the-journal-is-damaged",
    hint: "There is no sign that the run changed anything. To be sure, run `sh /var/lib/pointsman/pointsman-host status` on each host (on OpenWrt it is in `/etc/pointsman`).",
  })),
  badJournal: fails("altered", (path: string, { problem, hint }: JournalProblem) => ({
    message: problem,
    where: path,
    topic: "the-journal-is-damaged",
    hint,
  })),
  noStart: fails("usage", (run: string) => ({
    message: `The connection settings of run \`${run}\` are missing.`,
    hint: "Pass the options that started the run: `--fleet FILE`, and `--ssh-config FILE` or `--lab NAME`.",
  })),
  ended: fails("refused", (run: string, outcome: RunOutcome["kind"]) => ({
    message: `Run \`${run}\` has already ended (${OUTCOME_WORDS[outcome].toLowerCase()}).`,
    hint: `Run \`pointsman status ${run}\` for details${outcome === "done" || outcome === "kept" ? `, or \`pointsman rollback ${run}\` to undo it` : ""}.`,
  })),
  givenUp: fails("refused", (run: string) => ({
    message: `Run \`${run}\` was given up with \`pointsman unlock\`. ${NOTHING_CHANGED}`,
    hint: "Read the hosts with `pointsman init`, then plan from that state.",
  })),
  nothingLeft: (): string => "The run had already ended. No host was changed or tested again.",
  nothingWaits: fails("refused", (run: string) => ({
    message: `Run \`${run}\` is not waiting for confirmation yet: each phase is tested first. Nothing was confirmed.`,
    hint: `Follow it with \`pointsman status ${run}\`, and confirm when it is waiting.`,
  })),
  neverAsks: fails("refused", (run: string) => ({
    message: `Run \`${run}\` was started without \`--wait-confirm\`, so it confirms each tested phase automatically. Nothing was confirmed.`,
    hint: `Follow it with \`pointsman status ${run}\`, or roll it back with \`pointsman abort ${run}\`.`,
  })),
};

function lastRuns(runs: readonly RunFolder[]): string {
  const named = runs
    .slice(-MAX_RUNS)
    .map(({ runId, fleet }) => `\`${runId}\`${fleet === "" ? "" : ` (${fleet})`}`);
  return `Recent runs: ${named.reverse().join(", ")}.`;
}

function hostsOf(items: readonly { readonly host: string }[]): string {
  return hostList([...new Set(items.map(({ host }) => host))]);
}

function byText<T extends { readonly host: string }>(
  items: readonly T[],
  textOf: (item: T) => string,
): readonly string[] {
  return grouped(items, textOf).map((same) => `${hostsOf(same)}: ${textOf(same[0])}`);
}
