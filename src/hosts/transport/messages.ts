import type { HostId, Unreachable } from "#model/index.js";
import type { FailedStart } from "./greet-shell.js";
import type { ChildEnd } from "./shell-child.js";

/** Error messages for any shell, regardless of transport. */
export const say = {
  closed: (): string => "The session was closed before the command finished.",
  shellEnded: ({ code, stderr }: ChildEnd): string =>
    `The session ended before the command finished: ${lossOf(stderr) ?? endOf(code)}.`,
  tooMuchOutput: (): string =>
    "The output exceeded 64 MiB, so the session was closed. The command may still be running.",
  notEnded: (timeoutMs: number): string =>
    `A command timed out after ${seconds(timeoutMs)} and may still be running. The session was closed.`,
  nulInWord: (): string => "An argument contains a NUL character. Nothing was sent.",
  notThisMachine: (asked: HostId, host: HostId): Unreachable => ({
    kind: "unreachable",
    why: `Cannot reach \`${asked}\` locally: this machine is \`${host}\`.`,
    hint: "Reach other hosts over SSH.",
  }),
  notInLab: (host: HostId): Unreachable => ({
    kind: "unreachable",
    why: `Lab host \`${host}\` does not exist or is not running.`,
    hint: "Check with `pointsman lab list`.",
  }),
  noShell: (host: HostId, program: string, failed: FailedStart): Unreachable => ({
    kind: failed.kind === "timed-out" ? "timed-out" : "unreachable",
    why: `Cannot start a shell on \`${host}\` with \`${program}\`: ${startOf(failed)}.`,
    hint: "Check that the host is up and has a POSIX `sh`.",
  }),
  notRoot: (host: HostId, why: string): Unreachable => ({
    kind: "refused",
    login: "not-root",
    why: `Cannot run the host program as root on \`${host}\`: ${why}.`,
    hint: "Pointsman never asks for a password. Connect as root or as a user with passwordless sudo, or install the sudo rule from `pointsman init --sudoers USER`.",
  }),
  noProgram: (program: string): string => `the user is not root and \`${program}\` is not installed`,
  noSudoAnswer: (): string => "the user is not root and `sudo` did not answer",
  sudoRefuses: (stderr: string): string => `the user is not root and sudo failed: \`${lastLine(stderr)}\``,
  noUserName: (user: string): string =>
    `Invalid user name \`${user}\`. Use only letters, digits, \`_\`, \`.\` and \`-\`, as in \`ops\`. The name must not be all upper case.`,
};

/** OpenSSH's messages for a dropped connection. The rest of standard error is not shown, since it may come from a command. */
const LOSSES =
  /^(?:Timeout, server .+ not responding|client_loop: .+|Connection to .+ closed by remote host|Read from remote host .+|Connection reset by .+)\.?$/m;

function lossOf(stderr: string): string | null {
  const line = LOSSES.exec(stderr.replaceAll("\r", ""))?.[0];
  return line === undefined ? null : `\`${line.replace(/\.$/, "")}\``;
}

function endOf(code: number | null): string {
  return code === null ? "the process could not be started" : `the process exited ${code}`;
}

function startOf(failed: FailedStart): string {
  if (failed.kind === "timed-out") return `no answer within ${seconds(failed.afterMs)}`;
  const line = lastLine(failed.end.stderr);
  return `${endOf(failed.end.code)}${line === "" ? "" : `: \`${line}\``}`;
}

function lastLine(text: string): string {
  return text.trim().split("\n").at(-1)?.trim() ?? "";
}

function seconds(ms: number): string {
  return `${ms / 1000} s`;
}
