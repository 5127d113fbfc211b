import type { Failure } from "#model/index.js";
import { plural, quoted } from "#model/text/index.js";

const NOTHING_CHANGED = "Nothing was changed.";
const OTHER_WAYS =
  "name another builder with `--build-with COMMAND`, or a system that is on its host already with `--system HOST=/nix/store/...`, or try the change without writing it: `--persist never`.";

function refused(message: string, hint: string, more: readonly string[] = []): Failure {
  return {
    kind: "refused",
    message: `${message} ${NOTHING_CHANGED}`,
    where: null,
    more,
    hint,
    topic: "a-nixos-system-is-missing",
  };
}

/** The texts of building and copying NixOS systems. */
export const say = {
  otherCommit: (commit: string): string =>
    `The systems are built from commit ${commit}, which is not the one that is checked out. \`--configuration git:HEAD\` builds that one, if it has the new files.`,
  builds: (host: string): string => `Building the new NixOS system of \`${host}\`.`,
  copies: (host: string, paths: number, bytes: number): string =>
    `Copying the new NixOS system to \`${host}\`: ${plural(paths, "path")}, ${mebibytes(bytes)}.`,
  marked: (path: string): Failure =>
    refused(
      `Expected modules that a system can be built from, found \`secret-not-copied\` in \`${path}\`.`,
      "Plan from your own modules, or name a system that is on its host already with `--system HOST=/nix/store/...`.",
    ),
  otherText: (host: string, path: string): Failure =>
    refused(
      `Expected \`${path}\` of \`${host}\` as the plan knows it, found another text.`,
      "Make the plan again, or name its target files with `--configuration`.",
    ),
  noBuilder: (hosts: readonly string[]): Failure =>
    refused(
      `Expected a \`flake.nix\` or \`hive.nix\` in the new configuration tree, or above it, to build the new NixOS system of ${quoted(hosts)}, found none.`,
      `Either ${OTHER_WAYS}`,
    ),
  noTool: (host: string, program: string): Failure =>
    refused(
      `Expected \`${program}\` on this machine to build the new NixOS system of \`${host}\`, found none.`,
      `Install it, or ${OTHER_WAYS}`,
    ),
  notBuilt: (host: string, words: readonly string[], complaint: string): Failure =>
    refused(
      `The new NixOS system of \`${host}\` was not built: \`${words.join(" ")}\` failed.`,
      `Fix the error that it reports. If the host has another name there, ${OTHER_WAYS}`,
      complaint.split("\n"),
    ),
  noPathPrinted: (host: string, words: readonly string[], line: string): Failure =>
    refused(
      `Expected the path of the new NixOS system of \`${host}\` as the last line of \`${words.join(" ")}\`, found \`${line}\`.`,
      "The command has to print it to its standard output, as `nix build --print-out-paths` and `readlink -f result` do.",
    ),
  noRoom: (host: string, needed: number, free: number): Failure =>
    refused(
      `Expected room for the new NixOS system in the store of \`${host}\`: it needs ${mebibytes(needed)}, and ${mebibytes(free)} are free.`,
      "Make room there, as with `nix-collect-garbage --delete-older-than 30d`, and apply again.",
    ),
  notCopied: (host: string, why: string): Failure =>
    refused(
      `The new NixOS system was not copied to \`${host}\`.`,
      "The SSH user has to be root, or one of `nix.settings.trusted-users`. Or copy it by hand and name it with `--system`.",
      why.split("\n"),
    ),
};

function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
