import { type HostId, hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Alarm, type Alerts, reviseAlerts } from "./alerts.js";
import { isAnnounced, type RunAnnouncement } from "./announcement.js";
import type { BaselinePair } from "./baseline.js";
import type { News } from "./event.js";
import { findInState, isHolder, type StateQuestion } from "./find-in-state.js";
import type { WatchFinding } from "./finding.js";
import { say } from "./messages.js";
import { findInFlows, type RedPair, reviseRed } from "./red-pairs.js";
import type { WatchReading } from "./revise-baseline.js";
import type { Ring } from "./ring.js";
import type { ShardHosts } from "./shard.js";
import type { Heard } from "./sight.js";
import { isSilencedBy, type Silence } from "./silence.js";

/** The state that a watch keeps between rounds and across restarts. */
export interface WatchStanding {
  readonly alarms: Alerts;
  readonly red: readonly RedPair[];
  /** The boot id of each host. */
  readonly boots: ReadonlyMap<string, string>;
  /** The summaries of active silences, by key. */
  readonly silences: ReadonlyMap<string, string>;
}

/** Before the first round. */
export const NO_STANDING: WatchStanding = {
  alarms: { open: [], due: new Map() },
  red: [],
  boots: new Map(),
  silences: new Map(),
};

/** All inputs for evaluating a round. */
export interface RoundQuestion extends Omit<StateQuestion, "open"> {
  readonly round: number;
  readonly nowMs: number;
  readonly hosts: ShardHosts;
  readonly ring: Ring;
  /** The readings since the last evaluation. */
  readonly readings: readonly WatchReading[];
  /** For each host that has tried its pings: why it could send none, or null. */
  readonly blind: ReadonlyMap<HostId, { readonly round: number; readonly why: string | null }>;
  readonly silences: readonly Silence[];
  readonly runs: readonly RunAnnouncement[];
}

/** Evaluates the current evidence. May be called any number of times in a round. */
export function evaluateRound(
  before: WatchStanding,
  question: RoundQuestion,
): {
  readonly standing: WatchStanding;
  readonly news: readonly News[];
  readonly findings: readonly WatchFinding[];
} {
  const { round, nowMs, heard, ring, runs } = question;
  const pairOf = (id: string): BaselinePair | undefined => {
    const pair = ring.byId.get(id);
    return pair !== undefined && isThere(pair, heard) ? pair : undefined;
  };
  const red = reviseRed(before.red, question.readings, pairOf);
  const open = new Set(before.alarms.open.map(({ key }) => key));
  const flows = findInFlows(red, pairOf);
  const findings = [
    ...findInState({ ...question, open }).filter((finding) => isOfShard(finding, question, flows)),
    ...flows,
    ...findBlind(question),
  ];
  const silences = question.silences.filter(({ untilMs }) => untilMs > nowMs);
  const { alarms, news } = reviseAlerts(before.alarms, {
    round,
    nowMs,
    findings,
    isSilenced: (finding) =>
      silences.some((one) => isSilencedBy(one, finding)) || runs.some((run) => isAnnounced(run, finding)),
    lookedAt: (alert) => lookedAt(alert, question),
  });
  const quiet = reviseSilences(before.silences, silences, runs);
  const booted = reviseBoots(before.boots, question);
  return {
    standing: { alarms, red, boots: booted.boots, silences: quiet.silences },
    news: [...quiet.news, ...booted.news, ...news],
    findings,
  };
}

/** Whether a pair can be probed: the pod bridge does not exist until the first pod does. */
export function isThere({ isOwned, target, to }: BaselinePair, heard: ReadonlyMap<HostId, Heard>): boolean {
  const last = isOwned ? heard.get(hostId(target)) : undefined;
  return last?.kind !== "seen" || last.sight.network.addresses.has(formatIp(to));
}

/** A shard reports what involves its own hosts, and what no other shard may see. */
function isOfShard(
  { kind, key, id, hosts: named }: WatchFinding,
  { hosts, heard }: RoundQuestion,
  flows: readonly WatchFinding[],
): boolean {
  // These name neither the host with the ARP entry, nor every node that misses CoreDNS.
  if (kind === "arp" || (kind === "component" && id === "coredns")) return true;
  if (!named.some((host) => hosts.own.has(host))) return false;
  if (kind !== "vip" || hosts.read.length === hosts.total) return true;
  // As long as the address answers, a host that is not read may have it.
  const address = key.slice("vip:".length);
  return (
    flows.some(({ flow }) => flow?.address === address) ||
    [...heard.values()].some((last) => last.kind === "seen" && isHolder(last.sight, address))
  );
}

function findBlind({ blind, heard }: RoundQuestion): readonly WatchFinding[] {
  return [...blind].flatMap(([host, { round, why }]) => {
    if (why === null || heard.get(host)?.kind !== "seen") return [];
    return [
      { key: `probe:${host}`, kind: "probe", id: "probe", hosts: [host], text: say.blind(host, why), round },
    ];
  });
}

/** Red pairs already persist while their sender is silent. A host that has left the fleet is not waited for. */
function lookedAt(alert: Alarm, { round, hosts, heard, blind }: RoundQuestion): number | null {
  let oldest = round;
  for (const host of alert.kind === "flow" ? [] : hosts.read.filter((one) => alert.hosts.includes(one))) {
    const last = heard.get(host);
    const asked = alert.kind === "probe" ? blind.get(host) : last;
    if (last?.kind !== "seen" || asked === undefined) return null;
    oldest = Math.min(oldest, asked.round);
  }
  return oldest;
}

function reviseSilences(
  before: WatchStanding["silences"],
  silences: readonly Silence[],
  runs: readonly RunAnnouncement[],
): { readonly silences: WatchStanding["silences"]; readonly news: readonly News[] } {
  const now = [
    ...silences.map(({ id, summary, hosts }) => ({ key: `silence:${id}`, summary, hosts: [...hosts] })),
    ...runs.map(({ run }) => ({ key: `run:${run}`, summary: say.changing(run) })),
  ];
  const keys = new Map(now.map(({ key, summary }) => [key, summary]));
  const ended = [...before].filter(([key]) => !keys.has(key));
  return {
    silences: keys,
    news: [
      ...now.filter(({ key }) => !before.has(key)).map((one): News => ({ event: "silence", ...one })),
      ...ended.map(
        ([key, summary]): News => ({ event: "unsilence", key, summary: say.silenceEnded(summary) }),
      ),
    ],
  };
}

function reviseBoots(
  before: WatchStanding["boots"],
  { hosts, heard, silences, nowMs }: RoundQuestion,
): { readonly boots: WatchStanding["boots"]; readonly news: readonly News[] } {
  const boots = new Map<string, string>();
  const news: News[] = [];
  for (const host of hosts.read.filter((one) => hosts.own.has(one))) {
    const [last, old = ""] = [heard.get(host), before.get(host)];
    const id = last?.kind === "seen" && last.sight.bootId !== "" ? last.sight.bootId : old;
    boots.set(host, id);
    if (old === "" || id === old) continue;
    const summary = say.rebooted(host);
    const finding: WatchFinding = {
      key: "",
      kind: "host",
      id: "",
      hosts: [host],
      text: summary,
      round: null,
    };
    const silenced = silences.some((one) => one.untilMs > nowMs && isSilencedBy(one, finding));
    news.push({ event: "reboot", hosts: [host], summary, silenced });
  }
  return { boots, news };
}
