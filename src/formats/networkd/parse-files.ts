import { parseUnsigned } from "#formats/reading/index.js";
import { wordsOf } from "#formats/systemd/index.js";
import type { Documents, LinkDocument, NetdevDocument, UnitSurroundings } from "./document.js";
import { DAEMON_FILE } from "./files.js";
import { LATER_KEYS } from "./known-keys.js";
import { say } from "./messages.js";
import { parseLink } from "./parse-link.js";
import { parseNetdev } from "./parse-netdev.js";
import { parseNetwork } from "./parse-network.js";
import {
  joinedSettings,
  type NetworkdFile,
  type OpenFile,
  type Settings,
  takeAll,
  takeBoolean,
  withoutLaterKeys,
} from "./settings.js";

/** Parses each file on its own, omitting those that systemd ignores on this host. */
export function parseFiles(files: readonly NetworkdFile[], { host, isFolder }: UnitSurroundings): Documents {
  const taken = files.map((file): OpenFile => ({ ...file, host, tables: null })).filter(isTaken);
  const own = taken.find(({ name }) => name === DAEMON_FILE);
  const daemon = own === undefined ? null : withoutLaterKeys(joinedSettings(own, "Network"), LATER_KEYS);
  const tables = own === undefined || !isFolder ? null : takeTables(daemon);
  const ofKind = (kind: string): readonly OpenFile[] =>
    taken
      .filter((file) => file.name !== DAEMON_FILE && kindOf(file) === kind)
      .map((file) => ({ ...file, tables }));
  const hasDefaultLink = isFolder && !files.some(({ name }) => name === DEFAULT_LINK);
  return {
    networks: ofKind("network").flatMap((file) => parseNetwork(file) ?? []),
    netdevs: parseNetdevs(ofKind("netdev")),
    links: ofKind("link").flatMap((file) => parseTimelyLink(file, hasDefaultLink) ?? []),
    forwarding: { IPv4: takeBoolean(daemon, "IPv4Forwarding"), IPv6: takeBoolean(daemon, "IPv6Forwarding") },
  };
}

/** An empty file is masked; an invalid section header, or a setting that is not UTF-8, fails the whole file (conf-parser.c, parse_line). */
function isTaken({ unit: { sections, malformed }, issues }: NetworkdFile): boolean {
  const entries = sections.flatMap((section) => section.entries);
  const lines = [
    ...malformed,
    ...entries.map(({ key, value, source }) => ({ text: `${key}=${value}`, source })),
  ];
  const garbled = lines.find(({ text }) => text.includes("\uFFFD"));
  const header = lines.find(({ text }) => text.startsWith("["));
  if (garbled !== undefined) issues.push(say.notUtf8(garbled.source));
  else if (header !== undefined) issues.push(say.wrongHeader(header.source, header.text));
  else for (const { source, text } of malformed) issues.push(say.malformedLine(source, text));
  return garbled === undefined && header === undefined && sections.length > 0;
}

/** Determined by the file name, or failing that by its sections. */
function kindOf(file: OpenFile): "network" | "netdev" | "link" {
  if (file.name.endsWith(".link")) return "link";
  if (file.name.endsWith(".netdev")) return "netdev";
  if (file.name.endsWith(".network")) return "network";
  return joinedSettings(file, "NetDev") === null ? "network" : "netdev";
}

/** `RouteTable=vpn:77 lab:78`. */
function takeTables(daemon: Settings | null): ReadonlyMap<string, number> {
  const pairs = takeAll(daemon, "RouteTable").flatMap(wordsOf);
  return new Map(
    pairs.flatMap(({ value }) => {
      const [name = "", number = ""] = value.split(":");
      const table = parseUnsigned(number);
      return table === null || table === 0 ? [] : [[name, table] as const];
    }),
  );
}

/** The first file for a name counts. */
function parseNetdevs(files: readonly OpenFile[]): readonly NetdevDocument[] {
  const byName = new Map<string, NetdevDocument>();
  for (const file of files) {
    const netdev = parseNetdev(file);
    if (netdev === null) continue;
    const first = byName.get(netdev.name);
    if (first === undefined) byName.set(netdev.name, netdev);
    else file.issues.push(say.netdevTwice(netdev.source, netdev.name, first.source.file));
  }
  return [...byName.values()];
}

/** systemd ships this file, and it matches every link. */
const DEFAULT_LINK = "99-default.link";

function parseTimelyLink(file: OpenFile, hasDefaultLink: boolean): LinkDocument | null {
  if (!hasDefaultLink || file.name < DEFAULT_LINK) return parseLink(file);
  file.issues.push(say.lateLinkFile(file.source, file.name));
  return null;
}
