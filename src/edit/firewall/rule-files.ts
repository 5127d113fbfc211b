import { compareEdited } from "#formats/editing/index.js";
import type { ConfigurationTree, Dialect, FleetHost, HostId } from "#model/index.js";
import { overlayTree } from "#model/index.js";
import { type FileReader, type Network, readHost, recordingTree } from "#simulate/boot/index.js";

/** The files of a fleet while their rules are edited. */
export interface EditableRuleFiles {
  readonly tree: ConfigurationTree;
  readonly read: FileReader;
  /** Each file of an entry that gives rules, with the hosts that read it. */
  readonly files: ReadonlyMap<string, { readonly dialect: Dialect; readonly hosts: readonly FleetHost[] }>;
  readonly texts: ReadonlyMap<string, string>;
  /** What the hosts say with these texts. */
  readonly configurations: Network["configurations"];
}

/** Starts with the files as they are. One that is no UTF-8 cannot be written back and is left out. */
export function openRuleFiles(
  { fleet, configurations }: Network,
  tree: ConfigurationTree,
  read: FileReader,
): EditableRuleFiles {
  const readings = (fleet?.hosts ?? []).flatMap((host) =>
    host.configuration.map((entry) => {
      const recording = recordingTree(tree);
      // The rules of an export are a person's to change, on the router.
      const hasRules = read(recording, entry).rules !== undefined && entry.dialect !== "routeros";
      return { host, hasRules, dialect: entry.dialect, opened: recording.opened };
    }),
  );
  const dialects = new Map(
    readings.flatMap(({ hasRules, opened, dialect }) =>
      hasRules ? [...opened].map((path) => [path, dialect] as const) : [],
    ),
  );
  const files = [...dialects]
    .filter(([path]) => !tree.read(path)?.includes("\uFFFD"))
    .map(([path, dialect]) => {
      const hosts = new Set(readings.flatMap(({ host, opened }) => (opened.has(path) ? [host] : [])));
      return [path, { dialect, hosts: [...hosts] }] as const;
    });
  return { tree, read, files: new Map(files), texts: new Map(), configurations };
}

/** The lines of a file as it is by now, each with its CR where it has one. */
export function linesOf({ texts, tree }: EditableRuleFiles, path: string): readonly string[] {
  return (texts.get(path) ?? tree.read(path) ?? "").split("\n");
}

/** The hosts that read a file. */
export function readersOf({ files }: EditableRuleFiles, path: string): readonly HostId[] {
  return files.get(path)?.hosts.map(({ id }) => id) ?? [];
}

/** Reads every host of a file again with these lines; null where one then says anything else than other rules, or has more to report. */
export function withLines(
  files: EditableRuleFiles,
  path: string,
  lines: readonly string[],
): EditableRuleFiles | null {
  const texts = new Map([...files.texts, [path, lines.join("\n")]]);
  const configurations = new Map(files.configurations);
  for (const host of files.files.get(path)?.hosts ?? []) {
    const [old, young] = [
      configurations.get(host.id),
      readHost(host, overlayTree(files.tree, texts), files.read),
    ];
    if (
      old === undefined ||
      young.issues.length > old.issues.length ||
      compareEdited(old, [], young).length > 0
    )
      return null;
    configurations.set(host.id, young);
  }
  return { ...files, texts, configurations };
}
