import { originalTree } from "#formats/secrets/index.js";
import {
  type ConfigurationFile,
  type ConfigurationTree,
  type HostConfiguration,
  memoized,
} from "#model/index.js";
import { readFormat } from "./read-configurations.js";
import { recordingTree } from "./recording-tree.js";

/** The existing files that an entry of a host's configuration reads. */
interface OpenedEntry {
  readonly paths: ReadonlySet<string>;
  readonly loadedFiles: HostConfiguration["loadedFiles"];
}

/** Finds them once for each file tree, which must not change afterwards. */
export function findOpenedFiles(tree: ConfigurationTree, entry: ConfigurationFile): OpenedEntry {
  return openEntry(tree)(entry);
}

const openEntry = memoized((tree: ConfigurationTree) =>
  memoized((entry: ConfigurationFile): OpenedEntry => {
    const recording = recordingTree(originalTree(tree));
    const { loadedFiles } = readFormat(recording, entry);
    return { paths: recording.opened, loadedFiles };
  }),
);
