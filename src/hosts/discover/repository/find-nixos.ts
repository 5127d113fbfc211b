import {
  findHostFolders,
  GENERIC_SYSTEMS,
  listSystems,
  outlineSystem,
  type SystemOutline,
} from "#formats/nixos/index.js";
import { baseName } from "#formats/reading/index.js";
import { destinationLike } from "../destination.js";
import {
  folderOf,
  type HostCandidate,
  isExample,
  type Repository,
  type Sighting,
  skip,
} from "./candidate.js";
import { say } from "./messages.js";
import { nameByPath, validName } from "./name-files.js";

/** A hive under any name. morph and NixOps share its form. */
const HIVE = /^(?=[\s\S]*\btargetHost\b)(?=[\s\S]*\n {2}defaults =)/;
/** Each one is evaluated. */
const MOST_SYSTEMS = 2000;
const IMAGE_NAME =
  /(?:^|[-_])(?:iso|installer|live(?:cd|usb|disk)|bootstrap|netboot|kexec|image|template|wsl)(?:$|[-_A-Z])|[a-z](?:Iso|ISO|Image)$/;

/** Finds the systems of flakes and hives, and then the top modules of hosts that none of those has. */
export function findNixosHosts(repository: Repository): readonly Sighting[] {
  const paths = repository.paths.filter((path) => path.endsWith(".nix"));
  const search: Search = {
    ...repository,
    paths,
    used: new Set(),
    names: new Set(),
    hostNames: new Set(),
    closed: [],
  };
  const declared = paths
    .filter((path) => /^(?:flake|hive|colmena)\.nix$/.test(baseName(path)) || search.matches(path, HIVE))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .flatMap((path) => findDeclared(search, path));
  return [...declared, ...findModules(search)];
}

interface Search extends Repository {
  /** The files and names of the systems so far. */
  readonly used: Set<string>;
  readonly names: Set<string>;
  readonly hostNames: Set<string | null>;
  /** The directories of flakes and hives that have systems. */
  readonly closed: string[];
}

function rankOf(path: string): number {
  return 2 * path.split("/").length + Number(baseName(path) !== "flake.nix");
}

function isSample(path: string): boolean {
  return isExample(path) || /(?:^|\/)_?templates?\//.test(path);
}

function findDeclared(search: Search, path: string): readonly Sighting[] {
  const { tree, paths, used } = search;
  const listed = used.has(path) ? null : listSystems(tree, path);
  if (listed === null) return [];
  const folder = folderOf(path);
  if (/installer\/$/.test(folder)) return [{ path, reason: "image" }];
  if (isSample(path)) return listed.names.length === 0 ? [] : [{ path, reason: "example" }];
  const isOpen = listed.isOpen && listed.names.length === 0;
  const below =
    isOpen || (listed.isOpen && listed.hasUnread)
      ? paths.filter((one) => one.startsWith(folder) && !isSample(one))
      : [];
  const placed = [...findHostFolders(below)].filter(([, top]) => !isRole(search, top));
  const names = isOpen
    ? placed.flatMap(([name, top]) => (showsNixos(search, top) ? name : []))
    : listed.names;
  if (names.length > 0) search.closed.push(folder);
  const hosts = names.map((system): Sighting => {
    if (search.names.size >= MOST_SYSTEMS) return { path, system, reason: "too-many" };
    const twin = system.replaceAll(".", "-");
    // Some flakes offer each system under both spellings.
    if (twin !== system && names.includes(twin)) return { path, system, reason: "alternative", other: twin };
    if (validName(system) !== system) return { path, system, reason: "bad-name" };
    const outline = outlineSystem(tree, path, system);
    const isNameless = names.length === 1 && isGenericName(search, system, outline.hostName);
    search.hostNames.add(outline.hostName);
    const name = isNameless ? validName(outline.hostName ?? nameByPath(search, folder, true).name) : system;
    for (const file of outline.files) used.add(file);
    search.names.add(name);
    return candidateOf(outline, { name, path, isDeclared: true, notes: isOpen ? [say.framework(path)] : [] });
  });
  const unsure = placed.flatMap(([name, top]) =>
    !names.includes(name) && (isOpen || used.has(top)) ? top : [],
  );
  if (isOpen && names.length === 0) unsure.push(path);
  return [...hosts, ...unsure.map((one): Sighting => ({ path: one, reason: "not-evaluated" }))];
}

/** A module that does nothing until another one enables it, and that names no machine. */
function isRole({ matches }: Repository, path: string): boolean {
  return (
    matches(path, /\bmkEnableOption\b/) &&
    matches(path, /\bconfig\s*=\s*(?:lib\.)?mkIf\b/) &&
    !matches(path, /\bhostName\s*=/)
  );
}

const OF_NIXOS = /^[^#\n]*\b(?:imports|networking|fileSystems|boot|systemd|stateVersion|nixos\w*) *[.=]/m;

/** Frameworks also keep directories for Macs, appliances and machines with other distributions. */
function showsNixos({ paths, matches }: Repository, top: string): boolean {
  return paths.some((path) => path.startsWith(folderOf(top)) && matches(path, OF_NIXOS));
}

/** Whether a system's name does not identify a machine, as when each has a flake of its own. */
function isGenericName({ names, hostNames }: Search, system: string, hostName: string | null): boolean {
  const isTaken = names.has(system) && hostName !== null && !hostNames.has(hostName);
  return isTaken || GENERIC_SYSTEMS.includes(system);
}

/** A module that another one imports is only a part. One beside a flake's systems is not deployed. */
function findModules(search: Search): readonly Sighting[] {
  const { tree, paths, used, closed } = search;
  const placed = new Map([...findHostFolders(paths)].map(([name, path]) => [path, name]));
  const homes = [...placed].flatMap(([path, name]) =>
    search.names.has(name) && baseName(path) !== `${name}.nix` ? folderOf(path) : [],
  );
  const tops = paths.filter((path) => {
    if (
      used.has(path) ||
      homes.some((home) => path.startsWith(home)) ||
      search.names.has(placed.get(path) ?? "")
    )
      return false;
    if (placed.has(path) || baseName(path) === "configuration.nix") return true;
    return closed.length === 0 && search.matches(path, /\bhostName\s*=\s*"/);
  });
  const outlines = tops.slice(0, MOST_SYSTEMS).map((path) => ({ path, ...outlineSystem(tree, path, "") }));
  const parts = new Set(outlines.flatMap(({ path, files }) => files.filter((file) => file !== path)));
  const systems = outlines.filter(({ path }) => !parts.has(path)).filter((one, _, all) => isSystem(one, all));
  const found = systems.flatMap((outline): readonly Sighting[] => {
    const { path, hostName } = outline;
    if (isSample(path)) return [{ path, reason: "example" }];
    if (closed.some((folder) => path.startsWith(folder))) return [{ path, reason: "unused" }];
    const stated = hostName === "nixos" ? null : hostName;
    const name = validName(stated ?? placed.get(path) ?? nameByPath(search, path, true).name);
    const beside = findBeside(search, path, name).filter(
      (one) => !parts.has(one) && !systems.some((top) => top.path === one),
    );
    return [candidateOf(outline, { name, path, notes: [say.plainModule] }, beside)];
  });
  return [...found, ...tops.slice(MOST_SYSTEMS).map((path): Sighting => ({ path, reason: "too-many" }))];
}

type TopModule = SystemOutline & { readonly path: string };

/** One without a host name must be alone in its directory, or it may be a part of the other. */
function isSystem({ path, hostName, isBootable }: TopModule, all: readonly TopModule[]): boolean {
  if (hostName !== null || baseName(path) === "configuration.nix") return true;
  return isBootable && !all.some((one) => one.path !== path && one.path.startsWith(folderOf(path)));
}

/** If a host's directory has no top module, something else imports each of its files. */
function findBeside({ paths, matches }: Repository, path: string, name: string): readonly string[] {
  const folder = folderOf(path);
  if (!`/${folder}`.endsWith(`/${name}/`) || /^(?:default|configuration)\.nix$/.test(baseName(path)))
    return [];
  return paths.filter(
    (one) => folderOf(one) === folder && !isSample(one) && matches(one, /\b(?:network(?:ing)?|k3s|sysctl)\b/),
  );
}

function candidateOf(
  { target, isImage, hostName, containers }: SystemOutline,
  given: Pick<HostCandidate, "name" | "path" | "isDeclared" | "notes">,
  beside: readonly string[] = [],
): Sighting {
  const { ssh } = destinationLike({ ...target, port: target.port === "22" ? "" : target.port }, target.host);
  const host: HostCandidate = {
    ...given,
    entries: [given.path, ...beside].map((path) => ({ dialect: "nixos", path })),
    os: "nixos",
    hostName,
    containers,
    ssh: target.host !== "" && /^\w[!-~]*$/.test(ssh) ? ssh : undefined,
  };
  return isImage || (IMAGE_NAME.test(given.name) && host.ssh === undefined) ? skip(host, "image") : host;
}
