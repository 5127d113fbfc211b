/**
 * The NixOS config format: reads a module and its imports, or a system of a flake or hive, as the boot of one host.
 *
 * For: `networking.*`, `systemd.network.*`, `boot.kernel.sysctl` and `services.k3s.*`, read without `nix` or from the output of
 * `nix-instantiate` for our own expressions.
 * Not for: running `nix` (the caller does), fetching inputs, or reading nixpkgs modules without `nix`.
 * Law: a value that the files do not provide is an issue, never a guess; no input throws or runs forever.
 */

export { listChangedInputs } from "./flake-lock.js";
export { NIXOS_FORMAT } from "./format.js";
export { findHostFolders, GENERIC_SYSTEMS } from "./host-folders.js";
export { findSystem, type SystemFile } from "./host-modules.js";
export { listSystems, outlineSystem, type SystemOutline } from "./list-systems.js";
export { say as sayOfNixos } from "./messages.js";
export { readNixos } from "./read.js";
export { readNixosEvaluated } from "./read-evaluated.js";
export { NIXOS_SHIM, nixInstantiateArguments, nixInstantiateEnvironment } from "./shim.js";
export { listNixosStatements } from "./statements.js";
export { systemArguments } from "./system-expression.js";
