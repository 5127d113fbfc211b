import type { HostId, NoSession, Unreachable } from "#model/index.js";
import type { ChildEnd } from "../shell-child.js";

/** Messages for all the reasons why OpenSSH may provide no shell. */
export const say = {
  keyChanged: (host: HostId): Unreachable => ({
    kind: "host-key",
    login: "changed-key",
    why: `The SSH host key of \`${host}\` has changed.`,
    hint: "Verify the new key on the host's console (`ssh-keygen -lf` on its public key). Only then remove the old one with `ssh-keygen -R NAME`.",
  }),
  keyRevoked: (host: HostId): Unreachable => ({
    kind: "host-key",
    login: "unknown-key",
    why: `The SSH host key of \`${host}\` was revoked.`,
    hint: "Find out why it was revoked, and give the host a new key.",
  }),
  keyUnknown: (host: HostId, line: string): Unreachable => ({
    kind: "host-key",
    login: "unknown-key",
    why: `The SSH host key of \`${host}\` is not in \`known_hosts\`: \`${line}\`.`,
    hint: "Connect once with ssh, and compare the fingerprint with the one on the host's console.",
  }),
  keyRefused: (host: HostId, line: string): Unreachable => ({
    kind: "host-key",
    login: "unknown-key",
    why: `Cannot verify the SSH host key of \`${host}\`: \`${line}\`.`,
    hint: "Connect once with ssh, and compare the fingerprint with the one on the host's console.",
  }),
  configuration: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Cannot read the SSH config for \`${host}\`: \`${line}\`.`,
    hint: "Fix the file, or pass a different one with `--ssh-config`.",
  }),
  noProgram: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Cannot run ssh on this machine to reach \`${host}\`: \`${line}\`.`,
    hint: "Install the OpenSSH client.",
  }),
  denied: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    login: "denied",
    why: `Cannot log in to \`${host}\` without a password: \`${line}\`.`,
    hint: "Add your key to the host or to your agent (`ssh-add -l`), then test with `ssh -o BatchMode=yes`.",
  }),
  noName: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `Cannot resolve the host name of \`${host}\`: \`${line}\`.`,
    hint: "Fix the host's `ssh:` in the fleet file, or use its IP address.",
  }),
  timedOut: (host: HostId, line: string): Unreachable => ({
    kind: "timed-out",
    why: `The SSH connection to \`${host}\` timed out: \`${line}\`.`,
    hint: "Check on the console that the host is up and has its address, and that no firewall drops SSH.",
  }),
  refused: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    why: `\`${host}\` refused the SSH connection: \`${line}\`.`,
    hint: "If you have just run several commands, wait 30 s: a firewall may rate-limit connections (`ufw limit`). Otherwise check on the console that sshd is running, and on which port.",
  }),
  refusedAgain: (host: HostId, refused: Unreachable): Unreachable => ({
    ...refused,
    why: `${refused.why} A login succeeded less than two minutes ago.`,
    hint: `Either sshd was stopped, or a firewall is rate-limiting this machine (\`ufw limit\` blocks the sixth connection within 30 s). Check \`ufw status\` on the console of \`${refused.jump ?? host}\`, and exempt this machine from the limit.`,
  }),
  atJump: (host: HostId, jump: string, failed: Unreachable): Unreachable => ({
    ...failed,
    jump,
    why: `Cannot reach \`${host}\` through its jump host. ${failed.why}`,
    hint: `Repair the login to \`${jump}\`; the hosts behind it may be healthy. ${failed.hint}`,
  }),
  notPassedOn: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    why: `The jump host did not forward the connection to \`${host}\`: \`${line}\`.`,
    hint: "Check `AllowTcpForwarding` and `PermitOpen` in the jump host's sshd_config.",
  }),
  noRoute: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `\`${host}\` is unreachable: \`${line}\`.`,
    hint: "Check that the host is up and that this machine has a route to it (`ip route get ADDRESS`).",
  }),
  noAlgorithm: (host: HostId, line: string): Unreachable => ({
    kind: "unreachable",
    why: `This machine and \`${host}\` have no SSH algorithm in common: \`${line}\`.`,
    hint: "Enable one of the host's algorithms in your SSH config.",
  }),
  dropped: (host: HostId, line: string): Unreachable => ({
    kind: "refused",
    ...endingIn(`Cannot log in to \`${host}\`:`, `it closed the connection on every attempt: \`${line}\``),
    hint: "Its sshd may have too many pending logins (`MaxStartups`), or may be blocking this machine after failed ones (`PerSourcePenalties`, fail2ban). Wait a few minutes, or run `journalctl -u ssh` on the console.",
  }),
  noGreeting: (host: HostId, afterMs: number): Unreachable => ({
    kind: "timed-out",
    ...endingIn(`Cannot start a shell on \`${host}\`:`, `no answer within ${afterMs / 1000} s`),
    hint: "Try `ssh DESTINATION sh`. A login script may be hanging or waiting for input.",
  }),
  other: (host: HostId, end: ChildEnd): Unreachable => ({
    kind: "unreachable",
    ...endingIn(
      `Cannot start a shell on \`${host}\`:`,
      `ssh exited${end.code === null ? "" : ` ${end.code}`}${reasonOf(end)}`,
    ),
    hint: "Try `ssh -v DESTINATION sh`.",
  }),
  noDestination: (host: HostId): Unreachable => ({
    kind: "unreachable",
    why: `\`${host}\` has no \`ssh:\` in the fleet file.`,
    hint: "Add its SSH destination there, such as `root@host.lan`.",
  }),
  noDestinationWord: (host: HostId, destination: string): Unreachable => ({
    kind: "unreachable",
    why: `Invalid SSH destination for \`${host}\`: \`${destination}\`.`,
    hint: "Fix the host's `ssh:` in the fleet file. It must not start with a dash, or contain spaces, quotes or shell metacharacters.",
  }),
  tooManyJumps: (host: HostId, most: number): Unreachable => ({
    kind: "unreachable",
    why: `The path to \`${host}\` has more than ${most} jump hosts.`,
    hint: "Check the `ProxyJump` lines in your SSH config for a loop.",
  }),
  /** Lists the result for each address if several were tried. */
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
