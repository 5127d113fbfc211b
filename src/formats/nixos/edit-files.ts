import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import { type NixSource, readSource } from "./edit-source.js";
import { findSystem } from "./host-modules.js";
import { ROOT_OPTIONS } from "./option-types.js";
import { readNixosToEdit, recordingTree } from "./read.js";

/** The files that the reader opens for a module. */
export function readFiles(tree: ConfigurationTree, path: string): readonly NixSource[] {
  return readWithFiles(tree, path).sources;
}

/** Those files, and what they mean. */
export interface OpenedModules {
  readonly sources: readonly NixSource[];
  readonly configuration: HostConfiguration;
}

/** Reads both at once. */
export function readWithFiles(tree: ConfigurationTree, path: string): OpenedModules {
  const texts = new Map<string, string>();
  const configuration = readNixosToEdit(recordingTree(tree, texts), path);
  const system = findSystem(tree, path);
  const sources = [...texts].map(([file, text]) => {
    const source = readSource(file, text);
    return file === system?.file ? seenByHost(source, system.host) : source;
  });
  return { sources, configuration };
}

/** In a flake or hive, new options go next to those under the host's name; their paths start at its module. */
function seenByHost(source: NixSource, host: string): NixSource {
  const bindings = source.bindings.map((binding) => {
    const own = binding.path.indexOf(host);
    const start = binding.path.findIndex((name, at) => at > own && ROOT_OPTIONS.has(name ?? ""));
    return { ...binding, path: own < 0 || start < 0 ? [] : binding.path.slice(start) };
  });
  return { ...source, bindings, moduleClose: null };
}
