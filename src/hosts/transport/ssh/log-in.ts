import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { HostId } from "#model/index.js";
import { HostConnection } from "../connection.js";
import { greetShell } from "../greet-shell.js";
import { readSshFailure, type SshFailure } from "./failure.js";
import type { SshWay } from "./find-way.js";
import { say } from "./messages.js";
import { knownAs } from "./settings.js";
import { type SshHop, type SshOptions, sshWords } from "./ssh-words.js";

/** What one reach learnt of its logins: a server counts each that fails, and a firewall each at all. */
export interface LoginMemory {
  /** Names whose keys `known_hosts` has without their port. */
  readonly withoutPort: Set<string>;
  /** When a host let this machine in last, by `performance.now()`. */
  readonly lastMs: Map<HostId, number>;
}

/** What is to be opened, and by which way. */
export interface SshOpening {
  readonly way: SshWay;
  readonly ssh: SshOptions;
  readonly prefix: readonly string[];
  readonly host: HostId;
  readonly memory: LoginMemory;
}

/** Beyond the time to connect: exchange of keys, login and the shell's own start on a busy host. */
const LOGIN_MS = 25_000;

/** Logs in at one address of a host; null: where OpenSSH, or the last host before it, finds its name. Never rejects. */
export async function logIn(
  opening: SshOpening,
  address: string | null,
  over: AbortSignal,
): Promise<HostConnection | SshFailure> {
  const { way, memory } = opening;
  const all = [...way.before, { destination: way.destination, settings: way.settings, address }];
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

/** A key may be known for the name without the port: there OpenSSH looks too (so it does for certificates), unless it is told a name. */
function isKnownWithoutPort({ settings, address }: SshHop, names: ReadonlySet<string | null>): boolean {
  return address !== null && settings.hostKeyAlias === null && names.has(knownAs(settings));
}

function withoutPort(hop: SshHop): SshHop {
  return { ...hop, settings: { ...hop.settings, hostKeyAlias: hop.settings.hostname.toLowerCase() } };
}

async function logInPatiently(
  { ssh, prefix, host, memory }: SshOpening,
  hops: readonly SshHop[],
  over: AbortSignal,
): Promise<HostConnection | SshFailure> {
  const [program = "ssh", ...rest] = [...prefix, ...sshWords(hops, ssh)];
  const withinMs = ssh.connectSeconds * 1000 * hops.length + LOGIN_MS;
  const agoMs = performance.now() - (memory.lastMs.get(host) ?? Number.NEGATIVE_INFINITY);
  for (let attempt = 1; ; attempt += 1) {
    const greeted = await greetShell([program, ...rest], {
      withinMs,
      environment: environmentOf(hops),
      over,
    });
    if (greeted.kind === "greeted") return new HostConnection(host, greeted);
    const failure = readSshFailure(host, greeted);
    const pauseMs = over.aborted ? null : pauseAfter(failure, attempt, agoMs);
    if (pauseMs === null) return agoMs < RECENT_MS ? toldOfLimit(failure, host) : failure;
    await sleep(pauseMs, undefined, { signal: over }).catch(() => undefined);
  }
}

/** OpenSSH hands a `ProxyCommand` to `$SHELL`; that of the hosts on the way is written for a POSIX one. */
function environmentOf(hops: readonly unknown[]): NodeJS.ProcessEnv {
  return hops.length === 1 ? {} : { SHELL: "/bin/sh" };
}

/** So often a login that was dropped is tried again. */
const MOST_DROPPED = 7;
/** Waits grow from the first to the second of these; each is shortened by chance, so that hosts do not come back together. */
const FIRST_WAIT_MS = 100;
const LONGEST_WAIT_MS = 2000;

/** Who was let in so long ago and is refused now has come too often, or the server starts again. */
const RECENT_MS = 60_000;
/** `ufw limit` refuses the sixth connection within 30 s, and counts those that it refuses: one look whether the server is back, then patience. */
const REFUSED_WAITS_MS: readonly number[] = [2000, 31_000];

/** How long to wait before the next attempt; null: there is none. */
function pauseAfter({ turnedAway }: SshFailure, attempt: number, agoMs: number): number | null {
  if (turnedAway === "refused") return agoMs < RECENT_MS ? (REFUSED_WAITS_MS[attempt - 1] ?? null) : null;
  if (turnedAway === null || attempt === MOST_DROPPED) return null;
  const longest = Math.min(LONGEST_WAIT_MS, FIRST_WAIT_MS * 2 ** attempt);
  return randomInt(Math.floor(longest / 2), longest);
}

function toldOfLimit(failure: SshFailure, host: HostId): SshFailure {
  if (failure.turnedAway !== "refused") return failure;
  return { ...failure, unreachable: say.refusedAgain(host, failure.unreachable) };
}
