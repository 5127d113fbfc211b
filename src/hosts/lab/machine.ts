import { say } from "./messages.js";
import { isInstalled } from "./root/index.js";

const COMMANDS = ["ip", "bridge", "nsenter", "unshare", "mount", "umount", "nft"];
const SYSTEMD_COMMANDS = ["systemd-nspawn", "ssh-keygen"];

/** Throws if this machine cannot build a lab, because the user is not root or something is missing. */
export function requireMachine({ hasSystemd }: { readonly hasSystemd: boolean }): void {
  requireRoot();
  const missing = [...COMMANDS, ...(hasSystemd ? SYSTEMD_COMMANDS : [])].filter(
    (command) => !isInstalled(command),
  );
  if (missing.length > 0) throw say.missingCommands(missing);
}

/** Throws unless run as root: other users cannot see or change any part of a lab. */
export function requireRoot(): void {
  if (process.getuid?.() !== 0) throw say.notRoot();
}
