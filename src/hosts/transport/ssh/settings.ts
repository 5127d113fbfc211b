/** What OpenSSH would use for one destination. */
export interface SshSettings {
  readonly hostname: string;
  readonly user: string;
  readonly port: number;
  /** The name under which the host's key is known, where it is not the host's own. */
  readonly hostKeyAlias: string | null;
  /** Destinations on the way, in order. */
  readonly jumps: readonly string[];
  /** A command of the user's own makes the connection. */
  readonly hasProxyCommand: boolean;
  /** Options that say how to log in and which keys of hosts are known, such as `identityfile="~/.ssh/a.lan"`. */
  readonly login: readonly string[];
  /** Keywords of newer versions that this OpenSSH has, and that would keep its input from a shell. */
  readonly knows: readonly ("sessiontype" | "stdinnull" | "forkafterauthentication")[];
}

const LOGIN =
  /^(identityfile|identityagent|certificatefile|identitiesonly|\w+knownhostsfile|knownhostscommand|revokedhostkeys|\w+algorithms|ciphers|macs|preferredauthentications|bindaddress|bindinterface) (.+)$/;

const OF_SHELLS = ["sessiontype", "stdinnull", "forkafterauthentication"] as const;

/**
 * Reads the output of `ssh -G DESTINATION` (ssh(1)): one keyword and its value a line. Null where it names no host.
 *
 * @example parseSettings("hostname a.lan\nport 22\nuser ops\n")?.hostname // "a.lan"
 */
export function parseSettings(text: string): SshSettings | null {
  const values = new Map<string, string>();
  for (const line of text.split("\n")) {
    const at = line.indexOf(" ");
    if (at > 0 && !values.has(line.slice(0, at))) values.set(line.slice(0, at), line.slice(at + 1).trim());
  }
  const given = (key: string): string | null => {
    const value = values.get(key);
    return value === undefined || value === "" || value === "none" ? null : value;
  };
  const hostname = given("hostname");
  if (hostname === null) return null;
  return {
    hostname,
    user: given("user") ?? "",
    port: Number(given("port") ?? "22"),
    hostKeyAlias: given("hostkeyalias"),
    jumps: (given("proxyjump") ?? "").split(",").filter((jump) => jump !== ""),
    hasProxyCommand: given("proxycommand") !== null,
    knows: OF_SHELLS.filter((keyword) => values.has(keyword)),
    login: text.split("\n").flatMap((line) => readLogin(line, hostname)),
  };
}

/** `ssh -G` leaves `%h` in the names of keys as it is, and quotes nothing; of several files nobody can tell where one ends. */
function readLogin(line: string, hostname: string): readonly string[] {
  const [, key = "", value = ""] = LOGIN.exec(line) ?? [];
  if (key === "") return [];
  const named = value.replaceAll(/%./g, (token) => (token === "%h" ? hostname.replaceAll("%", "%%") : token));
  if (/^(?:identityfile|identityagent|certificatefile)$/.test(key)) return [`${key}="${named}"`];
  return [`${key}=${key === "knownhostscommand" ? named : value}`];
}

/** A destination of a list of jumps as `ssh` takes it alone: `user@host:port` has to be a URI there, and `[host]` has no brackets. */
export function jumpDestination(jump: string): string {
  if (jump.startsWith("ssh://")) return jump;
  if (/^(?:[^@]*@)?(?:\[[^\]]*\]|[^:]*):\d+$/.test(jump)) return `ssh://${jump}`;
  return jump.replace(/\[([^\]]*)\]$/, "$1");
}

/** The name under which OpenSSH looks the key up in `known_hosts` when it is not told another: sshd(8), SSH_KNOWN_HOSTS FILE FORMAT. */
export function knownAs({ hostname, port, hostKeyAlias }: SshSettings): string {
  const name = hostname.toLowerCase();
  return hostKeyAlias ?? (port === 22 ? name : `[${name}]:${port}`);
}
