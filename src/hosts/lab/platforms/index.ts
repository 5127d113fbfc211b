/**
 * The files of a lab host for each operating system: its network configuration, where its platform reads it, and stand-ins for parts
 * that are unavailable here (each named `standin`).
 *
 * For: the lab, which overlays these files on the shared root before a host boots.
 * Not for: creating namespaces or processes.
 * Law: the same host yields byte-identical files; nothing here runs anything.
 */

export { guestPortFiles } from "./guest-ports.js";
export { HIDDEN_TOOLS } from "./k3s-files.js";
export { type LabFile, plainFile, programFile } from "./lab-file.js";
export type { InstallCommand } from "./nixos-files.js";
export { installSystem } from "./nixos-files.js";
export { hasStore, platformFiles, rootKindOf } from "./platform-files.js";
export type { PlatformHost } from "./platform-host.js";
export { standinText } from "./standin-text.js";
export { enabledUnit } from "./systemd-files.js";
