import { cutIssues, startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type Issue,
} from "#model/index.js";
import { convertNetworkd } from "./convert.js";
import type { UnitSurroundings } from "./document.js";
import { findFiles, readUnitFiles } from "./files.js";
import { say } from "./messages.js";
import { parseFiles } from "./parse-files.js";
import type { NetworkdFile } from "./settings.js";

/**
 * Reads one `.network` or `.netdev` file, or a directory of them, each with its drop-ins, and returns their effect on a cold boot.
 *
 * @example readNetworkd(tree, "etc/systemd/network").steps // link-add br0, link-up br0, address-add 192.168.200.1/24, ...
 */
export function readNetworkd(tree: ConfigurationTree, path: string): HostConfiguration {
  const paths = findFiles(tree, path);
  if (paths.length === 0) {
    const issue = say.missingFile(startOf(path), path);
    return { ...emptyConfiguration(), issues: [issue] };
  }
  const files = readUnitFiles(tree, paths);
  return readUnits(files, surroundingsOf(tree, path));
}

/** The known context of the files at a path. */
export function surroundingsOf(tree: ConfigurationTree, path: string): UnitSurroundings {
  return { isFolder: tree.read(path) === null, otherLinks: [], host: tree.host };
}

/**
 * Reads files already split into sections, in name order, and returns their effect on a cold boot. A file named `networkd.conf`
 * contains the daemon's own settings. The result may have `rules` and `dhcpReservations`.
 */
export function readUnits(files: readonly NetworkdFile[], surroundings: UnitSurroundings): HostConfiguration {
  const converted = convertNetworkd(parseFiles(files, surroundings), surroundings);
  return {
    ...converted,
    issues: cutIssues([...files.flatMap(issuesOf), ...converted.issues], say.tooMany),
  };
}

function issuesOf({ issues, hasGaps }: NetworkdFile): readonly Issue[] {
  return issues.filter(({ code }) => !(hasGaps && code === "networkd/missing-key"));
}
