/** One piece of news, in the form for each kind of receiver. A receiver whose form is empty does not get it. */
export interface Notice {
  /** For a URL without a prefix. */
  readonly json: object | null;
  /** For Slack and ntfy: plain text, the most important line first. */
  readonly lines: readonly string[];
  readonly severity: "info" | "warning" | "critical";
  /** For Alertmanager. */
  readonly alerts: readonly NoticeAlert[];
}

/** An alert that fires between two times. Sending it again with an end in the past resolves it. */
export interface NoticeAlert {
  /** Its identity, so none may change while it fires. `fleet` is added. */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly startMs: number;
  readonly endMs: number;
}

/** Alertmanager keeps alerts only in memory, and expects firing ones again every 30 s to 3 minutes. */
export const RENEW_MS = 60_000;

/** A firing alert expires after so many missed renewals. */
export const RENEWALS_MISSED = 4;
