import {
  type AddressNaming,
  FILE_SOURCES,
  type FileSource,
  kindOfKey,
  kindOfObject,
  type NamingLine,
  OBJECT_SYNTAX,
  OTHER_FILES,
  type PinKind,
  type ScannedPlace,
  scanText,
  sourceOfPath,
  splitDocuments,
} from "#formats/pins/index.js";
import type { Fleet } from "#model/index.js";
import { buildOwnership } from "./own-files.js";

/** What may configure a program, in a host's directory. */
const SETTINGS =
  /(?:^|\/)(?:etc|opt|usr\/local)\/|\.(?:conf|cfg|env|ini|nft|service|sh|toml|xml)$|kube-vip.*\.ya?ml$/;

/** These define the network, or are read with the files that do. */
const OF_NETWORK =
  /(?:^|\/)(?:netplan|interfaces|systemd\/network|NetworkManager|network-scripts|sysctl|udev|cloud|config\/(?:network|firewall))\b|\.(?:network|netdev|link)\.d\/|\.(?:nix|fw)$/;

/** No program reads these. */
const UNUSED = /(?:~|\.(?:bak|orig|rej|old|sw[op]|md|dpkg-\w+|rpm(?:new|save)))$/;

/**
 * Finds the addresses in those files of a config directory that have a known name, contain Kubernetes objects, or are among a host's
 * settings. With `links`, it also finds interfaces.
 */
export function scanInTree(
  fleet: Pick<Fleet, "hosts"> | null,
  paths: readonly string[],
  read: (path: string) => string | null,
  links?: readonly string[],
): readonly ScannedPlace[] {
  const entries = (fleet?.hosts ?? []).flatMap(({ configuration }) => configuration);
  const ofK3s = new Set(entries.filter(({ dialect }) => dialect === "k3s").map(({ path }) => path));
  const ownership = buildOwnership(fleet?.hosts ?? []);
  const scan = (path: string): readonly NamingLine[] => {
    const source = sourceOf(path, ofK3s.has(path) || ofK3s.has(path.replace(/\/[^/]+$/, "")));
    if (source !== undefined) return scanFile(read(path) ?? "", source, links);
    const isSetting = SETTINGS.test(path) && !OF_NETWORK.test(path) && ownership(path) === "beside";
    const text = isSetting || /\.ya?ml$/.test(path) ? (read(path) ?? "") : "";
    return isSetting && !/^kind:|\0/m.test(text)
      ? scanFile(text, OTHER_FILES, links)
      : scanObjects(text, links);
  };
  return paths.flatMap((path) => {
    const lines = UNUSED.test(path) ? [] : scan(path);
    return lines.length === 0 ? [] : [{ place: path, lines: [...lines] }];
  });
}

/** The fleet file says which files are those of k3s, whatever they are called. */
export function sourceOf(path: string, isOfK3s: boolean): FileSource | undefined {
  const source = sourceOfPath(path);
  const isUnknown = source === undefined || source === OTHER_FILES;
  return isOfK3s && isUnknown ? FILE_SOURCES.find(({ kind }) => kind === "cluster-config") : source;
}

/** The settings of a text that name addresses, or one of `links`. */
export function scanFile(text: string, source: FileSource, links?: readonly string[]): readonly NamingLine[] {
  return scanText(text, source, links).map((naming) => lineOf(naming, kindOfKey(source, naming.key)));
}

function scanObjects(text: string, links?: readonly string[]): readonly NamingLine[] {
  return splitDocuments(text).flatMap(({ text: document, above }) => {
    const objectKind = /^kind: *["']?(\w+)/m.exec(document)?.[1];
    if (objectKind === undefined) return [];
    const name = ["namespace", "name"]
      .map((key) => new RegExp(`^ {2}${key}: *["']?([\\w.-]+)`, "m").exec(document)?.[1] ?? "")
      .join("/");
    return scanText(document, OBJECT_SYNTAX, links).flatMap((naming) => {
      const kind = kindOfObject(objectKind, name, naming.key);
      return kind === null ? [] : [lineOf({ ...naming, line: above + naming.line }, kind)];
    });
  });
}

function lineOf({ line, key, addresses, links, ...more }: AddressNaming, kind: PinKind): NamingLine {
  return {
    kind,
    line,
    ...(key === "" ? {} : { key }),
    addresses: [...addresses],
    ...(links.length > 0 && { links: [...links] }),
    ...more,
  };
}
