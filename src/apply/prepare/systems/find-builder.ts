import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { CommandWords, HostId } from "#model/index.js";

/** The builder of a config directory's systems, and where it runs. */
export interface Builder {
  /** The directory of the flake or hive; with the operator's own command and neither of them, the config directory. */
  readonly folder: string;
  /** Prints the path of the system, or of its derivation, as the last line, perhaps in quotes; or what `nix build --json` does. */
  readonly wordsFor: (host: HostId) => CommandWords;
  /** Prints the path of the system's derivation. Only a flake's builder has it: `nix build` does not print that path when it fails. */
  readonly derivationOf?: (host: HostId) => CommandWords;
}

/**
 * Finds the builder for a directory's systems: the operator's own command if given, otherwise the nearest hive or flake in or above it,
 * up to the repository root. Null if there is none.
 */
export function findBuilder(tree: string, own: CommandWords | null): Builder | null {
  const found = findProject(tree);
  if (own !== null) return { folder: found?.folder ?? tree, wordsFor: (host) => nameHost(own, host) };
  if (found === null) return null;
  const { folder, isHive } = found;
  return isHive ? { folder, wordsFor: colmena } : { folder, wordsFor: nix, derivationOf: nixDerivation };
}

interface Project {
  readonly folder: string;
  readonly isHive: boolean;
}

/** The directory of the flake or hive for a config directory. */
export function findProject(tree: string): Project | null {
  for (let folder = tree; ; folder = dirname(folder)) {
    const flake = join(folder, "flake.nix");
    const text = existsSync(flake) ? readFileSync(flake, "utf8") : null;
    const hasHive = existsSync(join(folder, "hive.nix"));
    if (text !== null || hasHive) return { folder, isHive: isForColmena(text, hasHive) };
    if (existsSync(join(folder, ".git")) || dirname(folder) === folder) return null;
  }
}

/** A flake may have a colmena hive instead of systems, or both; with both, nix alone is enough. */
function isForColmena(flake: string | null, hasHive: boolean): boolean {
  if (flake === null) return true;
  return !/\bnixosConfigurations\b/.test(flake) && (hasHive || /\bcolmena(?:Hive)?\s*=/.test(flake));
}

function nameHost([program, ...rest]: CommandWords, host: HostId): CommandWords {
  const named = (word: string): string => word.replaceAll("{host}", host);
  return [named(program), ...rest.map(named)];
}

/** Like `nixos-rebuild build --flake`, but writes nothing to the directory: no `result` link, no new lock file. */
function nix(host: HostId): CommandWords {
  return [...NIX, "build", "--no-update-lock-file", "--no-link", "--json", attributeOf(host)];
}

function nixDerivation(host: HostId): CommandWords {
  return [...NIX, "eval", "--no-update-lock-file", "--raw", `${attributeOf(host)}.drvPath`];
}

const NIX = ["nix", "--extra-experimental-features", "nix-command flakes"] as const;

function attributeOf(host: HostId): string {
  return `.#nixosConfigurations.${JSON.stringify(host)}.config.system.build.toplevel`;
}

/** Not `--instantiate`, which panics on a flake in versions after 0.4.0 (colmena, src/nix/hive/mod.rs). */
function colmena(host: HostId): CommandWords {
  const system = `{ nodes, ... }: nodes.${JSON.stringify(host)}.config.system.build.toplevel.drvPath`;
  return ["colmena", "eval", "-E", system];
}
