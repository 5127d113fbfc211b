import { sshTarget } from "#model/nodes/index.js";
import { singleQuote } from "#model/text/index.js";
import { knownAs, type SshSettings } from "./settings.js";

/** One host on the path, including the destination. */
export interface SshHop {
  /** Its name in the user's configuration. */
  readonly destination: string;
  readonly settings: SshSettings;
  /** The address to connect to, whatever the name now resolves to; null lets OpenSSH resolve it. */
  readonly address: string | null;
}

/** Options for every connection, including those through jump hosts. */
export interface SshOptions {
  /** The configuration file instead of the user's own. */
  readonly configFile: string | null;
  readonly acceptsNewHostKeys: boolean;
  readonly connectSeconds: number;
  /** A host that is silent for three times this long is considered gone. */
  readonly aliveSeconds: number;
}

/** The argv that starts `sh` on the last of these hosts, through the others; `hops` must not be empty. */
export function sshWords(hops: readonly SshHop[], options: SshOptions): readonly string[] {
  return sshCommandWords(hops, options, "exec sh");
}

/** The same for any command, as text for the login shell there. */
export function sshCommandWords(
  hops: readonly SshHop[],
  options: SshOptions,
  command: string,
): readonly string[] {
  return [...connectionWords(hops, options), ...destinationWords(hops.at(-1)?.destination ?? ""), command];
}

/** What comes between the other options and the command. */
export function destinationWords(destination: string): readonly string[] {
  const { options, name } = sshTarget(destination);
  return [...options, "--", name];
}

/** Options needed for a shell to receive our input. OpenSSH before 8.7 rejects these keywords, so they are set only if it prints them. */
const SHELL = { sessiontype: "default", stdinnull: "no", forkafterauthentication: "no" } as const;

/**
 * These options override the user's configuration (ssh_config(5): the first value wins). Connections are never shared, or a new session
 * would not prove that the host is reachable. There is no forwarding, prompting or extra command.
 */
function connectionWords(hops: readonly SshHop[], options: SshOptions): readonly string[] {
  const hop = hops.at(-1);
  const fixed = [
    "BatchMode=yes",
    // A renumbered host may get another host's old address, so its key is checked by name.
    "CheckHostIP=no",
    `StrictHostKeyChecking=${options.acceptsNewHostKeys ? "accept-new" : "yes"}`,
    "ControlMaster=no",
    "ControlPath=none",
    "ControlPersist=no",
    "ClearAllForwardings=yes",
    "ForwardAgent=no",
    "ForwardX11=no",
    "PermitLocalCommand=no",
    "RemoteCommand=none",
    "RequestTTY=no",
    "UpdateHostKeys=no",
    "VisualHostKey=no",
    "LogLevel=INFO",
    // An earlier hop gives up first, and so says that it is the one that does not answer.
    `ConnectTimeout=${options.connectSeconds + hops.length - 1}`,
    "ConnectionAttempts=1",
    `ServerAliveInterval=${options.aliveSeconds}`,
    "ServerAliveCountMax=3",
  ];
  const shell = (hop?.settings.knows ?? []).map((keyword) => `${keyword}=${SHELL[keyword]}`);
  const all = [...fixed, ...shell, ...pinned(hop), ...proxy(hops, options)];
  const file = options.configFile === null ? [] : ["-F", options.configFile];
  return ["ssh", ...file, "-T", ...all.flatMap((option) => ["-o", option])];
}

/**
 * A different address is still checked against the name's key. The user, port and keys must not depend on a `Match host` for an
 * address.
 */
function pinned(hop: SshHop | undefined): readonly string[] {
  if (hop === undefined || hop.address === null) return [];
  const { settings, address } = hop;
  const user = settings.user === "" ? [] : [`User=${settings.user}`];
  const name = address.replaceAll("%", "%%");
  return [
    `HostName=${name}`,
    `HostKeyAlias=${knownAs(settings)}`,
    `Port=${settings.port}`,
    ...user,
    ...settings.login,
  ];
}

/**
 * `ProxyJump` would start a less strict `ssh`. A shell reads this text, and each `ssh` that it passes through expands `%` once. The
 * target is included as a literal argument, because `%h` would insert its name unquoted.
 */
function proxy(hops: readonly SshHop[], options: SshOptions): readonly string[] {
  const before = hops.slice(0, -1);
  const [last, target] = hops.slice(-2);
  if (last === undefined || target === undefined) return [];
  const end = `[${target.address ?? target.settings.hostname}]:${target.settings.port}`;
  const words = [...connectionWords(before, options), "-W", end, ...destinationWords(last.destination)];
  return [`ProxyCommand=${words.map((word) => singleQuote(word.replaceAll("%", "%%"))).join(" ")}`];
}
