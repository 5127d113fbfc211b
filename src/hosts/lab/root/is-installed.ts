import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** Whether this machine has a command. */
export function isInstalled(command: string): boolean {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return [...folders, "/usr/sbin", "/sbin"].some((folder) => existsSync(join(folder, command)));
}
