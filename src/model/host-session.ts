import type { HostId } from "./identifiers.js";
import type { Result } from "./result.js";

/** One command for a host: words, never shell text. */
export interface HostCommand {
  /** The program and its arguments; each reaches the host as this one word, whatever characters it has. */
  readonly words: CommandWords;
  /** What it reads from its standard input; missing: nothing. */
  readonly input?: string;
  /** The arguments with which the host program does the same as root. Only for a command without input. */
  readonly request?: CommandWords;
  /** After this long its process group is killed and the answer is `timed-out`. */
  readonly timeoutMs: number;
}

/** The outcome of a command. Only `ended` shows what the host did; after `timed-out` and `lost` it may have done anything. */
export type HostAnswer =
  | { readonly kind: "ended"; readonly code: number; readonly stdout: string; readonly stderr: string }
  | { readonly kind: "timed-out"; readonly afterMs: number }
  /** The connection ended after the command was sent and before its answer was whole. */
  | { readonly kind: "lost"; readonly why: string }
  /** The command was certainly not sent. */
  | { readonly kind: "unreachable"; readonly why: string };

/** One persistent shell on one host. Commands run one after the other; those that wait keep their order. */
export interface HostSession {
  readonly host: HostId;
  /** Set if the login is not root, so that a command's `request` may be sent in its place. */
  readonly sendsRequests?: boolean;
  readonly run: (command: HostCommand) => Promise<HostAnswer>;
  /** Idempotent; a command that runs is answered `lost`. */
  readonly close: () => Promise<void>;
}

/** `unknown-key`: no trusted host key is known. `not-root`: the login works, but sudo does not. */
export type LoginFailure = "unknown-key" | "changed-key" | "denied" | "not-root";

/** Why a host has no session. */
export interface NoSession {
  readonly why: string;
  /** The same in a few words, without the name of the host. */
  readonly brief?: string;
  /** Missing if the connection did not get as far as a login. */
  readonly login?: LoginFailure;
}

/** The same as a transport reports it. */
export interface Unreachable extends NoSession {
  readonly kind: "unreachable" | "host-key" | "refused" | "timed-out";
  /** What to do next. */
  readonly hint: string;
  /** The jump host at which the login failed. The host behind it was not tried, and may be healthy. */
  readonly jump?: string;
}

/**
 * Opens sessions. `change` sessions run as root (directly or through sudo) and are used only for the host program; `probe` sessions
 * need no privilege, but are root's if the user has full passwordless sudo. A lost session is reopened by asking again. A `change` session is a separate login, and so proves that the host is
 * reachable, unless it may be `kept`: then it may reuse an existing connection. A `sole` one is a new login that also takes the place
 * of all older connections, if it succeeds. A `booting` one is a new login to a host whose SSH server may not have started yet.
 * An implementation without connection reuse always logs in.
 */
export interface HostReach {
  readonly open: (
    host: HostId,
    purpose: "probe" | "change",
    use?: "fresh" | "kept" | "sole" | "booting",
  ) => Promise<Result<HostSession, Unreachable>>;
}

/** One command as words. The first is `ip`, `bridge`, `sysctl`, `service-stop` or `service-start`: the host program carries out no other. */
export type CommandWords = readonly [string, ...string[]];

/** The default directory of the host program and its state. */
export const STATE_FOLDER = "/var/lib/pointsman";
