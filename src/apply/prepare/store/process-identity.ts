import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { runProcessSync } from "#hosts/process/index.js";

/** Identifies a process, so that one with the same PID, later or on another machine, is not mistaken for it. */
export interface ProcessIdentity {
  readonly machine: string;
  /** The kernel's boot id, or an empty text where there is none to read. */
  readonly bootId: string;
  /** The PID namespace of `pid`; pid_namespaces(7). Empty if the kernel does not report it. */
  readonly pidNamespace: string;
  readonly pid: number;
  /** Clock ticks between the boot and its start, proc_pid_stat(5) field 22; empty where there is no /proc. */
  readonly startTime: string;
}

/** This process. */
export function ownIdentity(): ProcessIdentity {
  return {
    machine: hostname(),
    bootId: readBootId().trim(),
    pidNamespace: readQuietly("/proc/self/ns/pid", readlinkSync),
    pid: process.pid,
    startTime: startTimeOf(process.pid) ?? "",
  };
}

/** Whether a process is still running; `unknown` if it ran on another machine, or in a PID namespace not visible from here. */
export function isRunning(identity: ProcessIdentity): "yes" | "no" | "unknown" {
  const own = ownIdentity();
  // A machine's name can change while it runs, as when macOS takes it from the network.
  const hasBootIds = own.bootId !== "" && identity.bootId !== "";
  const isThisBoot = hasBootIds && identity.bootId === own.bootId;
  if (!isThisBoot && identity.machine !== own.machine) return "unknown";
  if (hasBootIds && !isThisBoot) return "no";
  if (identity.pidNamespace !== own.pidNamespace) return "unknown";
  if (!isThere(identity.pid)) return "no";
  return startTimeOf(identity.pid) === (identity.startTime === "" ? null : identity.startTime) ? "yes" : "no";
}

function readBootId(): string {
  if (process.platform !== "darwin") return readQuietly("/proc/sys/kernel/random/boot_id");
  const { status, stdout } = runProcessSync(["/usr/sbin/sysctl", "-n", "kern.bootsessionuuid"]);
  return status === 0 ? stdout.toString() : "";
}

/** kill(2) with signal 0; a process of another user is there too. */
function isThere(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** The name in the second field may contain spaces and parentheses, so parsing starts after the last one. A zombie is not running. */
function startTimeOf(pid: number): string | null {
  const stat = readQuietly(`/proc/${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields[0] === "Z" || fields[0] === "X" ? null : (fields[19] ?? null);
}

function readQuietly(path: string, read: (path: string, encoding: "utf8") => string = readFileSync): string {
  try {
    return read(path, "utf8");
  } catch {
    return "";
  }
}
