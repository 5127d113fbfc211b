import { baseName, filesIn } from "#formats/reading/index.js";
import type { ConfigurationTree, HostFacts, KnownPort, LinkName, Source } from "#model/index.js";
import { portCandidate } from "./candidate.js";
import type { LinkDocument } from "./document.js";
import { readUnitFiles } from "./files.js";
import { fitsOriginal } from "./link-files.js";
import { parseFiles } from "./parse-files.js";

/** The name that udev gives a NIC at boot because of a file. */
export interface NicName {
  /** Its name now, which may be the same. */
  readonly nic: LinkName;
  readonly name: string;
  readonly source: Source;
  /** False if the file matches by something that is not known, such as `Path=`. */
  readonly isCertain: boolean;
}

/** The files below /etc that can name a NIC, as patterns. */
export const NAMING_FILES = [
  "/etc/systemd/network/*.link",
  "/etc/systemd/network/*.link.d/*.conf",
  "/etc/udev/rules.d/*.rules",
];

/** Whether a path, on a host or in a copy of its /etc, is one of those. */
export function isNamingFile(path: string): boolean {
  return /\.link(?:\.d\/[^/]+)?$|\/udev\/rules\.d\//.test(path);
}

/** The names that `.link` files and udev rules give a host's NICs, whichever program configures them. `etc` is its copy of /etc. */
export function listNicNames(tree: ConfigurationTree, etc: string, host: HostFacts): readonly NicName[] {
  const links = readLinkFiles(tree, etc, host);
  const rules = filesIn(tree, `${etc}/udev/rules.d`, /\.rules$/).flatMap((path) =>
    parseRules(path, tree.read(path) ?? ""),
  );
  const placed = new Set(host.ports.flatMap(({ mac }) => mac ?? []));
  const byLinkFile = (port: KnownPort): readonly NicName[] => {
    for (const file of links) {
      const given = file.hasNamePolicy ? null : file.name;
      const answer = fitsOriginal(file, portCandidate(port), placed);
      // Without better knowledge, a file is about the NIC that has its name already.
      const owner = host.ports.find(({ name }) => name === given?.value);
      if (answer === false || (answer === null && (given === null || (owner ?? port) !== port))) continue;
      return given === null
        ? []
        : [{ nic: port.name, name: given.value, source: given.source, isCertain: answer === true }];
    }
    return [];
  };
  // A rule's name wins, because systemd's own rule for `.link` files applies only while there is none (80-net-setup-link.rules).
  return host.ports.flatMap((port) => {
    const rule = rules.findLast(({ mac }) => mac === port.mac);
    return rule === undefined
      ? byLinkFile(port)
      : [{ nic: port.name, name: rule.name, source: rule.source, isCertain: true }];
  });
}

/** Whether one of a host's `.link` files may be about this NIC. udev applies only the first that is. */
export function hasLinkFile(tree: ConfigurationTree, etc: string, host: HostFacts, nic: string): boolean {
  const port = host.ports.find(({ name }) => name === nic);
  const placed = new Set(host.ports.flatMap(({ mac }) => mac ?? []));
  return (
    port !== undefined &&
    readLinkFiles(tree, etc, host).some((file) => fitsOriginal(file, portCandidate(port), placed) !== false)
  );
}

function readLinkFiles(tree: ConfigurationTree, etc: string, host: HostFacts): readonly LinkDocument[] {
  const paths = filesIn(tree, `${etc}/systemd/network`, /\.link$/).filter(
    (path) => !baseName(path).startsWith("."),
  );
  return parseFiles(readUnitFiles(tree, paths), { host, isFolder: true, otherLinks: [] }).links;
}

/** Only the usual form, which matches a MAC address; udev(7). */
function parseRules(file: string, text: string): readonly { mac: string; name: string; source: Source }[] {
  return text.split("\n").flatMap((line, index) => {
    const mac = /ATTRS?\{address\}=="([\da-f:]{17})"/.exec(line)?.[1];
    const name = /\bNAME:?="([^"%$]+)"/.exec(line)?.[1];
    if (mac === undefined || name === undefined || /^\s*#/.test(line)) return [];
    return [{ mac, name, source: { file, line: index + 1, column: 1 } }];
  });
}
