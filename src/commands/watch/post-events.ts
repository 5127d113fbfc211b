import {
  type Notice,
  type NoticeAlert,
  type Posted,
  postNotices,
  RENEW_MS,
  RENEWALS_MISSED,
} from "#apply/webhook/index.js";
import { few } from "#model/text/index.js";
import type { Alarm, AlarmKind, Shard, WatchEvent } from "#monitor/watch/index.js";
import type { WatchClock } from "./ports.js";
import { renderEvent } from "./render-event.js";

/** Posts the first events to a webhook, and renews the open alerts if it needs that. Always resolves. */
export type Post = (events: readonly WatchEvent[], open: readonly Alarm[]) => Promise<Posted>;

/** A watch and its webhook. */
export interface PostingWatch {
  readonly url: string;
  readonly fleet: string;
  readonly shard?: Shard | undefined;
  readonly clock: Pick<WatchClock, "nowMs">;
  /** Alerts are renewed at most once a round. */
  readonly intervalMs: number;
}

/** The labels that the rules in deploy/alerts.yaml give, so that the same routes fit. */
const BROKEN = { alertname: "PointsmanNetworkBroken", severity: "critical" } as const;
const DRIFT = { alertname: "PointsmanDrift", severity: "warning" } as const;
const NOT_WATCHED = { alertname: "PointsmanHostNotWatched", severity: "warning" } as const;
const DRIFT_KINDS: readonly AlarmKind[] = [
  "address",
  "route",
  "rule",
  "link",
  "mtu",
  "setting",
  "neighbour",
  "file",
];

/** Alertmanager gets all firing alerts with each post, so it catches up after its restart or ours. */
export function postEvents(watch: PostingWatch): Post {
  const lifeMs = RENEWALS_MISSED * Math.max(RENEW_MS, watch.intervalMs);
  let sent = new Set<string>();
  return async (events, open) => {
    const nowMs = watch.clock.nowMs();
    const firing = open.filter(({ isSilenced }) => !isSilenced);
    const silenced = open.filter(({ key, isSilenced }) => isSilenced && sent.has(key));
    const alerts = [
      ...firing.map((alert) => alertOf(alert, nowMs + lifeMs)),
      ...silenced.map((alert) => alertOf(alert, nowMs)),
    ];
    const present: Notice = { json: null, lines: [], severity: "info", alerts };
    const notices = [...events.map((event) => noticeOf(event, watch.fleet)), present];
    const { count, failed } = await postNotices(
      notices.map((notice) => withShard(notice, watch)),
      watch,
    );
    if (failed === null) sent = new Set(firing.map(({ key }) => key));
    return { count: Math.min(count, events.length), failed };
  };
}

/** Several shards may raise an alert with the same key, and none may resolve that of another. */
function withShard(notice: Notice, { shard }: PostingWatch): Notice {
  if (shard === undefined) return notice;
  const alerts = notice.alerts.map((alert) => ({
    ...alert,
    labels: { ...alert.labels, shard: String(shard.index) },
  }));
  return { ...notice, alerts };
}

function noticeOf(event: WatchEvent, fleet: string): Notice {
  const { key = "", kind, hosts = [], summary } = event;
  const atMs = Date.parse(event.at);
  const isOver = event.event === "clear";
  return {
    json: { ...event, fleet, text: `${fleet}: ${event.event}: ${summary}` },
    lines: renderEvent(event).trimEnd().split("\n"),
    severity: kind === undefined || isOver ? "info" : ruleOf(kind).severity,
    alerts: kind !== undefined && isOver ? [alertOf({ key, kind, hosts, summary, sinceMs: atMs }, atMs)] : [],
  };
}

/** The hosts of an alert change while it fires, so they are no label. */
function alertOf(
  { key, kind, hosts, summary, sinceMs }: Pick<Alarm, "key" | "kind" | "hosts" | "summary" | "sinceMs">,
  endMs: number,
): NoticeAlert {
  const annotations = { summary, hosts: few(hosts) };
  return { labels: { ...ruleOf(kind), kind, key }, annotations, startMs: sinceMs, endMs };
}

function ruleOf(kind: AlarmKind): typeof BROKEN | typeof DRIFT | typeof NOT_WATCHED {
  if (kind === "host" || kind === "probe") return NOT_WATCHED;
  return DRIFT_KINDS.includes(kind) ? DRIFT : BROKEN;
}
