import { basename } from "node:path";
import { type ConfigurationFile, type ConfigurationTree, placeOnHost } from "#model/index.js";
import type { LabFile } from "./lab-file.js";
import type { PlatformHost } from "./platform-host.js";

/** How the files of an entry are laid, and the folder for those of which nothing says where they lie. */
interface Manner {
  readonly mode: number;
  readonly folder: string;
}

/** The files of one entry of a host's configuration where they lie on a host, as `apply` looks for them there, to the byte. */
export function copiedFiles(
  { host, tree }: PlatformHost,
  entry: ConfigurationFile,
  { mode, folder }: Manner,
): readonly LabFile[] {
  const { path } = entry;
  const text = tree.read(path);
  const isFolder = text === null;
  const files = isFolder ? filesBelow(tree, path) : [{ below: basename(path), text }];
  return files.map(({ below, text: each }) => {
    const own = isFolder ? `${path}/${below}` : path;
    return {
      path: placeOnHost(host, entry, { path: own, isFolder }) ?? `${folder}/${below}`,
      mode,
      text: each,
    };
  });
}

/** All files below a folder of a tree, by their path from there. */
export function filesBelow(
  tree: ConfigurationTree,
  folder: string,
): readonly { readonly below: string; readonly text: string }[] {
  const start = folder === "" || folder === "." ? 0 : folder.replace(/\/+$/, "").length + 1;
  return tree.list(folder).flatMap((path) => {
    const text = tree.read(path);
    return text === null ? [] : [{ below: path.slice(start), text }];
  });
}

/** The folder that a path lies in, or an empty text. */
export function folderName(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}
