import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { CommandWords, HostId } from "#model/index.js";

/** What builds the systems of a tree, and where it runs. */
export interface Builder {
  /** The folder of the flake or hive; with a command of the operator's own and neither of them, that of the tree. */
  readonly folder: string;
  /** Prints the path of the system, or of its derivation, as the last line; or what `nix build --json` does. */
  readonly wordsFor: (host: HostId) => CommandWords;
}

/**
 * Finds what builds the systems of a folder: the operator's own command where there is one, else the hive or the flake that is in it or next
 * above it, no further than the top of a repository. Null where there is none.
 */
export function findBuilder(tree: string, own: CommandWords | null): Builder | null {
  const found = findProject(tree);
  if (own !== null) return { folder: found?.folder ?? tree, wordsFor: (host) => nameHost(own, host) };
  if (found === null) return null;
  return { folder: found.folder, wordsFor: found.isHive ? colmena : nix };
}

interface Project {
  readonly folder: string;
  readonly isHive: boolean;
}

/** The folder of the flake or hive of a tree. */
export function findProject(tree: string): Project | null {
  for (let folder = tree; ; folder = dirname(folder)) {
    const flake = join(folder, "flake.nix");
    const text = existsSync(flake) ? readFileSync(flake, "utf8") : null;
    const hasHive = existsSync(join(folder, "hive.nix"));
    if (text !== null || hasHive) return { folder, isHive: isForColmena(text, hasHive) };
    if (existsSync(join(folder, ".git")) || dirname(folder) === folder) return null;
  }
}

/** A flake may have a hive of colmena in the place of systems, or both; then nix alone is enough. */
function isForColmena(flake: string | null, hasHive: boolean): boolean {
  if (flake === null) return true;
  return !/\bnixosConfigurations\b/.test(flake) && (hasHive || /\bcolmena(?:Hive)?\s*=/.test(flake));
}

function nameHost([program, ...rest]: CommandWords, host: HostId): CommandWords {
  const named = (word: string): string => word.replaceAll("{host}", host);
  return [named(program), ...rest.map(named)];
}

/** What `nixos-rebuild build --flake` does, but that nothing is written into the folder: no link `result`, no new lock file. */
function nix(host: HostId): CommandWords {
  const features = ["--extra-experimental-features", "nix-command flakes"] as const;
  const system = `.#nixosConfigurations.${JSON.stringify(host)}.config.system.build.toplevel`;
  return ["nix", ...features, "build", "--no-update-lock-file", "--no-link", "--json", system];
}

function colmena(host: HostId): CommandWords {
  const system = `{ nodes, ... }: nodes.${JSON.stringify(host)}.config.system.build.toplevel`;
  return ["colmena", "eval", "--instantiate", "-E", system];
}
