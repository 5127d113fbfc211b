import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { readSshFailure } from "./failure.js";

const HOST = hostId("alpha");

const CHANGED = `@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@
@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @
@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@@
IT IS POSSIBLE THAT SOMEONE IS DOING SOMETHING NASTY!
Host key for a.lan has changed and you have requested strict checking.\r
Host key verification failed.\r
`;

const CASES: readonly {
  readonly name: string;
  readonly stderr: string;
  readonly kind: string;
  readonly why: string;
  readonly stdout?: string;
  readonly turnedAway?: "dropped" | "refused";
  readonly isOnTheWay?: true;
}[] = [
  {
    name: "a changed key",
    stderr: CHANGED,
    kind: "host-key",
    why: "The SSH host key of `alpha` has changed.",
  },
  {
    name: "an unknown key",
    stderr:
      "No ED25519 host key is known for a.lan and you have requested strict checking.\r\nHost key verification failed.\r\n",
    kind: "host-key",
    why: "The SSH host key of `alpha` is not in `known_hosts`: `No ED25519 host key is known for a.lan and you have requested strict checking.`.",
  },
  {
    name: "a revoked key",
    stderr: "@       WARNING: REVOKED HOST KEY DETECTED!               @\nHost key verification failed.\n",
    kind: "host-key",
    why: "The SSH host key of `alpha` was revoked.",
  },
  {
    name: "a key that is refused without a word why",
    stderr: "Host key verification failed.\n",
    kind: "host-key",
    why: "Cannot verify the SSH host key of `alpha`: `Host key verification failed.`.",
  },
  {
    name: "no permission",
    stderr: "ops@a.lan: Permission denied (publickey,password).\n",
    kind: "refused",
    why: "Cannot log in to `alpha` without a password: `ops@a.lan: Permission denied (publickey,password).`.",
  },
  {
    name: "no name",
    stderr: "ssh: Could not resolve hostname a.lan: Name or service not known\n",
    kind: "unreachable",
    why: "Cannot resolve the host name of `alpha`: `ssh: Could not resolve hostname a.lan: Name or service not known`.",
  },
  {
    name: "nobody in time",
    stderr: "ssh: connect to host a.lan port 22: Connection timed out\n",
    kind: "timed-out",
    why: "The SSH connection to `alpha` timed out: `ssh: connect to host a.lan port 22: Connection timed out`.",
  },
  {
    name: "a server that says nothing",
    stderr: "Connection timed out during banner exchange\nConnection to 192.0.2.1 port 22 timed out\n",
    kind: "timed-out",
    why: "The SSH connection to `alpha` timed out: `Connection timed out during banner exchange`.",
  },
  {
    name: "nobody at the port",
    stderr: "ssh: connect to host a.lan port 22: Connection refused\n",
    kind: "refused",
    why: "`alpha` refused the SSH connection: `ssh: connect to host a.lan port 22: Connection refused`.",
    turnedAway: "refused",
  },
  {
    name: "nobody at the port behind another host",
    stderr:
      "channel 0: open failed: connect failed: Connection refused\nstdio forwarding failed\nkex_exchange_identification: Connection closed by remote host\n",
    kind: "refused",
    why: "`alpha` refused the SSH connection: `channel 0: open failed: connect failed: Connection refused`.",
    turnedAway: "refused",
  },
  {
    name: "a host on the way that passes nothing on",
    stderr:
      "channel 0: open failed: administratively prohibited: open failed\nstdio forwarding failed\nkex_exchange_identification: Connection closed by remote host\nConnection closed by UNKNOWN port 65535\n",
    kind: "refused",
    why: "The jump host did not forward the connection to `alpha`: `channel 0: open failed: administratively prohibited: open failed`.",
  },
  {
    name: "a host on the way that lets nobody in",
    stderr:
      "ops@192.0.2.1: Permission denied (publickey).\nkex_exchange_identification: Connection closed by remote host\nConnection closed by UNKNOWN port 65535\n",
    kind: "refused",
    why: "Cannot log in to `alpha` without a password: `ops@192.0.2.1: Permission denied (publickey).`.",
    isOnTheWay: true,
  },
  {
    name: "an account without a shell behind a warning of OpenSSH 10.1",
    stderr:
      '** WARNING: connection is not using a post-quantum key exchange algorithm.\n** This session may be vulnerable to "store now, decrypt later" attacks.\n** The server may need to be upgraded. See https://openssh.com/pq.html\n',
    stdout: "This account is currently not available.\n",
    kind: "unreachable",
    why: "Cannot start a shell on `alpha`: ssh exited 255: `This account is currently not available.`.",
  },
  {
    name: "no route",
    stderr: "ssh: connect to host a.lan port 22: No route to host\n",
    kind: "unreachable",
    why: "`alpha` is unreachable: `ssh: connect to host a.lan port 22: No route to host`.",
  },
  {
    name: "no common algorithm",
    stderr:
      "Unable to negotiate with 192.0.2.1 port 22: no matching host key type found. Their offer: ssh-rsa\n",
    kind: "unreachable",
    why: "This machine and `alpha` have no SSH algorithm in common: `Unable to negotiate with 192.0.2.1 port 22: no matching host key type found. Their offer: ssh-rsa`.",
  },
  {
    name: "a wrong configuration",
    stderr:
      "/root/.ssh/config: line 3: Bad configuration option: x\n/root/.ssh/config: terminating, 1 bad configuration options\n",
    kind: "unreachable",
    why: "Cannot read the SSH config for `alpha`: `/root/.ssh/config: line 3: Bad configuration option: x`.",
  },
  {
    name: "no OpenSSH",
    stderr: "spawn ssh ENOENT",
    kind: "unreachable",
    why: "Cannot run ssh on this machine to reach `alpha`: `spawn ssh ENOENT`.",
  },
  {
    name: "a login that the server drops",
    stderr:
      "kex_exchange_identification: Connection closed by remote host\nConnection closed by 192.0.2.1 port 22\n",
    kind: "refused",
    why: "Cannot log in to `alpha`: it closed the connection on every attempt: `kex_exchange_identification: Connection closed by remote host`.",
    turnedAway: "dropped",
  },
  {
    name: "a login that is reset",
    stderr: "Connection reset by 192.0.2.1 port 22\n",
    kind: "refused",
    why: "Cannot log in to `alpha`: it closed the connection on every attempt: `Connection reset by 192.0.2.1 port 22`.",
    turnedAway: "dropped",
  },
  {
    name: "words that nobody knows",
    stderr: "something\nnew\n",
    kind: "unreachable",
    why: "Cannot start a shell on `alpha`: ssh exited 255: `new`.",
  },
  {
    name: "no words",
    stderr: "",
    kind: "unreachable",
    why: "Cannot start a shell on `alpha`: ssh exited 255.",
  },
];

describe("readSshFailure", () => {
  it.each(CASES)(
    "reads $name",
    ({ stderr, stdout = "", kind, why, turnedAway = null, isOnTheWay = false }) => {
      const failure = readSshFailure(HOST, { kind: "ended", end: { code: 255, stderr, stdout } });
      expect(failure).toMatchObject({ unreachable: { kind, why }, turnedAway });
      expect(failure.keptOut !== null).toBe(isOnTheWay);
      expect(failure.unreachable.hint).toMatch(/^[A-Z].+\.$/);
    },
  );

  it.each([
    ["Host key verification failed.", "unknown-key", "Host key verification failed"],
    ["Host key for a has changed", "changed-key", "Host key for a has changed"],
    ["a: Permission denied (publickey).", "denied", "a: Permission denied (publickey)"],
    ["ssh: connect to host a port 22: Connection refused", undefined, "Connection refused"],
  ])("gives a code and a short reason for `%s`", (stderr, login, brief) => {
    const { unreachable } = readSshFailure(HOST, { kind: "ended", end: { code: 255, stderr, stdout: "" } });
    expect([unreachable.login, unreachable.brief]).toEqual([login, brief]);
  });

  it("reads a shell that does not answer", () => {
    expect(readSshFailure(HOST, { kind: "timed-out", afterMs: 30_000 })).toEqual({
      turnedAway: null,
      unknownName: null,
      keptOut: null,
      unreachable: {
        kind: "timed-out",
        why: "Cannot start a shell on `alpha`: no answer within 30 s.",
        brief: "no answer within 30 s",
        hint: "Try `ssh DESTINATION sh`. A login script may be hanging or waiting for input.",
      },
    });
  });
});

describe("A failure on the way through a jump host", () => {
  const CLOSED =
    "kex_exchange_identification: Connection closed by remote host\nConnection closed by UNKNOWN port 65535";
  const read = (stderr: string) =>
    readSshFailure(HOST, { kind: "ended", end: { code: 255, stderr, stdout: "" } }, "bastion").unreachable;

  it.each([
    "ssh: connect to host 192.0.2.1 port 22: Connection timed out",
    "ssh: connect to host 192.0.2.1 port 22: No route to host",
    "ops@192.0.2.1: Permission denied (publickey).",
    "Host key for bastion has changed and you have requested strict checking.",
  ])("is that of the jump host after `%s`", (line) => {
    const { jump, why } = read(`${line}\n${CLOSED}\n`);
    expect(jump).toBe("bastion");
    expect(why).toMatch(/^Cannot reach `alpha` through its jump host\. .*`bastion`/);
  });

  it.each([
    `channel 0: open failed: connect failed: No route to host\nstdio forwarding failed\n${CLOSED}`,
    "Connection timed out during banner exchange\nConnection to UNKNOWN port 65535 timed out",
    "ops@alpha: Permission denied (publickey).",
  ])("is that of the host itself after `%s`", (stderr) => {
    expect(read(stderr).jump).toBeUndefined();
  });
});
