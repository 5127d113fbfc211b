import { appendFileSync, existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { RENEW_MS } from "#apply/webhook/index.js";
import { tryParseJson } from "#model/index.js";
import {
  type Counts,
  formatShard,
  type News,
  NO_STANDING,
  type Shard,
  type WatchEvent,
  type WatchMemory,
  type WatchStanding,
} from "#monitor/watch/index.js";
import { say } from "./messages.js";
import type { WatchClock } from "./ports.js";
import type { Post } from "./post-events.js";
import type { WatchFolder } from "./watch-folder.js";

/** Where events go. */
export interface RecorderParts {
  readonly folder: WatchFolder;
  readonly shard?: Shard | undefined;
  readonly clock: WatchClock;
  readonly post: Post | null;
  readonly onEvent: (event: WatchEvent) => void;
  /** Receives a message if the disk or webhook fails, only once until it recovers. */
  readonly onTrouble: (text: string) => void;
}

/** The maximum number of events queued for the disk or webhook. Beyond that, the oldest is dropped. */
const MOST_WAITING = 1000;
const RETRY_MS = 10_000;
/** Status codes that mean the server will never accept this event (RFC 9110, 15.5). */
const NEVER = [400, 413, 422];

/**
 * Saves a watch's state together with the events that led to it, and only then forwards them. A crash at any point therefore loses no
 * event and duplicates none in the file. The webhook never blocks, and a disk failure is not fatal.
 */
export class Recorder {
  readonly failures: { -readonly [What in keyof Counts["failures"]]: number } = {
    disk: 0,
    webhook: 0,
    dropped: 0,
  };
  readonly #parts: RecorderParts;
  readonly #troubles = new Set<"disk" | "webhook">();
  #memory: WatchMemory;
  #sending: Promise<void> | null = null;
  #retryMs = Number.NEGATIVE_INFINITY;
  #renewMs = Number.NEGATIVE_INFINITY;
  #lastMs = Number.POSITIVE_INFINITY;

  /** Throws if the previous watch's saved state is damaged. */
  constructor(parts: RecorderParts) {
    this.#parts = parts;
    const kept = parts.folder.readMemory() ?? { standing: NO_STANDING, seq: 0, unwritten: [], outbox: [] };
    const unwritten = findUnwritten(parts.folder.events, kept.unwritten);
    this.#memory = { ...kept, unwritten, outbox: parts.post === null ? [] : kept.outbox };
  }

  get standing(): WatchStanding {
    return this.#memory.standing;
  }

  get waiting(): number {
    return this.#memory.outbox.length;
  }

  /** Records the new state and its events, and retries earlier failures. */
  record(news: readonly News[], standing: WatchStanding = this.standing): void {
    const { clock, post, onEvent } = this.#parts;
    const { seq, unwritten, outbox, standing: old } = this.#memory;
    const at = new Date(clock.nowMs()).toISOString();
    const origin = this.#parts.shard && { shard: formatShard(this.#parts.shard) };
    const events = news.map(
      (one, index): WatchEvent => ({ schemaVersion: 1, seq: seq + index + 1, at, ...origin, ...one }),
    );
    const loud = post === null ? [] : events.filter(({ silenced }) => silenced !== true);
    this.#memory = {
      standing,
      seq: seq + events.length,
      unwritten: this.#newest([...unwritten, ...events]),
      outbox: this.#newest([...outbox, ...loud]),
    };
    if (events.length > 0 || this.#troubles.has("disk") || quietPartOf(old) !== quietPartOf(standing))
      this.#write();
    for (const event of events) onEvent(event);
    if (clock.monotonicMs() >= this.#retryMs) this.#send();
  }

  /** Gives the webhook a moment to take queued events. The rest wait for the next watch. */
  async settle(): Promise<void> {
    this.#lastMs = this.#parts.clock.monotonicMs() + 2000;
    await this.#sending;
  }

  #newest(events: readonly WatchEvent[]): readonly WatchEvent[] {
    this.failures.dropped += Math.max(0, events.length - MOST_WAITING);
    return events.slice(-MOST_WAITING);
  }

  #write(): void {
    const { folder } = this.#parts;
    try {
      folder.writeMemory(this.#memory);
      const { unwritten } = this.#memory;
      appendEvents(
        folder.events,
        this.#troubles.has("disk") ? findUnwritten(folder.events, unwritten) : unwritten,
      );
      this.#memory = { ...this.#memory, unwritten: [] };
      if (unwritten.length > 0) folder.writeMemory(this.#memory);
      this.#troubles.delete("disk");
    } catch (error) {
      this.#fail("disk", say.notWritten(folder.path, error));
    }
  }

  #send(): void {
    const { post } = this.#parts;
    if (post === null || this.#sending !== null || !this.#isPostDue()) return;
    this.#sending = this.#drain(post).finally(() => {
      this.#sending = null;
    });
  }

  #isPostDue(): boolean {
    const nowMs = this.#parts.clock.monotonicMs();
    return nowMs <= this.#lastMs && (this.waiting > 0 || nowMs >= this.#renewMs);
  }

  async #drain(post: Post): Promise<void> {
    const { clock } = this.#parts;
    while (this.#isPostDue()) {
      const { outbox } = this.#memory;
      const { count, failed } = await post(outbox, this.standing.alarms.open);
      if (failed === null) this.#troubles.delete("webhook");
      else this.#fail("webhook", say.notPosted(failed.why));
      if (failed !== null && !NEVER.includes(failed.status ?? 0)) {
        this.#retryMs = clock.monotonicMs() + (failed.retryAfterMs ?? RETRY_MS);
        return;
      }
      if (failed !== null) this.failures.dropped += count;
      this.#renewMs = clock.monotonicMs() + RENEW_MS;
      this.#unqueue(new Set(outbox.slice(0, count)));
    }
  }

  #unqueue(events: ReadonlySet<WatchEvent>): void {
    if (events.size === 0) return;
    this.#memory = { ...this.#memory, outbox: this.#memory.outbox.filter((event) => !events.has(event)) };
    this.#write();
  }

  #fail(what: "disk" | "webhook", text: string): void {
    this.failures[what] += 1;
    if (!this.#troubles.has(what)) this.#parts.onTrouble(text);
    this.#troubles.add(what);
  }
}

/** The saved state that can change without an event. */
function quietPartOf({ boots, alarms }: WatchStanding): string {
  return [...boots.values(), ...alarms.open.map(({ isSilenced }) => isSilenced)].join();
}

/** Beyond this size the file is rotated to `.1`, replacing the previous one. */
const MOST_BYTES = 16 * 2 ** 20;

/** Appends events, one a line; they are on disk afterwards. */
function appendEvents(path: string, events: readonly WatchEvent[]): void {
  if (events.length === 0) return;
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > MOST_BYTES) renameSync(path, `${path}.1`);
  appendFileSync(path, events.map(lineOf).join(""), { mode: 0o600, flush: true });
}

/** Returns the events missing from the file. Terminates a truncated line, so that the next event starts on its own line. */
function findUnwritten(path: string, events: readonly WatchEvent[]): readonly WatchEvent[] {
  if (events.length === 0 || !existsSync(path)) return events;
  const text = readFileSync(path, "utf8");
  if (text !== "" && !text.endsWith("\n")) appendFileSync(path, "\n");
  const has = ({ seq, at }: WatchEvent): boolean => {
    const start = text.lastIndexOf(`"seq":${seq},"at":"${at}"`);
    const end = text.indexOf("\n", start);
    const line = text.slice(text.lastIndexOf("\n", start) + 1, end < 0 ? undefined : end);
    return start >= 0 && tryParseJson(line) !== undefined;
  };
  return events.filter((event) => !has(event));
}

function lineOf({ schemaVersion, seq, at, ...rest }: WatchEvent): string {
  return `${JSON.stringify({ schemaVersion, seq, at, ...rest })}\n`;
}
