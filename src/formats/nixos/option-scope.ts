import type { ConfigurationTree } from "#model/index.js";
import type { MergedConfiguration } from "./module-system.js";
import { LISTED_RELEASE } from "./option-types.js";
import { valueAt } from "./set-parts.js";
import type { Value } from "./value.js";

/** What decides whether a host can have an option that is not listed. */
export interface OptionScope {
  /** Whether a module of the host declares the option, or may. */
  readonly mayDeclare: (path: readonly string[]) => boolean;
  /** Whether the files are a complete system; otherwise an unlisted file may declare options. */
  readonly isSystem: boolean;
  /** `newer`: the release is, or may be, later than the listed one. `old`: it may have options that were since removed. */
  readonly release: "old" | "listed" | "newer";
  readonly gatewayUnit: GatewayUnit;
}

/** What sets the default gateway: `network-setup.service`, or the unit of its interface. `either`: the release is not known. */
export type GatewayUnit = "setup" | "interface" | "either";

/** All modules of a host that could be read. */
export interface AllModules {
  readonly merged: MergedConfiguration;
  /** Whether none is left out. */
  readonly isWhole: boolean;
  /** The URLs of its flakes' `nixpkgs` inputs. */
  readonly nixpkgs: readonly string[];
  readonly isFlakeOrHive: boolean;
}

/** Releases before this one are not told apart. */
const OLDEST_RELEASE = "23.05";
const FIRST_WITHOUT_SETUP = "26.05";
/** A branch such as `nixos-unstable`, which may be locked at any date. */
const ROLLING = "99.99";

/** Takes the release from the fleet file, else the flake, else `system.stateVersion`, which is a lower bound. */
export function buildOptionScope(all: AllModules, { host }: ConfigurationTree): OptionScope {
  const { merged, isWhole, nixpkgs } = all;
  const state = textOf(valueAt(merged.root, "system", "stateVersion"));
  const stated = host?.versions.nixos?.slice(0, LISTED_RELEASE.length);
  const releases =
    stated === undefined ? nixpkgs.map((url) => /\b\d\d\.(?:05|11)\b/.exec(url)?.[0] ?? ROLLING) : [stated];
  const [release] = releases;
  const isOld = release !== undefined && release < OLDEST_RELEASE;
  const check = valueAt(merged.root, "_module", "check");
  const takesAll = check.kind === "boolean" && !check.value;
  const isSystem = all.isFlakeOrHive || state !== undefined;
  return {
    mayDeclare: (path) => takesAll || (!isWhole && path.length <= 3) || isDeclared(merged, path),
    isSystem,
    // A part of a system may lack the interface.
    gatewayUnit: isSystem || release !== undefined ? gatewayUnitOf(releases, state) : "setup",
    release: (release ?? state ?? "") > LISTED_RELEASE ? "newer" : isOld ? "old" : "listed",
  };
}

/** Any of a flake's branches may build the host. A rolling one is taken to be ahead of the others. */
function gatewayUnitOf(releases: readonly string[], state = ""): GatewayUnit {
  const older = releases.filter((release) => release < FIRST_WITHOUT_SETUP);
  if (older.length > 0 && older.length === releases.length) return "setup";
  const isNew = older.length === 0 && releases.some((release) => release !== ROLLING);
  return isNew || state >= FIRST_WITHOUT_SETUP ? "interface" : "either";
}

function textOf(value: Value): string | undefined {
  return value.kind === "string" ? value.text : undefined;
}

/** A module may add an option, or redeclare a NixOS option to extend it. */
function isDeclared(merged: MergedConfiguration, path: readonly string[]): boolean {
  const depths = path.length <= 3 ? [path.length - 1] : [1, 2];
  return (
    depths.some((depth) => merged.declaredAt(path.slice(0, depth)).includes(path[depth] ?? "")) ||
    merged.hasUnknownOptions(path)
  );
}
