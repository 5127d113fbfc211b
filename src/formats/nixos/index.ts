/**
 * The NixOS dialect: a module and its imports, or a system of a flake or hive, as the boot of one host.
 *
 * For: `networking.*`, `systemd.network.*`, `boot.kernel.sysctl` and `services.k3s.*`, read without `nix` or from what
 * `nix-instantiate` prints for our own expressions.
 * Not for: running `nix` (the caller does), fetching inputs, and without `nix` the modules of nixpkgs.
 * Law: what the files do not give is an issue and never a guess; no input throws or runs without end.
 */
export { editNixos } from "./edit.js";
export { findSystem, type SystemFile } from "./host-modules.js";
export { say as sayOfNixos } from "./messages.js";
export { readNixos } from "./read.js";
export { readNixosEvaluated } from "./read-evaluated.js";
export { NIXOS_SHIM, nixInstantiateArguments, nixInstantiateEnvironment } from "./shim.js";
export { listNixosStatements } from "./statements.js";
export { systemArguments } from "./system-expression.js";
