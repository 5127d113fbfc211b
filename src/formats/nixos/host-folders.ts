/** `hosts/NAME/default.nix` and its relatives, with an optional level for the platform or site. */
const HOST_MODULE =
  /(?:^|\/)(?:hosts?|machines?|systems|nodes|servers|(?:nixos-?)?configurations)\/(?:(?:[^/]+\/)?([^/]+)\/(?:default|configuration)|(?:nixos\/)?([^/]+))\.nix$/i;

const NO_HOST =
  /^(?:_.*|default|configuration|common|shared|global|base|modules|profiles|lib|users|optional|flake.*)$/;

/** A level that groups hosts. Its own module builds them. */
const PLATFORM = /^(?:x86_64|aarch64|i686|armv\dl|riscv64)(?:-linux)?$/;

/** The modules that their place marks as the top module of a host, by the host's name. */
export function findHostFolders(paths: readonly string[]): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const folders = new Set<string>();
  // A directory's `default.nix` usually imports its `configuration.nix`.
  const rank = (path: string): number => 2 * path.split("/").length + Number(!path.endsWith("/default.nix"));
  for (const path of paths.filter((one) => HOST_MODULE.test(one)).sort((a, b) => rank(a) - rank(b))) {
    const [place = "", folder, file] = HOST_MODULE.exec(path) ?? [];
    const name = folder ?? file ?? "";
    const parts = path.split("/");
    const isShared =
      PLATFORM.test(name) || [name, ...place.split("/").slice(0, -1)].some((part) => NO_HOST.test(part));
    const isPart = folders.has(parts.slice(0, -2).join("/"));
    if (isShared || isPart || found.has(name) || /darwin|\/home\//.test(place)) continue;
    found.set(name, path);
    if (folder !== undefined) folders.add(parts.slice(0, -1).join("/"));
  }
  return found;
}
