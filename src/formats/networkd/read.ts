import { cutIssues } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type Issue,
} from "#model/index.js";
import { convertNetworkd } from "./convert.js";
import type { Documents, Surroundings } from "./document.js";
import { findFiles, readFile } from "./files.js";
import { networkdIssue } from "./messages.js";
import { parseLink } from "./parse-link.js";
import { parseNetdev } from "./parse-netdev.js";
import { parseNetwork } from "./parse-network.js";
import { joinedSettings, type NetworkdFile } from "./settings.js";

/**
 * Reads one `.network` or `.netdev` file, or the folder with all of them, each with its drop-ins, as what a cold boot with them does.
 *
 * @example readNetworkd(tree, "etc/systemd/network").steps // link-add br0, link-up br0, address-add 192.168.200.1/24, ...
 */
export function readNetworkd(tree: ConfigurationTree, path: string): HostConfiguration {
  const paths = findFiles(tree, path);
  if (paths.length === 0) {
    const issue = networkdIssue("missing-file", { file: path, line: 1, column: 1 }, path);
    return { ...emptyConfiguration(), issues: [issue] };
  }
  const files = paths.map((each) => readFile(tree, each));
  return readUnits(files, { isFolder: tree.read(path) === null, otherLinks: [] });
}

/** Reads files that are split into sections already, given in the order of their names, as what a cold boot with them does. */
export function readUnits(files: readonly NetworkdFile[], surroundings: Surroundings): HostConfiguration {
  const documents = parseFiles(files);
  const converted = convertNetworkd(documents, surroundings);
  return {
    ...converted,
    issues: cutIssues([...files.flatMap(issuesOf), ...converted.issues], networkdIssue),
  };
}

/** Reads files, each with its drop-ins, to what each says for itself. */
export function readDocuments(tree: ConfigurationTree, paths: readonly string[]): Documents {
  return parseFiles(paths.map((each) => readFile(tree, each)));
}

function parseFiles(files: readonly NetworkdFile[]): Documents {
  const ofKind = (kind: string): readonly NetworkdFile[] => files.filter((file) => kindOf(file) === kind);
  return {
    networks: ofKind("network").map(parseNetwork),
    netdevs: ofKind("netdev").flatMap((file) => parseNetdev(file) ?? []),
    links: ofKind("link").flatMap((file) => parseLink(file) ?? []),
  };
}

function issuesOf({ unit, issues, hasGaps }: NetworkdFile): readonly Issue[] {
  return [
    ...unit.malformed.map(({ source, text }) => networkdIssue("malformed-line", source, text)),
    ...issues.filter(({ code }) => !(hasGaps && code === "networkd/missing-key")),
  ];
}

/** By the name; a file with another name is what its sections say. */
function kindOf(file: NetworkdFile): "network" | "netdev" | "link" {
  if (file.name.endsWith(".link")) return "link";
  if (file.name.endsWith(".netdev")) return "netdev";
  if (file.name.endsWith(".network")) return "network";
  return joinedSettings(file, "NetDev") === null ? "network" : "netdev";
}
