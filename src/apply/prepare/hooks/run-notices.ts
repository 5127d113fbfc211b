import { isRollbackAsked, type JournalEntry, type RunOutcome } from "#apply/engine/index.js";
import { type Notice, type NoticeAlert, RENEW_MS, RENEWALS_MISSED } from "#apply/webhook/index.js";
import { say } from "./messages.js";

/** The run that notices are about. */
export interface NoticedRun {
  readonly run: string;
  readonly fleet: string;
  /** Its journal so far. */
  readonly entries: () => readonly JournalEntry[];
}

const HOUR_MS = 3_600_000;
/** No process is left to renew the alerts of a run that has ended, so they last for a fixed time. */
const ACTIVE = {
  alertname: "PointsmanRunActive",
  severity: "info",
  forMs: RENEWALS_MISSED * RENEW_MS,
} as const;
const FAILED = { alertname: "PointsmanRunFailed", severity: "warning", forMs: HOUR_MS } as const;
const UNFINISHED = {
  alertname: "PointsmanRunUnfinished",
  severity: "critical",
  forMs: 24 * HOUR_MS,
} as const;

interface RunAlert {
  readonly alertname: string;
  readonly severity: Notice["severity"];
  readonly forMs: number;
}

const ALERT_AFTER: Readonly<Record<RunOutcome["kind"], RunAlert | null>> = {
  done: null,
  "taken-over": null,
  "rolled-back": FAILED,
  kept: FAILED,
  refused: FAILED,
  locked: FAILED,
  "rollback-incomplete": UNFINISHED,
  unknown: UNFINISHED,
  left: UNFINISHED,
};

/** The notice of a milestone, or null. It contains no hosts, no reasons and nothing of the plan. */
export function noticeOfEntry(entry: JournalEntry, noticed: NoticedRun): Notice | null {
  const { run, fleet } = noticed;
  const milestone = (event: string, line: string): Notice => ({
    ...noticeOfActivity(noticed),
    json: { run, fleet, event, outcome: null },
    lines: [line],
  });
  switch (entry.kind) {
    case "begin":
      return milestone(entry.kind, say.runBegan(run));
    case "resume":
      return milestone(entry.kind, say.runResumed(run));
    case "decision":
      return milestone(
        `phase ${entry.phase}: ${entry.decision}`,
        say.runDecided(run, entry.phase, entry.decision),
      );
    case "end": {
      const outcome = entry.outcome.kind;
      return { ...noticeOfEnd(outcome, noticed), json: { run, fleet, event: "end", outcome } };
    }
    default:
      return null;
  }
}

/** Tells Alertmanager, and no other receiver, that the run is still in progress. */
export function noticeOfActivity({ run }: NoticedRun): Notice {
  return { json: null, lines: [], severity: "info", alerts: [alertOf(ACTIVE, run, say.runActive(run))] };
}

/** Fires the outcome's alert and resolves the run's others, unless another controller is now in charge of them. */
export function noticeOfEnd(outcome: RunOutcome["kind"], { run, entries }: NoticedRun): Notice {
  const firing = outcome === "rolled-back" && isRollbackAsked(entries()) ? null : ALERT_AFTER[outcome];
  const earlier = entries().some(({ kind }) => kind === "resume") ? [ACTIVE, FAILED, UNFINISHED] : [ACTIVE];
  const line = say.runEnded(run, outcome);
  const alerts = [
    ...(outcome === "taken-over" ? [] : earlier.map((alert) => alertOf({ ...alert, forMs: 0 }, run, line))),
    ...(firing === null ? [] : [alertOf(firing, run, line)]),
  ];
  return { json: null, lines: [line], severity: firing?.severity ?? "info", alerts };
}

function alertOf({ forMs, ...labels }: RunAlert, run: string, summary: string): NoticeAlert {
  const startMs = Date.now();
  return { labels: { ...labels, run }, annotations: { summary }, startMs, endMs: startMs + forMs };
}
