/**
 * The transport: shells on hosts, over SSH, on this machine, or in the lab.
 *
 * For: opening sessions, commands as argv and input as data, timeouts that kill the entire process group on the host, host keys,
 * addresses fixed at the start, `sudo`, and explaining why a host has no session.
 * Not for: what is run (`apply/engine`, `hosts/probe`, `commands`), the fleet's files, or deciding what an answer means for a run.
 * Law: arguments and input are never interpreted as shell text; an incomplete answer is `lost`, never guessed; an unknown host key is
 * refused unless the caller accepts new ones, and a changed key is always refused; no session, command or process outlives its timeout.
 *
 * Folders:
 * - `ssh`: the OpenSSH implementation.
 */
export { type LabStartWords, openLabReach } from "./open-lab-reach.js";
export { openLocalReach } from "./open-local-reach.js";
export type { Reach } from "./reach.js";
export { askHostName } from "./ssh/ask-settings.js";
export { type Detour, type DetourOptions, mayDetourHelp } from "./ssh/detours.js";
export { askJumpHosts } from "./ssh/find-way.js";
export { findKnownKeys } from "./ssh/known-keys.js";
export { openSshReach, type SshReach, type SshReachOptions } from "./ssh/open-ssh-reach.js";
export { sudoersFor } from "./sudoers.js";
