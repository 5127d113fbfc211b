import type { LockAnswer } from "#apply/prepare/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import { errorCode, type Fleet, fails } from "#model/index.js";
import { fewQuoted, plural, quoted } from "#model/text/index.js";
import { formatShard, hostsOfShard, type Shard, type WatchDifference } from "#monitor/watch/index.js";

function codeOf(error: unknown): string {
  return errorCode(error) ?? String(error);
}

/** Messages about the watch itself. */
export const say = {
  notWhole: "its output is incomplete",
  unread: (files: readonly string[]): string => `${quoted(files)} could not be collected`,
  overdue: (ms: number): string => `no answer within ${Math.floor(ms / 1000)} s`,
  started: (fleet: Fleet, intervalMs: number, shard: Shard | undefined): string => {
    const hosts = shard === undefined ? fleet.hosts.length : hostsOfShard(fleet, shard).own.size;
    return `Watching ${plural(hosts, "host")} of \`${fleet.name}\` every ${intervalMs / 1000} s${shard === undefined ? "" : `, as shard ${formatShard(shard)}`}.`;
  },
  stopped: (alerts: number): string => `Stopped with ${plural(alerts, "alert")} firing.`,
  places: (events: string, url: string | null): string =>
    `Events: \`${events}\`.${url === null ? "" : ` Metrics: ${url}metrics Report: ${url}`}`,
  firstState: (hosts: number, isInherited: boolean): string =>
    isInherited
      ? "Took over the baseline of the watch without shards."
      : `Saved the current state of ${plural(hosts, "host")} as the first baseline.`,
  accepted: "The accepted state is the new baseline.",
  adopted: (
    runs: readonly string[],
    hosts: readonly string[],
    ipv6: readonly string[],
    remote: readonly string[],
  ): string =>
    `Added to the baseline: ${[
      ...runs.map((run) => `the changes of run \`${run}\``),
      ...hosts.map((host) => `the first state received from \`${host}\``),
      ...(ipv6.length === 0 ? [] : [`the IPv6 of ${fewQuoted(ipv6)}`]),
      ...(remote.length === 0 ? [] : [`pings to ${fewQuoted(remote)}`]),
    ].join("; ")}.`,
  notAdopted: (why: string): string => `Still watching, but the baseline could not be updated: ${why}`,
  notWritten: (folder: string, error: unknown): string =>
    `Cannot write to \`${folder}\`: ${codeOf(error)}. Still watching, and retrying in each round.`,
  notPosted: (why: string): string => `Cannot post an event to the webhook: ${why}. Still watching.`,
  silenced: (what: readonly string[], until: string, why: string): string =>
    `Silenced${what.length === 0 ? "" : ` for ${quoted(what)}`} until ${until}${why === "" ? "" : `: ${why}`}`,
  changedFact: (host: string, { subject, wanted, found }: WatchDifference): string =>
    `\`${host}\`: ${subject}: ${wanted ?? "none"} -> ${found ?? "none"}`,
  changedPair: (pair: string, observed: string): string =>
    `${pair}: ${observed === "lost" ? "unreachable; no alerts until it has worked again" : "reachable, and now expected to be"}`,
  tooManyHosts: fails("refused", (found: number, most: number, shards: number) => ({
    message: `This watch would have ${found} hosts, but one process handles at most ${most}.`,
    hint: `Run ${shards} processes, with \`--shard 1/${shards}\` to \`--shard ${shards}/${shards}\`.`,
  })),
  otherShards: fails("usage", (running: readonly string[]) => ({
    message: `The fleet is being watched in shards: ${fewQuoted(running)}.`,
    hint: "Run this command for each of them, with `--shard`.",
  })),
  nobodyAnswers: fails("unreadable", (first: CollectedHost | undefined) => ({
    message: "No host answered, so there is no state to use as a baseline.",
    more: first === undefined ? [] : [`${first.host}: ${first.why}`],
    topic: "a-host-does-not-answer",
    logins: first?.login === undefined ? [] : [first.login],
    hint: "Check the logins with `pointsman verify`.",
  })),
  noStateOf: fails("unreadable", (hosts: readonly string[]) => ({
    message: `Cannot get the state of ${quoted(hosts.slice(0, 5))}.`,
    hint: "Check the logins with `pointsman verify`, or pass a snapshot of this fleet.",
  })),
  noWatch: fails("usage", (fleet: string, folder: string) => ({
    message: `Fleet \`${fleet}\` has never been watched with this state directory.`,
    where: folder,
    hint: "Use the same user, `--state` and `--shard` as the running watch, or start one with `pointsman watch`.",
  })),
  locked: fails("locked", (fleet: string, lock: Exclude<LockAnswer, { readonly kind: "held" }>) => ({
    message: `Fleet \`${fleet}\` is locked by another watch: ${lock.kind === "taken" ? `process ${lock.holder.pid} on \`${lock.holder.machine}\`` : "its lock file cannot be read"}.`,
    where: lock.file,
    hint:
      lock.kind === "taken" && lock.isSeenRunning
        ? "Stop that watch, or pass a different `--state`."
        : "If no watch is running, remove this file.",
  })),
  notListening: fails("usage", (address: string, error: unknown) => ({
    message: `Cannot serve metrics at \`${address}\`: ${codeOf(error)}.`,
    hint: "Choose an unused local port with `--listen`, or pass `--no-listen`.",
  })),
  noFiles: fails("unreadable", (why: string) => ({
    message: `Cannot read or write the watch's state files: ${why}.`,
    hint: "Check the disk space, use the same user as the watch, or pass a different `--state`.",
  })),
  damagedWanted: fails("unreadable", (path: string) => ({
    message: "The baseline file is damaged, or was written by a newer version.",
    where: path,
    hint: "Recreate it with `pointsman watch accept`.",
  })),
  damagedMemory: fails("unreadable", (path: string) => ({
    message: "The file of firing alerts is damaged, or was written by a newer version.",
    where: path,
    hint: "Remove it. Alerts that still apply will fire again.",
  })),
} as const;
