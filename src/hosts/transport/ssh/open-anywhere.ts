import { setTimeout as sleep } from "node:timers/promises";
import type { Unreachable } from "#model/index.js";
import { HostConnection } from "../connection.js";
import type { Opened } from "../reach.js";
import type { SshFailure } from "./failure.js";
import { type Attempt, listAttempts, listRoutes, rememberRoute } from "./jump-routes.js";
import { logIn, type SshOpening } from "./log-in.js";
import { say } from "./messages.js";

/** A connection and its address. The address is absent if none responded. */
export interface OpenedAt {
  readonly opened: Opened<HostConnection>;
  readonly address?: string | null;
  /** The error for other hosts that the same jump host would block; absent or null if it lets logins through. */
  readonly keptOut?: SshFailure["keptOut"];
}

/** Each address gets this head start, which is longer than a login to an idle host takes. */
const HEAD_START_MS = 1000;

/** Failure kinds, most informative first, for when a host's addresses fail differently. */
const TELLING: readonly Unreachable["kind"][] = ["host-key", "refused", "timed-out", "unreachable"];

/**
 * Tries a host's addresses, and those of its jump hosts, until one yields a session. Starts the next when the previous one fails or stays silent briefly (RFC 8305,
 * section 5). Never rejects.
 */
export async function openAnywhere(opening: SshOpening): Promise<OpenedAt> {
  const { way, memory } = opening;
  const routes = listRoutes(way.before, memory.jumps);
  const waiting = [...listAttempts(routes, way.addresses)];
  const running = new Map<Attempt, Promise<Tried>>();
  const failed: Failed[] = [];
  const over = new AbortController();
  while (waiting.length + running.size > 0) {
    const next = waiting.shift();
    if (next !== undefined) running.set(next, tryAt(opening, next, over.signal));
    const tried = await Promise.race([...running.values(), ...(waiting.length > 0 ? [headStart()] : [])]);
    if (tried === null) continue;
    const { found, attempt } = tried;
    running.delete(attempt);
    if (found instanceof HostConnection) {
      over.abort();
      for (const late of running.values()) void late.then(closeLate);
      rememberRoute(attempt.route, memory.jumps);
      return { opened: { ok: true, value: found }, address: attempt.address };
    }
    failed.push({ ...attempt, ...found });
  }
  // The route that got past its jump hosts says most about the host.
  const byRoute = routes.map((route) => failed.filter((each) => each.route === route));
  const failures = byRoute.find((own) => own.every(({ keptOut }) => keptOut === null)) ?? byRoute[0] ?? [];
  const keptOut = failures.find((failure) => failure.keptOut !== null)?.keptOut ?? null;
  return { opened: { ok: false, error: joinFailures(way, failures) }, keptOut };
}

type Failed = Attempt & SshFailure;

interface Tried {
  readonly attempt: Attempt;
  readonly found: HostConnection | SshFailure;
}

async function tryAt(opening: SshOpening, attempt: Attempt, over: AbortSignal): Promise<Tried> {
  return { attempt, found: await logIn(opening, attempt, over) };
}

async function headStart(): Promise<null> {
  return sleep(HEAD_START_MS, null, { ref: false });
}

async function closeLate({ found }: Tried): Promise<void> {
  if (found instanceof HostConnection) await found.session.close();
}

/** Messages are in address order, so the configured address comes first. The kind and hint come from the most informative failure. */
function joinFailures({ addresses, settings }: SshOpening["way"], failures: readonly Failed[]): Unreachable {
  const all = addresses.flatMap((address) => {
    const failure = failures.find((each) => each.address === address);
    return failure === undefined ? [] : [[address ?? settings.hostname, failure.unreachable] as const];
  });
  const [first, ...others] = all;
  const [most] = all.toSorted(([, a], [, b]) => TELLING.indexOf(a.kind) - TELLING.indexOf(b.kind));
  if (first === undefined || most === undefined) throw new TypeError("An SSH path has no address.");
  const login = most[1].login ?? all.find(([, each]) => each.login !== undefined)?.[1].login;
  return say.nowhere({ ...most[1], why: first[1].why, ...(login && { login }) }, others);
}
