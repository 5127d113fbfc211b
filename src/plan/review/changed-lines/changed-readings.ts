import { CONFIG_FORMATS } from "#formats/index.js";
import { listNixosStatements } from "#formats/nixos/index.js";
import { parseLineStatements, type ReadStatement, type WrittenStatement } from "#formats/reading/index.js";
import { originalTree } from "#formats/secrets/index.js";
import {
  type ConfigFormat,
  type ConfigurationFile,
  type ConfigurationTree,
  type FleetHost,
  type Group,
  groupBy,
  grouped,
  type HostConfiguration,
  type HostId,
  hostEntries,
  mergeConfigurations,
  overlayTree,
  withOwnMark,
} from "#model/index.js";
import { findOpenedFiles, type Network } from "#simulate/boot/index.js";

/** One host's files in one config format, on one side of the change. */
export interface FileReading {
  readonly tree: ConfigurationTree;
  readonly entries: readonly ConfigurationFile[];
  /** The text of each file that the entries open. */
  readonly texts: ReadonlyMap<string, string>;
  /** The subset that are rule files loaded by a command. */
  readonly loaded: ReadonlySet<string>;
}

/** A host's config format whose files differ between the two sides. */
export interface ChangedReading {
  readonly host: FleetHost;
  readonly dialect: Exclude<ConfigFormat, "k3s">;
  readonly before: FileReading;
  readonly after: FileReading;
  /** The files that are changed, added or removed. */
  readonly paths: readonly string[];
}

/** A statement that can be re-read with a different value by any host that reads its file. */
export type TriedStatement = WrittenStatement | ReadStatement;

/** The readings that differ, for hosts present on both sides. k3s files are compared separately. */
export function findChangedReadings(before: Network, after: Network): readonly ChangedReading[] {
  const [old, young] = [openReadings(before), openReadings(after)];
  return (after.fleet?.hosts ?? []).flatMap((host) => {
    const [was, is] = [old.get(host.id), young.get(host.id)];
    if (was === undefined || is === undefined) return [];
    return [...new Set([...is.keys(), ...was.keys()])].flatMap((dialect): readonly ChangedReading[] => {
      const sides = { before: was.get(dialect) ?? NOTHING, after: is.get(dialect) ?? NOTHING };
      const paths = [...new Set([...sides.before.texts.keys(), ...sides.after.texts.keys()])].filter(
        (path) => sides.before.texts.get(path) !== sides.after.texts.get(path),
      );
      return dialect === "k3s" || paths.length === 0 ? [] : [{ host, dialect, ...sides, paths }];
    });
  });
}

/** The files that some host reads. */
export function listOpenedFiles({ fleet, tree }: Network): readonly string[] {
  if (fleet === null || tree === null) return [];
  return fleet.hosts.flatMap(hostEntries).flatMap((entry) => [...findOpenedFiles(tree, entry).paths]);
}

const NOTHING: FileReading = {
  tree: { read: () => null, list: () => [] },
  entries: [],
  texts: new Map(),
  loaded: new Set(),
};

/** Includes secrets, because two lines may differ only in the masked part. Only the keys of statements are printed. */
function openReadings({ fleet, tree }: Network): ReadonlyMap<HostId, ReadonlyMap<ConfigFormat, FileReading>> {
  if (fleet === null || tree === null) return new Map();
  return new Map(
    fleet.hosts.map((host) => {
      const groups = [...groupBy(hostEntries(host), ({ dialect }) => dialect)];
      return [
        host.id,
        new Map(groups.map(([configFormat, entries]) => [configFormat, openReading(tree, entries)])),
      ];
    }),
  );
}

function openReading(masked: ConfigurationTree, entries: readonly ConfigurationFile[]): FileReading {
  const tree = originalTree(masked);
  const opened = entries.map((entry) => findOpenedFiles(masked, entry));
  const loaded = opened.flatMap(({ loadedFiles }) => [...(loadedFiles?.keys() ?? [])]);
  // A Proxmox guest opens its nodes' files only to learn which firewall runs. Their lines are the nodes'.
  const isOwn = (file: string): boolean =>
    !file.endsWith("host.fw") ||
    entries.some(({ dialect, path }) => dialect !== "proxmox" || path.endsWith("host.fw"));
  const texts = new Map(
    opened
      .flatMap(({ paths }) => [...paths].filter(isOwn))
      .map((path) => [path, withOwnMark(tree.read(path) ?? "")]),
  );
  return { tree: overlayTree(tree, texts), entries, texts, loaded: new Set(loaded) };
}

/** Groups hosts that have the same changed files, and therefore the same statements. */
export function groupReadings(changed: readonly ChangedReading[]): readonly Group<ChangedReading>[] {
  return grouped(changed, ({ host, dialect, paths, before, after }) => {
    const files = paths.map((path) => [path, before.texts.has(path), after.texts.has(path)]);
    return JSON.stringify([dialect, dialect === "nixos" ? host.id : files]);
  });
}

/** The statements of the changed files on one side; for NixOS, those of the whole host. */
export function listStatements(changed: ChangedReading, side: "before" | "after"): readonly TriedStatement[] {
  const { dialect, paths, [side]: own } = changed;
  if (dialect === "nixos")
    return own.entries.flatMap(({ path, host }) => listNixosStatements({ ...own.tree, host }, path));
  return paths.flatMap((path) => {
    const text = own.texts.get(path);
    const parse = own.loaded.has(path) ? parseLineStatements : CONFIG_FORMATS[dialect].statements;
    return text === undefined ? [] : parse(text, path);
  });
}

/** A host's files with another value in one statement; null removes it. */
export function readWith(
  { tree, entries }: FileReading,
  statement: TriedStatement,
  value: string | null,
): HostConfiguration {
  if ("read" in statement) return statement.read(value);
  const { file } = statement.source;
  const edited = overlayTree(tree, new Map([[file, statement.write(value)]]));
  return mergeConfigurations(
    entries.map(({ dialect, host, path }) => CONFIG_FORMATS[dialect].read({ ...edited, host }, path)),
  );
}
