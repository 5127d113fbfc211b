import {
  HOST_SOURCES,
  isMtu,
  isPort,
  kindOfKey,
  kindOfObject,
  type NamingLine,
  type PinKind,
  type Scan,
  type ScannedPlace,
  type UnreadPlace,
} from "#formats/pins/index.js";
import { grouped } from "#model/index.js";

/** A place whose lines are being read. */
interface OpenPlace {
  readonly place: ScannedPlace;
  readonly isFile: boolean;
  readonly impliedKey?: string | undefined;
  readonly kindOf: (key: string) => PinKind | null;
}

const REASONS: readonly UnreadPlace["why"][] = ["denied", "large", "no-tool", "failed"];

/** Parses the output of either script. Returns null if the script did not finish. Never throws on any input. */
export function parsePins(stdout: string): Scan | null {
  const lines = stdout.trimEnd().split("\n");
  if (lines.at(-1) !== "end") return null;
  const places: OpenPlace[] = [];
  for (const line of lines) {
    const [head, ...words] = line.split(" ");
    if (head === "file" || head === "object")
      places.push(head === "file" ? openFile(words) : openObject(words));
    if (head === "at") addLine(places.at(-1), words);
  }
  // A file may match the paths of several sources. The first one knows it best.
  const found = grouped(places, ({ place }) => place.place)
    .flatMap((same) => (same[0].isFile ? same[0] : same))
    .flatMap(({ place }) => (place.lines.length > 0 ? place : []));
  return {
    found: [...found, ...readSockets(lines), ...readBoundSockets(lines)],
    unread: [...new Set(lines)].flatMap(readUnread),
  };
}

function openFile([index, ...path]: readonly string[]): OpenPlace {
  const source = HOST_SOURCES[Number(index)];
  const kindOf = (key: string): PinKind | null => (source === undefined ? null : kindOfKey(source, key));
  return {
    place: { place: path.join(" ") || "/", lines: [] },
    isFile: true,
    kindOf,
    impliedKey: source?.impliedKey,
  };
}

function openObject([kind = "", name = ""]: readonly string[]): OpenPlace {
  if (kind === "Mount")
    return { place: { place: `mount ${name}`, lines: [] }, isFile: false, kindOf: () => "storage" };
  return {
    place: { place: `${kind} ${name.replace(/^\//, "")}`, isOfCluster: true, lines: [] },
    isFile: false,
    kindOf: (key) => kindOfObject(kind, name, key),
  };
}

function addLine(open: OpenPlace | undefined, [number, found = "-", ...words]: readonly string[]): void {
  const key = open?.impliedKey ?? found;
  const kind = open?.kindOf(key) ?? null;
  const line = Number(number);
  if (open === undefined || kind === null || !Number.isInteger(line) || line < 1) return;
  const links = words.filter((word) => /^%./.test(word)).map((word) => word.slice(1));
  const vlans = words.find((word) => /^#./.test(word))?.slice(1);
  const mtu = Number(words.find((word) => /^=\d+$/.test(word))?.slice(1));
  const port = Number(words.findLast((word) => /^@\d+$/.test(word))?.slice(1));
  open.place.lines.push({
    kind,
    ...(open.isFile ? { line } : {}),
    ...(key === "-" ? {} : { key }),
    addresses: words.filter((word) => !/^[%#=@]/.test(word)),
    ...(links.length > 0 && { links }),
    ...(vlans !== undefined && { vlans }),
    ...(isMtu(mtu) && { mtu }),
    ...(isPort(port) && { port }),
  });
}

function readUnread(line: string): readonly UnreadPlace[] {
  const [, reason, place] = /^unread (\S+) (.+)/.exec(line) ?? [];
  const why = REASONS.find((each) => each === reason);
  return why === undefined || place === undefined ? [] : [{ place, why }];
}

/** In ss(8) and netstat(8) output, the local address is the first one with a port. Only root sees other users' programs. */
const SOCKET =
  /^socket (tcp|udp)6? .*?[ :[]((?:\d+\.){3}\d+|(?<!:)(?:[23]\w|f[cd])\w\w:[\da-f:]+)\]?(?:%\S+)?:(\d+) /;
const PROGRAM = /users:\(\("([^"]+)"| \d+\/([^\s:]+)/;

/** The DHCP client follows its lease, and the members of etcd are moved by the plan. */
const FOLLOWING_PORTS = ["68", "2379", "2380"];

function readSockets(lines: readonly string[]): readonly ScannedPlace[] {
  const sockets = lines.flatMap((line) => {
    const [, protocol, address, port = ""] = SOCKET.exec(line) ?? [];
    if (address === undefined || /^(?:0|127)\./.test(address) || FOLLOWING_PORTS.includes(port)) return [];
    const [, ofSs, key = ofSs] = PROGRAM.exec(line) ?? [];
    const named: NamingLine = { kind: "socket", ...(key === undefined ? {} : { key }), addresses: [address] };
    return [
      [`${protocol} ${port} ${address}`, { place: `${protocol} port ${port}`, lines: [named] }] as const,
    ];
  });
  return [...new Map(sockets)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, place]) => ({ ...place, lines: [...place.lines] }));
}

/** ss(8) shows SO_BINDTODEVICE after the address. The clients of DHCP and DHCPv6 follow the network files. */
const BOUND_SOCKET = /^socket (tcp|udp) .*? (?:\*|\[::\]|0\.0\.0\.0)%(?!lo:)([\w.-]+):(?!68 |546 )(\d+) /;

function readBoundSockets(lines: readonly string[]): readonly ScannedPlace[] {
  return lines.flatMap((line) => {
    const [, protocol, link, port] = BOUND_SOCKET.exec(line) ?? [];
    if (link === undefined) return [];
    const key = PROGRAM.exec(line)?.[1];
    const named: NamingLine = { kind: "socket", ...(key && { key }), addresses: [], links: [link] };
    return { place: `${protocol} port ${port}`, lines: [named] };
  });
}
