import type { HostId, NoSession, Unreachable } from "#model/index.js";
import type { ChildEnd } from "../shell-child.js";

/** The texts of everything that keeps OpenSSH from giving a shell. */
export const say = {
  keyChanged: (host: HostId): Unreachable => ({
    kind: "host-key",
    login: "changed-key",
    why: `Expected the host key of \`${host}\` that is known, found another one.`,
    hint: "Find out on the host's console whether its key was changed (`ssh-keygen -lf` on its public key); only then remove the old one with `ssh-keygen -R NAME`.",
  }),
  keyRevoked: (host: HostId): Unreachable => ({
    kind: "host-key",
    login: "unknown-key",
    why: `Expected a host key of \`${host}\` that is good, found one that was revoked.`,
    hint: "Give the host a new key, and see why the old one was revoked.",
  }),
  keyUnknown: (host: HostId, line: string): Unreachable => ({
    kind: "host-key",
    login: "unknown-key",
    why: `Expected a host key of \`${host}\` in \`known_hosts\`, found none: \`${line}\`.`,
    hint: "Connect once by hand and compare the fingerprint with that on the host's console.",
  }),
  keyRefused: (host: HostId, line: string): Unreachable => ({
    kind: "host-key",
    login: "unknown-key",
    why: `Expected a host key of \`${host}\` that is known, found \`${line}\`.`,
    hint: "Connect once by hand and compare the fingerprint with that on the host's console.",
  }),
  configuration: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Expected an SSH configuration that OpenSSH reads for \`${host}\`, found \`${line}\`.`,
    hint: "Correct the file, or name another one with `--ssh-config`.",
  }),
  noProgram: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Expected OpenSSH on this machine to reach \`${host}\`, found \`${line}\`.`,
    hint: "Install the OpenSSH client.",
  }),
  denied: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    login: "denied",
    why: `Expected to log in to \`${host}\` without a password, found \`${line}\`.`,
    hint: "Put your key on the host or into your agent (`ssh-add -l`), and try `ssh -o BatchMode=yes` by hand.",
  }),
  noName: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Expected a name with an address for \`${host}\`, found \`${line}\`.`,
    hint: "Correct `ssh` of the host in the fleet file, or name its address.",
  }),
  timedOut: (host: HostId, line: string): Unreachable => ({
    kind: "timed-out",
    why: `Expected a connection to \`${host}\`, found \`${line}\`.`,
    hint: "See on the host's console whether it runs and has its address, and whether a firewall drops SSH.",
  }),
  refused: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    why: `Expected an SSH server on \`${host}\`, found \`${line}\`.`,
    hint: "Wait half a minute if you ran several commands just before: a firewall may count connections (`ufw limit`). Else see on the host's console whether sshd runs, and on which port.",
  }),
  refusedAgain: (host: HostId, refused: Unreachable): Unreachable => ({
    ...refused,
    why: `${refused.why} It let this machine in less than two minutes ago.`,
    hint: `Either its sshd was stopped, or a firewall counts connections and refuses this machine for a while (\`ufw limit\`: the sixth within 30 s): see \`ufw status\` on the console of \`${host}\`, and let this machine in without a limit.`,
  }),
  notPassedOn: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    why: `Expected the host on the way to \`${host}\` to pass the connection on, found \`${line}\`.`,
    hint: "Allow it in the sshd_config of that host: see `AllowTcpForwarding` and `PermitOpen` there.",
  }),
  noRoute: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Expected a way to \`${host}\`, found \`${line}\`.`,
    hint: "See whether this machine has a route to the host (`ip route get ADDRESS`) and whether the host runs.",
  }),
  noAlgorithm: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Expected algorithms that both this machine and \`${host}\` have, found \`${line}\`.`,
    hint: "Allow one of those that the host offers in your SSH configuration.",
  }),
  dropped: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    ...endingIn(
      `Expected \`${host}\` to let this machine log in, found that`,
      `it ended the connection each time: \`${line}\``,
    ),
    hint: "Its sshd may have too many logins waiting (`MaxStartups`), or shut this machine out for a while after failed ones (`PerSourcePenalties`, fail2ban). Wait some minutes, or see its log on the console: `journalctl -u ssh`.",
  }),
  noGreeting: (host: HostId, afterMs: number): Unreachable => ({
    kind: "timed-out",
    ...endingIn(`Expected a shell of \`${host}\`, found`, `no answer within ${afterMs / 1000} s`),
    hint: "Try `ssh DESTINATION sh` by hand: a login that asks something or never ends keeps the shell from answering.",
  }),
  other: (host: HostId, end: ChildEnd): Unreachable => ({
    kind: "unreachable",
    ...endingIn(
      `Expected a shell of \`${host}\` over SSH, found that`,
      `ssh ended${end.code === null ? "" : ` with \`${end.code}\``}${reasonOf(end)}`,
    ),
    hint: "Try `ssh -v DESTINATION sh` by hand.",
  }),
  noDestination: (host: HostId): Unreachable => ({
    kind: "unreachable",
    why: `Expected \`ssh\` of \`${host}\` in the fleet file, found none.`,
    hint: "Add its SSH destination there, such as `root@host.lan`.",
  }),
  noDestinationWord: (host: HostId, destination: string): Unreachable => ({
    kind: "unreachable",
    why: `Expected a destination of \`${host}\` that ssh and the commands of its configuration can take, found \`${destination}\`.`,
    hint: "Correct `ssh` of the host in the fleet file: no dash at the beginning, no blanks, quotes or signs that mean something to a shell.",
  }),
  tooManyJumps: (host: HostId, most: number): Unreachable => ({
    kind: "unreachable",
    why: `Expected at most \`${most}\` hosts on the way to \`${host}\`, found more.`,
    hint: "Look for a circle in the `ProxyJump` lines of your SSH configuration.",
  }),
  /** Several addresses were tried: what each said. */
  nowhere: (most: Unreachable, tried: readonly (readonly [string, Unreachable])[]): Unreachable => ({
    ...most,
    why: [most.why, ...tried.map(([address, { why }]) => `At \`${address}\`: ${why}`)].join(" "),
  }),
};

function endingIn(start: string, brief: string): NoSession {
  return { why: `${start} ${brief}.`, brief };
}

/** A login that gives no shell may say why on standard output, as nologin(8) does; OpenSSH warns of old servers in lines of its own since 10.1. */
function reasonOf({ stderr, stdout }: ChildEnd): string {
  const lines = `${stdout}\n${stderr}`.split(/[\r\n]+/).map((line) => line.trim());
  const line = lines.findLast((each) => each !== "" && !each.startsWith("** "));
  return line === undefined ? "" : `: \`${line}\``;
}
