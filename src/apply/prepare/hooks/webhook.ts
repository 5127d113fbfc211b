import { setTimeout as sleep } from "node:timers/promises";
import type { RunEvent } from "#apply/engine/index.js";
import { type Notice, parseWebhook, postNotices, RENEW_MS } from "#apply/webhook/index.js";
import { say } from "./messages.js";
import { type NoticedRun, noticeOfActivity, noticeOfEnd, noticeOfEntry } from "./run-notices.js";

/** Where notifications are sent, and the time limits. */
export interface WebhookOptions extends NoticedRun {
  readonly url: string;
  /** For one try; there are two, and more while the receiver answers 429. */
  readonly timeoutMs?: number;
  readonly pauseMs?: number;
  /** The longest wait in `settle`. */
  readonly graceMs?: number;
  /** Called with a one-sentence description of a failed notification. */
  readonly onFailure: (what: string) => void;
}

const TRIES = 2;
/** Enough for both tries of the outcome, if the first waits for a lost DNS reply. */
const GRACE_MS = 12_000;
/** A wait is shown once this share of the grace has passed, so that a quick receiver adds no line to the log. */
const QUIET_SHARE = 1 / 12;
const TOO_MANY_REQUESTS = 429;

/** Posts the milestones of a run, in order and in the background. Failures go to `onFailure` and stop nothing. */
export class Webhook {
  readonly #options: WebhookOptions;
  readonly #queue: Notice[] = [];
  #stop = new AbortController();
  #sending = Promise.resolve();
  /** Set between the run's beginning and its end. */
  #renewal: NodeJS.Timeout | undefined;
  /** Why the first notice in the queue was not accepted. */
  #why: string | null = null;

  constructor(options: WebhookOptions) {
    this.#options = options;
  }

  /** Sends the event if it is a milestone. */
  tell(event: RunEvent): void {
    if (event.kind !== "journal") return;
    const notice = noticeOfEntry(event.entry, this.#options);
    if (notice === null) return;
    clearInterval(this.#renewal);
    const renew = (): void => this.#add(noticeOfActivity(this.#options));
    this.#renewal = event.entry.kind === "end" ? undefined : setInterval(renew, RENEW_MS).unref();
    this.#add(notice);
  }

  /** Waits briefly for the queue, and gives up the rest. If the receiver is behind, the run's outcome overtakes older notices. */
  async settle(emit?: (event: RunEvent) => void): Promise<void> {
    const { graceMs = GRACE_MS } = this.#options;
    // The journal has no end, as after a full disk.
    if (this.#renewal !== undefined) this.#add(noticeOfEnd("unknown", this.#options));
    clearInterval(this.#renewal);
    const quietMs = graceMs * QUIET_SHARE;
    const wait = {
      for: say.webhookAwaited(this.#host()),
      secondsLeft: Math.round((graceMs - quietMs) / 1000),
    };
    const announcement = setTimeout(() => emit?.({ kind: "waiting", ...wait }), quietMs);
    await this.#waitThenKeep(graceMs / 2, 1);
    await this.#waitThenKeep(graceMs / 2, 0);
    clearTimeout(announcement);
  }

  #add(notice: Notice): void {
    if (this.#queue.push(notice) === 1) this.#sending = this.#drain(this.#stop.signal);
  }

  async #drain(signal: AbortSignal): Promise<void> {
    const { pauseMs = 1000 } = this.#options;
    for (let tries = 1; this.#queue.length > 0 && !signal.aborted; tries += 1) {
      const { count, failed } = await postNotices(this.#queue, { ...this.#options, signal });
      if (signal.aborted) return;
      this.#why = failed?.why ?? null;
      if (failed !== null && (tries < TRIES || failed.status === TOO_MANY_REQUESTS)) {
        await sleep(failed.retryAfterMs ?? pauseMs * tries, null, { signal }).catch(() => null);
        continue;
      }
      if (failed !== null) this.#fail();
      this.#queue.splice(0, count);
      tries = 0;
    }
  }

  async #waitThenKeep(waitMs: number, newest: number): Promise<void> {
    await Promise.race([this.#sending, sleep(waitMs, null, { ref: false })]);
    if (this.#queue.length <= newest) return;
    this.#stop.abort();
    this.#fail();
    this.#queue.splice(0, this.#queue.length - newest);
    this.#stop = new AbortController();
    this.#sending = this.#drain(this.#stop.signal);
  }

  #fail(): void {
    this.#options.onFailure(say.webhookFailed(this.#host(), this.#why ?? say.webhookLate()));
    this.#why = null;
  }

  /** Messages name only the host, because the path is often the password. */
  #host(): string {
    return parseWebhook(this.#options.url)?.url.host ?? "an invalid URL";
  }
}
