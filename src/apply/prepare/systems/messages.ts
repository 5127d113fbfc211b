import type { Failure } from "#model/index.js";
import { fewHosts, plural, quoted } from "#model/text/index.js";

const NOTHING_CHANGED = "Nothing was changed.";
const OTHER_WAYS =
  "pass your own builder with `--build-with COMMAND`. For a system that is already on its host, pass `--system HOST=/nix/store/...`.";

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
    `Building the systems from commit ${commit}, which is not checked out. If HEAD has the new files, pass \`--configuration git:HEAD\` to build from it.`,
  builds: (host: string): string => `Building the new NixOS system of \`${host}\`.`,
  buildsFromEtc: (hosts: readonly string[]): string =>
    `Building the new NixOS system on ${fewHosts(hosts)}, from \`/etc/nixos\` with the change.`,
  buildsWithoutNix: (host: string): string =>
    `This machine has no \`nix\`, so \`${host}\` gets the flake and builds the system itself.`,
  buildsForeign: (host: string, own: string, wanted: string): string =>
    `This machine (${own}) cannot build for ${wanted}, so \`${host}\` builds the system itself.`,
  untracked: (file: string): Failure =>
    refused(
      `Cannot build a NixOS system: git does not track \`${file}\`, so Nix would not see it.`,
      "Add it with `git add`, then apply again.",
    ),
  secretUnplaced: (host: string, at: string): Failure =>
    refused(
      `Cannot build the new NixOS system of \`${host}\`: the secrets of \`${at}\` have no clear place in its new text.`,
      `Run \`pointsman init ${host}\` to copy the file again, then plan again.`,
    ),
  notBuiltThere: (host: string, why: string): Failure =>
    refused(
      `The new NixOS system of \`${host}\` could not be built on that host.`,
      `Fix the error, or ${OTHER_WAYS}`,
      why.split("\n"),
    ),
  copies: (host: string, paths: number, bytes: number): string =>
    `Copying the new NixOS system to \`${host}\`: ${plural(paths, "path")}, ${mebibytes(bytes)}.`,
  marked: (path: string): Failure =>
    refused(
      `Cannot build a NixOS system: \`${path}\` contains the placeholder \`secret-not-copied\`.`,
      "Plan from your own modules, or pass a system that is already on its host with `--system HOST=/nix/store/...`.",
    ),
  otherText: (host: string, path: string): Failure =>
    refused(
      `\`${path}\` for \`${host}\` has changed since the plan was made.`,
      "Plan again, or pass the plan's new config files with `--configuration`.",
    ),
  noBuilder: (hosts: readonly string[]): Failure =>
    refused(
      `Cannot build the new NixOS system of ${quoted(hosts)}: there is no \`flake.nix\` or \`hive.nix\` in or above the directory of its modules.`,
      `Add one, or ${OTHER_WAYS}`,
    ),
  noTool: (host: string, program: string): Failure =>
    refused(
      `\`${program}\` is not installed on this machine. It is needed to build the new NixOS system of \`${host}\`.`,
      `Install it, or ${OTHER_WAYS}`,
    ),
  notBuilt: (host: string, words: readonly string[], complaint: string): Failure =>
    refused(
      `The new NixOS system of \`${host}\` was not built: \`${words.join(" ")}\` failed.`,
      `Fix the build error. If the flake or hive uses a different name for the host, ${OTHER_WAYS}`,
      complaint.split("\n"),
    ),
  noPathPrinted: (host: string, words: readonly string[], line: string): Failure =>
    refused(
      `Expected the path of the new NixOS system of \`${host}\` as the last line of \`${words.join(" ")}\`, found \`${line}\`.`,
      "The command must print the path to standard output, as `nix build --print-out-paths` and `readlink -f result` do.",
    ),
  noRoom: (host: string, needed: number, free: number): Failure =>
    refused(
      `Not enough space in the Nix store on \`${host}\`: the new system needs ${mebibytes(needed)}, and ${mebibytes(free)} are free.`,
      "Free some space, for example with `nix-collect-garbage --delete-older-than 30d`, then apply again.",
    ),
  notCopied: (host: string, why: string): Failure =>
    refused(
      `The new NixOS system was not copied to \`${host}\`.`,
      "The SSH user must be root or listed in `nix.settings.trusted-users`. You can also copy the system yourself and pass `--system`.",
      why.split("\n"),
    ),
};

function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
