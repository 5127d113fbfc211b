import { singleQuote } from "#model/text/index.js";
import { knownAs, type SshSettings } from "./settings.js";

/** One host on the way to another, the last one included. */
export interface SshHop {
  /** What the user's own configuration knows it by. */
  readonly destination: string;
  readonly settings: SshSettings;
  /** The address to connect to, whatever its name means by now; null: as OpenSSH finds it. */
  readonly address: string | null;
}

/** What holds for every connection, through other hosts too. */
export interface SshOptions {
  /** The configuration file instead of the user's own. */
  readonly configFile: string | null;
  readonly acceptsNewHostKeys: boolean;
  readonly connectSeconds: number;
  /** A host that says nothing for three times as long is gone. */
  readonly aliveSeconds: number;
}

/** The words that start `sh` on the last of these hosts, through the others; `hops` must not be empty. */
export function sshWords(hops: readonly SshHop[], options: SshOptions): readonly string[] {
  return sshCommandWords(hops, options, "exec sh");
}

/** The same for any command, as text for the login shell there. */
export function sshCommandWords(
  hops: readonly SshHop[],
  options: SshOptions,
  command: string,
): readonly string[] {
  return [...connectionWords(hops, options), "--", hops.at(-1)?.destination ?? "", command];
}

/** What a shell with our input needs; OpenSSH refuses the words below 8.7, so only where it prints them. */
const SHELL = { sessiontype: "default", stdinnull: "no", forkafterauthentication: "no" } as const;

/**
 * What is set here comes before the user's configuration (ssh_config(5): the first value counts). A connection is never shared, or a new
 * session would prove nothing about the way to the host; nothing is forwarded, asked or run beside it.
 */
function connectionWords(hops: readonly SshHop[], options: SshOptions): readonly string[] {
  const hop = hops.at(-1);
  const fixed = [
    "BatchMode=yes",
    // A host that is renumbered may get an address that another one had: its key is that of its name.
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
    `ConnectTimeout=${options.connectSeconds}`,
    "ConnectionAttempts=1",
    `ServerAliveInterval=${options.aliveSeconds}`,
    "ServerAliveCountMax=3",
  ];
  const shell = (hop?.settings.knows ?? []).map((keyword) => `${keyword}=${SHELL[keyword]}`);
  const all = [...fixed, ...shell, ...pinned(hop), ...proxy(hops, options)];
  const file = options.configFile === null ? [] : ["-F", options.configFile];
  return ["ssh", ...file, "-T", ...all.flatMap((option) => ["-o", option])];
}

/** Another address would be judged by the key of the name all the same; user, port and keys must not depend on `Match host` of an address. */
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
 * `ProxyJump` would start an `ssh` that is less strict. The text is read by a shell, and `%` is expanded once by each `ssh` that it passes
 * through: the target stands in it as a word, for `%h` would put its name there unquoted.
 */
function proxy(hops: readonly SshHop[], options: SshOptions): readonly string[] {
  const before = hops.slice(0, -1);
  const [last, target] = hops.slice(-2);
  if (last === undefined || target === undefined) return [];
  const end = `[${target.address ?? target.settings.hostname}]:${target.settings.port}`;
  const words = [...connectionWords(before, options), "-W", end, "--", last.destination];
  return [`ProxyCommand=${words.map((word) => singleQuote(word.replaceAll("%", "%%"))).join(" ")}`];
}
