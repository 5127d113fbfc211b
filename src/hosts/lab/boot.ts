import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { startProcess } from "#hosts/process/index.js";
import { type CommandWords, tryRead } from "#model/index.js";
import type { LabRecord } from "./lab.js";
import { say } from "./messages.js";
import type { LabPaths } from "./places.js";
import { type ProgramResult, requireSuccess, runWords } from "./run-words.js";
import { slowness } from "./slowness.js";
import { within } from "./wait.js";

/** The boot timeout: ten times the boot time when four hosts boot at once on two CPUs. */
const BOOT_MS = 60_000;
const BOOT_POLL_MS = 100;
/** Port 22 as /proc/net/tcp writes it, with the state LISTEN; include/net/tcp_states.h. */
const SSH_LISTENS = /^\s*\d+: [0-9A-F]+:0016 [0-9A-F]+:0000 0A /m;

/** Boots a host for the first time. */
export async function bootFirst(paths: LabPaths, host: LabRecord): Promise<void> {
  if (host.kind === "netns") {
    requireSuccess(`the file system of \`${host.id}\``, await runHostScript(paths, host, ["make-room"]));
  }
  await bootHost(paths, host);
}

/** Boots a powered-off host; resolves when it responds. */
export async function bootHost(paths: LabPaths, host: LabRecord): Promise<void> {
  if (host.kind === "netns") {
    requireSuccess(`the network of \`${host.id}\``, await runHostScript(paths, host, ["start"]));
    return;
  }
  requireSuccess(`the cables of \`${host.id}\``, await runHostScript(paths, host, ["wire"]));
  startSupervisor(paths, host);
  await awaitBoot(paths, host, null);
}

/** Resolves when a host responds on SSH with a boot id other than the given one. */
export async function awaitBoot(paths: LabPaths, host: LabRecord, before: string | null): Promise<void> {
  let leader: number | null = null;
  const hasBooted = async (): Promise<boolean> => {
    // Asking starts processes, which would take the CPU from the boot.
    if (leader === null || bootIdOf(leader) === null) leader = await leaderOf(paths, host);
    return leader !== null && bootIdOf(leader) !== before && answersSsh(leader);
  };
  const limitMs = BOOT_MS * slowness();
  const isUp = await within(limitMs, hasBooted, BOOT_POLL_MS * slowness());
  if (!isUp) throw say.notReady(host.id, limitMs / 1000, endOfConsole(paths, host));
}

/** The command that runs the lab script for one host; see `HOST_SCRIPT`. */
export function hostScriptWords(paths: LabPaths, host: LabRecord, words: readonly string[]): CommandWords {
  return ["sh", join(paths.folder, "lab-host"), String(host.number), ...words];
}

/** Runs that script to completion. */
export function runHostScript(
  paths: LabPaths,
  host: LabRecord,
  words: readonly string[],
): Promise<ProgramResult> {
  return runWords(hostScriptWords(paths, host, words));
}

/** This machine's PID for process 1 of a systemd host, or null if the host is powered off. */
export async function leaderOf(paths: LabPaths, host: LabRecord): Promise<number | null> {
  const found = await runHostScript(paths, host, ["leader"]);
  return found.code === 0 ? Number(found.stdout) : null;
}

/** The boot id that a process sees, or null if it has exited. */
export function bootIdOf(pid: number): string | null {
  return readIfThere(`/proc/${pid}/root/proc/sys/kernel/random/boot_id`);
}

/** Runs as a separate daemon, so that the host outlives this process. */
function startSupervisor(paths: LabPaths, host: LabRecord): void {
  const words = hostScriptWords(paths, host, ["supervise"]);
  const log = openSync(join(paths.folderOf(host.number), "supervisor.log"), "a", 0o600);
  startProcess(words, { isDetached: true, stdio: ["ignore", log, log] }).child.unref();
  closeSync(log);
}

/** While /run/nologin exists, systemd does not yet allow users to log in. */
function answersSsh(leader: number): boolean {
  const tables = ["tcp", "tcp6"].map((table) => readIfThere(`/proc/${leader}/net/${table}`) ?? "");
  return tables.some((table) => SSH_LISTENS.test(table)) && !existsSync(`/proc/${leader}/root/run/nologin`);
}

function endOfConsole(paths: LabPaths, host: LabRecord): string {
  const text = readIfThere(join(paths.folderOf(host.number), "console.log")) ?? "";
  return text.trimEnd().split("\n").at(-1) ?? "";
}

function readIfThere(path: string): string | null {
  // The process may end between two reads.
  return tryRead(() => readFileSync(path, "utf8"));
}
