import { setTimeout as sleep } from "node:timers/promises";
import type { Unreachable } from "#model/index.js";
import { Connection } from "../connection.js";
import type { Opened } from "../reach.js";
import type { SshFailure } from "./failure.js";
import { logIn, type Opening } from "./log-in.js";
import { say } from "./messages.js";

/** A connection and the address that gave it; the address is missing where none answered. */
export interface OpenedAt {
  readonly opened: Opened<Connection>;
  readonly address?: string | null;
  /** What others are told whom the same host on the way would keep out; missing or null: it lets logins through. */
  readonly keptOut?: SshFailure["keptOut"];
}

/** One address is alone for this long: more than a login takes on a host that is not busy. */
const HEAD_START_MS = 1000;

/** What tells most, where addresses of one host say different things. */
const TELLING: readonly Unreachable["kind"][] = ["host-key", "refused", "timed-out", "unreachable"];

/**
 * Tries the addresses of a host until one gives a session: the next one where the last has failed, or said nothing for a moment (RFC 8305,
 * section 5). Never rejects.
 */
export async function openAnywhere(opening: Opening): Promise<OpenedAt> {
  const { addresses, settings } = opening.way;
  const waiting = [...addresses];
  const running = new Map<string | null, Promise<Tried>>();
  const failures: (readonly [string, SshFailure])[] = [];
  const over = new AbortController();
  while (waiting.length + running.size > 0) {
    const next = waiting.shift();
    if (next !== undefined) running.set(next, tryAt(opening, next, over.signal));
    const tried = await Promise.race([...running.values(), ...(waiting.length > 0 ? [headStart()] : [])]);
    if (tried === null) continue;
    const { found, address } = tried;
    running.delete(address);
    if (found instanceof Connection) {
      over.abort();
      for (const late of running.values()) void late.then(closeLate);
      return { opened: { ok: true, value: found }, address };
    }
    failures.push([address ?? settings.hostname, found]);
  }
  const keptOut = failures.find(([, failure]) => failure.keptOut !== null)?.[1].keptOut ?? null;
  return { opened: { ok: false, error: mostTelling(failures) }, keptOut };
}

interface Tried {
  readonly address: string | null;
  readonly found: Connection | SshFailure;
}

async function tryAt(opening: Opening, address: string | null, over: AbortSignal): Promise<Tried> {
  return { address, found: await logIn(opening, address, over) };
}

async function headStart(): Promise<null> {
  return sleep(HEAD_START_MS, null, { ref: false });
}

async function closeLate({ found }: Tried): Promise<void> {
  if (found instanceof Connection) await found.session.close();
}

function mostTelling(failures: readonly (readonly [string, SshFailure])[]): Unreachable {
  const all = failures.map(([address, { unreachable }]) => [address, unreachable] as const);
  const [first, ...others] = all.toSorted(
    ([, a], [, b]) => TELLING.indexOf(a.kind) - TELLING.indexOf(b.kind),
  );
  if (first === undefined) throw new TypeError("A way has an address.");
  return others.length === 0 ? first[1] : say.nowhere(first[1], others);
}
