import { wordSet } from "#formats/reading/index.js";
import { pathOf } from "./text.js";
import { type UnknownValue, unknown, type Value } from "./value.js";

/** A placeholder for the directory of nixpkgs' own modules. */
export const MODULES_PATH = "/nixpkgs/nixos/modules";

/** Modules of nixpkgs that hosts import and that set no address, route, rule or sysctl of the network. */
const SILENT_OF_NIXPKGS =
  /^(?:installer\/(?:scan\/(?:not-)?detected|cd-dvd\/channel|sd-card\/sd-image(?!.*installer)[\w-]*)|profiles\/(?:all-hardware|base|headless|minimal|perlless|qemu-guest)|hardware\/(?!facter).*)(?:\.nix)?$/;

/** The origin of a value known to come from one of them. */
const ANY_SILENT = "(silent)";

/**
 * Projects whose modules set none either, by the names of their repositories and those that flakes commonly give them. Their source
 * was searched for `networking`, `systemd.network`, sysctls and udev rules. comin opens a port, but only with `openFirewall`.
 */
const SILENT_PROJECTS =
  wordSet(`agenix agenix-rekey attic authentik-nix catppuccin comin determinate disko envfs hjem hm home-manager hyprland
  impermanence lanzaboote lix-module lollypops niri-flake nix-flatpak nix-index-database nix-ld nix-topology
  nixos-vscode-server nixvim nvf preservation ragenix raspberry-pi-nix sops sops-nix spicetify-nix stylix vscode-server`);

/** Installers configure the network, the X550's link unit precedes later ones, and the X13s sets a MAC address. */
const SILENT_HARDWARE = /^(?!.*(?:installer|intel.x550|altrad8ud|thinkpad.x13s))/;

/** Projects of which only some modules set none: a pattern for a module's name or path. */
const PARTLY_SILENT: ReadonlyMap<string, RegExp> = new Map([
  ["colmena", /^(?:deploymentOptions|(?:assertion|keyChown|keyService)Module)$/],
  ["hardware", SILENT_HARDWARE],
  ["nixos-hardware", SILENT_HARDWARE],
  ["nixpkgs", /^(?:notDetected|readOnlyPkgs)$/],
  ["nur", /^(?:nixos|nur)$/],
  [
    "srvos",
    /^mixins-(?:latest-zfs-kernel|nix-experimental|systemd-boot|telegraf|terminfo|tracing|trusted-nix-caches)$/,
  ],
]);

/** Repositories whose name says nothing without their owner. */
const BY_OWNER: ReadonlyMap<string, string> = new Map([
  ["catppuccin/nix", "catppuccin"],
  ["lix-project/nixos-module", "lix-module"],
]);

/** What `import` gives for a file of such a project. */
export const SILENT_IMPORT: UnknownValue = {
  ...unknown("it is imported from outside the config directory"),
  origin: [ANY_SILENT, "nixosModules"],
};

/** An argument that no file gives. */
export function outsideArgument(name: string): UnknownValue {
  return {
    ...unknown(`the argument \`${name}\` comes from outside the files that were read`),
    origin: [name],
  };
}

/** The name of the repository that a URL or a reference to a flake leads to, or null. */
export function projectOf(url: string): string | null {
  const found = /^(?:(?:github|gitlab|sourcehut):|[\w+]+:\/\/[^/]+\/(?:f\/)?)([^/]+\/[^/?#]+)/.exec(url)?.[1];
  const repository = found?.replace(/\.git$/, "").toLowerCase() ?? "";
  return BY_OWNER.get(repository) ?? repository.split("/")[1] ?? null;
}

/** Whether an entry of `imports` is an external module that is known not to configure the network. */
export function isSilent(value: Value): boolean {
  if (value.kind === "unknown") return isSilentOutput(value.origin ?? []);
  const path = pathOf(value);
  if (path !== null) return isSilentPath(path);
  const [hole] = value.kind === "string" ? value.holes : [];
  if (value.kind !== "string" || hole?.at !== 0) return false;
  const project = hole.unknown.origin?.findLast((name) => name !== "outPath") ?? "";
  return project === "nixpkgs"
    ? isSilentPath(`/nixpkgs${value.text}`)
    : isSilentFile(project, value.text, hole.unknown.origin ?? []);
}

/** `PROJECT.nixosModules.NAME`, and what other projects add to flake-parts: formatters, shells and the like. */
function isSilentOutput(origin: readonly string[]): boolean {
  const at = origin.findIndex((name) => /^(?:nixos|flake)Modules?$|^modules$/.test(name));
  const [project = "", group = "", name = ""] = at < 1 ? [] : origin.slice(at - 1);
  if (group.startsWith("flake")) return project !== "self";
  return project === ANY_SILENT || isSilentModule(project, name);
}

function isSilentModule(project: string, nameOrPath: string): boolean {
  return SILENT_PROJECTS.has(project) || PARTLY_SILENT.get(project)?.test(nameOrPath) === true;
}

/** A directory that a user calls `hardware` is theirs, unless it is an input. */
function isSilentFile(project: string, path: string, origin: readonly string[]): boolean {
  return isSilentModule(project, path) && (!isAlias(project) || origin.includes("inputs"));
}

/** Common flake input names for such a project that are not the name of its repository. */
export function isAlias(project: string): boolean {
  return ["hardware", "hm", "sops"].includes(project);
}

function isSilentPath(path: string): boolean {
  const inside = path.replace(/^<nixpkgs\/nixos\/modules\/(.*)>$/, `${MODULES_PATH}/$1`);
  if (inside.startsWith(`${MODULES_PATH}/`))
    return SILENT_OF_NIXPKGS.test(inside.slice(MODULES_PATH.length + 1));
  return isSilentFile(/^<([^/>]+)/.exec(path)?.[1] ?? "", path, []);
}
