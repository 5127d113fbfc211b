import { type HostId, hostId, type Unreachable } from "#model/index.js";
import type { FailedStart } from "../greet-shell.js";
import { say } from "./messages.js";

/** Why one attempt failed, and whether the same attempt may do better later. */
export interface SshFailure {
  readonly unreachable: Unreachable;
  /** The server, or a firewall in front of it, rejected the connection. It may be busy or rate-limiting. */
  readonly turnedAway: "dropped" | "refused" | null;
  /** The name that has no known key, in `known_hosts` form; null if the failure has another cause. */
  readonly unknownName: string | null;
  /** The error for other hosts on the same path, if a jump host let no login through; null if the failure has another cause. */
  readonly keptOut: ((host: HostId) => Unreachable) | null;
}

type Telling = (host: HostId, line: string) => Unreachable;

/** OpenSSH messages and their meanings, most informative first. The texts are from OpenSSH 7.6 to 10. */
const MEANINGS: readonly (readonly [RegExp, Telling])[] = [
  [/^@?.*(?:REMOTE HOST IDENTIFICATION HAS CHANGED|Host key for .+ has changed).*$/m, say.keyChanged],
  [/^.*REVOKED HOST KEY DETECTED.*$/m, say.keyRevoked],
  [/^No .+ host key is known for .+$/m, say.keyUnknown],
  [/^Host key verification failed.*$/m, say.keyRefused],
  [
    /^.*(?:Bad configuration option|Bad owner or permissions on|terminating, \d+ bad configuration).*$/m,
    say.configuration,
  ],
  [/^(?:Can't open user config file|.*: no argument after keyword).*$/m, say.configuration],
  [/^spawn .+ ENOENT$/m, say.noProgram],
  [/^channel \d+: open failed: (?:administratively prohibited|unknown channel type).*$/m, say.notPassedOn],
  [/^.*Permission denied \(.*$/m, say.denied],
  [/^.*Too many authentication failures.*$/m, say.denied],
  [/^.*Could not resolve hostname.*$/m, say.noName],
  [/^.*(?:[Cc]onnection timed out|Connection to .+ timed out|Operation timed out).*$/m, say.timedOut],
  [/^.*Connection refused.*$/m, say.refused],
  [
    /^.*(?:No route to host|Network is unreachable|Host is down|Cannot assign requested address).*$/m,
    say.noRoute,
  ],
  [/^.*Unable to negotiate with.*$/m, say.noAlgorithm],
];

/** A server that has too many connections waiting to log in ends some (sshd_config(5), MaxStartups), as one does that is just starting. */
const DROPPED =
  /^.*(?:kex_exchange_identification|ssh_exchange_identification|Connection (?:closed|reset) by|Connection closed|banner exchange).*$/m;

const UNKNOWN = /^No .+ host key is known for (\S+)/m;

/**
 * OpenSSH names the server like this if a command provides the connection (packet.c, ssh_remote_port), so the proxy connection has
 * closed. A jump host that mentions a channel has accepted the login.
 */
const WAY_ENDED = /\bUNKNOWN port 65535\b/;
const PASSED_ON = /^(?:channel \d+: open failed|stdio forwarding failed)/m;

/** Only the first hop opens a TCP connection. A proxy that is still running when the time is up may be waiting for the host itself. */
const JUMP_FAILED = /^(?:ssh: connect to host |Connection closed by UNKNOWN port 65535)/m;

/**
 * Determines why OpenSSH provided no shell. Never throws; unrecognised messages are shown verbatim.
 *
 * @param jump the name of the jump host on the way, if there is one.
 */
export function readSshFailure(host: HostId, failed: FailedStart, jump?: string): SshFailure {
  const known = { turnedAway: null, unknownName: null, keptOut: null };
  if (failed.kind === "timed-out") return { ...known, unreachable: say.noGreeting(host, failed.afterMs) };
  const text = failed.end.stderr.replaceAll("\r", "");
  const isAtJump = jump !== undefined && JUMP_FAILED.test(text) && !PASSED_ON.test(text);
  for (const [pattern, tell] of MEANINGS) {
    const line = pattern.exec(text)?.[0].trim();
    if (line === undefined) continue;
    const brief = line.replace(/^ssh: connect to host \S+ port \d+: |\.$/g, "");
    const explain = (to: HostId): Unreachable =>
      isAtJump ? say.atJump(to, jump, { ...tell(hostId(jump), line), brief }) : { ...tell(to, line), brief };
    return {
      unreachable: explain(host),
      turnedAway: tell === say.refused ? "refused" : null,
      unknownName: UNKNOWN.exec(line)?.[1] ?? null,
      keptOut: WAY_ENDED.test(text) && !PASSED_ON.test(text) ? explain : null,
    };
  }
  const dropped = DROPPED.exec(text)?.[0];
  if (dropped !== undefined)
    return { ...known, unreachable: say.dropped(host, dropped.trim()), turnedAway: "dropped" };
  return { ...known, unreachable: say.other(host, failed.end) };
}
