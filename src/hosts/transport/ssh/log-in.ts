import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { HostId } from "#model/index.js";
import { HostConnection } from "../connection.js";
import { greetShell } from "../greet-shell.js";
import { readSshFailure, type SshFailure } from "./failure.js";
import type { SshWay } from "./find-way.js";
import type { Attempt, JumpMemory } from "./jump-routes.js";
import { say } from "./messages.js";
import { knownAs } from "./settings.js";
import { type SshHop, type SshOptions, sshWords } from "./ssh-words.js";

/** The login history of one transport. Servers count failed logins, and firewalls count all of them. */
export interface LoginMemory {
  /** Names whose keys are listed in `known_hosts` without a port. */
  readonly withoutPort: Set<string>;
  /** The time of the last successful login to each host, from `performance.now()`. */
  readonly lastMs: Map<HostId, number>;
  readonly jumps: JumpMemory;
}

/** The connection to open, and its path. */
export interface SshOpening {
  readonly way: SshWay;
  readonly ssh: SshOptions;
  readonly prefix: readonly string[];
  readonly host: HostId;
  readonly memory: LoginMemory;
  /** Whether the host has been told to reboot. */
  readonly isBooting?: boolean;
}

/** Time allowed after connecting, for key exchange, login and shell startup on a busy host. */
const LOGIN_MS = 25_000;

/** Logs in at one address of a host; null lets OpenSSH, or the last jump host, resolve its name. Never rejects. */
export async function logIn(
  opening: SshOpening,
  { route, address }: Attempt,
  over: AbortSignal,
): Promise<HostConnection | SshFailure> {
  const { way, memory } = opening;
  const all = [...route, { destination: way.destination, settings: way.settings, address }];
  const names = new Set(memory.withoutPort);
  let first: SshFailure | null = null;
  for (;;) {
    const hops = all.map((hop) => (isKnownWithoutPort(hop, names) ? withoutPort(hop) : hop));
    const opened = await logInPatiently(opening, hops, over);
    if (opened instanceof HostConnection) {
      for (const name of names) memory.withoutPort.add(name);
      memory.lastMs.set(opening.host, performance.now());
      return opened;
    }
    first ??= opened;
    const { unknownName } = opened;
    const known = names.size;
    if (unknownName !== null) names.add(unknownName);
    const isTold = names.size > known && all.some((hop) => isKnownWithoutPort(hop, new Set([unknownName])));
    if (!isTold) return opened.unreachable.kind === "host-key" ? first : opened;
  }
}

/**
 * A key may be listed under the name without the port. OpenSSH checks that too (also for certificates), unless it is given an explicit
 * name.
 */
function isKnownWithoutPort({ settings, address }: SshHop, names: ReadonlySet<string | null>): boolean {
  return address !== null && settings.hostKeyAlias === null && names.has(knownAs(settings));
}

function withoutPort(hop: SshHop): SshHop {
  return { ...hop, settings: { ...hop.settings, hostKeyAlias: hop.settings.hostname.toLowerCase() } };
}

async function logInPatiently(
  { ssh, prefix, host, memory, isBooting }: SshOpening,
  hops: readonly SshHop[],
  over: AbortSignal,
): Promise<HostConnection | SshFailure> {
  const [program = "ssh", ...rest] = [...prefix, ...sshWords(hops, ssh)];
  const withinMs = ssh.connectSeconds * 1000 * hops.length + LOGIN_MS;
  const agoMs = performance.now() - (memory.lastMs.get(host) ?? Number.NEGATIVE_INFINITY);
  const jumps = hops.slice(0, -1).map(({ destination }) => destination);
  const waitsMs = isBooting ? BOOTING_WAITS_MS : REFUSED_WAITS_MS;
  const refusedWaitsMs = agoMs < RECENT_MS ? waitsMs : [];
  for (let attempt = 1; ; attempt += 1) {
    const greeted = await greetShell([program, ...rest], {
      withinMs,
      environment: environmentOf(hops),
      over,
    });
    if (greeted.kind === "greeted") return new HostConnection(host, greeted);
    const failure = readSshFailure(host, greeted, jumps.join(" or ") || undefined);
    const pauseMs = over.aborted ? null : pauseAfter(failure, attempt, refusedWaitsMs);
    if (pauseMs === null) return agoMs < RECENT_MS ? toldOfLimit(failure, host) : failure;
    await sleep(pauseMs, undefined, { signal: over }).catch(() => undefined);
  }
}

/**
 * OpenSSH runs a `ProxyCommand` with `$SHELL`, and the one for jump hosts needs a POSIX shell. If this machine is a node, the host program
 * tells Pointsman's connections from those that a run waits for by `POINTSMAN_LOGIN`.
 */
function environmentOf(hops: readonly unknown[]): NodeJS.ProcessEnv {
  return { POINTSMAN_LOGIN: "1", ...(hops.length > 1 && { SHELL: "/bin/sh" }) };
}

/** How many times a dropped login is retried. */
const MOST_DROPPED = 7;
/** Delays grow from the first of these values to the second. Each is randomly shortened, so that hosts do not retry together. */
const FIRST_WAIT_MS = 100;
const LONGEST_WAIT_MS = 2000;

/** A refusal within this time of a successful login means rate limiting or a server restart. */
const RECENT_MS = 60_000;
/**
 * `ufw limit` refuses the sixth connection within 30 s, and counts refused ones too. So check once whether the server is back, then
 * wait.
 */
const REFUSED_WAITS_MS: readonly number[] = [2000, 31_000];
/** A booting host refuses until its server starts, while its timer runs. It has forgotten earlier logins, so five fit into any 30 s. */
const BOOTING_WAITS_MS: readonly number[] = [2000, 6000, 8000, 8000, 9000, 31_000];

/** How long to wait before the next attempt; null: there is none. */
function pauseAfter(
  { turnedAway }: SshFailure,
  attempt: number,
  refusedWaitsMs: readonly number[],
): number | null {
  if (turnedAway === "refused") return refusedWaitsMs[attempt - 1] ?? null;
  if (turnedAway === null || attempt === MOST_DROPPED) return null;
  const longest = Math.min(LONGEST_WAIT_MS, FIRST_WAIT_MS * 2 ** attempt);
  return randomInt(Math.floor(longest / 2), longest);
}

function toldOfLimit(failure: SshFailure, host: HostId): SshFailure {
  if (failure.turnedAway !== "refused") return failure;
  return { ...failure, unreachable: say.refusedAgain(host, failure.unreachable) };
}
