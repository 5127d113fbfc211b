import type { JournalProblem, PreflightCheck, RunOutcome } from "#apply/engine/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import { type Failure, fails, type HostId } from "#model/index.js";
import { plural, quoted } from "#model/text/index.js";
import type { Misfit } from "./live-fit.js";
import { list, MAX_LINES, MAX_NAMED, NOTHING_CHANGED } from "./program/messages.js";
import type { LockAnswer } from "./store/file-lock.js";
import type { RunFolder } from "./store/run-folder.js";

type TakenLock = Extract<LockAnswer, { readonly kind: "taken" }>;

const MAX_RUNS = 3;

interface HostFile {
  readonly host: HostId;
  readonly path: string;
}

const FILE_MISFITS = {
  changed: "differs from the copy that the plan was made from",
  missing: "is not there",
  unread: "has secrets to keep, and could not be read; log in as a user who may",
  unplaced: "gets a `secret-not-copied` for which the host's file has no secret; write the value there",
} as const;

/** Why a file of a host cannot get its new text. */
export type FileMisfit = keyof typeof FILE_MISFITS;

/** How the fleet file says a setting that no configuration file does, by the first one that differs. */
function settingHint(misfits: readonly Misfit[]): string {
  const [first] = misfits.flatMap(({ settings }) => [...settings]);
  if (first === undefined) return "";
  const [key, value] = first;
  const hosts = misfits.filter(({ settings }) => settings.get(key) === value).map(({ host }) => host);
  return ` If no configuration file has a setting, put it in the fleet file: \`sysctls: { ${key}: ${value} }\` of ${list(hosts)}.`;
}

/** The texts of everything that keeps a run from beginning, and of runs that are looked for. */
export const say = {
  noSystem: fails("usage", (host: string, path: string) => ({
    message: `Expected the path of a NixOS system in the store for \`${host}\`, found \`${path}\`.`,
    hint: `Write \`--system ${host}=/nix/store/HASH-nixos-system-NAME\`, as \`readlink -f result\` prints it.`,
  })),
  systemOfNobody: fails("usage", (host: string) => ({
    message: `Expected a host of the plan for \`--system\`, found \`${host}\`.`,
    hint: "Correct the name; `pointsman show FILE` lists the hosts that change.",
  })),
  otherFleet: fails("usage", (planned: string, found: string, path: string | null) => ({
    message: `Expected the fleet file of \`${planned}\`, which the plan was made for, found that of \`${found}\`. ${NOTHING_CHANGED}`,
    where: path,
    hint: "Name the plan and the fleet file that belong together.",
  })),
  unknownCheck: fails("usage", (name: string, known: readonly string[]) => ({
    message: `Expected the name of a check after \`--skip-check\`, found \`${name}\`.`,
    hint: `There are ${quoted(known)}.`,
  })),
  locked: fails("locked", (fleet: string, { holder, isSeenRunning, file }: TakenLock) => ({
    message: `Expected the fleet \`${fleet}\` for this run alone, found run \`${holder.run}\` at work on it: process ${holder.pid} of \`${holder.machine}\`${isSeenRunning ? "" : ", which cannot be seen from here"}. ${NOTHING_CHANGED}`,
    where: file,
    topic: "another-run-holds-the-fleet",
    hint: `Watch it with \`pointsman status ${holder.run}\`, or wait until it has ended; \`pointsman abort ${holder.run}\` takes everything back.${isSeenRunning ? "" : " If that process is gone for good, remove the file."}`,
  })),
  claimed: fails("locked", (host: HostId, run: string) => ({
    message: `Expected no other run on \`${host}\`, found \`${run}\`, which may be at work. ${NOTHING_CHANGED}`,
    topic: "another-run-holds-the-fleet",
    hint: `On the machine that started it, \`pointsman status ${run}\` shows its state: wait until it has ended, or finish it with \`pointsman resume ${run}\` if nobody works on it. If its journal is lost: \`sh /var/lib/pointsman/pointsman-host unclaim ${run}\` on each host.`,
  })),
  lockUnreadable: fails("locked", (file: string) => ({
    message: `Expected the lock to say who holds it, found a file that says nothing. ${NOTHING_CHANGED}`,
    where: file,
    topic: "another-run-holds-the-fleet",
    hint: "Make sure that no controller works on the fleet, on any machine, and remove the file.",
  })),
  stateFolder: fails("unreadable", (problem: string) => ({
    message: `Expected to keep the run on disk: ${problem}`,
    hint: "Make room, or name another folder with `--state DIR`. Armed hosts take their change back by themselves; see `pointsman status`.",
  })),
  noWindow: fails("usage", (problem: string) => ({
    message: problem,
    hint: "Write it as `--window 'Sat 22:00-23:30'`, with ` UTC` at the end if it is not local time.",
  })),
  outsideWindow: fails("refused", (window: string, seconds: number) => ({
    message: `Expected ${Math.ceil(seconds / 60)} minutes, which this run may take at most, before the end of the window \`${window}\`, found less. ${NOTHING_CHANGED}`,
    topic: "the-window-is-too-short",
    hint: "Begin it earlier in the window, or name another one.",
  })),
  leftBehind: fails("refused", ({ host, run }: { readonly host: HostId; readonly run: string }) => ({
    message: `Expected no other run on \`${host}\`, found what \`${run}\` left there. ${NOTHING_CHANGED}`,
    topic: "another-run-holds-the-fleet",
    hint: `Finish it with \`pointsman resume ${run}\`, or take it back with \`pointsman rollback ${run}\`.`,
  })),
  carriedOut: fails("altered", (misfits: readonly Misfit[]) => ({
    message: `Expected the hosts as the plan found them, and ${list(misfits.map(({ host }) => host))} ${misfits.length === 1 ? "is" : "are"} already in the target state. ${NOTHING_CHANGED}`,
    topic: "hosts-have-changed-since-the-plan",
    hint: "There is nothing left to do in their kernels: `pointsman status` shows the run that did it. If their files still have to be written, take that run back first: `pointsman rollback`.",
  })),
  notCollected: fails("unreadable", (hosts: readonly CollectedHost[]) => ({
    message: `Expected the live state of every host, found none of ${list(hosts.map(({ host }) => host))}. ${NOTHING_CHANGED}`,
    more: hosts.slice(0, MAX_NAMED).map(({ host, why }) => `${host}: ${why}`),
    topic: "a-host-does-not-answer",
    logins: hosts.flatMap(({ login }) => login ?? []),
    hint: "Fix the problem of each host, and run this again.",
  })),
  stale: fails("altered", (misfits: readonly Misfit[]) => ({
    message: `Expected the hosts as the plan found them, and ${list(misfits.map(({ host }) => host))} ${misfits.length === 1 ? "is" : "are"} different now. ${NOTHING_CHANGED}`,
    more: misfits.flatMap(({ host, lines }) => [
      ...lines.slice(0, MAX_LINES).map((line) => `${host}: ${line}`),
      ...(lines.length > MAX_LINES ? [`${host}: and ${lines.length - MAX_LINES} more`] : []),
    ]),
    topic: "hosts-have-changed-since-the-plan",
    hint: `These commands would restore the expected state. If the current state is right, make the plan again from it: \`pointsman init\` or \`pointsman collect\`, or configuration files that say it.${settingHint(misfits)}`,
  })),
  otherFiles: fails("altered", (files: readonly (HostFile & { readonly why: FileMisfit })[]) => ({
    message: `Expected the hosts' files as the plan knows them, found ${files.length} that cannot be written. ${NOTHING_CHANGED}`,
    more: files.map(({ host, path, why }) => `${host}: ${path} ${FILE_MISFITS[why]}`),
    topic: "hosts-have-changed-since-the-plan",
    hint: "Bring the copies up to date, as `pointsman init` does, and make the plan again.",
  })),
  filesUnread: (files: readonly HostFile[]): PreflightCheck => ({
    name: "files",
    outcome: "warning",
    detail: `Not read, so compared only in the phase that writes them: ${files.map(({ host, path }) => `\`${path}\` of \`${host}\``).join(", ")}.`,
    hint: "To have them compared before anything changes, log in as a user who may read them.",
  }),
  checksFailed: fails("refused", (checks: readonly PreflightCheck[]) => {
    const [first, ...rest] = checks;
    const hints = [...new Set(checks.map(({ hint }) => hint))].filter((hint) => hint !== "");
    const skips = checks.map(({ name }) => `--skip-check ${name}`).join(" ");
    return {
      message: `The check \`${first?.name ?? ""}\` failed: ${first?.detail ?? ""} ${NOTHING_CHANGED}`,
      more: rest.map(({ name, detail }) => `${name}: ${detail}`),
      topic: "a-pre-flight-check-fails",
      hint: `${hints.join(" ")} \`${skips}\` starts the run anyway, and the journal records that.`.trim(),
    };
  }),
  looksAtHosts: (hosts: number): string => `Reading the live state of ${plural(hosts, "host")}.`,
  looksBefore: (): string => "Running the pre-flight checks.",
  notBegun: {
    why: "Nobody said yes.",
    hint: "Nothing was changed. To start, run the command again and give your consent.",
  },
  noRuns: fails("usage", (stateFolder: string) => ({
    message: "Expected a run, found none.",
    where: stateFolder,
    hint: "Begin one with `pointsman apply PLAN`, or name the folder where runs are kept with `--state DIR`.",
  })),
  noRunOfFleet: fails("usage", (fleet: string, file: string, others: readonly RunFolder[]) => ({
    message: `Fleet \`${fleet}\` has no run. Nothing was changed.`,
    where: file,
    hint: `To use a run of another fleet, name it. ${lastRuns(others)}`,
  })),
  unreadFleet: (cause: Failure, runs: readonly RunFolder[]): Failure => ({
    ...cause,
    hint: `The fleet file tells which run is meant, so fix it or name the run.${runs.length === 0 ? "" : ` ${lastRuns(runs)}`}`,
  }),
  unknownRun: fails("usage", (run: string, known: readonly string[]) => ({
    message: `Expected a run of the state folder, found \`${run}\`.`,
    hint: `The last ones are ${list(known.slice(-MAX_RUNS).reverse())}.`,
  })),
  noJournal: fails("unreadable", (path: string) => ({
    message: "Expected the journal of the run, found none.",
    where: path,
    topic: "the-journal-is-damaged",
    hint: "There is no sign that the run changed anything. Look at each host with `sh /var/lib/pointsman/pointsman-host status` (on OpenWrt in `/etc/pointsman`).",
  })),
  badJournal: fails("altered", (path: string, { problem, hint }: JournalProblem) => ({
    message: problem,
    where: path,
    topic: "the-journal-is-damaged",
    hint,
  })),
  noStart: fails("usage", (run: string) => ({
    message: `Expected to know how the hosts of run \`${run}\` are reached, found no note of it.`,
    hint: "Name `--fleet FILE`, and `--ssh-config FILE` or `--lab NAME`, as the run was started.",
  })),
  ended: fails("refused", (run: string, outcome: RunOutcome["kind"]) => ({
    message: `Expected a run in progress, found that \`${run}\` has ended: ${outcome}.`,
    hint: `\`pointsman status ${run}\` shows the details${outcome === "done" || outcome === "kept" ? `; \`pointsman rollback ${run}\` takes it back` : ""}.`,
  })),
  nothingLeft: (): string => "The run had already ended; nothing was done now, and no host was asked.",
  nothingWaits: fails("refused", (run: string) => ({
    message: `Expected run \`${run}\` to wait for a confirmation, found that it asks for none now: a phase is measured first. Nothing was confirmed.`,
    hint: `See with \`pointsman status ${run}\` how far it is, and confirm when it asks.`,
  })),
  neverAsks: fails("refused", (run: string) => ({
    message: `Expected a run that was begun with \`--wait-confirm\`, found that \`${run}\` was not: it confirms each measured phase by itself. Nothing was confirmed.`,
    hint: `\`pointsman status ${run}\` shows its progress, \`pointsman abort ${run}\` takes it back.`,
  })),
};

function lastRuns(runs: readonly RunFolder[]): string {
  const named = runs
    .slice(-MAX_RUNS)
    .map(({ runId, fleet }) => `\`${runId}\`${fleet === "" ? "" : ` (${fleet})`}`);
  return `The last runs are ${named.reverse().join(", ")}.`;
}
