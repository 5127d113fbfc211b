/** `hosts/NAME/default.nix` and its relatives, with an optional level for the platform or site. */
const HOST_MODULE =
  /(?:^|\/)(?:hosts?|machines?|systems|nodes|servers|(?:nixos-?)?configurations)\/(?:(?:[^/]+\/)?([^/]+)\/(?:default|config(?:ure|uration)?|host|main|system|\1)|(?:nixos\/)?([^/]+))\.nix$/i;

/** A file of another name, beside directories with these, holds the settings of a site. */
const USUAL = /\/(?:default|configuration)\.nix$/;

const NO_HOST =
  /^(?:_.*|default|configuration|common|shared|global|base|modules|profiles|lib|users|optional|flake.*)$/;

/** A level that groups hosts. Its own module builds them. */
const PLATFORM = /^(?:x86_64|aarch64|i686|armv\dl|riscv64)(?:-linux)?$/;

/** Names for a flake's only system that do not identify a machine. */
export const GENERIC_SYSTEMS: readonly string[] = ["default", "nixos", "host", "system", "machine"];

/** The modules that their place marks as the top module of a host, by the host's name. */
export function findHostFolders(paths: readonly string[]): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const folders = new Set<string>();
  const modules = paths.filter((one) => HOST_MODULE.test(one)).sort((a, b) => rank(a) - rank(b));
  const sites = new Set(
    modules.filter((one) => USUAL.test(one)).map((one) => one.split("/").slice(0, -2).join("/")),
  );
  for (const path of modules) {
    const [place = "", folder, file] = HOST_MODULE.exec(path) ?? [];
    const name = folder ?? file ?? "";
    const parts = path.split("/");
    const isShared =
      PLATFORM.test(name) || [name, ...place.split("/").slice(0, -1)].some((part) => NO_HOST.test(part));
    const isPart = folders.has(parts.slice(0, -2).join("/"));
    const isOfSite = folder !== undefined && !USUAL.test(path) && sites.has(parts.slice(0, -1).join("/"));
    if (isShared || isOfSite || isPart || found.has(name) || /darwin|\/home\//.test(place)) continue;
    found.set(name, path);
    if (folder !== undefined) folders.add(parts.slice(0, -1).join("/"));
  }
  return found;
}

/** A directory's `default.nix` usually imports its `configuration.nix`, which imports the other files. */
function rank(path: string): number {
  const parts = path.split("/");
  return 3 * parts.length - ["configuration.nix", "default.nix"].indexOf(parts.at(-1) ?? "");
}
