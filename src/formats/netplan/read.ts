import { cutIssues, filesIn, startOf } from "#formats/reading/index.js";
import { type ConfigurationTree, emptyConfiguration, type HostConfiguration } from "#model/index.js";
import { convertNetplan } from "./convert.js";
import { say } from "./messages.js";
import { parseNetplan } from "./parse.js";

/**
 * Reads a netplan file, or all `*.yaml` of a folder merged in the order of their names as netplan-generate(8) does, as what a cold
 * boot with them does.
 *
 * @example readNetplan(tree, "etc/netplan").steps // link-up eth0, address-add 10.0.0.2/24, ...
 */
export function readNetplan(tree: ConfigurationTree, path: string): HostConfiguration {
  const files = filesAt(tree, path);
  if (files.length === 0) {
    const issue = say.missingFile(startOf(path), path);
    return { ...emptyConfiguration(), issues: [issue] };
  }
  const converted = convertNetplan(parseNetplan(tree, files), tree.host);
  return { ...converted, issues: cutIssues(converted.issues, say.tooMany) };
}

/** The netplan files at a path, in the order in which they are merged; empty where there is none. */
export function filesAt(tree: ConfigurationTree, path: string): readonly string[] {
  return tree.read(path) === null ? filesIn(tree, path, /\.yaml$/) : [path];
}
