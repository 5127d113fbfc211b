import type { LockAnswer } from "#apply/prepare/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import { errorCode, type Fleet, fails } from "#model/index.js";
import { plural, quoted } from "#model/text/index.js";
import type { WatchDifference } from "#monitor/watch/index.js";

function codeOf(error: unknown): string {
  return errorCode(error) ?? String(error);
}

/** What a watch says of itself. */
export const say = {
  notWhole: "its answer is incomplete",
  unread: (files: readonly string[]): string => `it could not give ${quoted(files)}`,
  overdue: (ms: number): string => `no answer within ${Math.floor(ms / 1000)} s`,
  started: ({ name, hosts }: Fleet, intervalMs: number): string =>
    `Watching ${plural(hosts.length, "host")} of \`${name}\`, a round every ${intervalMs / 1000} s.`,
  stopped: (alarms: number): string => `Stopped with ${plural(alarms, "open alarm")}.`,
  places: (events: string, url: string | null): string =>
    `Events: \`${events}\`.${url === null ? "" : ` Metrics: ${url}`}`,
  firstState: (hosts: number): string =>
    `No state was wanted yet: from now on it is the one of ${plural(hosts, "host")} as they are.`,
  accepted: "A state that was accepted is wanted from now on.",
  adopted: (runs: readonly string[], hosts: readonly string[]): string =>
    `Wanted from now on: ${[
      ...runs.map((run) => `what the run \`${run}\` has left of what it announced`),
      ...hosts.map((host) => `\`${host}\` as it is at its first answer`),
    ].join("; ")}.`,
  notAdopted: (why: string): string => `The wanted state could not be renewed, and the watch goes on: ${why}`,
  notWritten: (folder: string, error: unknown): string =>
    `Expected to write to \`${folder}\`, found \`${codeOf(error)}\`. The watch goes on, and tries again in each round.`,
  notPosted: (why: string): string => `The webhook did not take an event: ${why}. The watch goes on.`,
  silenced: (what: readonly string[], until: string, why: string): string =>
    `Silenced${what.length === 0 ? "" : ` for ${quoted(what)}`} until ${until}${why === "" ? "" : `: ${why}`}`,
  changedFact: (host: string, { subject, wanted, found }: WatchDifference): string =>
    `\`${host}\`: ${subject}: ${wanted ?? "none"} -> ${found ?? "none"}`,
  changedPair: (pair: string, observed: string): string =>
    `${pair}: ${observed === "lost" ? "lost; nothing is expected until it arrives" : "arrives, and is to from now on"}`,
  tooManyHosts: fails("refused", (found: number, most: number) => ({
    message: `Expected at most ${most} hosts for one watch, found ${found}.`,
    hint: "Split the fleet into several fleet files, and watch each of them.",
  })),
  nobodyAnswers: fails("unreadable", (first: CollectedHost | undefined) => ({
    message: "Expected the state of at least one host, found none that answers.",
    more: first === undefined ? [] : [`${first.host}: ${first.why}`],
    topic: "a-host-does-not-answer",
    logins: first?.login === undefined ? [] : [first.login],
    hint: "Check the logins with `pointsman verify`.",
  })),
  noStateOf: fails("unreadable", (hosts: readonly string[]) => ({
    message: `Expected the state of ${quoted(hosts.slice(0, 5))}, found none.`,
    hint: "Check the logins with `pointsman verify`, or name a snapshot of this fleet.",
  })),
  noWatch: fails("usage", (fleet: string, folder: string) => ({
    message: `Expected a watch of \`${fleet}\`, found that none has been here.`,
    where: folder,
    hint: "Run this as the user of the watch, with the same `--state`; or start one with `pointsman watch`.",
  })),
  locked: fails("locked", (fleet: string, lock: Exclude<LockAnswer, { readonly kind: "held" }>) => ({
    message: `Expected to be the only watch of \`${fleet}\` with this state folder, found ${lock.kind === "taken" ? `process ${lock.holder.pid} on \`${lock.holder.machine}\`` : "a lock that cannot be read"}.`,
    where: lock.file,
    hint:
      lock.kind === "taken" && lock.isSeenRunning
        ? "Stop that one, or name another `--state`."
        : "If no watch runs, remove this file.",
  })),
  notListening: fails("usage", (address: string, error: unknown) => ({
    message: `Expected to serve metrics at \`${address}\`, found \`${codeOf(error)}\`.`,
    hint: "Name a free port of this machine with `--listen`, or serve none with `--no-listen`.",
  })),
  noFiles: fails("unreadable", (why: string) => ({
    message: `Expected to read and write the files of a watch, found \`${why}\`.`,
    hint: "Make room, run this as the user of the watch, or name another folder with `--state`.",
  })),
  damagedWanted: fails("unreadable", (path: string) => ({
    message: "Expected the wanted state of a watch, found a file that is damaged or of a newer version.",
    where: path,
    hint: "Write it anew with `pointsman watch accept`.",
  })),
  damagedMemory: fails("unreadable", (path: string) => ({
    message: "Expected the open alarms of a watch, found a file that is damaged or of a newer version.",
    where: path,
    hint: "Remove it: what is still wrong then alarms once more.",
  })),
} as const;
