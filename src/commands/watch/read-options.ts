import { isIP } from "node:net";
import { ALERT_KINDS, type AlarmKind, type Shard } from "#monitor/watch/index.js";
import { usageFailure } from "#output/terminal/index.js";
import type { ListenAddress } from "./listener.js";

const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A time such as `90s` or `1h30m` in milliseconds, from 1 s to `most`. */
export function readDuration(what: string, text: string, most: string): number {
  const ms = millisecondsOf(text);
  if (ms >= 1000 && ms <= millisecondsOf(most)) return ms;
  throw usageFailure(
    `Expected a time from \`1s\` to \`${most}\` for ${what}, found \`${text}\`.`,
    "Write numbers with the units `s`, `m`, `h` or `d`, such as `90s` or `1h30m`.",
  );
}

function millisecondsOf(text: string): number {
  if (!/^(?:\d{1,9}[smhd]){1,4}$/.test(text)) return Number.NaN;
  const parts = [...text.matchAll(/(\d+)(\w)/g)];
  return parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * (UNIT_MS[unit] ?? 0), 0);
}

/** The number of `--peers`. */
export function readPeers(text: string): number {
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
  throw usageFailure(
    `Expected a positive integer for \`--peers\`, found \`${text}\`.`,
    "Write how many peers probe each host in a round, such as `10`.",
  );
}

/** The `I/N` of `--shard`. */
export function readShard(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw usageFailure(
    `Expected I/N with I from 1 to N for \`--shard\`, found \`${text}\`.`,
    "For two processes, pass `1/2` to one and `2/2` to the other.",
  );
}

/** `PORT` on the loopback, `ADDRESS:PORT` or `[ADDRESS]:PORT`. */
export function readListen(text: string): ListenAddress {
  const [, six, four, port] = /^(?:(?:\[(.+)\]|([^:]+)):)?(\d{1,5})$/.exec(text) ?? [];
  const host = six ?? (four === "localhost" ? undefined : four) ?? "127.0.0.1";
  if (port !== undefined && Number(port) <= 65_535 && isIP(host) !== 0) return { host, port: Number(port) };
  throw usageFailure(
    `Expected PORT or ADDRESS:PORT for \`--listen\`, found \`${text}\`.`,
    "Write `19600` for localhost, or a local address such as `10.0.0.5:19600`, `0.0.0.0:19600` or `[::1]:19600`.",
  );
}

/** A comma-separated list; empty if the option is missing. */
export function readList(option: string, text: string | undefined): readonly string[] {
  const words = (text ?? "").split(",").flatMap((word) => word.trim() || []);
  if (text === undefined || words.length > 0) return words;
  throw usageFailure(`\`${option}\` is empty.`, "Pass a comma-separated list, or remove the option.");
}

/** The kinds of `--kinds`. */
export function readKinds(text: string | undefined): readonly AlarmKind[] {
  return readList("--kinds", text).map((word) => {
    const kind = ALERT_KINDS.find((one) => one === word);
    if (kind !== undefined) return kind;
    throw usageFailure(`Unknown kind of alert: \`${word}\`.`, `Choose from ${ALERT_KINDS.join(", ")}.`);
  });
}
