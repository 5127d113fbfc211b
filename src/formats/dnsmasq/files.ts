import { filesIn, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree, Issue } from "#model/index.js";
import { KNOWN_OPTIONS } from "./known-options.js";
import { say } from "./messages.js";
import { type DnsmasqSetting, parseSettings, refuse } from "./parse.js";

interface Loading {
  readonly tree: ConfigurationTree;
  readonly issues: Issue[];
  readonly settings: DnsmasqSetting[];
  /** dnsmasq reads no file twice. */
  readonly seen: Set<string>;
}

/** Options that name a list file, mapped to the option that each line of that file sets. */
const LISTS = new Map(
  Object.entries({
    "dhcp-hostsfile": "dhcp-host",
    "dhcp-hostsdir": "dhcp-host",
    "dhcp-optsfile": "dhcp-option",
    "dhcp-optsdir": "dhcp-option",
  }),
);

/** What Debian's service leaves out of /etc/dnsmasq.d. */
const OF_PACKAGES = [".dpkg-dist", ".dpkg-old", ".dpkg-new"];

/** All options in the order in which dnsmasq takes them: includes in their place, lists at the end. */
export function loadSettings(
  tree: ConfigurationTree,
  path: string,
  issues: Issue[],
): readonly DnsmasqSetting[] {
  const loading: Loading = { tree, issues, settings: [], seen: new Set() };
  const files = findEntryFiles(tree, path.replace(/\/+$/, ""));
  if (files.length === 0) issues.push(say.missingFile(startOf(path), path));
  for (const file of files) loadFile(loading, file, null);
  for (const setting of loading.settings.filter(({ name }) => LISTS.has(name)))
    for (const file of findIncluded(loading, setting))
      loadFile(loading, file, LISTS.get(setting.name) ?? null);
  return loading.settings;
}

/** The directory is either an /etc with `dnsmasq.conf` and `dnsmasq.d`, or itself a `conf-dir`. */
function findEntryFiles(tree: ConfigurationTree, path: string): readonly string[] {
  if (tree.read(path) !== null) return [path];
  const inside = (name: string): string => (path === "." || path === "" ? name : `${path}/${name}`);
  const main = tree.read(inside("dnsmasq.conf")) === null ? [] : [inside("dnsmasq.conf")];
  const known = [...main, ...filesOf(tree, inside("dnsmasq.d"), OF_PACKAGES)];
  return known.length > 0 ? known : filesOf(tree, path, OF_PACKAGES);
}

/** `*.conf` includes only matching files, `.bak` excludes them; backups and hidden files are always skipped. */
function filesOf(tree: ConfigurationTree, folder: string, endings: readonly string[]): readonly string[] {
  const wanted = endings.filter((ending) => /^\*./.test(ending)).map((ending) => ending.slice(1));
  const unwanted = endings.filter((ending) => /^[^*]/.test(ending));
  return filesIn(tree, folder, /(?:^|\/)(?!#[^/]*#$)[^/]*[^/~]$/).filter(
    (file) =>
      (wanted.length === 0 || wanted.some((end) => file.endsWith(end))) &&
      !unwanted.some((end) => file.endsWith(end)),
  );
}

/** Far more than any host has; it bounds the depth of includes. */
const MAX_FILES = 1000;

function loadFile(loading: Loading, file: string, listed: string | null): void {
  const { tree, issues, settings, seen } = loading;
  if (seen.has(file) || seen.size >= MAX_FILES) return;
  seen.add(file);
  for (const setting of parseSettings(tree.read(file) ?? "", file, listed, issues)) {
    const { name } = setting;
    if (!KNOWN_OPTIONS.has(name)) issues.push(whyUnknown(setting));
    else if (name !== "conf-file" && name !== "conf-dir") settings.push(setting);
    else for (const included of findIncluded(loading, setting)) loadFile(loading, included, null);
  }
}

function whyUnknown(setting: DnsmasqSetting): Issue {
  const { name, source } = setting;
  if (name.startsWith("\ufeff")) return refuse(setting, "an option or a comment", "a byte-order mark");
  return name.includes("\u00a0")
    ? refuse(setting, "a normal space", "a no-break space")
    : say.unknownOption(source, name);
}

function findIncluded(
  { tree, issues }: Loading,
  { fields: [path = "", ...endings], source }: DnsmasqSetting,
): readonly string[] {
  for (const place of findPlaces(source.file, path)) {
    if (tree.read(place) !== null) return [place];
    if (tree.list(place).length > 0) return filesOf(tree, place, endings);
  }
  if (path !== "") issues.push(say.missingInclude(source, path));
  return [];
}

/**
 * Possible locations of a host path in the config directory: the full path under an ancestor of the file, or its tail next to the file,
 * or next to the file's directory if the two are siblings in /etc.
 */
function findPlaces(file: string, path: string): readonly string[] {
  const own = file.split("/").slice(0, -1);
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  if (names.length === 0 || names.length > 32 || names.includes("..")) return [];
  const ends = names.map((_, index) => names.slice(index));
  const beside = /(?:pihole|dnsmasq|dnsmasq\.d)$/.test(own.at(-1) ?? "")
    ? ends.map((end) => [...own.slice(0, -1), ...end])
    : [];
  const whole = own.map((_, index) => [...own.slice(0, own.length - 1 - index), ...names]);
  return [...ends.map((end) => [...own, ...end]), ...beside, ...whole].map((parts) => parts.join("/"));
}
