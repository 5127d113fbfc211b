import {
  type ConfigurationTree,
  type Fleet,
  type FleetHost,
  foldersOf,
  indexHomes,
  tryRead,
} from "#model/index.js";

/** The paths in a config directory that belong to a host: those in its own directories, and those that the fleet file lists for it. */
export function listOwnFiles(host: FleetHost, tree: ConfigurationTree): readonly string[] {
  const listed = [...foldersOf(host), ...entriesOf(host)].flatMap(
    (folder) => tryRead(() => tree.list(folder)) ?? [],
  );
  return [...new Set([...listed.map(withoutDot), ...entriesOf(host)])];
}

/** Tells why a path belongs to some host: the fleet file lists it, or it is in a host's directory. null if it belongs to none. */
export function buildOwnership(hosts: Fleet["hosts"]): (path: string) => "listed" | "beside" | null {
  const entries = new Set(hosts.flatMap(entriesOf));
  const hostOf = indexHomes(hosts);
  return (path) => {
    const parent = path.includes("/") ? path.slice(0, path.lastIndexOf("/")) : ".";
    if (entries.has(path) || entries.has(parent)) return "listed";
    return hostOf(path) === null ? null : "beside";
  };
}

/** The entry of a NixOS host may be a whole repository. */
function entriesOf({ configuration }: FleetHost): readonly string[] {
  return configuration.flatMap(({ dialect, path }) => (dialect === "nixos" ? [] : withoutDot(path)));
}

function withoutDot(path: string): string {
  return path.replace(/^\.\/|\/$/g, "");
}
