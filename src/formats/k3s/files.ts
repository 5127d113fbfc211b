import { allFilesIn, filesIn } from "#formats/reading/index.js";
import { type ConfigurationTree, DISTRIBUTIONS, NODE_PROGRAM_PATTERN, NODE_PROGRAMS } from "#model/index.js";

/** One node's files by kind, each list in the order in which k3s or systemd reads it. */
export interface FoundFiles {
  readonly yaml: readonly string[];
  readonly unit: readonly string[];
  readonly environment: readonly string[];
}

/** One file in the config directory. */
export interface FileText {
  readonly file: string;
  readonly text: string;
}

/** For drop-ins, also hidden ones, k3s accepts both extensions in any case; pkg/configfilearg/parser.go (dotDFiles). */
const YAML = /\.ya?ml$/i;

/** A unit beside that of the node may run another subcommand, such as a backup. */
const STARTS_NODE = /^\s*ExecStart\s*=\s*\S+[\s\\]+["']?(?:server|agent)\b/m;

const UNIT_BELOW_ROOT = /^(|.*?\/)(?:etc|lib|usr\/lib|usr\/local\/lib)\/systemd\/system\/[^/]+$/;

/** Finds the files that belong to a path by name; a file of unknown kind is identified by its content. */
export function findFiles(tree: ConfigurationTree, path: string): FoundFiles {
  const text = tree.read(path);
  if (text !== null) return fileWithDropIns(tree, path, text);
  const folder = path.replace(/\/+$/, "");
  if (/\.ya?ml\.d$/.test(folder)) return { yaml: allFilesIn(tree, folder, YAML), unit: [], environment: [] };
  const files = tree.list(path).map((file) => ({ file, name: nameBelow(folder, file) }));
  const named = (pattern: RegExp): readonly string[] =>
    files.filter(({ name }) => pattern.test(name)).map(({ file }) => file);
  const units = named(new RegExp(String.raw`^${NODE_PROGRAM_PATTERN}[^/]*\.service$`));
  const unit = units.find((file) => STARTS_NODE.test(tree.read(file) ?? "")) ?? units[0];
  return {
    yaml: [
      ...named(/^config\.yaml$/),
      ...named(/^config\.yaml\.d\/[^/]+$/)
        .filter((file) => YAML.test(file))
        .toSorted(),
    ],
    unit:
      unit === undefined
        ? named(
            new RegExp(String.raw`^${NODE_PROGRAM_PATTERN}[^/]*\.service\.d/[^./][^/]*\.conf$`),
          ).toSorted()
        : [unit, ...filesIn(tree, `${unit}.d`, /\.conf$/)],
    environment: named(new RegExp(String.raw`^${NODE_PROGRAM_PATTERN}[^/]*\.env$`)),
  };
}

/** The files in a directory that look like settings of k3s, but that it reads only if `--config` names them. */
export function findMisnamedFiles(tree: ConfigurationTree, path: string): readonly string[] {
  if (tree.read(path) !== null) return [];
  const folder = path.replace(/\/+$/, "");
  return tree
    .list(path)
    .filter((file) => /^config\.ya?ml(?:\.d\/[^/]+\.ya?ml)?$/i.test(nameBelow(folder, file)))
    .filter((file) => !nameBelow(folder, file).startsWith("config.yaml"));
}

/**
 * Possible locations in the config directory of a file that a unit names by host path: under the same root if the unit is in a copy of
 * the host's directories, else under the config directory's root or next to the unit.
 */
export function placesOf(path: string, unit: string): readonly string[] {
  const own = unit.replace(/\.d\/[^/]+$/, "");
  const beside = own.slice(0, own.lastIndexOf("/") + 1) + nameOf(path);
  const root = UNIT_BELOW_ROOT.exec(own)?.[1] ?? "";
  const isPlain = /^(?:\/(?!\.\.?(?:\/|$))[^/]+)+$/.test(path);
  return isPlain ? [root + path.slice(1), beside] : [];
}

/**
 * The drop-in that takes new flags for a unit without a `config.yaml`, since the installer rewrites the unit at each upgrade. `file` is in
 * the same copy of the host's directories as the unit, or else next to it.
 */
export function dropInFor(unit: string): { readonly file: string; readonly onHost: string } {
  const own = unit.replace(/\.d\/[^/]+$/, "");
  const name = nameOf(own).replace(/\.service$/, "");
  const dropIn = `config.yaml.d/unit-${name}.yaml`;
  const program = NODE_PROGRAMS.find((each) => name.startsWith(each)) ?? "k3s";
  const onHost = `${DISTRIBUTIONS[program].configDir}/${dropIn}`;
  const root = UNIT_BELOW_ROOT.exec(own)?.[1];
  return {
    onHost,
    file: root === undefined ? own.slice(0, -nameOf(own).length) + dropIn : root + onHost.slice(1),
  };
}

/** A configuration file, if it is there, and its drop-ins. */
export function withDropIns(tree: ConfigurationTree, path: string): readonly string[] {
  return [...(tree.read(path) === null ? [] : [path]), ...allFilesIn(tree, `${path}.d`, YAML)];
}

/** The last component of a path. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function nameBelow(folder: string, file: string): string {
  return folder === "" || folder === "." ? file : file.slice(folder.length + 1);
}

function fileWithDropIns(tree: ConfigurationTree, path: string, text: string): FoundFiles {
  const none = { yaml: [], unit: [], environment: [] };
  if (path.endsWith(".env")) return { ...none, environment: [path] };
  const isUnit =
    /\.(?:service|conf)$/.test(path) || (!YAML.test(path) && /^\s*(?:\[|ExecStart\s*=)/m.test(text));
  if (isUnit) return { ...none, unit: [path, ...filesIn(tree, `${path}.d`, /\.conf$/)] };
  return { ...none, yaml: withDropIns(tree, path) };
}
