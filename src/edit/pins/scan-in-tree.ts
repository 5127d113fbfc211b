import {
  type AddressNaming,
  FILE_SOURCES,
  type FileSource,
  kindOfKey,
  kindOfObject,
  type NamingLine,
  OBJECT_SYNTAX,
  type PinKind,
  type ScannedPlace,
  scanText,
  sourceOfPath,
  splitDocuments,
} from "#formats/pins/index.js";
import type { Fleet } from "#model/index.js";

/** Finds the addresses in those files of a config directory that have a known name or contain Kubernetes objects. */
export function scanInTree(
  fleet: Fleet | null,
  paths: readonly string[],
  read: (path: string) => string | null,
): readonly ScannedPlace[] {
  const entries = (fleet?.hosts ?? []).flatMap(({ configuration }) => configuration);
  const ofK3s = new Set(entries.filter(({ dialect }) => dialect === "k3s").map(({ path }) => path));
  return paths.flatMap((path) => {
    const source = sourceOf(path, ofK3s.has(path) || ofK3s.has(path.replace(/\/[^/]+$/, "")));
    if (source === undefined && !/\.ya?ml$/.test(path)) return [];
    const text = read(path) ?? "";
    const lines = source === undefined ? scanObjects(text) : scanFile(text, source);
    return lines.length === 0 ? [] : [{ place: path, lines: [...lines] }];
  });
}

/** The fleet file says which files are those of k3s, whatever they are called. */
export function sourceOf(path: string, isOfK3s: boolean): FileSource | undefined {
  return (
    sourceOfPath(path) ?? (isOfK3s ? FILE_SOURCES.find(({ kind }) => kind === "cluster-config") : undefined)
  );
}

function scanFile(text: string, source: FileSource): readonly NamingLine[] {
  return scanText(text, source).map((naming) => lineOf(naming, kindOfKey(source, naming.key)));
}

function scanObjects(text: string): readonly NamingLine[] {
  return splitDocuments(text).flatMap(({ text: document, above }) => {
    const objectKind = /^kind: *["']?(\w+)/m.exec(document)?.[1];
    if (objectKind === undefined) return [];
    const name = ["namespace", "name"]
      .map((key) => new RegExp(`^ {2}${key}: *["']?([\\w.-]+)`, "m").exec(document)?.[1] ?? "")
      .join("/");
    return scanText(document, OBJECT_SYNTAX).flatMap((naming) => {
      const kind = kindOfObject(objectKind, name, naming.key);
      return kind === null ? [] : [lineOf({ ...naming, line: above + naming.line }, kind)];
    });
  });
}

function lineOf({ line, key, addresses }: AddressNaming, kind: PinKind): NamingLine {
  return { kind, line, ...(key === "" ? {} : { key }), addresses: [...addresses] };
}
