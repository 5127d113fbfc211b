/** What OpenSSH would use for one destination. */
export interface SshSettings {
  readonly hostname: string;
  readonly user: string;
  readonly port: number;
  /** The name under which the host key is stored, if it differs from the host name. */
  readonly hostKeyAlias: string | null;
  /** The jump hosts, in order. */
  readonly jumps: readonly string[];
  /** The user's own proxy command, which then makes the connection. */
  readonly proxyCommand: string | null;
  /** Options that say how to log in and which keys of hosts are known, such as `identityfile="~/.ssh/a.lan"`. */
  readonly login: readonly string[];
  /** Newer keywords that this OpenSSH supports and that could stop input from reaching a shell. */
  readonly knows: readonly ("sessiontype" | "stdinnull" | "forkafterauthentication")[];
}

const LOGIN =
  /^(identityfile|identityagent|certificatefile|identitiesonly|\w+knownhostsfile|knownhostscommand|revokedhostkeys|\w+algorithms|ciphers|macs|preferredauthentications|bindaddress|bindinterface) (.+)$/;

const OF_SHELLS = ["sessiontype", "stdinnull", "forkafterauthentication"] as const;

/**
 * Parses the output of `ssh -G DESTINATION` (ssh(1)): one keyword and value per line. Returns null if it names no host.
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
    proxyCommand: given("proxycommand"),
    knows: OF_SHELLS.filter((keyword) => values.has(keyword)),
    login: text.split("\n").flatMap((line) => readLogin(line, hostname)),
  };
}

/** `ssh -G` does not expand `%h` in key file names and quotes nothing, so a list of several files cannot be split reliably. */
function readLogin(line: string, hostname: string): readonly string[] {
  const [, key = "", value = ""] = LOGIN.exec(line) ?? [];
  if (key === "") return [];
  const named = value.replaceAll(/%./g, (token) => (token === "%h" ? hostname.replaceAll("%", "%%") : token));
  if (/^(?:identityfile|identityagent|certificatefile)$/.test(key)) return [`${key}="${named}"`];
  return [`${key}=${key === "knownhostscommand" ? named : value}`];
}

/** Converts a jump list entry to a standalone `ssh` destination: `user@host:port` becomes a URI, and `[host]` loses its brackets. */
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
