import {
  type NamingLine,
  type Scan,
  type ScannedPlace,
  type Scans,
  sourceOfNamed,
} from "#formats/pins/index.js";
import { groupBy, type HostId, tryRead } from "#model/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { placeLooseFiles } from "#plan/guarded/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { scanFile, scanInTree, sourceOf } from "./scan-in-tree.js";
import { withoutReplacedOptions } from "./written-by-nixos.js";

/** The new text of a file, empty if it is removed; null if the change leaves it alone. */
type ReadNew = (place: string) => string | null;

/** The settings in the new text of a file; null if its syntax is not known. */
type ScanAgain = (old: ScannedPlace, text: string, links: readonly string[]) => readonly NamingLine[] | null;

/** The scans of a change's start, without what the change deletes, replaces or comments out in the files that it writes. */
export function withoutReplaced(ends: OpenedChange, { hosts, tree }: Scans): Scans {
  const { before, after } = ends;
  const readInTree: ReadNew = (path) => {
    const [was, is] = [before, after].map((end) => tryRead(() => end.tree?.readOriginal(path) ?? ""));
    return was === is ? null : (is ?? null);
  };
  const paths = hosts.size === 0 ? new Map<string, string>() : indexWritten(ends);
  const readOn =
    (host: HostId): ReadNew =>
    (at) => {
      const asked = ends.requested.get(host)?.files.find((file) => file.at === at);
      if (asked !== undefined) return asked.text ?? "";
      const path = paths.get(`${host} ${at}`);
      return path === undefined ? null : readInTree(path);
    };
  const rescanHost = (host: HostId, scan: Scan): Scan =>
    withoutReplacedOptions(rescan(scan, readOn(host), scanOnHost), host, ends);
  const scanInDirectory: ScanAgain = ({ place }, text, links) =>
    scanInTree(before.fleet, [place], () => text, links)[0]?.lines ?? [];
  return {
    hosts: new Map([...hosts].map(([host, scan]) => [host, rescanHost(host, scan)])),
    tree: tree && rescan(tree, readInTree, scanInDirectory),
  };
}

/** The paths in the config directory of the files that change, by host and place. */
function indexWritten(ends: OpenedChange): ReadonlyMap<string, string> {
  const loose = [...placeLooseFiles(ends, "edited")].flatMap(([path, places]) =>
    places.map((place) => ({ ...place, path })),
  );
  return new Map([...findChangedFiles(ends), ...loose].map(({ host, at, path }) => [`${host} ${at}`, path]));
}

function scanOnHost(old: ScannedPlace, text: string, links: readonly string[]): ReturnType<ScanAgain> {
  const source = sourceOfNamed(old) ?? sourceOf(old.place, false);
  return source === undefined ? null : scanFile(text, source, links);
}

function rescan(scan: Scan, readNew: ReadNew, scanAgain: ScanAgain): Scan {
  const found = scan.found.map((old): ScannedPlace => {
    const text = old.isOfCluster ? null : readNew(old.place);
    if (text === null) return old;
    const names = new Set(old.lines.flatMap(({ links = [] }) => links));
    const later = scanAgain(old, text, [...names]);
    return later === null ? old : { ...old, lines: keepCommon(old.lines, later) };
  });
  return { ...scan, found };
}

/** A guest that stays on its bridge needs the VLANs and the MTU that it has afterwards. */
function keepCommon(old: readonly NamingLine[], later: readonly NamingLine[]): NamingLine[] {
  const words = new Set(
    later.flatMap(({ kind, addresses, port }) =>
      addresses.flatMap((word) => [`${kind} ${word}`, `${kind} ${word} ${port}`]),
    ),
  );
  const onLink = groupBy(
    later.flatMap(({ links = [], vlans, mtu }) => links.map((link) => ({ link, vlans, mtu }))),
    ({ link }) => link,
  );
  return old.map(({ port, vlans, mtu: _, links = [], ...line }) => {
    const addresses = line.addresses.filter((word) => words.has(`${line.kind} ${word}`));
    const keepsPort = addresses.some((word) => words.has(`${line.kind} ${word} ${port}`));
    const kept = links
      .flatMap((link) => onLink.get(link) ?? [])
      .filter((each) => (each.vlans === undefined) === (vlans === undefined));
    const tags = kept.some((each) => each.vlans === vlans) ? vlans : kept.map((each) => each.vlans).join(";");
    const mtu = Math.max(0, ...kept.map((each) => each.mtu ?? 0));
    return {
      ...line,
      addresses,
      links: [...new Set(kept.map(({ link }) => link))],
      ...(port !== undefined && keepsPort && { port }),
      ...(tags && { vlans: tags }),
      ...(mtu > 0 && { mtu }),
    };
  });
}
