import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import { convertInterfaces } from "./convert.js";
import type { Flavour } from "./draft.js";
import { detectFlavour } from "./flavour.js";
import { joinSources } from "./sources.js";

/**
 * Reads /etc/network/interfaces from a config directory, with every file it sources. Never throws.
 *
 * @param flavour which tool reads the file on the host; by default detected from the host and the file, see `detectFlavour`.
 */
export function readIfupdown(tree: ConfigurationTree, path: string, flavour?: Flavour): HostConfiguration {
  const document = joinSources(tree, path);
  const loadedFiles = new Map<string, string>();
  const open: NonNullable<typeof document.open> = (onHost) => {
    const found = document.open?.(onHost) ?? null;
    if (found !== null) loadedFiles.set(found.file, onHost);
    return found;
  };
  // These belong to the host even while no line uses a name. Otherwise the first use would add them, and the last remove them.
  for (const file of document.tableFiles ?? []) open(file);
  const configuration = convertInterfaces({ ...document, open }, flavour ?? detectFlavour(document));
  return loadedFiles.size === 0 ? configuration : { ...configuration, loadedFiles };
}
