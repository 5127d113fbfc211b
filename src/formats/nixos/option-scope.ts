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
  const [url] = nixpkgs;
  const ofFlake = url === undefined ? undefined : (/\b\d\d\.(?:05|11)\b/.exec(url)?.[0] ?? ROLLING);
  const release = (host?.versions.nixos ?? ofFlake)?.slice(0, LISTED_RELEASE.length);
  const isOld = release !== undefined && release < OLDEST_RELEASE;
  const check = valueAt(merged.root, "_module", "check");
  const takesAll = check.kind === "boolean" && !check.value;
  const isSystem = all.isFlakeOrHive || state !== undefined;
  return {
    mayDeclare: (path) => takesAll || (!isWhole && path.length <= 3) || isDeclared(merged, path),
    isSystem,
    // A part of a system may lack the interface.
    gatewayUnit: isSystem || release !== undefined ? gatewayUnitOf(release, state) : "setup",
    release: (release ?? state ?? "") > LISTED_RELEASE ? "newer" : isOld ? "old" : "listed",
  };
}

function gatewayUnitOf(release = ROLLING, state = ""): GatewayUnit {
  if (release !== ROLLING) return release < FIRST_WITHOUT_SETUP ? "setup" : "interface";
  return state < FIRST_WITHOUT_SETUP ? "either" : "interface";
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
