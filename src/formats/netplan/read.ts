import { allFilesIn, baseName, cutIssues, filesIn, startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type HostFacts,
} from "#model/index.js";
import { type Mac, parseMac } from "#model/ip/index.js";
import { convertNetplan } from "./convert.js";
import { say } from "./messages.js";
import { nameDevices } from "./names.js";
import { parseNetplan } from "./parse.js";

/** Any name of a YAML file, but for those that macOS (`._`) and Emacs (`.#`) leave beside one. */
const MEANT_FOR_NETPLAN = /(?:^|\/)(?!\.[_#])[^/]+\.ya?ml$/i;

/**
 * Reads a netplan file, or all `*.yaml` in a directory merged in name order as netplan-generate(8) does, and returns their effect on a
 * cold boot.
 *
 * @example readNetplan(tree, "etc/netplan").steps // link-up eth0, address-add 10.0.0.2/24, ...
 */
export function readNetplan(tree: ConfigurationTree, path: string): HostConfiguration {
  const files = filesAt(tree, path);
  const skipped = (files[0] === path ? [] : allFilesIn(tree, path, MEANT_FOR_NETPLAN))
    .filter((file) => !files.includes(file))
    .map((file) => say.ignoredFile(startOf(file), baseName(file)));
  if (files.length === 0)
    return { ...emptyConfiguration(), issues: [say.missingFile(startOf(path), path), ...skipped] };
  const converted = convertNetplan(parseNetplan(tree, files), tree.host);
  return { ...converted, issues: cutIssues([...converted.issues, ...skipped], say.tooMany) };
}

/** The MAC addresses by which these files find a host's NICs, keyed by the NIC that each is taken for. */
export function readMatchedMacs(
  tree: ConfigurationTree,
  path: string,
  host: HostFacts | undefined,
): ReadonlyMap<string, Mac> {
  const { devices } = parseNetplan(tree, filesAt(tree, path));
  const names = nameDevices(devices, host, []);
  return new Map(
    devices.flatMap(({ id, match }) => {
      const [mac, name] = [parseMac(match?.mac ?? ""), names.get(id)?.[0]];
      return mac === null || name === undefined ? [] : [[name, mac] as const];
    }),
  );
}

/** The netplan files at a path, in merge order; empty if there are none. */
export function filesAt(tree: ConfigurationTree, path: string): readonly string[] {
  return tree.read(path) === null ? filesIn(tree, path, /\.yaml$/) : [path];
}
