/**
 * Writes and removes files on the operator's machine, and finds those of the package.
 *
 * For: outputs, checkouts, snapshots, and the state of runs and watches.
 * Not for: logs that only grow, or the insides of a lab.
 * Law: a file is whole or absent, stays inside its tree, and never becomes more readable.
 */
export { closeToOthers, isAnyPrivate, isPrivateSource } from "./access.js";
export { packagePath } from "./package-path.js";
export { isAmongFilesOf, resolveExisting, resolveInside } from "./resolve-inside.js";
export { beginFile, type FilePlace, removeFile, syncFiles, writeFile } from "./write-file.js";
