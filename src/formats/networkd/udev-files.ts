import { baseName, filesIn } from "#formats/reading/index.js";
import type { ConfigurationTree, HostFacts, Source } from "#model/index.js";
import type { LinkDocument } from "./document.js";
import { readUnitFiles } from "./files.js";
import { parseFiles } from "./parse-files.js";

/** A `.link` file with its drop-ins. */
export interface LinkFile extends LinkDocument {
  /** The keys of `[Link]` that do more than name or describe a NIC. */
  readonly settings: readonly string[];
  /** The words of `NamePolicy=`. */
  readonly policies: readonly string[];
}

/** A udev rule that gives a name. */
export interface NamingRule {
  /** null if it chooses the NIC by something else. */
  readonly mac: string | null;
  /** Of a computed name, the part before the first substitution. */
  readonly name: string;
  readonly isComputed: boolean;
  readonly source: Source;
}

/** The `.link` files of all of udev's directories, in the order in which it tries them. `etc` is the copy of the host's /etc. */
export function readLinkFiles(tree: ConfigurationTree, etc: string, host: HostFacts): readonly LinkFile[] {
  const files = readUnitFiles(tree, listFiles(tree, etc, "systemd/network", /\.link$/), (path) =>
    listFiles(tree, etc, `systemd/network/${baseName(path)}.d`, /\.conf$/),
  );
  return parseFiles(files, { host, isFolder: true, otherLinks: [] }).links.map((link) => {
    const sections = files.find(({ source }) => source.file === link.source.file)?.unit.sections ?? [];
    const entries = sections.flatMap(({ name, entries }) => (name === "Link" ? entries : []));
    const settings = entries.filter(({ key, value }) => !NO_SETTING.test(`${key}=${value}`));
    const policies = entries.findLast(({ key }) => key === "NamePolicy")?.value.split(/\s+/) ?? [];
    return { ...link, settings: [...new Set(settings.map(({ key }) => key))], policies };
  });
}

/** Of the policies for MAC addresses, only `random` replaces a NIC's permanent one. netplan turns waking off unless it is asked for. */
const NO_SETTING =
  /^(?:Name|NamePolicy|AlternativeNamesPolicy|Description)=|^MACAddressPolicy=(?!random)|^WakeOnLan=off$/;

/** The rules of all of udev's directories, in the order in which it runs them; udev(7). */
export function readNamingRules(tree: ConfigurationTree, etc: string): readonly NamingRule[] {
  return listFiles(tree, etc, "udev/rules.d", /\.rules$/).flatMap((file) =>
    (tree.read(file) ?? "").split("\n").flatMap((line, index) => {
      const mac = /ATTRS?\{address\}=="([\da-f:]{17})"/.exec(line)?.[1] ?? null;
      const name = /\bNAME:?="([^"]+)"/.exec(line)?.[1];
      if (name === undefined || /^\s*#/.test(line) || OF_LINK_FILE.test(name)) return [];
      const fixed = name.replace(/[%$].*/, "");
      return [{ mac, name: fixed, isComputed: fixed !== name, source: { file, line: index + 1, column: 1 } }];
    }),
  );
}

/** systemd's own rule passes on what a `.link` file has chosen. */
const OF_LINK_FILE = /^(?:\$env|%E)\{ID_NET_NAME\}$/;

/** A file hides those of its name in the directories before its own; systemd.link(5). */
const DIRECTORIES = ["lib", "usr/lib", "usr/local/lib", "run", "etc"];

/** Sorted by name, whichever directory a file is in. */
function listFiles(tree: ConfigurationTree, etc: string, folder: string, pattern: RegExp): readonly string[] {
  const root = etc.slice(0, -"etc".length);
  const paths = DIRECTORIES.flatMap((each) => filesIn(tree, `${root}${each}/${folder}`, pattern));
  const byName = new Map(paths.map((path) => [baseName(path), path]));
  const names = [...byName.keys()].filter((name) => !name.startsWith("."));
  return names.sort().flatMap((name) => byName.get(name) ?? []);
}
