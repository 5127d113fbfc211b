import { z } from "zod";
import { hostId, tryParseJson } from "#model/index.js";
import { formatIp, parseIp } from "#model/ip/index.js";
import type { Baseline } from "./baseline.js";
import type { WatchStanding } from "./evaluate-round.js";
import { ALERT_KINDS, eventSchema, type WatchEvent } from "./event.js";
import { upgradeBaseline } from "./released-baseline.js";
import type { Silence } from "./silence.js";

/** The state that a watch keeps across restarts. */
export interface WatchMemory {
  readonly standing: WatchStanding;
  /** The sequence number of the last event. */
  readonly seq: number;
  /** Events that may not be in their file yet. */
  readonly unwritten: readonly WatchEvent[];
  /** Events that the webhook has not taken yet, the oldest first. */
  readonly outbox: readonly WatchEvent[];
}

const version = z.literal(1);
const host = z.string().transform(hostId);
const words = z.array(z.string());
const kind = z.enum(ALERT_KINDS);
const byName = z.array(z.tuple([z.string(), z.string()])).transform((entries) => new Map(entries));

const address = z.string().transform((text, context) => {
  const parsed = parseIp(text);
  if (parsed === null) context.addIssue({ code: "custom", message: "no address" });
  return parsed ?? z.NEVER;
});

const probe = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("echo") }),
  z.object({ kind: z.literal("full-size"), bytes: z.int().min(28).max(65535) }),
  z.object({ kind: z.literal("tcp"), port: z.int().min(1).max(65535) }),
]);

/** `wanted.json`. */
export const baselineSchema = z.object({
  version,
  sinceMs: z.number(),
  hosts: z.array(
    z
      .object({
        id: host,
        lens: z.object({ plugged: words, uplinks: words, stated: words }),
        facts: z.record(z.string(), z.string()),
        files: z.record(z.string(), z.string()).exactOptional(),
        hasEtcd: z.boolean(),
        isIpv6Read: z.literal(true).exactOptional(),
      })
      .transform(upgradeBaseline),
  ),
  pairs: z.array(
    z.object({
      from: host,
      to: address,
      probe,
      target: z.string(),
      expected: z.enum(["delivered", "lost", "open"]),
      isOwned: z.boolean(),
      isRemote: z.literal(true).exactOptional(),
    }),
  ),
});

const alert = z.object({
  key: z.string(),
  kind,
  hosts: words,
  summary: z.string(),
  sinceMs: z.number(),
  told: words,
  hasRung: z.boolean(),
  isSilenced: z.boolean(),
});

/** `memory.json`. */
export const memorySchema = z.object({
  version,
  seq: z.int().min(0),
  alarms: z.array(alert),
  red: z.array(z.object({ id: z.string(), key: z.string(), why: z.string() })),
  boots: byName,
  silences: byName,
  unwritten: z.array(eventSchema),
  outbox: z.array(eventSchema),
});

/** A silence's file. */
export const silenceSchema = z.object({
  version,
  id: z.string(),
  untilMs: z.number(),
  hosts: words,
  kinds: z.array(kind),
  summary: z.string(),
});

/** The text of `wanted.json`. */
export function renderBaseline({ pairs, ...rest }: Baseline): string {
  return render({ ...rest, pairs: pairs.map((pair) => ({ ...pair, to: formatIp(pair.to) })) });
}

/** Parses `wanted.json`; null if the text is invalid. */
export function parseBaseline(text: string): Baseline | null {
  return parse(baselineSchema, text);
}

/** The text of `memory.json`. Pending changes are omitted, since checking again costs only one round. */
export function renderMemory({ standing, ...rest }: WatchMemory): string {
  const { alarms, red, boots, silences } = standing;
  return render({ ...rest, alarms: alarms.open, red, boots: [...boots], silences: [...silences] });
}

/** Parses `memory.json`; null if the text is invalid. */
export function parseMemory(text: string): WatchMemory | null {
  const read = parse(memorySchema, text);
  if (read === null) return null;
  const { seq, unwritten, outbox, alarms: open, red, boots, silences } = read;
  return { seq, unwritten, outbox, standing: { alarms: { open, due: new Map() }, red, boots, silences } };
}

/** The text of a silence's file. */
export function renderSilence(silence: Silence): string {
  return render(silence);
}

/** Parses a silence file; null if the text is invalid. */
export function parseSilence(text: string): Silence | null {
  return parse(silenceSchema, text);
}

function render(value: object): string {
  return `${JSON.stringify({ version: 1, ...value })}\n`;
}

function parse<T>(schema: z.ZodType<T>, text: string): T | null {
  return schema.safeParse(tryParseJson(text)).data ?? null;
}
