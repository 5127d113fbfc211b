import { findSystem, readNixos, readNixosEvaluated, sayOfNixos } from "#formats/nixos/index.js";
import { maskOptions, maskOutput, maskTree } from "#formats/secrets/index.js";
import type { ConfigurationTree, Fleet, HostConfiguration } from "#model/index.js";
import { type FileReader, readDialect, readHosts } from "#simulate/boot/index.js";
import { evaluateNix, MAX_NIX_BYTES } from "./evaluate-nix.js";
import { say } from "./messages.js";

/** Whether NixOS modules may be evaluated by an installed `nix-instantiate`. */
export type NixUse = "auto" | "never";

/** Reads NixOS modules; made once for all hosts of a tree. `read` is what the static reader gives, where that is at hand. */
export type NixosReader = (
  tree: ConfigurationTree,
  path: string,
  read?: HostConfiguration,
) => HostConfiguration;

/**
 * A reader that asks `nix-instantiate` about flakes and hives, and about modules of which the static reader leaves something unknown.
 * Where nix is not there, or says no, the static reader's facts and unknowns stand.
 */
export function buildNixosReader(use: NixUse): NixosReader {
  let isInstalled = use === "auto";
  return (tree, path, read = readNixos(maskTree(tree), path)) => {
    if (!isInstalled) return read;
    const system = findSystem(tree, path);
    if (system === null && read.issues.every((issue) => issue.severity !== "unmodelled")) return read;
    const answer = evaluateNix(tree, system ?? path);
    const file = system?.file ?? path;
    switch (answer.kind) {
      case "evaluated":
        return readNixosEvaluated(maskOptions(answer.json), maskTree(tree), path);
      case "failed": {
        const complaint = maskOutput(answer.complaint);
        const issue =
          system === null ? say.nixFailed(path, complaint) : sayOfNixos.systemFailed(system, complaint);
        return { ...read, issues: [...read.issues, issue] };
      }
      case "out-of-memory":
        return { ...read, issues: [...read.issues, say.nixOutOfMemory(file, MAX_NIX_BYTES)] };
      case "not-installed":
        isInstalled = false;
        return read;
    }
  };
}

/** A reader of all dialects; made once for all hosts of a tree. */
export function buildFileReader(nix: NixUse = "auto"): FileReader {
  const readNixosFile: NixosReader = buildNixosReader(nix);
  return (tree, file) => {
    const read = readDialect(tree, file);
    return file.dialect === "nixos" ? readNixosFile({ ...tree, host: file.host }, file.path, read) : read;
  };
}

/** Reads the configuration files of every host of a fleet from a tree. */
export function readConfigurations(
  fleet: Fleet,
  tree: ConfigurationTree,
  nix: NixUse = "auto",
): ReturnType<typeof readHosts> {
  return readHosts(fleet, tree, buildFileReader(nix));
}
