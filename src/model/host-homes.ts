import { hasNoLogin } from "./device.js";
import type { ConfigurationFile, FleetHost } from "./fleet.js";
import type { HostId } from "./identifiers.js";
import { memoized } from "./memoized.js";

type HostPaths = Pick<FleetHost, "id"> & {
  readonly configuration: readonly Pick<ConfigurationFile, "path">[];
};

/** The directory that stands for a host's `/`, as in `hosts/n1/etc/netplan`; null if its files are not laid out that way. */
export function findRootInTree({ configuration }: HostPaths): string | null {
  return configuration.flatMap(({ path }) => /^(?:\.\/)?(.+?)\/etc\//.exec(path)?.[1] ?? [])[0] ?? null;
}

/** The directories with a host's own files: its root, and any that is named after it. */
export function homesOf(host: HostPaths): readonly string[] {
  const named = host.configuration.flatMap(({ path }) => {
    const names = path.replace(/^\.\//, "").split("/");
    return names.includes(host.id) ? names.slice(0, names.indexOf(host.id) + 1).join("/") : [];
  });
  return [...new Set([findRootInTree(host) ?? [], named, host.id].flat())];
}

/** The same, with `etc` if the config directory is itself the host's root. */
export function foldersOf(host: FleetHost): readonly string[] {
  return etcOf(host) === "etc" ? [...homesOf(host), "etc"] : homesOf(host);
}

/** Finds the host whose directory holds a path, the innermost if several do; null if there is none. */
export function indexHomes(hosts: readonly FleetHost[]): (path: string) => HostId | null {
  const owners = new Map(hosts.flatMap((host) => foldersOf(host).map((home) => [home, host.id] as const)));
  return (path) =>
    [...path.matchAll(/\//g)].flatMap(({ index }) => owners.get(path.slice(0, index)) ?? []).at(-1) ?? null;
}

/** A copy of /etc under any name, by the network files in it. A netplan file without a number may be one of many hosts'. */
const ETC = /^(?:\.\/)?(etc\/|(?:.*\/)?(?=netplan(?:\/\d[^/]*)?$|network\/interfaces$))/;

/** The directories that may hold a host's firewall files as its /etc does, the likeliest first. Each is empty or ends in `/`. */
export function listEtcFolders(host: HostPaths): readonly string[] {
  const folders = [
    ...homesOf(host).flatMap((home) => [`${home}/etc/`, `${home}/`]),
    ...host.configuration.flatMap(({ path }) => ETC.exec(path)?.[1] ?? []),
  ];
  return [...new Set(folders)];
}

/** The entries of a host's `configuration`, followed by its sysctl files. Those need no line in the fleet file, and need not exist. */
export const hostEntries = memoized((host: FleetHost): readonly ConfigurationFile[] => {
  const [path, [first]] = [etcOf(host), host.configuration];
  if (path === null || first === undefined) return host.configuration;
  return [...host.configuration, { ...first, dialect: "sysctl", path, at: "/etc" }];
});

/** Where the config directory has, or would have, the copy of a host's /etc. Null for NixOS, which generates it, and for devices. */
export function etcOf(host: FleetHost): string | null {
  const { id, os, configuration } = host;
  if (hasNoLogin(host) || os === "nixos" || configuration.some(({ dialect }) => dialect === "nixos"))
    return null;
  // The config directory may itself be the root of a single host.
  if (
    configuration.length > 0 &&
    configuration.every(({ path }) => /^(?:\.\/)?etc\//.test(path) && !path.split(/[/.]/).includes(id))
  )
    return "etc";
  // An entry that is named after its host may be a file.
  const isFile = (home: string): boolean =>
    configuration.some(({ path }) => path.replace(/^\.\//, "") === home);
  return `${homesOf(host).find((home) => !isFile(home)) ?? `${id}.d`}/etc`;
}
