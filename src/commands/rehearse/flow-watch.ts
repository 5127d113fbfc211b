import { slowness } from "#hosts/lab/index.js";
import { collectText, runProcessSync, type StartedProcess, startProcess } from "#hosts/process/index.js";
import { type CommandWords, grouped, type HostId } from "#model/index.js";
import { type PingGaps, readPingLog } from "./ping-log.js";

/** One direction between two hosts. */
export interface WatchedFlow {
  readonly from: HostId;
  /** A dotted quad and its owner. */
  readonly to: string;
  readonly owner: HostId;
}

/** The statistics of a watched flow; null if its sender printed nothing. */
export interface WatchedGaps extends WatchedFlow {
  readonly gaps: PingGaps | null;
}

/** Flows that run until they are stopped. */
export interface FlowWatch {
  /** Ends all senders and reads what they saw. Idempotent. */
  readonly stop: () => Promise<readonly WatchedGaps[]>;
}

/** Represents a live cluster's heartbeat: a hundred pings a second. */
const PACE_MS = 10;
/** For a heartbeat, a slower reply is as good as lost. */
const TOO_LATE_MS = 200;
/** One process sends a ping every millisecond, so it has time for this many flows per round. */
const FLOWS_AT_ONCE = 8;
/** A sender that does not end when it is interrupted is killed after this; what it has printed still counts. */
const PATIENCE_MS = 3000;

/**
 * Sends a ping every 10 ms in each flow, using the hosts' own `fping`, which keeps its rate whatever happens to earlier pings.
 *
 * @param onHost The prefix that runs a command on a host. It must exec the command, so that signals reach it.
 */
export function watchFlows(
  flows: readonly WatchedFlow[],
  onHost: (host: HostId, words: CommandWords) => CommandWords,
): FlowWatch {
  // Each sender has a few flows of one host.
  const senders = grouped(flows, ({ from }) => from)
    .flatMap((own) => grouped(own, (flow) => Math.floor(own.indexOf(flow) / FLOWS_AT_ONCE)))
    .map((group) => startSender(group, onHost(group[0].from, pingWords(group))));
  let stopped: Promise<readonly WatchedGaps[]> | null = null;
  return {
    stop: () => {
      stopped ??= Promise.all(senders.map((sender) => sender.stop())).then((groups) => groups.flat());
      return stopped;
    },
  };
}

/** Whether the program that sends the pings is installed. */
export function canSendPings(): boolean {
  return runProcessSync(["fping", "-v"]).error === undefined;
}

function startSender(flows: readonly WatchedFlow[], words: CommandWords): FlowWatch {
  const sender = startProcess(words, { stdio: ["ignore", "pipe", "ignore"] });
  const printed = collectText(sender.child.stdout);
  return {
    stop: async () => {
      await interrupt(sender);
      const gaps = readPingLog(printed(), PACE_MS * slowness());
      return flows.map((flow) => ({ ...flow, gaps: gaps.get(flow.to) ?? null }));
    },
  };
}

function pingWords(flows: readonly WatchedFlow[]): CommandWords {
  const pace = ["-p", String(PACE_MS * slowness()), "-i", "1", "-t", String(TOO_LATE_MS * slowness())];
  return ["fping", "-l", "-D", ...pace, ...flows.map(({ to }) => to)];
}

async function interrupt({ child, ended }: StartedProcess): Promise<void> {
  child.kill("SIGINT");
  const timer = setTimeout(() => child.kill("SIGKILL"), PATIENCE_MS);
  await ended;
  clearTimeout(timer);
}
