import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The directory of package.json, without a trailing slash. */
export const ROOT = fileURLToPath(new URL("..", import.meta.url)).replace(/[/\\]$/, "");

/** @typedef {{ readonly env?: Readonly<Record<string, string>>, readonly cwd?: string, readonly stdout?: NodeJS.WriteStream }} RunOptions */

/**
 * Runs a command in the checkout with this terminal, and waits.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {RunOptions} [options]
 * @returns {number} The exit code; 127 if the command cannot be started, 128 + n after signal n.
 */
export function run(command, args, options = {}) {
  const done = spawnSync(command, args, {
    cwd: options.cwd ?? ROOT,
    stdio: ["ignore", options.stdout ?? "inherit", "inherit"],
    env: { ...process.env, ...options.env },
  });
  if (done.error !== undefined) {
    process.stderr.write(`Cannot start \`${command}\`: ${done.error.message}.\n`);
    return 127;
  }
  return done.status ?? 128 + (done.signal === "SIGINT" ? 2 : 15);
}

/**
 * Runs a command and ends this process with its exit code unless that is 0.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {RunOptions} [options]
 */
export function runOrExit(command, args, options = {}) {
  const code = run(command, args, options);
  if (code !== 0) process.exit(code);
}

/**
 * Whether a command is on the PATH or in the sbin directories, which a non-root PATH omits.
 *
 * @param {string} command
 * @returns {boolean}
 */
export function isInstalled(command) {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), "/usr/sbin", "/sbin"];
  return folders.some((folder) => folder !== "" && existsSync(join(folder, command)));
}
