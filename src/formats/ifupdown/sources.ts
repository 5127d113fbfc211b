import type { RuleFile } from "#formats/netfilter/index.js";
import { baseName, filesIn, matchesGlob, startOf, wordSet } from "#formats/reading/index.js";
import { type ConfigurationTree, type HostFacts, type Issue, isAtLeast } from "#model/index.js";
import type { InterfacesDocument, Stanza, Template, Word } from "./document.js";
import { say } from "./messages.js";
import { parseInterfaces } from "./parse.js";

/** An interfaces file with all that it sources, in reading order. */
export interface JoinedDocument {
  readonly stanzas: readonly Stanza[];
  readonly isProxmox: boolean;
  readonly host?: HostFacts | undefined;
  readonly issues: readonly Issue[];
  readonly templates?: readonly Template[];
  /** Maps a host path to a file in the config directory; absent if there is no such directory. */
  readonly open?: (path: string) => RuleFile | null;
  /** The paths on the host of the files that may give names to routing tables. */
  readonly tableFiles?: readonly string[];
}

interface Joiner {
  readonly tree: ConfigurationTree;
  readonly root: string;
  readonly folder: string;
  readonly seen: Set<string>;
  readonly stanzas: Stanza[];
  readonly issues: Issue[];
  readonly templates: Template[];
}

/** In the config directory, the contents of the host's /etc/network are next to the interfaces file. */
const HOME = "/etc/network/";

/** Reads a file and, in place of their lines, the files that it sources; each file once. */
export function joinSources(tree: ConfigurationTree, path: string): JoinedDocument {
  const text = tree.read(path);
  if (text === null) return { stanzas: [], isProxmox: false, issues: [say.missingFile(path)] };
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  const isHome = `/${folder}`.endsWith(HOME);
  const root = isHome ? folder.slice(0, folder.length - (HOME.length - 1)) : folder;
  const joiner: Joiner = {
    tree,
    root,
    folder,
    seen: new Set([path]),
    stanzas: [],
    issues: [],
    templates: [],
  };
  const document = parseInterfaces(text, path);
  appendDocument(joiner, document);
  if (!joiner.stanzas.some(({ kind }) => kind === "iface") && joiner.issues.length === 0)
    joiner.issues.push(say.emptyFile(startOf(path), path));
  return {
    host: tree.host,
    stanzas: joiner.stanzas,
    isProxmox: document.isProxmox,
    issues: [...joiner.issues, ...checkHooks(tree, folder)],
    templates: joiner.templates,
    open: (wanted) => openFile(joiner, wanted),
    tableFiles: listTableFiles(joiner),
  };
}

/** Tries the file's path on the host, then its name next to the interfaces file. */
function openFile(joiner: Joiner, path: string): RuleFile | null {
  if (!/^(?:\/[\w-][\w.-]*)+$/.test(path)) return null;
  for (const file of [placeInTree(joiner, path), joiner.folder + baseName(path)]) {
    const text = joiner.tree.read(file);
    if (text !== null) return { file, text };
  }
  return null;
}

const TABLE_NAMES = "/etc/iproute2/rt_tables";

function listTableFiles(joiner: Joiner): readonly string[] {
  const parts = filesIn(joiner.tree, placeInTree(joiner, `${TABLE_NAMES}.d`), /\.conf$/);
  return [TABLE_NAMES, ...parts.map((file) => `${TABLE_NAMES}.d/${baseName(file)}`)];
}

/** Uses a work list instead of recursion: a long chain of sourced files could overflow the stack. */
function appendDocument(joiner: Joiner, document: InterfacesDocument): void {
  const work: Stanza[] = [...document.stanzas].reverse();
  noteDocument(joiner, document);
  for (let stanza = work.pop(); stanza !== undefined; stanza = work.pop()) {
    if (stanza.kind !== "source") {
      joiner.stanzas.push(stanza);
      continue;
    }
    const found = sourcedDocuments(joiner, stanza.pattern, stanza.isDirectory).toReversed();
    for (const sourced of found) for (const next of sourced.stanzas.toReversed()) work.push(next);
  }
}

function noteDocument(joiner: Joiner, { issues, templates }: InterfacesDocument): void {
  for (const issue of issues) joiner.issues.push(issue);
  for (const template of templates) joiner.templates.push(template);
}

function sourcedDocuments(joiner: Joiner, pattern: Word, isDirectory: boolean): InterfacesDocument[] {
  const paths = matchingPaths(joiner, placeInTree(joiner, pattern.text), isDirectory);
  if (paths.length === 0) {
    if (!isOfEmptyParts(joiner, pattern, isDirectory)) joiner.issues.push(say.sourceNotFound(pattern));
  } else if ((isDirectory || !pattern.text.startsWith("/")) && isOldIfupdown2(joiner.tree.host)) {
    joiner.issues.push(say.ignoredSource(pattern.source, pattern.text));
    return [];
  }
  return paths.flatMap((path) => {
    if (joiner.seen.has(path)) {
      joiner.issues.push(say.sourcedTwice(pattern, path));
      return [];
    }
    joiner.seen.add(path);
    const text = joiner.tree.read(path);
    if (text === null) return [];
    const document = parseInterfaces(text, path);
    noteDocument(joiner, document);
    return [document];
  });
}

/** A copy of /etc/network made by `init` has all of `interfaces.d`, but that is usually empty, and git does not keep empty directories. */
function isOfEmptyParts(joiner: Joiner, { text }: Word, isDirectory: boolean): boolean {
  const place = placeInTree(joiner, text) + (isDirectory ? "/*" : "");
  return `/${joiner.folder}`.endsWith(HOME) && place.startsWith(`${joiner.folder}interfaces.d/*`);
}

/** Debian 12's ifupdown2 (3.0.0) has no `source-directory`, and resolves a relative path against `/`. */
function isOldIfupdown2(host: HostFacts | undefined): boolean {
  return host?.os !== "proxmox" && isAtLeast(host, "ifupdown2", "3.1") === false;
}

/** Host paths are absolute and config directory paths are relative; a relative host path is resolved against /etc/network. */
function placeInTree(joiner: Joiner, path: string): string {
  const clean = withoutEndSlashes(path);
  if (!clean.startsWith("/")) return joiner.folder + clean.replace(/^\.\//, "");
  return clean.startsWith(HOME) ? joiner.folder + clean.slice(HOME.length) : joiner.root + clean.slice(1);
}

function matchingPaths(joiner: Joiner, place: string, isDirectory: boolean): readonly string[] {
  const pattern = isDirectory ? `${place}/*` : place;
  const wildcard = pattern.search(/[*?[]/);
  if (wildcard === -1) return joiner.tree.read(pattern) === null ? [] : [pattern];
  const base = pattern.slice(0, Math.max(0, pattern.lastIndexOf("/", wildcard)));
  const prefix = base === "" ? "" : `${base}/`;
  const files = joiner.tree.list(base).map((file) => (file.startsWith(prefix) ? file : prefix + file));
  return files.filter((file) => matchesGlob(pattern, file) && isSourced(file, isDirectory));
}

/** `source-directory` takes files whose names are letters, digits, `_` and `-`; a `*` takes none that start with a dot. */
function isSourced(file: string, isDirectory: boolean): boolean {
  const name = baseName(file);
  return isDirectory ? /^[\w-]+$/.test(name) : !name.startsWith(".");
}

/** Written as a loop: a pattern anchored at the end may rescan every run of slashes. */
function withoutEndSlashes(path: string): string {
  let end = path.length;
  while (end > 0 && path[end - 1] === "/") end -= 1;
  return path.slice(0, end);
}

/** Scripts of Debian's packages: they act on options that are read here, or on no IPv4 route that matters. */
const PACKAGED =
  wordSet(`bridge vlan ifenslave ip ethtool wireless-tools wpasupplicant hostapd openvswitch avahi-autoipd
  avahi-daemon 000resolvconf resolved mountnfs openvpn vde2 uml-utilities`);

/** The scripts of `if-pre-up.d` and `if-up.d` beside an interfaces file that change the network; they are not run here. */
function checkHooks(tree: ConfigurationTree, folder: string): readonly Issue[] {
  return ["if-pre-up.d", "if-up.d"]
    .flatMap((name) => filesIn(tree, folder + name, /\/[\w-]+$/))
    .filter((file) => !PACKAGED.has(baseName(file)))
    .flatMap((file): readonly Issue[] => {
      const lines = (tree.read(file) ?? "").split("\n").filter((line) => !line.trimStart().startsWith("#"));
      const has = (pattern: RegExp): boolean => lines.some((line) => pattern.test(line));
      const issue = say.hook(startOf(file), file);
      if (
        has(
          /\bip (?:-4 )?[arl]\w{0,6} (?:add|del|rep|set)|\broute (?:add|del)|\bbrctl add|net.ipv4.(?:ip_f|conf)/,
        )
      )
        return [issue];
      if (has(/\b(?:iptables|nft|ebtables)\b/)) return [{ ...issue, concerns: "packet-filter" }];
      return has(/\bip6tables\b/) ? [{ ...issue, concerns: "packet-filter", isOfIpv6: true }] : [];
    });
}
